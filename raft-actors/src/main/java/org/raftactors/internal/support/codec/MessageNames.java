package org.raftactors.internal.support.codec;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.HashMap;
import java.util.Map;

/**
 * Names that the {@code reference.conf} of each module gives to classes for good. They stand beside
 * the bytes in stores and messages, so that a class can move. A class without one goes by its own.
 */
public final class MessageNames {

  private static final String PATH = "raft-actors.cbor-names";

  private final Map<String, String> classesByName = new HashMap<>();
  private final Map<String, String> namesByClass = new HashMap<>();

  /**
   * The defaults of this release win, because an application may have copied those of an earlier
   * release, whose classes have moved since. The configuration can only add names.
   */
  public MessageNames(Config config, ClassLoader loader) {
    Config own = ConfigFactory.defaultReference(loader).withOnlyPath(PATH);
    Map<String, Object> names = own.withFallback(config).getObject(PATH).unwrapped();
    names.forEach(
        (name, type) -> {
          classesByName.put(name, type.toString());
          namesByClass.put(type.toString(), name);
        });
  }

  public String nameOf(String className) {
    return namesByClass.getOrDefault(className, className);
  }

  public String classOf(String name) {
    return classesByName.getOrDefault(name, name);
  }
}
