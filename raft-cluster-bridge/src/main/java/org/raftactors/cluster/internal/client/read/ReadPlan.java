package org.raftactors.cluster.internal.client.read;

import java.time.Duration;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.client.routing.Retries;
import org.raftactors.cluster.internal.client.routing.RetryPauses;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.core.membership.ReplicaId;

/**
 * The attempts of one read: a state machine without I/O, clock or threads. A read changes nothing,
 * so another attempt is always safe, also after one that was not answered: then at once, at another
 * replica. After a rejection it follows the hint, or pauses and tries the next replica; any of them
 * can serve a read, or obtain from its leader what it needs to do so. A replica that is broken or
 * starts holds up no other replica. The wait for an answer doubles after each round of silent
 * replicas.
 *
 * <p>The next replica is the best-ranked replica that has not failed the read in this round. So a
 * replica that is known to be silent costs no time while another replica can serve, and it is still
 * asked if the others cannot.
 *
 * <p>An attempt may wait behind other queries for half of its time. So when the next replica is
 * asked, the query has either begun or never will. Once a read was rejected as overloaded, it may
 * wait only briefly, and so takes only time that new reads leave over. It ends when half of its own
 * time has passed, because a slow query that began later would finish after the deadline.
 */
final class ReadPlan {

  /** The next step. */
  sealed interface Step {

    /**
     * Ask a replica.
     *
     * @param replica which
     * @param timeout nanoseconds, then go to another
     */
    record Ask(ReplicaId replica, long timeout) implements Step {}

    /**
     * Wait, then {@link #proceed}.
     *
     * @param nanos length of the pause in nanoseconds
     */
    record Pause(long nanos) implements Step {}

    /**
     * Give up.
     *
     * @param result rejection for the reader
     */
    record Finish(Rejected<byte[]> result) implements Step {}
  }

  private static final int MAX_HOPS = 2;
  private static final int MAX_DOUBLINGS = 2;
  private static final int BRIEF_DIVISOR = 20;
  private static final Rejected<byte[]> NO_ANSWER = Rejections.NO_ANSWER.asReadResult();

  private final long attemptTimeout;
  private final RetryPauses pauses;
  private final List<MappedReplica> replicas;
  private final ToIntFunction<MappedReplica> rank;
  private final long deadline;
  private final long halfTime;

  /** The positions in {@link #replicas} that have failed in this round; null before any has. */
  private @Nullable BitSet failed;

  private ReplicaId target;

  /** The replica with which the plan would have begun, while another is tried briefly. */
  private @Nullable ReplicaId postponed;

  private int hops;
  private int losses;
  private long roundBegan;
  private int skips;
  private boolean metOverload;
  private Rejected<byte[]> last = NO_ANSWER;

  /**
   * Plans a read.
   *
   * @param replicas those of the partition
   * @param first the replica to begin with
   * @param rank of a replica at the time of a retry; lower ranks are asked earlier
   * @param began when the read was made
   * @param deadline monotonic nanoseconds
   */
  ReadPlan(
      ClientSettings settings,
      List<MappedReplica> replicas,
      ReplicaId first,
      ToIntFunction<MappedReplica> rank,
      RetryPauses pauses,
      long began,
      long deadline) {
    this.attemptTimeout = settings.readAttemptTimeout().toNanos();
    this.pauses = pauses;
    this.replicas = replicas;
    this.target = first;
    this.rank = rank;
    this.deadline = deadline;
    this.halfTime = began + (deadline - began) / 2;
  }

  /** The next attempt: at the start, and after a pause. */
  Step proceed(long now) {
    if (losses % replicas.size() == 0) {
      roundBegan = now;
    }
    long timeout = attemptTimeout << Math.min(MAX_DOUBLINGS, losses / replicas.size());
    return now >= deadline
        ? new Step.Finish(last)
        : new Step.Ask(target, Math.min(timeout, deadline - now));
  }

  /** Begins the plan with a replica that gets a small part of the usual time, or else the least. */
  Step tryBriefly(ReplicaId replica, long leastNanos, long now) {
    postponed = target;
    target = replica;
    Step step = proceed(now);
    return step instanceof Step.Ask ask
        ? new Step.Ask(
            replica, Math.min(ask.timeout(), Math.max(leastNanos, attemptTimeout / BRIEF_DIVISOR)))
        : step;
  }

  /** Returns how long an attempt may wait behind other queries, in nanoseconds. */
  long queueTime(Step.Ask ask) {
    return Math.min(ask.timeout(), attemptTimeout / (metOverload ? BRIEF_DIVISOR : 1)) / 2;
  }

  /** A new leader serves, and is asked at once. */
  Step elected(ReplicaId leader, long now) {
    target = leader;
    postponed = null;
    return proceed(now);
  }

  /** The replica would not serve it. */
  Step rejected(Rejected<byte[]> rejection, long now) {
    last = Retries.toReport(last, rejection);
    if (!Retries.isWorthwhile(rejection)) {
      return new Step.Finish(rejection);
    } else if (rejection.cause().equals(RejectCause.OVERLOADED)) {
      return overloaded(now);
    }
    Duration wait = pauses.after(rejection);
    boolean skipsWait =
        !wait.isZero() && Retries.isOfOneReplica(rejection) && ++skips % replicas.size() != 0;
    @Nullable ReplicaId hint = rejection.leader().orElse(null);
    if (hint != null && !hint.equals(target) && hops < MAX_HOPS) {
      hops++;
      postponed = null;
      if (Retries.isOfOneReplica(rejection)) {
        noteFailure(); // A follower that only refers to its leader is worth asking again.
      }
      target = hint;
      return pause(skipsWait ? 0 : wait.toNanos(), now);
    }
    hops = 0;
    if (rejection.reason() != RejectReason.OVERLOADED) {
      target = next();
    }
    return pause(skipsWait ? 0 : pauses.next(wait), now);
  }

  /** The pause is random, or else the reads of a burst would return together, and be rejected. */
  private Step overloaded(long now) {
    boolean wasBrief = postponed != null;
    target = next();
    if (wasBrief) {
      return proceed(now);
    }
    metOverload = true;
    long nanos = pauses.next(Duration.ZERO);
    return now + nanos > halfTime ? new Step.Finish(last) : pause(nanos, now);
  }

  /**
   * The replica did not answer in time, or has stopped. Asking a replica that has stopped fails at
   * once, so a round of losses that took less than one attempt is followed by a pause.
   */
  Step lost(long now) {
    losses++;
    last = Retries.toReport(last, NO_ANSWER);
    target = next();
    if (losses % replicas.size() != 0) {
      return proceed(now);
    }
    boolean wasQuick = now - roundBegan < attemptTimeout;
    return pause(wasQuick ? pauses.next(Duration.ZERO) : 0, now);
  }

  private Step pause(long nanos, long now) {
    if (nanos == 0) {
      return proceed(now);
    }
    return now + nanos >= deadline ? new Step.Finish(last) : new Step.Pause(nanos);
  }

  private ReplicaId next() {
    BitSet round = noteFailure();
    ReplicaId first = postponed;
    postponed = null;
    if (first != null && !first.equals(target)) {
      return first;
    }
    if (round.cardinality() == replicas.size()) {
      round.clear();
    }
    int left = positionOfTarget();
    return IntStream.rangeClosed(left + 1, left + replicas.size())
        .map(position -> position % replicas.size())
        .filter(position -> position != left && !round.get(position))
        .mapToObj(replicas::get)
        .min(Comparator.comparingInt(rank))
        .map(MappedReplica::id)
        .orElse(target);
  }

  private BitSet noteFailure() {
    if (failed == null) {
      failed = new BitSet();
    }
    int position = positionOfTarget();
    if (position >= 0) {
      failed.set(position);
    }
    return failed;
  }

  /** Returns -1 if a hint has named a replica that the map does not list. */
  private int positionOfTarget() {
    return replicas.stream().map(MappedReplica::id).toList().indexOf(target);
  }
}
