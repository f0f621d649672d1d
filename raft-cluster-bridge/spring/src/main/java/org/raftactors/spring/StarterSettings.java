package org.raftactors.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.util.stream.Stream;
import org.raftactors.internal.support.settings.SettingsReader;
import org.springframework.core.env.ConfigurableEnvironment;

/** The section {@code raft-actors.spring}, and the order of all sources of settings. */
record StarterSettings(String systemName, boolean exitJvm, int maxRequests, int maxBodyBytes) {

  private static final String SHUTDOWN = "pekko.coordinated-shutdown.";

  static StarterSettings read(Config config) {
    var reader = SettingsReader.of(config, "raft-actors.spring");
    var settings =
        new StarterSettings(
            reader.text(
                "system-name",
                name -> name.matches("([a-zA-Z0-9][\\w-]*)?"),
                "a name of letters, digits, - and _ that begins with a letter or a digit"),
            reader.flag("exit-jvm"),
            reader.number("max-requests"),
            reader.size("max-body-bytes", 1, 1 << 30));
    reader.refuseOtherKeys();
    return settings;
  }

  static RaftSettings load(ConfigurableEnvironment spring) {
    // Without a named source, defaultApplication would parse application.properties as well.
    boolean isNamed =
        Stream.of("config.file", "config.resource", "config.url")
            .anyMatch(property -> System.getProperty(property) != null);
    Config files =
        ConfigFactory.defaultOverrides()
            .withFallback(isNamed ? ConfigFactory.defaultApplication() : ConfigFactory.empty())
            .withFallback(ConfigFactory.parseResources("application.conf"))
            .withFallback(ConfigFactory.parseResources("raft-spring.conf"));
    Config reference = ConfigFactory.defaultReferenceUnresolved();
    // The defaults tell the type of each setting, so no system property may replace one.
    Config known = reference.withFallback(ConfigFactory.systemProperties()).resolve();
    Config own = SpringProperties.read(spring, known).withFallback(files);
    String include = include(own.withFallback(reference).resolve());
    Config all =
        own.withFallback(ConfigFactory.parseResources(include)).withFallback(reference).resolve();
    StarterSettings starter = read(all);
    String name = starter.systemName();
    if (name.isEmpty()) {
      name = spring.getProperty("spring.application.name", "");
      name = name.replaceAll("[^\\w-]", "-").replaceFirst("^[_-]+", "");
    }
    return new RaftSettings(
        name.isEmpty() ? "application" : name, starter.exitJvm() ? all : withoutExits(all));
  }

  /** Spring's files cannot include one of the library's files, so their settings choose it. */
  private static String include(Config config) {
    boolean isNode = SettingsReader.of(config, "raft-actors.node").flag("form-cluster");
    boolean hasTls = !config.getString("raft-actors.security.tls.certificate").isBlank();
    return (isNode ? "raft-node" : "raft-guest") + (hasTls ? "-tls.conf" : ".conf");
  }

  private static Config withoutExits(Config config) {
    var off = ConfigValueFactory.fromAnyRef(false);
    Config result = config.withValue(SHUTDOWN + "exit-jvm", off);
    for (String reason : config.getObject(SHUTDOWN + "reason-overrides").keySet()) {
      String path = SHUTDOWN + ConfigUtil.joinPath("reason-overrides", reason, "exit-jvm");
      result = result.withValue(path, off);
    }
    return result.withValue("pekko.jvm-exit-on-fatal-error", off);
  }
}
