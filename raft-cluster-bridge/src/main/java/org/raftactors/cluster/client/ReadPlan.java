package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadResult.Rejected;
import org.raftactors.RejectReason;
import org.raftactors.cluster.settings.ClientSettings;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;

/**
 * The attempts of one read: a state machine without I/O, clock or threads. A read changes nothing,
 * so another attempt is always safe, also after one that was not answered: then at once, at another
 * replica. After a rejection it follows the hint, or pauses and tries the next replica; any of them
 * can serve a read, or obtain from its leader what it needs to do so. A replica that is broken or
 * starts holds up no other replica. The wait for an answer doubles after each round of silent
 * replicas.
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
  private static final Rejected<byte[]> NO_ANSWER = Rejections.NO_ANSWER.asReadResult();

  private final long attemptTimeout;
  private final RetryPauses pauses;
  private final List<MappedReplica> replicas;
  private final long deadline;

  private ReplicaId target;
  private int hops;
  private int losses;
  private long roundBegan;
  private int skips;
  private Rejected<byte[]> last = NO_ANSWER;

  /**
   * Plans a read.
   *
   * @param replicas those of the partition
   * @param first the replica to begin with
   * @param deadline monotonic nanoseconds
   */
  ReadPlan(
      ClientSettings settings,
      List<MappedReplica> replicas,
      ReplicaId first,
      RetryPauses pauses,
      long deadline) {
    this.attemptTimeout = settings.readAttemptTimeout().toNanos();
    this.pauses = pauses;
    this.replicas = replicas;
    this.target = first;
    this.deadline = deadline;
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

  /** The replica would not serve it. */
  Step rejected(Rejected<byte[]> rejection, long now) {
    last = Retries.toReport(last, rejection);
    if (!Retries.isWorthwhile(rejection)) {
      return new Step.Finish(rejection);
    }
    Duration wait = pauses.after(rejection);
    boolean skipsWait =
        !wait.isZero() && Retries.isOfOneReplica(rejection) && ++skips % replicas.size() != 0;
    @Nullable ReplicaId hint = rejection.leader().orElse(null);
    if (hint != null && !hint.equals(target) && hops < MAX_HOPS) {
      hops++;
      target = hint;
      return pause(skipsWait ? 0 : wait.toNanos(), now);
    }
    hops = 0;
    if (rejection.reason() != RejectReason.OVERLOADED) {
      target = next();
    }
    return pause(skipsWait ? 0 : pauses.next(wait), now);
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
    int after = 0;
    for (int i = 0; i < replicas.size() - 1; i++) {
      if (replicas.get(i).id().equals(target)) {
        after = i + 1;
      }
    }
    return replicas.get(after).id();
  }
}
