package org.raftactors.state.internal.storage;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Holds writers back while flushes or compactions lag. If these have no room, a writer inside
 * RocksDB would wait for ever, and so would a writer that RocksDB is slowing down when it stops all
 * writes. So RocksDB's slowdown is turned off, and writers wait here, where they can give up.
 */
final class Stalls {

  /** RocksDB refuses writes from this number of files on level 0, which flushes add to. */
  static final int FILES_THAT_STOP = 36;

  private static final int FILES_THAT_SLOW = 20;

  /** The pause for each {@link Room#STEP}, which gives RocksDB's own rate of 16 MiB a second. */
  private static final long SLOW_PAUSE = Duration.ofMillis(62).toNanos();

  private static final long STOP_PAUSE = Duration.ofMillis(2).toNanos();

  /** Counts the failed flushes and compactions, also those that did not begin for lack of room. */
  private static final String ERRORS = "rocksdb.background-errors";

  private final Room room;

  Stalls(Room room) {
    this.room = room;
  }

  /** Writes a batch as soon as RocksDB accepts it. */
  void write(RocksDB rocks, WriteBatch changes) throws RocksDBException {
    try (WriteOptions options = new WriteOptions().setDisableWAL(true).setNoSlowdown(true)) {
      if (tryWrite(rocks, options, changes)) {
        return;
      }
      long errors = rocks.getLongProperty(ERRORS);
      boolean hopeless;
      do {
        pause(STOP_PAUSE);
        // The write comes after this reading, so that it reports any error but a lack of room.
        hopeless = rocks.getLongProperty(ERRORS) > errors;
        if (tryWrite(rocks, options, changes)) {
          return;
        }
      } while (!hopeless);
      throw room.refusal("compact its files");
    }
  }

  private static boolean tryWrite(RocksDB rocks, WriteOptions options, WriteBatch changes)
      throws RocksDBException {
    try {
      rocks.write(options, changes);
      return true;
    } catch (RocksDBException e) {
      if (RocksErrors.is(e, Status.Code.Incomplete)) {
        return false;
      }
      throw e;
    }
  }

  /** Pauses after a write if compactions lag. Writers pause in turn, so they share the rate. */
  void pace(RocksDB rocks, long steps) throws RocksDBException {
    if (steps > 0
        && Integer.parseInt(rocks.getProperty("rocksdb.num-files-at-level0")) >= FILES_THAT_SLOW) {
      synchronized (this) {
        pause(steps * SLOW_PAUSE);
      }
    }
  }

  /** Pauses for the whole time, and leaves an interrupt to the caller. */
  static void pause(long nanos) {
    boolean interrupted = false;
    long end = System.nanoTime() + nanos;
    for (long left = nanos; left > 0; left = end - System.nanoTime()) {
      interrupted |= Thread.interrupted(); // An interrupted thread would never pause.
      LockSupport.parkNanos(left);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
