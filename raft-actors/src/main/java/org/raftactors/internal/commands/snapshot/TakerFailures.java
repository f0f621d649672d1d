package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;

/** Reads the failures of taking a snapshot. */
public final class TakerFailures {

  private TakerFailures() {}

  /**
   * Prepares a failure for the log. Errors of the disk keep their messages; those of a view may
   * quote the state.
   *
   * @param failure of the store or the view
   * @return the failure without the application's data
   */
  public static @Nullable Throwable loggable(@Nullable Throwable failure) {
    return failure == null
            || failure.getClass() == IOException.class
            || failure instanceof FileSystemException
        ? failure
        : LogText.redact(failure);
  }

  /** Describes a failure to whoever has asked for the snapshot, such as a backup that logs it. */
  static String describe(@Nullable Throwable failure) {
    return failure == null || failure.equals(loggable(failure))
        ? String.valueOf(failure)
        : LogText.quote(failure);
  }

  /** Finds the reason of a {@link SnapshotPostponed}, which a view may have wrapped; else null. */
  static @Nullable String postponement(@Nullable Throwable failure) {
    Throwable postponed = ApplicationFailures.find(failure, SnapshotPostponed.class);
    return postponed == null ? null : postponed.getMessage();
  }
}
