package org.raftactors.cluster.internal.support.pekko;

import java.time.Duration;

/**
 * Counts the rounds of Pekko's heartbeats that one member has not answered, and decides when the
 * member is overdue. It counts this process's own rounds instead of time, so a process that has
 * stood still accuses nobody. Nothing is durable. For any thread.
 *
 * <p>Two rounds after each answer need no heartbeat, so an idle node adds only about one in a
 * second to Pekko's own. A member is overdue after four unanswered rounds, which is 0.8 to 1.4 s
 * after it has vanished. That is before its hellos can be missed, which takes at least 1.5 s. A
 * member that has answered late gets twice that delay for the next one to two minutes. So a busy
 * machine soon stops causing false verdicts.
 */
public final class MissedHeartbeats {

  /** The time between two rounds. */
  public static final Duration ROUND = Duration.ofMillis(200);

  private static final int LEAST_PATIENCE = 4;
  private static final int RESTING_ROUNDS = 2;

  /** A longer silence was an outage, and says nothing about the member's usual delays. */
  private static final int LONGEST_DELAY = 22;

  /** The rounds for which a delay is remembered at least. */
  private static final int MEMORY = 300;

  /** A new member is not judged before so many answers, because its process is still starting. */
  private static final int FIRST_ANSWERS = 5;

  private long rounds;
  private long answers;

  /** Counts up from below zero during the rounds that need no heartbeat. */
  private long unanswered;

  private long recentDelay;
  private long earlierDelay;
  private boolean overdue;
  private boolean wasOverdue;

  /** Notes an answer to any heartbeat. */
  public synchronized void answered() {
    // A pause that has caused a verdict may have begun in the rounds without a heartbeat.
    long delay = unanswered - 1 + (overdue ? RESTING_ROUNDS : 0);
    if (delay <= LONGEST_DELAY) {
      recentDelay = Math.max(recentDelay, delay);
    }
    answers++;
    unanswered = -RESTING_ROUNDS;
    overdue = false;
  }

  /**
   * Begins a round, whose heartbeat the caller then sends if it {@linkplain #isDue is due}.
   *
   * @return true if the member has become overdue since the last round, or has ceased to be
   */
  public synchronized boolean beginRound() {
    if (++rounds % MEMORY == 0) {
      earlierDelay = recentDelay;
      recentDelay = 0;
    }
    long patience = Math.max(LEAST_PATIENCE, 2 * Math.max(recentDelay, earlierDelay));
    overdue = answers >= FIRST_ANSWERS && unanswered >= patience;
    unanswered++;
    boolean hasChanged = overdue != wasOverdue;
    wasOverdue = overdue;
    return hasChanged;
  }

  /** Tells whether the present round needs a heartbeat. */
  public synchronized boolean isDue() {
    return unanswered > 0;
  }

  /** Tells whether the member has missed too many rounds. Without rounds, it never has. */
  public synchronized boolean isOverdue() {
    return overdue;
  }
}
