package org.raftactors.cluster.internal.runtime.state;

import java.util.List;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;

/**
 * The nodes on which leaders should be, as the node that balances leaders sees it.
 *
 * @param zone the preferred zone, or empty if there is none
 * @param slow the nodes whose disks are much slower than the disks of the other nodes, or on which
 *     a kind of call fails that may work elsewhere
 */
public record LeaderPreference(String zone, List<NodeId> slow) {

  /** Prefers no node to another node. */
  public static final LeaderPreference NONE = new LeaderPreference("", List.of());

  /** How well a node is suited to lead. The best rank comes first. */
  public enum Rank {
    PREFERRED,
    OUTSIDE_THE_ZONE,
    SLOW
  }

  /** Ranks a node. A slow disk outweighs the zone. */
  public Rank rank(MappedNode node) {
    if (slow.contains(node.id())) {
      return Rank.SLOW;
    }
    return zone.isEmpty() || zone.equals(node.zone()) ? Rank.PREFERRED : Rank.OUTSIDE_THE_ZONE;
  }
}
