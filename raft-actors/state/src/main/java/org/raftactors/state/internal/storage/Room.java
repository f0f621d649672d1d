package org.raftactors.state.internal.storage;

import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.raftactors.StorageFailure;

/**
 * Keeps the rows out of the reserve, which is the disk space that the store of the logs needs for
 * votes and deletions. Rows in a write buffer count as if they were on the disk already.
 *
 * <p>The store neither restores snapshots nor compacts files into the reserve. It keeps up to half
 * a write buffer of new rows in memory, so its replicas normally apply their last entries and
 * continue to serve reads. Only to store a deletion, or at a stop, does it write these rows into
 * the reserve, of which it then uses a quarter at most.
 */
final class Room {

  /** The free space is measured again after this many bytes. */
  static final long STEP = 1 << 20;

  private final RocksSettings settings;
  private final LongSupplier free;
  private final LongSupplier unflushed;
  private final AtomicLong sinceMeasured = new AtomicLong(STEP);
  private final AtomicLong optionalSinceRoom = new AtomicLong(STEP);

  Room(RocksSettings settings, LongSupplier free, LongSupplier unflushed) {
    this.settings = settings;
    this.free = free;
    this.unflushed = unflushed;
  }

  /** Gives the free space, or a huge number if it is unknown, since writes then tell the cause. */
  static long freeBytes(Path directory) {
    File file = directory.toFile();
    long usable = file.getUsableSpace();
    return usable == 0 && file.getTotalSpace() == 0 ? Long.MAX_VALUE / 4 : usable;
  }

  boolean isShort() {
    return spare() < 0;
  }

  /**
   * Admits a batch. Without room, it still admits what stays in a half empty write buffer. So the
   * replicas can apply their last entries and serve reads, and rows can be deleted.
   */
  void admitBatch(long bytes) {
    if (isDue(bytes)
        && spare() < bytes
        && unflushed.getAsLong() + bytes > settings.writeBufferSize() / 2) {
      throw refusal("write rows");
    }
  }

  /**
   * Tells whether changes that could also wait should be written now. They must leave half a write
   * buffer to the changes that cannot wait. Once room is short, each call measures it.
   */
  boolean allowsOptional(long bytes) {
    if (optionalSinceRoom.addAndGet(bytes) < step()) {
      return true;
    }
    boolean fits = spare() >= bytes + settings.writeBufferSize() / 2;
    optionalSinceRoom.set(fits ? 0 : STEP);
    return fits;
  }

  /**
   * Admits rows of a snapshot that is being restored. A large snapshot leaves room for a write
   * buffer, so that the other replicas go on if it does not fit.
   *
   * @param loaded the bytes of that snapshot which were admitted before
   */
  void admitLoad(long bytes, long loaded) {
    if (spare() < bytes + Math.min(loaded, settings.writeBufferSize())) {
      throw refusal("restore a snapshot");
    }
  }

  /** A flush may use a quarter of the reserve, because a deletion frees space only after it. */
  void admitFlush() {
    if (spare() < -settings.reserve() / 4) {
      throw refusal("flush its rows");
    }
  }

  StorageFailure refusal(String action) {
    sinceMeasured.set(STEP);
    return Fault.FULL.failure(
        "The state store in %s has no room to %s: %d bytes are free, and it leaves %d bytes (half of min-free-disk) to the logs"
            .formatted(settings.directory(), action, free.getAsLong(), settings.reserve()),
        null);
  }

  private boolean isDue(long bytes) {
    if (sinceMeasured.addAndGet(bytes) < step()) {
      return false;
    }
    sinceMeasured.set(0);
    return true;
  }

  private long step() {
    return Math.min(STEP, settings.writeBufferSize() / 8);
  }

  private long spare() {
    return free.getAsLong() - unflushed.getAsLong() - settings.reserve();
  }
}
