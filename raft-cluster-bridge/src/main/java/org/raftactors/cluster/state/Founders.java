package org.raftactors.cluster.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.format.Feature;

/**
 * Chooses the format level of a cluster's first map. It is the newest level if this process has
 * seen the cluster begin empty, and each initial node has offered that level in its hellos.
 * Otherwise it is 0, which suits every release. Nothing is durable, so a node that restarts before
 * the first map exists chooses 0, too. Written by the node's actor, and read by any thread.
 */
public final class Founders {

  /** The zone of each node by its id, or empty if the node has made no offer. */
  private final Map<String, Optional<String>> zones = new ConcurrentHashMap<>();

  /** Notes a hello of another node that has no map yet. */
  public void heard(NodeCommand.Hello hello) {
    zones.merge(
        hello.greeting().from(),
        hello.foundingZone().filter(any -> hello.level() >= Feature.NEWEST_LEVEL),
        (earlier, now) -> earlier.isEmpty() ? earlier : now); // An upgrade must not count.
  }

  /** Notes that the cluster has just begun without a backup, and this node's own offer. */
  public void beganEmpty(String self, Optional<String> foundingZone) {
    zones.put(self, foundingZone);
  }

  /** Returns the level of a decided map, or else the level that this node would found it with. */
  public int level(ClusterMap map) {
    return map.version() == 0 ? command(map).level().orElse(map.level()) : map.level();
  }

  /** Zones enter the map together with the levels, because replicas may move from then on. */
  public SystemCommand.Found command(ClusterMap initial) {
    List<MappedNode> willing =
        initial.nodes().stream().flatMap(node -> introduced(node).stream()).toList();
    return willing.size() == initial.nodes().size()
        ? new SystemCommand.Found(
            initial.initialPartitions(), willing, Optional.of(Feature.NEWEST_LEVEL))
        : new SystemCommand.Found(initial.initialPartitions(), initial.nodes());
  }

  private Optional<MappedNode> introduced(MappedNode node) {
    return zones
        .getOrDefault(node.id().value(), Optional.empty())
        .map(node.at(node.host(), node.port(), Feature.NEWEST_LEVEL)::in);
  }
}
