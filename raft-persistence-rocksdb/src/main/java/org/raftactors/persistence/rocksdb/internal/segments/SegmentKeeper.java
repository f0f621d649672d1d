package org.raftactors.persistence.rocksdb.internal.segments;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.raftactors.persistence.rocksdb.internal.files.GradualDeletion;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Sealed;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work on segments that the writer must not wait for. It prepares the spare segment, makes
 * checkpoints, moves the last events of sparse segments into plain rows, and frees the files.
 *
 * <p>Segments grow while they fill quickly, and shrink when the store is quiet. The unused space in
 * full segments stays below {@code reclaim-after} or the size of their events, whichever is more. A
 * quiet store, or a store that is short of space, allows only a quarter of its events' size.
 *
 * <p>A crash after any step loses nothing, because a file is freed only after RocksDB has flushed
 * the rows that replace it. One thread at a time works here, usually the keeper's own thread.
 *
 * <p>A segment whose events the disk refuses to read stays where it is, and the store goes on. Its
 * events are not recorded as lost, because such an error can pass.
 */
public final class SegmentKeeper {

  private static final long PAUSE = TimeUnit.SECONDS.toNanos(1);

  /** The next segment is larger if half of a segment has filled up within this time. */
  private static final long FAST = TimeUnit.SECONDS.toNanos(5);

  /** A store is quiet if it has written less than a quarter of a segment within this time. */
  public static final long PERIOD = TimeUnit.MINUTES.toNanos(1);

  /** The time until a move is retried after a read error. Such a read can take many seconds. */
  static final long RETRY_AFTER = TimeUnit.HOURS.toNanos(1);

  private static final int MOVED_AT_ONCE = 1 << 20;
  private static final int MOST_REFUSALS = 5;

  private static final Logger LOG = LoggerFactory.getLogger(SegmentKeeper.class);

  /** A move has ended at a read error. The rows agree with the memory, so work can go on. */
  private static final class UnreadableSegmentException extends UncheckedIOException {
    private static final long serialVersionUID = 1;

    final long generation;

    UnreadableSegmentException(long generation, UncheckedIOException cause) {
      super(cause.getCause());
      this.generation = generation;
    }
  }

  /** Tells how much RocksDB and the disk can take. */
  public interface Room {
    long spareBytes();

    boolean compactionsLag() throws RocksDBException;

    /** Rises about once a second while a compaction has no room. */
    long refusals() throws RocksDBException;
  }

  private record Freed(String name, long size) {}

  private interface Work {
    void run() throws RocksDBException, DamagedRecordException;
  }

  private final SegmentDirectory directory;
  private final Rows rows;
  private final SegmentIndex index;
  private final SegmentLog log;
  private final SegmentLimits limits;
  private final Room room;
  private final List<Freed> freed = new ArrayList<>();

  /** The time of the last read error in each segment that has had any, by generation. */
  private final Map<Long, Long> readErrors = new TreeMap<>();

  private volatile boolean stopped;

  private long now;
  private long nextSize;
  private long activeSince;
  private long periodSince;
  private long writtenBefore;
  private long deleteAt;
  private boolean quiet;

  /** Earlier segments may hold what a purge must remove, so their files are not reused. */
  private long reusableFrom;

  SegmentKeeper(
      SegmentDirectory directory,
      Rows rows,
      SegmentIndex index,
      SegmentLog log,
      SegmentLimits limits,
      Room room,
      long now) {
    this.directory = directory;
    this.rows = rows;
    this.index = index;
    this.log = log;
    this.limits = limits;
    this.room = room;
    this.nextSize = limits.smallest();
    this.now = now;
    this.activeSince = now;
    this.periodSince = now;
    this.deleteAt = now;
  }

  /** Works until it is stopped or fails. */
  public void run() {
    try {
      while (!stopped) {
        LockSupport.parkNanos(step(System.nanoTime()));
        boolean unused = Thread.interrupted(); // An interrupted thread would never pause.
      }
    } catch (RocksDBException | DamagedRecordException | RuntimeException | Error e) {
      log.fail(e);
    }
  }

  /**
   * Records a failure before another thread can work here. Failed work leaves the memory ahead of
   * the rows, so a later checkpoint could pass a segment whose events are in no row.
   */
  private synchronized void alone(Work work) throws RocksDBException, DamagedRecordException {
    log.rethrow();
    try {
      work.run();
    } catch (RocksDBException | DamagedRecordException | RuntimeException | Error e) {
      log.fail(e);
      throw e;
    }
  }

  /** Makes a move in progress end soon. */
  public void stop() {
    stopped = true;
  }

  /** Does what is due, and returns the nanoseconds until more may be due. */
  public long step(long nanoTime) throws RocksDBException, DamagedRecordException {
    long[] pause = {0};
    alone(() -> pause[0] = doWhatIsDue(nanoTime));
    return pause[0];
  }

  private long doWhatIsDue(long nanoTime) throws RocksDBException, DamagedRecordException {
    now = nanoTime;
    shrinkIfQuiet();
    boolean unflushed = keepUp();
    long usable = directory.files().usableBytes();
    // Begins before FreeSpace reports pressure, and goes on until after that pressure has ended.
    boolean isShort = usable < limits.minFreeDisk() + limits.minFreeDisk() / 4;
    List<Sealed> due = dueSegments(isShort);
    if (!due.isEmpty()) {
      freeOrPostpone(due);
    } else if (unflushed) {
      rows.flush();
    }
    long pause = deleteSurplus(isShort);
    return due.isEmpty() ? pause : 0;
  }

  private void shrinkIfQuiet() throws RocksDBException {
    if (now - periodSince >= PERIOD) {
      long recent = log.writtenBytes() - writtenBefore;
      writtenBefore += recent;
      periodSince = now;
      quiet = recent < log.size() / 4;
      if (quiet) {
        nextSize = limits.sizeFor(recent);
        if (log.size() > nextSize) {
          renew(nextSize);
        }
      }
    }
  }

  /** Does what the writer needs to go on. Tells whether a checkpoint waits for its flush. */
  private boolean keepUp() throws RocksDBException, DamagedRecordException {
    List<SegmentLog.Full> full = log.takeFull();
    if (!full.isEmpty()) {
      activeSince = now;
    }
    if (log.wantsSpare()) {
      prepareSpare();
    }
    for (SegmentLog.Full each : full) {
      index.checkpoint(each.segment(), each.history());
    }
    index.applyTrims();
    return !full.isEmpty();
  }

  private void prepareSpare() {
    if (now - activeSince < FAST) {
      nextSize = limits.sizeFor(4 * log.usedBytes());
      quiet = false;
    }
    requireActiveFile();
    long next = log.generation() + 1;
    List<String> names = directory.files().names();
    freed.removeIf(file -> !names.contains(file.name())); // An operator may delete such files.
    Optional<Freed> reusable = freed.stream().filter(this::fits).findFirst();
    if (reusable.isPresent()) {
      freed.remove(reusable.get());
      directory.adopt(reusable.get().name(), next);
    } else {
      boolean hasRoom = directory.files().usableBytes() - limits.minFreeDisk() > 2 * nextSize;
      directory.create(next, hasRoom ? nextSize : limits.smallest());
    }
    log.spareIsReady();
  }

  private void renew(long bytes) throws RocksDBException {
    requireActiveFile();
    log.renew(bytes);
  }

  /** Fails if the volume has gone, so that no segment is created in its mount point. */
  private void requireActiveFile() {
    long unused = directory.size(log.generation());
  }

  private boolean fits(Freed file) {
    return file.size() >= nextSize && file.size() <= 2 * nextSize;
  }

  /** Returns the segments without events, or else the sparsest segment if too much is unused. */
  private List<Sealed> dueSegments(boolean isShort) throws RocksDBException {
    List<Sealed> empty = index.sealed().stream().filter(each -> each.live() <= 0).toList();
    List<Sealed> movable = index.sealed().stream().filter(each -> !isPostponed(each)).toList();
    long live = movable.stream().mapToLong(Sealed::live).sum();
    long unused = movable.stream().mapToLong(this::cost).sum() - live;
    if (!empty.isEmpty()
        || unused <= (quiet || isShort ? live / 4 : Math.max(live, limits.reclaimAfter()))) {
      return empty;
    }
    Sealed sparsest =
        Collections.min(
            movable, Comparator.comparingDouble(each -> (double) each.live() / cost(each)));
    return mayMove(sparsest, isShort) ? List.of(sparsest) : List.of();
  }

  /**
   * A move waits for the compaction of earlier moves, unless it adds little to that compaction. If
   * space is short, it is enough that the move frees more room than the compaction needs for it.
   */
  private boolean mayMove(Sealed segment, boolean isShort) throws RocksDBException {
    return segment.live() <= Math.min(room.spareBytes(), directory.files().usableBytes() / 2)
        && (segment.live() <= segment.size() / (isShort ? 2 : 8) || !room.compactionsLag());
  }

  /** Serves the writer until a segment may move. Returns false if waiting does not help. */
  private boolean awaitRoom(Sealed segment) throws RocksDBException, DamagedRecordException {
    long before = room.refusals();
    while (!stopped && !mayMove(segment, room.refusals() > before)) {
      if (!room.compactionsLag() || room.refusals() - before > MOST_REFUSALS) {
        return segment.live() <= room.spareBytes() && room.refusals() - before <= MOST_REFUSALS;
      }
      rows.write(List.of()); // Fails if an error has ended RocksDB's compactions.
      if (keepUp()) {
        rows.flush();
      }
      LockSupport.parkNanos(PAUSE / 50);
    }
    return true;
  }

  private boolean isPostponed(Sealed segment) {
    Long failedAt = readErrors.get(segment.generation());
    return failedAt != null && now - failedAt < RETRY_AFTER;
  }

  /** A small segment counts as larger than it is, which bounds the number of files. */
  private long cost(Sealed segment) {
    return Math.max(segment.size(), limits.largest() / 8);
  }

  private void freeOrPostpone(List<Sealed> segments)
      throws RocksDBException, DamagedRecordException {
    try {
      free(segments);
    } catch (UnreadableSegmentException e) {
      readErrors.put(e.generation, now);
      rows.flush(); // A checkpoint may wait for it.
      LOG.error(
          "The disk cannot read a part of {}. The store goes on, but reads of the events there"
              + " fail. Check the disk. The store tries again in an hour to free the file.",
          directory.path(e.generation),
          e);
    }
  }

  private void free(List<Sealed> segments) throws RocksDBException, DamagedRecordException {
    for (Sealed segment : segments) {
      if (!move(segment.generation())) {
        return;
      }
    }
    index.release(segments);
    for (Sealed segment : segments) {
      String name = SegmentDirectory.name(segment.generation());
      boolean hadReadError = readErrors.remove(segment.generation()) != null;
      if (hadReadError || segment.generation() < reusableFrom) {
        directory.files().delete(name);
      } else {
        Freed file = new Freed(name + GradualDeletion.SUFFIX, segment.size());
        directory.files().rename(name, file.name());
        freed.add(file);
      }
    }
  }

  /**
   * Copies the events of a segment into plain rows, and tells whether it came to the end. A damaged
   * record is copied as it is, so that its readers still find the damage.
   */
  private boolean move(long generation) throws RocksDBException, DamagedRecordException {
    ByteBuffer keys = index.keysOf(generation);
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    try (SegmentReader in = new SegmentReader(directory, generation)) {
      while (keys.hasRemaining() && !stopped) {
        byte[] key = StoreKeys.of(keys.getLong(), keys.getLong());
        byte[] value = rows.get(Family.INDEX, key);
        if (value != null) {
          Run run = Run.decode(key, value);
          for (long sequenceNr = run.first; sequenceNr <= run.last(); sequenceNr++) {
            byte[] record;
            try {
              record = run.read(in, sequenceNr, run.last());
            } catch (UncheckedIOException e) {
              write(changes); // The index has already counted the earlier runs as removed.
              throw new UnreadableSegmentException(generation, e);
            }
            changes.add(Change.put(Family.JOURNAL, StoreKeys.of(run.id, sequenceNr), record));
            bytes += record.length;
            if (bytes >= MOVED_AT_ONCE) {
              write(changes);
              bytes = 0;
            }
          }
          changes.addAll(index.remove(run));
        }
        if (log.wantsSpare()) {
          write(changes);
          if (keepUp()) {
            rows.flush();
          }
        }
      }
    }
    write(changes);
    return !keys.hasRemaining();
  }

  private void write(List<Change> changes) throws RocksDBException {
    if (!changes.isEmpty()) {
      rows.write(changes);
      changes.clear();
    }
  }

  /** Deletes a freed file that will not be reused, at the rate of the settings. */
  private long deleteSurplus(boolean isShort) {
    long waiting = freed.stream().mapToLong(Freed::size).sum();
    Optional<Freed> surplus = freed.stream().filter(file -> !fits(file)).findFirst();
    if (surplus.isEmpty() && (quiet || isShort || waiting > limits.pool())) {
      surplus = freed.stream().findFirst();
    }
    if (surplus.isEmpty()) {
      return PAUSE;
    }
    if (now - deleteAt < 0 && !isShort && waiting <= 4 * limits.pool()) {
      return Math.min(PAUSE, deleteAt - now);
    }
    freed.remove(surplus.get());
    directory.files().delete(surplus.get().name());
    deleteAt = now + surplus.get().size() * PAUSE / limits.deleteBytesPerSecond();
    return 0;
  }

  /** Leaves nothing for a start to replay, and no freed file. */
  public void settle() throws RocksDBException, DamagedRecordException {
    alone(this::endActiveSegment);
  }

  private void endActiveSegment() throws RocksDBException, DamagedRecordException {
    deleteFreed();
    if (log.usedBytes() > 0) {
      renew(limits.smallest());
    }
    if (keepUp()) {
      rows.flush();
    }
  }

  private void deleteFreed() {
    freed.clear();
    directory.deleteUnused();
  }

  /** Moves all earlier events into plain rows, and durably deletes every file that has held any. */
  public void moveAll() throws RocksDBException, DamagedRecordException {
    boolean[] fits = {false};
    alone(() -> fits[0] = emptyAllSegments());
    if (!fits[0]) {
      throw StoreErrors.noRoomTo(
          "empty its segments, as a purge and log-form = rocksdb do",
          directory.files().directory());
    }
  }

  private boolean emptyAllSegments() throws RocksDBException, DamagedRecordException {
    deleteFreed();
    renew(limits.smallest());
    reusableFrom = log.generation();
    keepUp();
    List<Sealed> sparseFirst = new ArrayList<>(index.sealed());
    sparseFirst.sort(Comparator.comparingLong(each -> 4 * each.live() / each.size()));
    for (Sealed segment : sparseFirst) {
      if (segment.generation() < reusableFrom) {
        if (!awaitRoom(segment)) {
          rows.flush(); // A checkpoint may wait for it.
          return false;
        }
        free(List.of(segment));
      }
    }
    if (stopped) {
      throw StoreErrors.closed(directory.files().directory());
    }
    directory.files().syncNames();
    return true;
  }
}
