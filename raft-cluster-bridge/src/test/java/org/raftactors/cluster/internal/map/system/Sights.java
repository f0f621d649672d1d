package org.raftactors.cluster.internal.map.system;

import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Planner;

/** Views of the nodes for tests that do not vary them. */
public final class Sights {

  /** Every node is heard, and no replica is lost. */
  public static final Planner.Sight ALL_WELL =
      new Planner.Sight() {
        @Override
        public boolean isPresent(NodeId node) {
          return true;
        }

        @Override
        public boolean isLost(PartitionId partition, MappedReplica replica) {
          return false;
        }
      };

  private Sights() {}
}
