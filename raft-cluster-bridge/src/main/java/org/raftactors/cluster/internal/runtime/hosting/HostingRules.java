package org.raftactors.cluster.internal.runtime.hosting;

import java.util.NavigableSet;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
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
      return map.isGone(id);
    }
    MappedReplica mine = partition.replicaOn(self);
    boolean isWanted = mine != null && mine.id().equals(replica);
    return !isWanted && replica.value() <= partition.lastReplica();
  }

  /** Tells whether a replica has left for good. Its data is deleted then. */
  public static boolean hasLeft(ClusterMap map, StoredReplica replica) {
    MappedPartition partition = map.partition(new PartitionId(replica.partition()));
    return partition == null
        ? map.isGone(new PartitionId(replica.partition()))
        : replica.replica() <= partition.lastReplica()
            && partition.replica(new ReplicaId(replica.replica())) == null;
  }

  /**
   * Tells whether the state machine's own storage goes with a replica that has left. All replicas
   * of a partition on a node use the same storage, so it stays while any of them may run.
   */
  static boolean isLastHere(
      ClusterMap map, StoredReplica replica, NavigableSet<StoredReplica> stored) {
    long partition = replica.partition();
    return stored
        .subSet(new StoredReplica(partition, 0), new StoredReplica(partition, Long.MAX_VALUE))
        .stream()
        .allMatch(each -> hasLeft(map, each));
  }

  /**
   * Tells whether the parent's replica on a node writes the seed of a child.
   *
   * @param replica id of the parent's replica, and so of the child's
   * @param hasBegun true if the child's replica has a journal here, or was started
   */
  public static boolean wantsSeed(
      ClusterMap map, PartitionId child, ReplicaId replica, boolean hasBegun) {
    MappedPartition mapped = map.partition(child);
    if (hasBegun || hasLeft(map, new StoredReplica(child.value(), replica.value()))) {
      return false;
    }
    // A recovery makes an ordinary partition of a child, while its parent's log keeps the split.
    return mapped == null || originOf(mapped, replica).isPresent();
  }

  /** The split that gives a replica its first state; empty if none does. */
  public static Optional<Genesis.Origin> originOf(MappedPartition partition, ReplicaId replica) {
    return partition.genesis().origin().filter(any -> partition.genesis().isFounder(replica));
  }

  /**
   * Tells whether a child's replica without journal and seed waits for the parent's replica of the
   * same id, which may still give it a seed. Started earlier, it would get none, and a child
   * without a seed on any node never has a leader.
   *
   * @param parentRuns true if the actor of that replica has not stopped
   * @param parentGeneration the generation that it has applied, 0 if it has not told
   */
  public static boolean awaitsParent(
      ClusterMap map,
      Genesis.Origin origin,
      ReplicaId replica,
      boolean parentRuns,
      long parentGeneration) {
    boolean isHere =
        parentRuns || !hasLeft(map, new StoredReplica(origin.parent().value(), replica.value()));
    return isHere && parentGeneration < origin.generation();
  }

  /** Tells whether a node is to have a copy of a plan's source. */
  public static boolean stages(ClusterMap map, NodeId self, Plan plan) {
    return plan.kind() == Plan.Kind.MERGE
        && plan.phase() != Plan.Phase.ABANDONED
        && plan.target().map(map::partition).map(each -> each.replicaOn(self)).isPresent();
  }

  /**
   * Tells whether a node keeps its copy of a source. A replica that lags needs it also after the
   * merge is closed.
   *
   * @param savedGeneration of the survivor's newest snapshot on the node, 0 if none is known
   */
  public static boolean keeps(ClusterMap map, NodeId self, StagedCopy copy, long savedGeneration) {
    Optional<Plan> open = map.plan(copy.plan());
    if (open.isPresent()) {
      return stages(map, self, open.get());
    } else if (copy.plan() > map.lastPlan()) {
      return true; // this map is older than the copy
    }
    MappedPartition survivor = map.partition(copy.survivor());
    return map.isGone(copy.source().partition())
        && survivor != null
        && survivor.replicaOn(self) != null
        && survivor.generation() >= copy.absorbedIn()
        && savedGeneration < copy.absorbedIn();
  }
}
