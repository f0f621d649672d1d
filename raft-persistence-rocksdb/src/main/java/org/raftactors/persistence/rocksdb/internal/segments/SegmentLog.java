package org.raftactors.persistence.rocksdb.internal.segments;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Sealed;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends frames to the active segment, on the thread that runs the writer's round. When that
 * segment is full, the log <i>rolls</i> to the spare segment that the {@link SegmentKeeper} has
 * prepared. Without a spare segment, the active segment grows, which only makes syncs slower. The
 * writer waits only if the keeper lags by a whole segment, and that bounds memory and replay.
 *
 * <p>Each frame is synced before the next frame is written, and before RocksDB sees any part of it.
 * After a failure, nothing more is written: only the next opening can tell what is on the disk.
 */
public final class SegmentLog implements AutoCloseable {

  /** A segment that waits for its checkpoint, with the history after its last frame. */
  record Full(Sealed segment, HistoryEntry history) {}

  /** A segment also counts as full with so many persistence ids, because each takes memory. */
  private static final int MOST_IDS = 16_384;

  private static final long WAIT_MILLIS = 5;
  private static final Logger LOG = LoggerFactory.getLogger(SegmentLog.class);

  private final SegmentDirectory directory;
  private final SegmentIndex index;
  private final SegmentLimits limits;
  private final Frames frames;
  private final ConcurrentLinkedQueue<Full> full = new ConcurrentLinkedQueue<>();

  /** Fair, because the keeper must get its turn between two syncs of a busy writer. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final Condition pause = lock.newCondition();

  // Changed under the lock.
  private SegmentFiles.Open file;
  private int lastBody;
  private volatile HistoryEntry history;
  private volatile long generation;
  private volatile long capacity;
  private volatile long used;
  private volatile long written;
  private volatile int ids;

  private volatile boolean hasSpare;
  private volatile @Nullable Throwable failure;
  private volatile @Nullable Thread keeper;

  /** Begins with a segment that has no block of its own generation. */
  SegmentLog(
      SegmentDirectory directory,
      SegmentIndex index,
      SegmentLimits limits,
      long generation,
      HistoryEntry history) {
    this.directory = directory;
    this.index = index;
    this.limits = limits;
    this.frames = new Frames(directory.storeId());
    this.history = history;
    this.generation = generation;
    this.capacity = directory.size(generation) / Stamp.BLOCK;
    this.file = directory.files().open(SegmentDirectory.name(generation), SegmentFiles.Mode.WRITE);
  }

  /** Makes a batch durable and visible. */
  public void append(Batch batch) throws RocksDBException {
    int blocks = Frames.blocks(batch);
    boolean rolled;
    lock.lock();
    try {
      rolled = makeRoom(blocks);
      Stamp stamp =
          new Stamp(generation, batch.history().position().batch(), 0, blocks, (int) capacity, 0);
      Frames.Frame frame = frames.write(file, used, stamp, batch);
      // RocksDB may flush at any time, and must not get ahead of the frames even without syncs.
      if (limits.sync() || !batch.onlyAppends()) {
        file.sync();
      }
      index.apply(frame);
      advance(frame);
    } catch (RocksDBException | RuntimeException | Error e) {
      fail(e);
      throw e;
    } finally {
      lock.unlock();
    }
    if (rolled || wantsSpare()) {
      LockSupport.unpark(keeper);
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the lock.
  private void advance(Frames.Frame frame) {
    history = frame.batch().history();
    lastBody = frame.last().body();
    ids = index.idsIn(generation);
    used += frame.last().parts();
    written += frame.last().parts();
  }

  private boolean makeRoom(int blocks) throws RocksDBException {
    rethrow();
    while (!hasSpare && (used * Stamp.BLOCK >= 2 * limits.largest() || ids >= 2 * MOST_IDS)) {
      try {
        boolean unused = pause.await(WAIT_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("The wait for the next segment was interrupted.", e);
      }
      rethrow();
    }
    boolean rolls = hasSpare && used > 0 && (used + blocks > capacity || ids >= MOST_IDS);
    if (rolls) {
      roll();
    }
    return rolls;
  }

  private void roll() {
    if (!limits.sync()) {
      file.sync();
    }
    long size = Math.max(used, capacity) * Stamp.BLOCK;
    Full left = new Full(new Sealed(generation, size, used, lastBody, 0), history);
    long next = generation + 1;
    file.close();
    file = directory.files().open(SegmentDirectory.name(next), SegmentFiles.Mode.WRITE);
    capacity = file.size() / Stamp.BLOCK;
    generation = next;
    used = 0;
    ids = 0;
    full.add(left);
    hasSpare = false; // Last, because the keeper reads it first.
  }

  /**
   * Tells whether the keeper should prepare the segment after the active segment. A segment from
   * earlier settings may be so large that the writer would wait before half of it is full.
   */
  boolean wantsSpare() {
    return !hasSpare
        && used > 0
        && (2 * used >= capacity || usedBytes() >= limits.largest() || 2 * ids >= MOST_IDS);
  }

  /** Fails if the active segment has lost its name, because writes to it would still succeed. */
  public void requireActiveFile() throws NoSuchFileException {
    lock.lock();
    try {
      Path path = directory.path(generation);
      if (Files.notExists(path)) {
        throw new NoSuchFileException(path.toString(), null, "deleted while the store was open");
      }
    } finally {
      lock.unlock();
    }
  }

  /** The segment after the active segment exists durably. */
  void spareIsReady() {
    hasSpare = true;
  }

  /** Rolls to a new blank file, which replaces the spare segment. Only the keeper calls this. */
  void renew(long bytes) throws RocksDBException {
    lock.lock();
    try {
      hasSpare = false;
    } finally {
      lock.unlock();
    }
    directory.create(generation + 1, bytes);
    lock.lock();
    try {
      rethrow();
      roll();
    } catch (RuntimeException | Error e) {
      fail(e);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** Takes the segments that have filled up so far, the oldest first. */
  List<Full> takeFull() {
    List<Full> taken = new ArrayList<>();
    for (Full next = full.poll(); next != null; next = full.poll()) {
      taken.add(next);
    }
    return taken;
  }

  long generation() {
    return generation;
  }

  public HistoryEntry history() {
    return history;
  }

  long size() {
    return Math.max(used, capacity) * Stamp.BLOCK;
  }

  public long usedBytes() {
    return used * Stamp.BLOCK;
  }

  /** Returns the bytes of all frames since the opening. */
  long writtenBytes() {
    return written * Stamp.BLOCK;
  }

  public void wakes(Thread thread) {
    keeper = thread;
  }

  /** Ends all writing. The writer meets the cause in its next round, and opens the store again. */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  public void rethrow() throws RocksDBException {
    Throwable cause = failure;
    if (cause instanceof RocksDBException rocks) {
      throw rocks;
    } else if (cause != null) {
      throw cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (UncheckedIOException e) {
      LOG.warn("Closing {} reported an error.", directory.path(generation), e);
    }
  }
}
