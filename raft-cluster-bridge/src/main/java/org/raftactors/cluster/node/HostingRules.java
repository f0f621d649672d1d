package org.raftactors.cluster.node;

import java.util.NavigableSet;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.rollback.StoredReplica;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;

/** Decisions of {@link Hosting}: which replicas a node starts, stops and deletes, by any map. */
public final class HostingRules {

  private HostingRules() {}

  /** The youngest replica of a partition that is to run here: the map may not know it yet. */
  public static Optional<ReplicaId> replicaHere(
      MappedPartition partition, NodeId self, NavigableSet<StoredReplica> stored) {
    StoredReplica last = stored.floor(new StoredReplica(partition.id().value(), Long.MAX_VALUE));
    if (last != null
        && last.partition() == partition.id().value()
        && last.replica() > partition.lastReplica()) {
      return Optional.of(new ReplicaId(last.replica()));
    }
    return Optional.ofNullable(partition.replicaOn(self)).map(MappedReplica::id);
  }

  /** Tells whether a replica has left, or makes room for its successor on this node. */
  public static boolean isOver(ClusterMap map, NodeId self, PartitionId id, ReplicaId replica) {
    MappedPartition partition = map.partition(id);
    if (partition == null) {
      return id.value() <= map.lastPartition();
    }
    MappedReplica mine = partition.replicaOn(self);
    boolean isWanted = mine != null && mine.id().equals(replica);
    return !isWanted && replica.value() <= partition.lastReplica();
  }

  /** Tells whether a replica has left for good. Its data is deleted then. */
  public static boolean hasLeft(ClusterMap map, StoredReplica replica) {
    MappedPartition partition = map.partition(new PartitionId(replica.partition()));
    return partition == null
        ? replica.partition() <= map.lastPartition()
        : replica.replica() <= partition.lastReplica()
            && partition.replica(new ReplicaId(replica.replica())) == null;
  }
}
