package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;

/**
 * The replicas that have lately served a request after the nearest replica had failed it. For a
 * while, such a stand-in is asked first. It needs a success, so a failure of the whole partition
 * diverts nothing. One for each client, for any thread; a wrong entry costs only time.
 */
public final class StandIns {

  /** Nanoseconds after which the nearest replica gets another chance. */
  static final long LASTS = Duration.ofSeconds(10).toNanos();

  private record StandIn(ReplicaId replica, long until) {}

  private final Routes routes;
  private final LongSupplier clock;
  private final Map<PartitionId, StandIn> standIns = new ConcurrentHashMap<>();

  public StandIns(Routes routes, LongSupplier clock) {
    this.routes = routes;
    this.clock = clock;
  }

  public void served(PartitionId partition, ReplicaId replica) {
    standIns.put(partition, new StandIn(replica, clock.getAsLong() + LASTS));
  }

  /**
   * Returns the first replica for a request that a replica serves or rejects without waiting for
   * its disk. The replica on this node needs no stand-in then, since it cannot be silent.
   */
  public ReplicaId nearest(MappedPartition partition) {
    ReplicaId nearest = routes.nearest(partition);
    return standIns.isEmpty() || routes.isHere(partition) ? nearest : standInOr(nearest, partition);
  }

  /** Returns the first replica for a read that waits until the replica has caught up. */
  public ReplicaId nearestCurrent(MappedPartition partition) {
    ReplicaId nearest = standInOr(routes.nearest(partition), partition);
    return isWell(partition, nearest)
        ? nearest
        : partition.replicas().stream()
            .filter(routes::isWell)
            .map(MappedReplica::id)
            .findFirst()
            .orElse(nearest);
  }

  /** Ranks a replica for the retry of a read: the stand-in first, and unwell replicas last. */
  public int rank(PartitionId partition, MappedReplica replica) {
    if (!routes.isWell(replica)) {
      return 2;
    }
    StandIn standIn = standIns.get(partition);
    return standIn != null && isValid(standIn) && standIn.replica().equals(replica.id()) ? 0 : 1;
  }

  private boolean isValid(StandIn standIn) {
    return clock.getAsLong() - standIn.until() < 0;
  }

  public boolean isWell(MappedPartition partition, ReplicaId id) {
    MappedReplica replica = partition.replica(id);
    return replica != null && routes.isWell(replica);
  }

  private ReplicaId standInOr(ReplicaId nearest, MappedPartition partition) {
    StandIn standIn = standIns.get(partition.id());
    if (standIn == null) {
      return nearest;
    } else if (isValid(standIn) && isWell(partition, standIn.replica())) {
      return standIn.replica();
    }
    standIns.remove(partition.id(), standIn);
    return nearest;
  }

  /** Forgets the partitions that are gone. */
  public void follow(ClusterMap map) {
    standIns.keySet().removeIf(partition -> map.partition(partition) == null);
  }
}
