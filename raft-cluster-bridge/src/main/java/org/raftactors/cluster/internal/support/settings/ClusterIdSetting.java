package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.util.List;

/**
 * The setting {@code cluster-id} of a node or a client. Addresses get reused, so a process that
 * looks for its cluster beyond loopback must name that cluster.
 */
public final class ClusterIdSetting {

  private static final String ANY = "any";

  private ClusterIdSetting() {}

  /** Returns the id in a section, or an empty text if every cluster is accepted. */
  static String read(Config config, String section) {
    String id = written(config, section);
    return id.equals(ANY) ? "" : id;
  }

  /** A client often shares its file with the nodes, so their setting is its default. */
  private static String written(Config config, String section) {
    String id = config.getString(section + ".cluster-id");
    return id.isEmpty() ? config.getString(NodeSettings.PATH + ".cluster-id") : id;
  }

  /**
   * Tells whether a process names its cluster, or need not do so.
   *
   * @param contacts the name of the section's list of nodes
   */
  static boolean suffices(Config config, String section, String contacts) {
    String host = config.getString("pekko.remote.artery.canonical.hostname");
    boolean isLocal =
        NodeSettings.areOnLoopback(config.getStringList(section + "." + contacts))
            && (DiscoverySettings.serviceName(config).isEmpty()
                || NodeSettings.areOnLoopback(List.of("@" + host + ":0")));
    return isLocal || !written(config, section).isEmpty();
  }

  /** Gives the refusal of a process that would take whichever cluster answers first. */
  public static String refusal(String section) {
    return "%s.cluster-id is empty, but beyond loopback another cluster could answer first. Set it to the id of your cluster, which every node logs at its start. Only if no other cluster can ever have these addresses, set it to %s"
        .formatted(section, ANY);
  }
}
