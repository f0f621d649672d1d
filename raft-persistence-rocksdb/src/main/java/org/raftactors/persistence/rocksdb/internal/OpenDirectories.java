package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directories that stores of this process have open, across its actor systems. RocksDB
 * refuses a second one; but one whose actor system is terminating is about to close, and the next
 * actor system of the process waits for that.
 */
final class OpenDirectories {

  /** Somebody who opens a directory. */
  interface Holder {
    /** Tells whether it closes soon, by itself. */
    boolean isEnding();
  }

  private static final Logger LOG = LoggerFactory.getLogger(OpenDirectories.class);

  /** Also how soon it is noticed that a holder, or the one that waits, has begun to end. */
  private static final long LONGEST_WAIT_MILLIS = 50;

  private static final Map<Path, Holder> HOLDERS = new HashMap<>();

  private OpenDirectories() {}

  /**
   * Takes a directory, once a holder that is ending has let go.
   *
   * @return true if it is taken; false if another holder stays, or takes too long
   */
  static boolean take(Path directory, Holder holder, Duration atMost) throws InterruptedException {
    Path key = key(directory);
    long start = System.nanoTime();
    synchronized (HOLDERS) {
      for (Holder other = HOLDERS.get(key); other != null; other = HOLDERS.get(key)) {
        long waited = System.nanoTime() - start;
        if (!other.isEnding() || holder.isEnding() || waited > atMost.toNanos()) {
          return false;
        }
        HOLDERS.wait(LONGEST_WAIT_MILLIS);
      }
      HOLDERS.put(key, holder);
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    if (millis > LONGEST_WAIT_MILLIS) {
      LOG.info("Waited {} ms for the actor system before to close {}.", millis, directory);
    }
    return true;
  }

  /** Lets go of what a holder has taken, if anything. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  static void release(Holder holder) {
    synchronized (HOLDERS) {
      HOLDERS.values().removeIf(each -> each == holder);
      HOLDERS.notifyAll();
    }
  }

  /** One name for a directory, however it is spelled. */
  private static Path key(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException e) {
      return directory;
    }
  }
}
