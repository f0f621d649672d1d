package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.RejectReason;
import org.raftactors.core.membership.ReplicaId;

/**
 * What a pipeline knows about the leader of its partition, and whom it tries next after a failure.
 * The <b>target</b> is the replica that messages go to. A <b>hint</b> is a replica that was named
 * as the leader, and becomes the target of the next attempt. The pipeline owns the tracker, and
 * decides what it sends again. Times are monotonic nanoseconds.
 */
public final class LeaderTracker {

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

  /** The nearest replica, if it has neither served nor named a leader since the last success. */
  private @Nullable ReplicaId useless;

  /** True during a pause that only the nearest replica has caused. */
  private boolean waitsForNearest;

  private int shortcuts;
  private @Nullable ReplicaId standIn;

  /** Until then, the nearest replica is known to miss a leader that other replicas know. */
  private long distrustedUntil = Long.MIN_VALUE;

  /**
   * Makes a tracker that knows no leader.
   *
   * @param askAllReplicas asks every replica who leads, after several attempts have failed
   */
  public LeaderTracker(ReplicaId nearest, RetryPauses pauses, Runnable askAllReplicas) {
    this.target = nearest;
    this.pauses = pauses;
    this.askAllReplicas = askAllReplicas;
  }

  public ReplicaId target() {
    return target;
  }

  public boolean isTarget(ReplicaId replica) {
    return target.equals(replica);
  }

  /** Tells whether the target has served a request, and nothing has failed since. */
  public boolean isSure() {
    return sure;
  }

  /** Returns the latest term that is known to have served. */
  public long term() {
    return term;
  }

  public void sawTerm(long serving) {
    term = Math.max(term, serving);
  }

  public long silentSince() {
    return silentSince;
  }

  public void restartSilence(long now) {
    silentSince = now;
  }

  /** Tells whether the target has been silent for so long that it may have stopped. */
  public boolean isStale(long now) {
    return now - silentSince >= FRESH;
  }

  /**
   * Notes that the target has served a request.
   *
   * @param flowing false if another request has failed, so that the target remains in doubt
   */
  public void served(boolean flowing) {
    if (useless != null && !isTarget(useless)) {
      standIn = target;
      distrustedUntil = silentSince + StandIns.LASTS;
    }
    useless = null;
    shortcuts = 0;
    hops = 0;
    pauses.reset();
    sure |= flowing;
  }

  /** Returns, once, the leader that has served after the nearest replica was of no use. */
  public @Nullable ReplicaId takeStandIn() {
    ReplicaId found = standIn;
    standIn = null;
    return found;
  }

  /** Notes that the nearest replica has not answered. */
  public void silent(ReplicaId nearest) {
    useless = nearest;
  }

  /**
   * Takes in a rejection, and returns the shortest wait before the next attempt.
   *
   * @param isNearest true if the sender is the replica that is asked when no leader is known
   */
  public Duration rejected(Rejected<?> rejected, ReplicaId sender, boolean isNearest) {
    boolean isOwn = Retries.isOfOneReplica(rejected);
    boolean namesAnother = rejected.leader().filter(named -> !named.equals(sender)).isPresent();
    if (isNearest && namesAnother) {
      useless = null;
    } else if (isNearest && (isOwn || rejected.reason() == RejectReason.NOT_LEADER)) {
      useless = sender;
      waitsForNearest = (isOwn || silentSince < distrustedUntil) && !pauses.isBrisk();
    }
    return isOwn && (namesAnother || !isNearest) ? Duration.ZERO : pauses.after(rejected);
  }

  /** Tells whether a pause may end early, since a replica that has not caused it leads. */
  public boolean takesShortcutTo(ReplicaId leader) {
    return waitsForNearest && !leader.equals(useless) && shortcuts++ < MAX_HOPS;
  }

  /** Notes that the next attempt begins. */
  public void resumeWith(ReplicaId next) {
    moveTo(next);
    waitsForNearest = false;
  }

  public void doubt() {
    sure = false;
  }

  /** Makes a replica the target without having seen it serve. A hint still counts. */
  public void fallBackTo(ReplicaId nearest) {
    sure = false;
    target = nearest;
  }

  /** Replaces the target if it is the replica that was the nearest so far, unless it serves. */
  public void replace(ReplicaId former, ReplicaId nearest) {
    target = !sure && isTarget(former) ? nearest : target;
  }

  public void hint(ReplicaId leader) {
    hint = leader;
  }

  /** Takes the leader that a rejection names as the hint, unless the sender names itself. */
  public void hintFrom(Rejected<?> rejected, ReplicaId sender) {
    hint = rejected.leader().filter(leader -> !leader.equals(sender)).orElse(hint);
  }

  public boolean hasHint() {
    return hint != null;
  }

  /** Returns the replica for the next attempt: the hint, or else the given replica. */
  public ReplicaId hintOr(ReplicaId other) {
    return hint != null ? hint : other;
  }

  /** Chooses the target of the next attempt, which uses up the hint. */
  public void moveTo(ReplicaId next) {
    target = next;
    hint = null;
  }

  /**
   * Returns the nanoseconds until the next attempt. The first hints in a row are followed without a
   * back-off. Once the nearest replica or several attempts have failed, all replicas are asked
   * during the pause.
   *
   * @param followsHint true if the next attempt goes to a replica that was named as the leader
   */
  public long pause(boolean followsHint, Duration atLeast) {
    if (followsHint && hops++ < MAX_HOPS) {
      return atLeast.toNanos();
    }
    hops = 0;
    long pause = pauses.next(atLeast);
    if (!sure && (waitsForNearest || pauses.isLookDue())) {
      askAllReplicas.run();
    }
    return pause;
  }
}
