package org.raftactors.internal.support.monitoring;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;

/**
 * Decides which throwables of the application's code the library handles. Every call of a state
 * machine, factory, codec, snapshot view, leader's work or listener catches {@link Throwable} and
 * asks here first, so that all calls treat the same set alike. Applications have no use for it.
 *
 * <p>A list of types in a catch clause is never complete. Kotlin and Scala throw checked exceptions
 * without declaring them, their placeholders for missing code throw errors of their own, and Pekko
 * ends the process for a {@link LinkageError} or {@link StackOverflowError} that reaches it.
 */
public final class ApplicationFailures {

  /** More than any chain of causes has, so that a cycle ends. */
  private static final int MAX_DEPTH = 20;

  private ApplicationFailures() {}

  /**
   * Passes on a failure of the virtual machine, such as an {@link OutOfMemoryError}, because it may
   * have hit any thread of the process. A stack overflow concerns only the call that caused it.
   *
   * @param thrown the failure of a call into the application
   */
  public static void rethrowIfFatal(Throwable thrown) {
    if (thrown instanceof VirtualMachineError fatal && !(thrown instanceof StackOverflowError)) {
      throw fatal;
    }
  }

  /**
   * Finds the failure of local storage that has caused an exception, and makes it fit for the log.
   *
   * @param thrown the failure of a call into the application
   * @return null if neither that exception nor one of its causes is a {@link StorageFailure}
   */
  public static @Nullable StorageFailure storageFailureIn(@Nullable Throwable thrown) {
    StorageFailure failure = find(thrown, StorageFailure.class);
    return failure == null ? null : LogText.redactCause(failure);
  }

  /** Returns the first exception of a type among a failure and its causes, or else null. */
  public static <T> @Nullable T find(@Nullable Throwable failure, Class<T> type) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_DEPTH; depth++) {
      if (type.isInstance(cause)) {
        return type.cast(cause);
      }
      cause = cause.getCause();
    }
    return null;
  }

  /**
   * Looks for an exception that names its own reason.
   *
   * @param thrown the failure of a call into the application
   * @return the code of the first such exception among the failure and its causes
   */
  public static Optional<FailureCode> codeIn(Throwable thrown) {
    return Optional.ofNullable(find(thrown, FailureCode.Carrier.class))
        .map(FailureCode.Carrier::code);
  }

  /**
   * Passes on a {@link StorageFailure}, which restarts the replica, without what wraps it.
   *
   * @param thrown the failure of a call into the application
   */
  public static void rethrowIfOfStorage(Throwable thrown) {
    StorageFailure failure = storageFailureIn(thrown);
    if (failure != null) {
      throw failure;
    }
  }
}
