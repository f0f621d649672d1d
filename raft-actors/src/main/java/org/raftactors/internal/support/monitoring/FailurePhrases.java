package org.raftactors.internal.support.monitoring;

import java.util.Comparator;
import java.util.List;
import org.raftactors.PartitionStatus;

/**
 * Derives the {@link FailureCode} of a status that comes without one.
 *
 * <p>The four public prefixes are part of the protocol, and must not be reworded: the answer to a
 * {@code Describe} is a bare status, whose released record has no place for a code.
 */
public final class FailurePhrases {

  /** Begins the detail of a replica whose earlier state machine has not returned from a call. */
  public static final String WAITS_FOR_A_CALL = "waiting for its state machine, which ";

  /** Begins the detail of a replica whose state machine has thrown. */
  public static final String THREW = "the state machine failed: ";

  /** Begins the detail of a replica whose state machine hangs. */
  public static final String HANGS = "its state machine has not returned from a call for ";

  /** Begins the detail of a replica that cannot read a command. */
  public static final String BLOCKED = "its state machine is blocked";

  private record Phrase(String text, FailureCode code) {}

  private static final List<Phrase> PREFIXES =
      List.of(
          new Phrase(WAITS_FOR_A_CALL, FailureCode.EARLIER_CALL_HANGS),
          new Phrase(HANGS, FailureCode.HANGS),
          new Phrase(BLOCKED, FailureCode.BLOCKED),
          new Phrase("REMOVED", FailureCode.REMOVED),
          new Phrase("an invariant is violated", FailureCode.INVARIANT_VIOLATED),
          new Phrase("the journal is damaged", FailureCode.LOG_DAMAGED),
          new Phrase("its state is not that of the others", FailureCode.OUTVOTED),
          new Phrase("its state differs from that of another voter", FailureCode.DISPUTED),
          new Phrase("the storage of its state machine has failed", FailureCode.STORAGE_RETRIED));

  private static final List<Phrase> AFTER_THREW =
      List.of(
          new Phrase("cannot apply entry", FailureCode.APPLY_FAILED),
          new Phrase("has replayed its log", FailureCode.REPLAY_DIFFERS),
          new Phrase("cannot split at entry", FailureCode.RESHAPE_FAILED),
          new Phrase("cannot merge at entry", FailureCode.RESHAPE_FAILED),
          new Phrase("cannot end the batch", FailureCode.END_BATCH_FAILED),
          new Phrase("cannot read its ResultStore", FailureCode.RESULT_STORE_FAILED),
          new Phrase("cannot restore", FailureCode.RESTORE_FAILED),
          new Phrase("cannot make its state machine", FailureCode.CREATE_FAILED),
          new Phrase("the factory must make a new state machine", FailureCode.SHARED_INSTANCE),
          new Phrase("cannot delete what a state machine has left", FailureCode.DISCARD_FAILED),
          new Phrase("claims to have applied index", FailureCode.STATE_MISFIT));

  private FailurePhrases() {}

  /** The earliest phrase counts, because the application's own message follows it. */
  public static FailureCode codeOf(PartitionStatus status) {
    String detail = status.detail();
    if (!detail.startsWith(THREW)) {
      return PREFIXES.stream()
          .filter(phrase -> detail.startsWith(phrase.text()))
          .map(Phrase::code)
          .findFirst()
          .orElse(
              status.state() == PartitionStatus.State.FAILED
                  ? FailureCode.UNKNOWN
                  : FailureCode.NONE);
    } else if (detail.contains("cannot change its kind")) {
      return FailureCode.OTHER_KIND;
    }
    return AFTER_THREW.stream()
        .filter(phrase -> detail.contains(phrase.text()))
        .min(Comparator.comparingInt(phrase -> detail.indexOf(phrase.text())))
        .map(Phrase::code)
        .orElse(FailureCode.MACHINE_FAILED);
  }
}
