package org.raftactors.cluster.internal.client.read;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.core.membership.ReplicaId;

/**
 * Decides whether a linearizable read briefly tries the replica on this node. Of three replicas, a
 * follower here serves after one round trip, and a leader elsewhere after two. But the follower
 * must first store and apply what is committed, so its delays are remembered for a second. For any
 * thread; a wrong entry costs only time.
 */
public final class OwnReplicas {

  private static final long MEMORY = Duration.ofSeconds(1).toNanos();

  /** The part of {@code read-attempt-timeout} from which an answer is slow. */
  private static final int SLOW_DIVISOR = 200;

  private final ClientEnvironment environment;

  /** After a slow or overdue answer or a rejection, a known leader is preferred. */
  private final Map<PartitionId, Long> slowUntil = new ConcurrentHashMap<>();

  public OwnReplicas(ClientEnvironment environment) {
    this.environment = environment;
  }

  /** Returns the replica on this node, or null if the read should begin as any other does. */
  @Nullable ReplicaId toTry(MappedPartition partition, Optional<ReplicaId> leader) {
    if (partition.replicas().size() != 3 || !environment.routes().isHere(partition)) {
      return null;
    }
    ReplicaId own = environment.routes().nearest(partition);
    long now = environment.now();
    boolean prefersLeader =
        leader.isPresent()
            && (leader.get().equals(own) || now < slowUntil.getOrDefault(partition.id(), 0L));
    boolean isFit = environment.standIns().nearestCurrent(partition).equals(own);
    return isFit && !prefersLeader ? own : null;
  }

  void replied(PartitionId partition, long askedAt, boolean hasServed) {
    long now = environment.now();
    long slow = environment.settings().readAttemptTimeout().toNanos() / SLOW_DIVISOR;
    if (!hasServed || now - askedAt > slow) {
      slowUntil.put(partition, now + MEMORY);
    }
  }

  void overdue(PartitionId partition) {
    slowUntil.put(partition, environment.now() + MEMORY);
  }

  /** Forgets the partitions that are gone. */
  public void follow(ClusterMap map) {
    slowUntil.keySet().removeIf(partition -> map.partition(partition) == null);
  }
}
