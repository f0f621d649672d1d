package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import org.raftactors.internal.support.settings.SettingsReader;

/** The setting that switches Pekko Discovery on. */
public final class DiscoverySettings {

  public static final String KEY = "raft-actors.discovery.service-name";

  private DiscoverySettings() {}

  /** Returns the name to look up, which is empty if discovery is off. */
  public static String serviceName(Config config) {
    return SettingsReader.of(config, "raft-actors.discovery").text("service-name").strip();
  }

  /** Refuses a service name that no lookup could ever resolve. */
  public static void check(Config config) {
    String name = serviceName(config);
    String needs = KEY + " = " + name + " needs ";
    String method = "pekko.discovery.method";
    if (name.isEmpty()) {
      return;
    } else if (DiscoverySettings.class.getResource("/org/apache/pekko/discovery/Lookup.class")
        == null) {
      throw new IllegalArgumentException(
          needs + "the dependency pekko-discovery, in the version of the other Pekko modules");
    } else if (!config.hasPath(method) || config.getString(method).equals("<method>")) {
      throw new IllegalArgumentException(needs + method + ", such as config or pekko-dns");
    }
  }
}
