package org.raftactors.internal.actor.divergence;

import java.time.Duration;
import org.raftactors.internal.support.util.BackOff;

/**
 * Keeps the state with which a replica has started from its clients until no majority can outvote
 * that state. The digest of the writes is as durable as the state, so this finds every difference
 * again that an earlier incarnation has not found, or has not stored.
 *
 * <p>The wait is bounded, because a voter may be gone, and a state machine may take hours to start.
 * A known difference makes it longer. Afterwards the replica serves like a replica that has not
 * restarted: it raises the alarm, and stops when a majority outvotes it. Belongs to one
 * incarnation, and nothing is durable. Times are monotonic nanoseconds.
 *
 * <p>If no other state machine answers, the replica begins to serve two seconds after it has heard
 * of a leader. If a voter has another digest, the replica waits up to 15 seconds longer for the
 * remaining voters, and {@code explain} asks the operator to start them. If both replicas have just
 * restarted, neither serves during that wait.
 */
final class StartComparison {

  /** The time for which silent voters are awaited under a leader. */
  private static final long WITH_LEADER = Duration.ofSeconds(2).toNanos();

  /** Without a leader, a replica can answer only reads that accept any lag. */
  private static final long WITHOUT_LEADER = Duration.ofSeconds(10).toNanos();

  /** The further wait if a voter differs. It exceeds the longest pause between two questions. */
  private static final long IN_DISPUTE = Duration.ofSeconds(15).toNanos();

  private final WriteComparison comparison;
  private BackOff pause = BackOff.of(Duration.ofMillis(200), Duration.ofSeconds(10));
  private long askAt;
  private long patientUntil;
  private boolean sawLeader;

  StartComparison(WriteComparison comparison, long now) {
    this.comparison = comparison;
    this.askAt = now;
    this.patientUntil = now + WITHOUT_LEADER;
  }

  /** Tells whether the replica must not serve now. Called after each step, until it is cleared. */
  boolean withholds(boolean hasLeader, long now) {
    if (hasLeader && !sawLeader) {
      sawLeader = true;
      patientUntil = now + WITH_LEADER;
      pause = pause.reset();
      askAt = now;
    } else if (now - patientUntil < 0 && comparison.hasEarlyReports()) {
      patientUntil = now + WITH_LEADER; // An answer has come, and this replica is catching up.
    }
    return now - patientUntil < (comparison.isDisputed() ? IN_DISPUTE : 0);
  }

  /** Tells whether to ask the other members for their digests now. */
  boolean asks(long now) {
    if (now - askAt < 0 || !comparison.hasDigest() || comparison.hasEarlyReports()) {
      return false;
    }
    askAt = now + pause.pause();
    pause = pause.doubled();
    return true;
  }
}
