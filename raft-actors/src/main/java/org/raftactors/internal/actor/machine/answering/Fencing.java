package org.raftactors.internal.actor.machine.answering;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.Read;
import org.raftactors.RejectCause;
import org.raftactors.Role;
import org.raftactors.WrongGeneration;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.monitoring.ThrottledLog;

/**
 * Answers to requests that were routed by another key range. Proposals are held against the end of
 * the leader's log, by the core; queries against what the host has applied.
 */
public final class Fencing {

  /** About the time in which a change of the fence is committed and reaches the map. */
  static final Duration RETRY_AFTER = Duration.ofMillis(20);

  private Fencing() {}

  /** The answer to a message of proposals; null if the core is to take or refuse them. */
  public static @Nullable WrongGeneration refusal(
      RaftCore core, PartitionId partition, long batch, long requested) {
    if (requested == Fence.UNFENCED) {
      return null;
    }
    Fence committed = core.members().fence();
    boolean isFinal = core.role() == Role.LEADER && committed.equals(core.log().latestFence());
    return committed.generation() > requested || (isFinal && !committed.admits(requested))
        ? wrong(partition, batch, requested, committed)
        : null;
  }

  /**
   * Tells whether a request is rejected for good because it names no generation. Such a request
   * stands for the first generation, to which a partition never returns.
   */
  public static boolean lacksGeneration(long requested, Fence committed) {
    return requested == Fence.UNFENCED && committed.generation() > Fence.INITIAL.generation();
  }

  public static void logLackOfGeneration(Fence committed, String label, ThrottledLog log) {
    log.warn(
        "{} rejects a request that names no generation, since the partition took part in a split or"
            + " merge and is in generation {}. A program that sends messages to the replica must"
            + " use RaftClient instead, or send fenced(generation, replyTo) of each message",
        label,
        committed.generation());
  }

  /** The answer to a read that the applied fence does not admit. */
  static Object refusal(
      Read read, PartitionId partition, Fence applied, String label, ThrottledLog log) {
    if (lacksGeneration(read.generation(), applied)) {
      logLackOfGeneration(applied, label, log);
      return CoreAnswers.refused(RejectCause.GENERATION_REQUIRED, CoreAnswers.NEVER_AGAIN);
    }
    return read.generation() == Fence.UNFENCED
        ? CoreAnswers.refused(RejectCause.RESHAPING, RETRY_AFTER)
        : wrong(partition, 0, read.generation(), applied);
  }

  private static WrongGeneration wrong(
      PartitionId partition, long batch, long requested, Fence fence) {
    return new WrongGeneration(partition, batch, requested, fence.generation(), fence.sealed());
  }
}
