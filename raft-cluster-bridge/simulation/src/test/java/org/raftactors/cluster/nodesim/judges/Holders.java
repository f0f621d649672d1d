package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.nodesim.machine.Machine;

/**
 * The nodes that hold voters of other partitions than the system partition.
 *
 * @param sure the nodes that hold a voter
 * @param possible these nodes, and those whose only voter may still be learning in an open move
 */
record Holders(Set<String> sure, Set<String> possible) {

  static Holders in(ClusterMap map) {
    Holders holders = new Holders(new TreeSet<>(), new TreeSet<>());
    for (MappedPartition partition : map.partitions().all()) {
      for (MappedReplica replica : partition.replicas()) {
        if (replica.role() != ReplicaRole.LEARNER) {
          holders.possible.add(replica.node().value());
          if (partition.move().isEmpty() || replica.id().value() < partition.lastReplica()) {
            holders.sure.add(replica.node().value());
          }
        }
      }
    }
    return holders;
  }

  /** Tells whether a group is a majority, whichever of the possible holders count. */
  boolean haveMajority(List<Machine> group) {
    List<String> present = group.stream().map(Machine::nodeId).toList();
    return sure.stream().filter(present::contains).count()
        > possible.stream().filter(node -> !present.contains(node)).count();
  }
}
