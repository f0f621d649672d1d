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
 * follower here serves after one round trip, and a leader elsewhere after two. Of more replicas,
 * both need two. A query here also spares the leader, and its answer needs no bytes. But the
 * follower must first store and apply what is committed, so reads go to the leader for a second if
 * the follower is slow. For any thread; a wrong entry costs only time.
 *
 * <p>A pause, a busy processor or a long round trip also delay answers, and the way to the leader
 * would only add to these. So the follower must be slow on average, and twice as slow as the leader
 * was. Long queries are slow everywhere, so one such answer of the leader brings the reads back.
 */
public final class OwnReplicas {

  private static final long MEMORY = Duration.ofSeconds(1).toNanos();
  private static final long MEMORY_OF_LEADER = Duration.ofSeconds(5).toNanos();

  /** The part of {@code read-attempt-timeout} from which an answer is slow. */
  private static final int SLOW_DIVISOR = 200;

  /** A moving average of the time for an answer. Reads that overlap count as one. */
  private static final class Average {
    private static final int SAMPLES = 16;

    private long nanos;
    private long sampledAt;

    void add(long askedAt, long now) {
      if (askedAt >= sampledAt) {
        nanos += (now - askedAt - nanos) / SAMPLES;
        sampledAt = now;
      }
    }
  }

  /** What the reads of one partition have met. Its lock guards all changes. */
  private static final class Times {
    final Average here = new Average();
    final Average elsewhere = new Average();

    /** After slow answers, an overdue answer or a rejection, a known leader is preferred. */
    volatile long slowUntil;

    /** The time that the replica here had taken when the leader was last preferred. */
    long delay = Long.MAX_VALUE;

    synchronized void preferLeader(long took, long now) {
      delay = took;
      slowUntil = now + MEMORY;
    }

    synchronized long ofLeader(long now) {
      return now - elsewhere.sampledAt < MEMORY_OF_LEADER ? elsewhere.nanos : 0;
    }
  }

  private final ClientEnvironment environment;
  private final Map<PartitionId, Times> times = new ConcurrentHashMap<>();

  public OwnReplicas(ClientEnvironment environment) {
    this.environment = environment;
  }

  /** Returns the replica on this node, or null if the read should begin as any other does. */
  @Nullable ReplicaId toTry(MappedPartition partition, Optional<ReplicaId> leader) {
    // An even number usually means a move, whose new replica may still be catching up.
    if (partition.replicas().size() % 2 == 0 || !environment.routes().isHere(partition)) {
      return null;
    }
    ReplicaId own = environment.routes().nearest(partition);
    boolean prefersLeader =
        leader.isPresent()
            && (leader.get().equals(own) || environment.now() < of(partition.id()).slowUntil);
    boolean isFit = environment.standIns().nearestCurrent(partition).equals(own);
    return isFit && !prefersLeader ? own : null;
  }

  /**
   * Returns the time that the replica here gets at least. A read may wait for half of it, and so
   * for twice the leader's time.
   */
  long patience(PartitionId partition) {
    return 4 * of(partition).ofLeader(environment.now());
  }

  /**
   * Notes that a replica, here or elsewhere, has served a linearizable read.
   *
   * @return true if another replica was about as slow as the replica here
   */
  boolean served(PartitionId partition, boolean isHere, long askedAt) {
    long now = environment.now();
    long took = now - askedAt;
    long slow = environment.settings().readAttemptTimeout().toNanos() / SLOW_DIVISOR;
    Times known = of(partition);
    synchronized (known) {
      (isHere ? known.here : known.elsewhere).add(askedAt, now);
      boolean isAsSlow = !isHere && 2 * took > known.delay;
      if (isAsSlow && now < known.slowUntil) {
        known.slowUntil = 0;
        known.elsewhere.nanos = Math.max(known.elsewhere.nanos, took);
      } else if (isHere
          && Math.min(took, known.here.nanos) > Math.max(slow, 2 * known.ofLeader(now))) {
        known.preferLeader(took, now);
      }
      return isAsSlow;
    }
  }

  /** Notes that the replica here is overdue, or has rejected a read as overloaded. */
  void delayed(PartitionId partition, long askedAt) {
    long now = environment.now();
    of(partition).preferLeader(now - askedAt, now);
  }

  /** Notes that the replica here has rejected a read for another cause. */
  void failed(PartitionId partition) {
    of(partition).preferLeader(Long.MAX_VALUE, environment.now());
  }

  private Times of(PartitionId partition) {
    return times.computeIfAbsent(partition, _ -> new Times());
  }

  /** Forgets the partitions that are gone. */
  public void follow(ClusterMap map) {
    times.keySet().removeIf(partition -> map.partition(partition) == null);
  }
}
