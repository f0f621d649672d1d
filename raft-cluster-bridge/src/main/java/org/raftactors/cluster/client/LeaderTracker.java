package org.raftactors.cluster.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.core.membership.ReplicaId;

/**
 * What a pipeline knows about the leader of its partition, and whom it tries next after a failure.
 * The <b>target</b> is the replica that messages go to. A <b>hint</b> is a replica that was named
 * as the leader, and becomes the target of the next attempt. The pipeline owns the tracker, and
 * decides what it sends again. Times are monotonic nanoseconds.
 */
final class LeaderTracker {

  /** Number of hints that are followed without a pause: two replicas may name each other. */
  private static final int MAX_HOPS = 2;

  /**
   * Time after its last answer for which a leader gets the next request directly. Later, the
   * nearest replica is asked first. That replica hears of each new leader within about a heartbeat
   * and names it at once, whereas a request to a dead leader would have an unknown outcome.
   */
  private static final long FRESH = Duration.ofMillis(100).toNanos();

  private final RetryPauses pauses;
  private final Runnable askAllReplicas;
  private ReplicaId target;
  private @Nullable ReplicaId hint;
  private boolean sure;
  private long term;
  private int hops;
  private long silentSince;

  /**
   * Makes a tracker that knows no leader.
   *
   * @param askAllReplicas asks every replica who leads, after several attempts have failed
   */
  LeaderTracker(ReplicaId nearest, RetryPauses pauses, Runnable askAllReplicas) {
    this.target = nearest;
    this.pauses = pauses;
    this.askAllReplicas = askAllReplicas;
  }

  ReplicaId target() {
    return target;
  }

  boolean isTarget(ReplicaId replica) {
    return target.equals(replica);
  }

  /** Tells whether the target has served a request, and nothing has failed since. */
  boolean isSure() {
    return sure;
  }

  /** Returns the latest term that is known to have served. */
  long term() {
    return term;
  }

  void sawTerm(long serving) {
    term = Math.max(term, serving);
  }

  long silentSince() {
    return silentSince;
  }

  void restartSilence(long now) {
    silentSince = now;
  }

  /** Tells whether the target has been silent for so long that it may have stopped. */
  boolean isStale(long now) {
    return now - silentSince >= FRESH;
  }

  /**
   * Notes that the target has served a request.
   *
   * @param flowing false if another request has failed, so that the target remains in doubt
   */
  void served(boolean flowing) {
    hops = 0;
    pauses.reset();
    sure |= flowing;
  }

  void doubt() {
    sure = false;
  }

  /** Makes a replica the target without having seen it serve. A hint still counts. */
  void fallBackTo(ReplicaId nearest) {
    sure = false;
    target = nearest;
  }

  /** Replaces the target if it is the replica that was the nearest so far. */
  void replace(ReplicaId former, ReplicaId nearest) {
    target = isTarget(former) ? nearest : target;
  }

  void hint(ReplicaId leader) {
    hint = leader;
  }

  /** Takes the leader that a rejection names as the hint, unless the sender names itself. */
  void hintFrom(Rejected<?> rejected, ReplicaId sender) {
    hint = rejected.leader().filter(leader -> !leader.equals(sender)).orElse(hint);
  }

  boolean hasHint() {
    return hint != null;
  }

  /** Returns the replica for the next attempt: the hint, or else the given replica. */
  ReplicaId hintOr(ReplicaId other) {
    return hint != null ? hint : other;
  }

  /** Chooses the target of the next attempt, which uses up the hint. */
  void moveTo(ReplicaId next) {
    target = next;
    hint = null;
  }

  /** Returns the shortest wait that a rejection demands. */
  Duration waitAfter(Rejected<?> rejected) {
    return pauses.after(rejected.reason(), rejected.retryAfter());
  }

  /**
   * Returns the nanoseconds until the next attempt. The first hints in a row are followed without a
   * back-off. Once several attempts have failed, all replicas are asked during the pause.
   *
   * @param followsHint true if the next attempt goes to a replica that was named as the leader
   */
  long pause(boolean followsHint, Duration atLeast) {
    if (followsHint && hops++ < MAX_HOPS) {
      return atLeast.toNanos();
    }
    hops = 0;
    long pause = pauses.next(atLeast);
    if (!sure && pauses.isLookDue()) {
      askAllReplicas.run();
    }
    return pause;
  }
}
