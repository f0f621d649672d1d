package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of a client without a replica; {@code raft-actors.remote} explains each.
 *
 * @param nodes the nodes that are asked first
 * @param clusterId the only cluster that may be used; empty for the first cluster that answers
 * @param probeInterval time between two probes of a node
 * @param shutDownAtOtherCluster true if the actor system ends when the cluster has been replaced
 * @param usesJournal true for a client of the replicated journal
 * @param maxEntryBytes the largest command or query that is sent
 * @param client the settings that clients on nodes have, too
 */
public record RemoteSettings(
    Roster nodes,
    String clusterId,
    Duration probeInterval,
    boolean shutDownAtOtherCluster,
    boolean usesJournal,
    int maxEntryBytes,
    ClientSettings client) {

  private static final String PATH = "raft-actors.remote";
  private static final String JOURNAL_MODE = "raft-actors.persistence.replicated.mode";

  /** Refuses to make a node of a process that is not configured as one. */
  public static void requireNode(Config config) {
    if (Stream.of("node-id", "initial-nodes")
        .map(key -> config.getValue("raft-actors.node." + key).unwrapped())
        .allMatch(value -> value.equals("") || value.equals(List.of()))) {
      throw new IllegalArgumentException(
          "raft-actors.node.node-id and raft-actors.node.initial-nodes are empty, so this process"
              + " is not a node. Set both to run a node. For a client without a replica, use"
              + " RaftRemote.get(system) instead of RaftNode, and set raft-actors.remote.nodes");
    }
  }

  /** Reads and checks the settings. */
  public static RemoteSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    List<String> nodes = reader.texts("nodes");
    reader.check(
        !nodes.isEmpty() || !DiscoverySettings.serviceName(config).isEmpty(),
        "nodes",
        "a list of some nodes of the cluster, each as id@host:port, unless you set "
            + DiscoverySettings.KEY);
    var settings =
        new RemoteSettings(
            nodes.isEmpty() ? Roster.EMPTY : Roster.parse(reader.path("nodes"), nodes, false),
            ClusterIdSetting.read(config, PATH),
            reader.duration("probe-interval", Duration.ofMillis(50), Duration.ofSeconds(10)),
            reader.flag("shut-down-at-other-cluster"),
            config.hasPath(JOURNAL_MODE) && config.getString(JOURNAL_MODE).equals("client"),
            SettingsReader.of(config, "raft-actors.partition")
                .size("max-entry-bytes", 1, Integer.MAX_VALUE),
            ClientSettings.read(config));
    reader.refuseOtherKeys("cluster-id");
    if (!ClusterIdSetting.suffices(config, PATH, "nodes")) {
      throw new IllegalArgumentException(ClusterIdSetting.refusal(PATH));
    }
    return settings;
  }
}
