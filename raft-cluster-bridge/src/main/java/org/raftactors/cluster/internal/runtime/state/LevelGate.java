package org.raftactors.cluster.internal.runtime.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * Decides whether the cluster's format level may rise, and gives the commands that raise it. Every
 * node of a running cluster reads {@link FormatLevel#BASE}, which its start has checked. For a
 * higher level, a node's last hello counts, and else what the node has written into the map.
 *
 * <p>Nothing here is durable. Each step follows from the present map, so any node can go on after a
 * crash. The node's actor writes, and any thread may read.
 */
public final class LevelGate {

  private final Map<NodeId, Integer> heard = new ConcurrentHashMap<>();

  LevelGate(NodeId self) {
    heard.put(self, FormatLevel.NEWEST);
  }

  /** Notes the level that a node has named in a hello. */
  public void heard(NodeId node, int level) {
    heard.put(node, level);
  }

  /** Tells whether a node has said hello since this node started. */
  public boolean wasHeard(NodeId node) {
    return heard.containsKey(node);
  }

  /** Returns the highest level that a node reads. */
  public int level(MappedNode node) {
    return Math.max(FormatLevel.BASE, heard.getOrDefault(node.id(), node.level()));
  }

  /**
   * Returns the next command towards a level. It writes the level of a node into the map, or raises
   * the cluster's level once the map has those of all nodes.
   *
   * @return empty if the level is reached, or if there is a {@link #refusal}
   */
  public Optional<SystemCommand> next(ClusterMap map, int level) {
    if (map.level() >= level || refusal(map, level).isPresent()) {
      return Optional.empty();
    }
    return members(map)
        .filter(node -> node.level() < level)
        .findFirst()
        .map(node -> node.at(node.host(), node.port(), level(node)).withAnyAddress())
        .<SystemCommand>map(node -> new SystemCommand.PutNode(map.version(), node))
        .or(() -> Optional.of(new SystemCommand.RaiseLevel(map.version(), level)));
  }

  /** Names the nodes that are not known to read a level, if there are any. */
  Optional<String> refusal(ClusterMap map, int level) {
    List<String> reasons =
        members(map).filter(node -> level(node) < level).map(this::reason).toList();
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "all nodes must read level %s, but %s".formatted(level, String.join("; ", reasons)));
  }

  private String reason(MappedNode older) {
    return wasHeard(older.id())
        ? "node %s reads up to %s: upgrade it first".formatted(older.id(), level(older))
        : "node %s is silent and not known to read it: start it with this release, or replace it"
            .formatted(older.id());
  }

  private static Stream<MappedNode> members(ClusterMap map) {
    return map.nodes().stream().filter(node -> node.standing() != NodeStanding.GONE);
  }
}
