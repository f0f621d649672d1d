package org.raftactors.cluster.client;

import java.time.Duration;
import org.raftactors.cluster.settings.ClientSettings;

/**
 * The times of a pipeline whose leader does not answer: when to suspect it, when to ask who leads,
 * and when to give up what it was sent. Times are monotonic nanoseconds.
 */
final class LeaderSilence {

  /**
   * Time after its last answer for which a leader is sent the next proposal without asking the
   * replica on this node first. That one hears of each leader by itself, within about a heartbeat,
   * and names it at once; a leader that is gone would only let the outcome be unknown.
   */
  private static final long FRESH = Duration.ofMillis(100).toNanos();

  /**
   * Time between two questions to the replica on this node whether a silent leader was replaced. It
   * hears of that by itself; what it has not heard yet is all that there is to wait for.
   */
  private static final long LOOK_HERE = Duration.ofMillis(50).toNanos();

  private static final long NEVER = Long.MAX_VALUE;

  private final long suspectAfter;
  private final long giveUpGrace;
  private long since;
  private long lookedAt;
  private long lookedHereAt;
  private long replacedSince = NEVER;

  LeaderSilence(ClientSettings settings) {
    this.suspectAfter = settings.suspectAfter().toNanos();
    this.giveUpGrace = settings.giveUpGrace().toNanos();
  }

  /** Counts the silence from now. */
  void restart(long now) {
    since = now;
    replacedSince = NEVER;
  }

  boolean isFresh(long now) {
    return now - since < FRESH;
  }

  boolean isSuspect(long now) {
    return now - since >= suspectAfter;
  }

  /** Notes that another leader, or a later term, serves. */
  void replaced(long now) {
    replacedSince = Math.min(replacedSince, now);
  }

  boolean isGraceOver(long now) {
    return replacedSince != NEVER && now - replacedSince >= giveUpGrace;
  }

  /** Asks who leads, if that is due. */
  void look(PipelineEffects effects, long now) {
    if (now - lookedAt >= suspectAfter / 2) {
      lookedAt = now;
      lookedHereAt = now;
      effects.look();
    } else if (replacedSince == NEVER && now - lookedHereAt >= LOOK_HERE) {
      lookedHereAt = now;
      effects.lookHere();
    }
  }

  /** Time of the next question, or of the end of the grace. */
  long nextDeadline() {
    long suspectAt = since + suspectAfter;
    long look = lookedAt + suspectAfter / 2;
    return replacedSince == NEVER
        ? Math.max(suspectAt, Math.min(look, lookedHereAt + LOOK_HERE))
        : Math.min(replacedSince + giveUpGrace, Math.max(suspectAt, look));
  }
}
