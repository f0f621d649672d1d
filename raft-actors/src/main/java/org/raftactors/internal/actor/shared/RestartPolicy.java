package org.raftactors.internal.actor.shared;

import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.internal.actor.machine.LogDamaged;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.StateDiverged;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.support.codec.DecodeException;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.FailurePhrases;
import org.raftactors.internal.support.monitoring.StatusDetail;

/** Tells crashes that a fresh start cures from those that it would only repeat, or hide. */
public final class RestartPolicy {

  private static final String DAMAGED =
      "the journal is damaged, or of a version that this one cannot read (persistence id %s: %s)."
          + " The replica takes no part any more, since it must not vote with what it may have"
          + " forgotten; its files are kept, and the others go on without it. Check the disk. Start"
          + " the node again only with everything that it has acknowledged, from a copy that is not"
          + " older than its last write, or with the version that wrote the journal.";

  /** Reason that is no failure. */
  private static final String REMOVED =
      "REMOVED: the replica has left its partition for good, and its id is not used again";

  private RestartPolicy() {}

  /**
   * Looks for a reason not to start a replica again.
   *
   * @param crash cause of its end, null if it just stopped
   * @param blueprint of the replica: names its journal, and knows the exceptions that mean damage
   * @return the reason, or null if it may be started again
   */
  public static @Nullable StatusDetail reason(
      @Nullable Throwable crash, ReplicaBlueprint<?, ?, ?> blueprint) {
    // Pekko wraps what happens during recovery; chains are short, and this stops at a cycle.
    Throwable cause = crash;
    for (int depth = 0; cause != null && depth < 20; depth++) {
      if (cause instanceof ReplicaRemoved) {
        return new StatusDetail(FailureCode.REMOVED, REMOVED);
      } else if (cause instanceof StorageFailure) {
        return null; // its causes may look like damage of the journal
      } else if (cause instanceof InvariantViolation) {
        return new StatusDetail(
            FailureCode.INVARIANT_VIOLATED, "an invariant is violated: " + cause.getMessage());
      } else if (cause instanceof StateDiverged) {
        return new StatusDetail(
            FailureCode.OUTVOTED, "its state is not that of the others: " + cause.getMessage());
      } else if (cause instanceof StateMachineFailure failure) {
        return new StatusDetail(failure.code(), FailurePhrases.THREW + cause.getMessage());
      } else if (cause instanceof LogDamaged) {
        return new StatusDetail(
            FailureCode.LOG_DAMAGED,
            DAMAGED.formatted(blueprint.spec().persistenceId(), cause.getMessage()));
      } else if (cause instanceof DecodeException || blueprint.logStore().isDamage(cause)) {
        return new StatusDetail(
            FailureCode.LOG_DAMAGED, DAMAGED.formatted(blueprint.spec().persistenceId(), cause));
      }
      cause = cause.getCause();
    }
    return null;
  }
}
