package org.raftactors.cluster.internal.support.storage;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.net.MalformedURLException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Notices a source of settings that the user has named to the JVM, but from which no value has
 * come, as when the program calls {@code ConfigFactory.load("name")}. A local source is read again,
 * because it may consist only of includes, whose values do not show the source as their origin.
 */
final class NamedSource {

  private static final String FILE = "config.file";
  private static final String RESOURCE = "config.resource";
  private static final String URL = "config.url";

  /** The origin of the values that only serve to resolve the substitutions of the source. */
  private static final String LOADED = "the loaded settings";

  private final Config config;
  private final ProcessEnvironment process;
  private final String property;
  private final String name;

  private NamedSource(Config config, ProcessEnvironment process, String property) {
    this.config = config;
    this.process = process;
    this.property = property;
    this.name = config.getString(property);
  }

  /** Returns a doubt for each such source. */
  static List<String> doubts(Config config, ProcessEnvironment process) {
    return Stream.of(FILE, RESOURCE, URL)
        .filter(property -> isProperty(config, property))
        .map(property -> new NamedSource(config, process, property))
        .filter(NamedSource::isUnused)
        .map(NamedSource::doubt)
        .toList();
  }

  private String doubt() {
    String option = property.equals(URL) ? URL : property + "=" + name; // A URL may hold a secret.
    return "-D"
        + option
        + " is set, but no setting has come from it. Either that source is missing or empty, or"
        + " other settings override all of its values, or the program does not read it. Only"
        + " ConfigFactory.load() without arguments and ConfigFactory.defaultApplication() read it";
  }

  private boolean isUnused() {
    try {
      if (property.equals(RESOURCE)) {
        return isUnused(ConfigFactory.parseResources(name));
      } else if (property.equals(URL)) {
        return name.startsWith("file:")
            ? isUnused(ConfigFactory.parseURL(URI.create(name).toURL()))
            : config.entrySet().stream().noneMatch(each -> isRemote(each.getValue().origin()));
      }
      Path file = process.path(name);
      return Files.isRegularFile(file)
          ? isUnused(ConfigFactory.parseURL(file.toUri().toURL()))
          : !Files.exists(file) || Files.isDirectory(file); // A pipe cannot be read twice.
    } catch (ConfigException.Parse | ConfigException.IO unreadable) {
      return !(unreadable instanceof ConfigException.UnresolvedSubstitution);
    } catch (ConfigException | IllegalArgumentException | MalformedURLException cannotTell) {
      return false;
    }
  }

  private boolean isUnused(Config source) {
    Config loaded = ConfigValueFactory.fromMap(config.root().unwrapped(), LOADED).toConfig();
    var values =
        source.withFallback(loaded).resolve().entrySet().stream()
            .filter(each -> !each.getValue().origin().description().equals(LOADED))
            .filter(each -> !isProperty(config, each.getKey()))
            .toList();
    // Values from the class path or the environment prove less: the program may load them itself.
    var own = values.stream().filter(each -> isOwn(each.getValue().origin())).toList();
    return (own.isEmpty() ? values : own).stream().noneMatch(this::hasArrived);
  }

  private boolean isOwn(ConfigOrigin origin) {
    return origin.resource() == null ? origin.filename() != null : origin.resource().equals(name);
  }

  private boolean hasArrived(Map.Entry<String, ConfigValue> named) {
    if (!config.hasPath(named.getKey())) {
      return false;
    }
    ConfigValue actual = config.getValue(named.getKey());
    ConfigValue wanted = named.getValue();
    if (actual.unwrapped() instanceof List<?> has
        && wanted.unwrapped() instanceof List<?> wants
        && wants.size() > has.size()) {
      return has.containsAll(wants); // With +=, the second reading appends the same elements again.
    }
    return actual.equals(wanted) && place(actual.origin()).equals(place(wanted.origin()));
  }

  /** Leaves out the folder, which the program may have spelled in another way. */
  private static String place(ConfigOrigin origin) {
    return origin.resource() != null
        ? "resource " + origin.resource()
        : String.valueOf(origin.filename()).replaceFirst(".*[/\\\\]", "");
  }

  private static boolean isProperty(Config config, String path) {
    return config.hasPath(path)
        && config.getValue(path).origin().description().equals("system properties");
  }

  private static boolean isRemote(ConfigOrigin origin) {
    return origin.url() != null && origin.resource() == null && origin.filename() == null;
  }
}
