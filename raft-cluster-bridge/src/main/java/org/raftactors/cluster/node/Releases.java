package org.raftactors.cluster.node;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.NodeStanding;

/**
 * The releases of the nodes, by their last hellos. The map alone cannot tell: a node of the first
 * release never writes to it, and nobody does while most nodes run that release. Nothing of it is
 * durable. Written by the node's actor, read by any thread.
 */
public final class Releases {

  /** The level of each node by its last hello. */
  private final Map<NodeId, Integer> heard = new ConcurrentHashMap<>();

  private final LevelGate gate = new LevelGate(this);

  Releases(NodeId self) {
    heard.put(self, ClusterMap.NEWEST_LEVEL);
  }

  /** Notes a hello. Those of the first release have no news of stores. */
  void heard(NodeId node, NodeCommand.Hello hello) {
    heard.put(
        node, hello.stores().isEmpty() ? 0 : Math.max(hello.level(), ClusterMap.MEMBERS_LEVEL));
  }

  /** Tells whether a node ran the first release when it was heard last. */
  public boolean isFirstRelease(NodeId node) {
    return heard.getOrDefault(node, -1) == 0;
  }

  /** The newest formats that a node reads. */
  public int level(MappedNode node) {
    return heard.getOrDefault(node.id(), node.level());
  }

  /** Tells whether a node has said hello since this one started. */
  public boolean wasHeard(NodeId node) {
    return heard.containsKey(node);
  }

  /** The gate that hosted entries pass once all releases know them. */
  public LevelGate gate() {
    return gate;
  }

  /** The nodes that keep the cluster at level 0; none once it has a higher one. */
  public List<NodeId> toUpgrade(ClusterMap map) {
    return map.level() > 0
        ? List.of()
        : map.nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE)
            .map(MappedNode::id)
            .filter(this::isFirstRelease)
            .toList();
  }
}
