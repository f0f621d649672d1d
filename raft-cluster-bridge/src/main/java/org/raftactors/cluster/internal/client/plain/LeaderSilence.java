package org.raftactors.cluster.internal.client.plain;

import java.time.Duration;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.routing.LeaderTracker;
import org.raftactors.cluster.internal.support.settings.ClientSettings;

/**
 * The times of a {@link ProposalPipeline} whose leader does not answer: when to suspect the leader,
 * when to ask who leads, and when to give up the proposals that it was sent. A {@code
 * ExactlyOncePipeline} needs no grace, since it may send a request again. Times are monotonic
 * nanoseconds.
 */
final class LeaderSilence {

  /**
   * Time between two questions to the replica on this node whether a silent leader was replaced. It
   * hears of that by itself; what it has not heard yet is all that there is to wait for.
   */
  private static final long LOOK_HERE = Duration.ofMillis(50).toNanos();

  private static final long NEVER = Long.MAX_VALUE;

  private final LeaderTracker leader;
  private final long suspectAfter;
  private final long giveUpGrace;
  private long lookedAt;
  private long lookedHereAt;
  private long replacedSince = NEVER;
  private UnknownReason reason = UnknownReason.LEADERSHIP_LOST;

  LeaderSilence(ClientSettings settings, LeaderTracker leader) {
    this.leader = leader;
    this.suspectAfter = settings.suspectAfter().toNanos();
    this.giveUpGrace = settings.giveUpGrace().toNanos();
  }

  /** Counts the silence from now. */
  void restart(long now) {
    leader.restartSilence(now);
    replacedSince = NEVER;
  }

  boolean isSuspect(long now) {
    return now - leader.silentSince() >= suspectAfter;
  }

  /** Notes that another leader, a later term, or another way to the leader serves. */
  void replaced(UnknownReason why, long now) {
    replacedSince = Math.min(replacedSince, now);
    reason = why;
  }

  /** Returns the reason for the outcome of the proposals whose grace is over. */
  UnknownReason reason() {
    return reason;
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

  /** Time of the next question, or of the end of the grace. A broken way is suspect at once. */
  long nextDeadline(boolean isWayBroken) {
    long suspectAt = leader.silentSince() + (isWayBroken ? 0 : suspectAfter);
    long look = lookedAt + suspectAfter / 2;
    return replacedSince == NEVER
        ? Math.max(suspectAt, Math.min(look, lookedHereAt + LOOK_HERE))
        : Math.min(replacedSince + giveUpGrace, Math.max(suspectAt, look));
  }
}
