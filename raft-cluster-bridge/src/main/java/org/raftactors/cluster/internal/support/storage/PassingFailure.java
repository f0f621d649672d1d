package org.raftactors.cluster.internal.support.storage;

import java.net.BindException;
import org.apache.pekko.persistence.RecoveryTimedOut;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;

/** Tells a store or a port that may open at the next start from one that needs a person first. */
public final class PassingFailure {

  private PassingFailure() {}

  /**
   * Tells whether a failed start may succeed later with the same settings and data.
   *
   * @param failure with its causes
   */
  public static boolean isIn(Throwable failure) {
    for (@Nullable Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof RecoveryTimedOut || each instanceof BindException) {
        return true;
      }
      if (each instanceof RocksDbStoreException store) {
        return switch (store.reason()) {
          case LOCKED, IO, WRITE_FAILED, UNAVAILABLE, QUEUE_FULL, NO_SPACE, CLOSED -> true;
          case CONFIGURATION,
              DIRECTORY,
              CORRUPTED,
              FORMAT,
              TOO_LARGE,
              DELETED,
              OUT_OF_ORDER,
              FENCED ->
              false;
        };
      }
    }
    return false;
  }
}
