package org.raftactors.codec;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.util.HashMap;
import java.util.Map;

/**
 * Names that the {@code reference.conf} of each module gives to classes for good. They stand beside
 * the bytes in stores and messages, so that a class can move. A class without one goes by its own.
 */
final class MessageNames {

  private static final String PATH = "raft-actors.cbor-names";

  /** This class has moved, and has left an empty interface for copied serialization bindings. */
  private static final String EMPTIED = "org.raftactors.cluster.rollback.NodeNotes";

  private final Map<String, String> classesByName = new HashMap<>();
  private final Map<String, String> namesByClass = new HashMap<>();

  MessageNames(Config config, ClassLoader loader) {
    Map<String, Object> names = config.getObject(PATH).unwrapped();
    names.forEach(
        (name, configured) -> {
          String type = presentClass(name, configured.toString(), loader);
          classesByName.put(name, type);
          namesByClass.put(type, name);
        });
  }

  /**
   * An application may have copied the defaults of an earlier release into its configuration. If
   * such an entry names a class that has moved since, the default of this release takes its place.
   */
  private static String presentClass(String name, String configured, ClassLoader loader) {
    if (!configured.equals(EMPTIED)
        && loader.getResource(configured.replace('.', '/') + ".class") != null) {
      return configured;
    }
    ConfigValue present = ConfigFactory.defaultReference(loader).getObject(PATH).get(name);
    return present == null ? configured : present.unwrapped().toString();
  }

  String nameOf(String className) {
    return namesByClass.getOrDefault(className, className);
  }

  String classOf(String name) {
    return classesByName.getOrDefault(name, name);
  }
}
