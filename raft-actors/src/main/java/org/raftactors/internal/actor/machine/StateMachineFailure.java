package org.raftactors.internal.actor.machine;

import java.io.UncheckedIOException;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * The application's state machine failed. Trying again would fail again or, worse, not: the replica
 * stops for good.
 */
public final class StateMachineFailure extends RuntimeException implements FailureCode.Carrier {

  private static final long serialVersionUID = 1L;

  private final FailureCode code;

  /** The same with the application's messages; null if nothing was left out. */
  private final @Nullable StateMachineFailure whole;

  private StateMachineFailure(
      FailureCode code,
      String message,
      @Nullable Throwable cause,
      @Nullable StateMachineFailure whole) {
    super(message, cause);
    this.code = code;
    this.whole = whole;
  }

  public StateMachineFailure(FailureCode code, String message) {
    this(code, message, null, null);
  }

  @Override
  public FailureCode code() {
    return code;
  }

  /**
   * Wraps an exception that may quote a payload. Pekko logs what an actor throws. A {@link
   * StorageFailure} is returned as it is, since the replica starts again after it.
   *
   * @param code applies unless the cause carries a code of its own
   */
  public static RuntimeException redacted(FailureCode code, String what, Throwable cause) {
    StorageFailure ofStorage = ApplicationFailures.storageFailureIn(cause);
    if (ofStorage != null) {
      return ofStorage;
    }
    FailureCode precise = ApplicationFailures.codeIn(cause).orElse(code);
    return new StateMachineFailure(
        precise,
        what + ": " + LogText.rootClass(cause),
        LogText.redact(cause),
        new StateMachineFailure(precise, what + ": " + LogText.quote(cause), cause, null));
  }

  /** A failure with all of its messages: for the replica's status, never for the log. */
  public static @Nullable Throwable whole(@Nullable Throwable failure) {
    return failure instanceof StateMachineFailure known && known.whole != null
        ? known.whole
        : failure;
  }

  /**
   * Finds the cause of the end of a host. A temporary error of the snapshot store is returned as it
   * is: the replica may be started again.
   */
  public static Throwable reasonOf(Terminated host) {
    if (host instanceof ChildFailed failed) {
      Throwable cause = failed.getCause();
      return cause instanceof StateMachineFailure || cause instanceof UncheckedIOException
          ? cause
          : redacted(FailureCode.MACHINE_FAILED, "its host crashed", cause);
    }
    return new StateMachineFailure(FailureCode.MACHINE_FAILED, "its host stopped");
  }
}
