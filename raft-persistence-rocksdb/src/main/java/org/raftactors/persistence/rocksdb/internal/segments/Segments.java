package org.raftactors.persistence.rocksdb.internal.segments;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.files.TornEnds;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Checkpoint;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Sealed;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of a store in segment files, open for writing.
 *
 * <p>A batch is durable when its frame is synced. Events stay in their frames, and RocksDB gets all
 * other changes without a log of its own. After a crash, RocksDB therefore has the state of some
 * moment at or after its last checkpoint, and the opening applies the frames after that checkpoint
 * again. Their events become plain rows, and writing goes on in another segment. So nothing builds
 * on a torn frame, or on bytes that a failed sync has left in the page cache only.
 *
 * <p>A segment consists of blocks of 4 KiB. Its name is its <i>generation</i>, which rises by one
 * for each new or reused file. Its events also become plain rows when it is mostly unused, at a
 * purge, and when the store changes its form. A file is reused only after RocksDB has flushed an
 * index that has no reference to it.
 *
 * <p>The opening also changes the store's form. One flush of RocksDB decides each change, because
 * it holds the format version. The files that a crash leaves on either side are deleted later.
 */
public record Segments(SegmentIndex index, SegmentLog log, SegmentKeeper keeper, Events events) {

  private static final Logger LOG = LoggerFactory.getLogger(Segments.class);

  /** What the high-water mark adds to the opening. */
  public interface Witness {
    /** Tells whether the mark exists, which shows that an earlier opening was completed. */
    boolean exists();

    /** Refuses a store whose log ends with this history. */
    void check(HistoryEntry end);
  }

  /** Recovers the store and gives it the wanted form. Returns null if that form has no segments. */
  public static @Nullable Segments open(
      SegmentDirectory directory,
      Rows rows,
      StoreSettings.Form wanted,
      SegmentLimits limits,
      SegmentKeeper.Room room,
      Witness mark)
      throws RocksDBException, DamagedRecordException {
    if (!MetaRows.hasSegments(rows)) {
      boolean changes = wanted == StoreSettings.Form.SEGMENTS;
      HistoryEntry history = MetaRows.history(rows);
      if (changes || !directory.generations().isEmpty()) {
        mark.check(history);
        refuse(directory, SegmentScan.strays(directory, history), true);
        deleteAll(directory);
      }
      if (!changes) {
        return null;
      }
      LOG.info(
          "The store at {} keeps its log in segments from now on.", directory.files().directory());
      directory.create(1, limits.smallest());
      rows.write(List.of(MetaRows.version(true), new Checkpoint(1, history).encode()));
      rows.flush();
    } else if (isNew(directory, rows, mark.exists())) {
      directory.create(1, limits.smallest());
    }
    Segments segments = recover(directory, rows, limits, room, mark);
    if (wanted != StoreSettings.Form.ROCKSDB) {
      return segments;
    }
    LOG.info(
        "The store at {} moves its log from segments into RocksDB.", directory.files().directory());
    try (SegmentLog log = segments.log()) {
      segments.keeper().moveAll();
      rows.write(
          List.of(
              MetaRows.version(false),
              Change.history(log.history()),
              Change.delete(Family.META, StoreKeys.CHECKPOINT)));
      rows.flush();
    }
    deleteAll(directory);
    return null;
  }

  /** Tells whether the creation of a store has not yet come to its first segment. */
  public static boolean isNew(SegmentDirectory directory, Rows rows, boolean hasMark)
      throws RocksDBException, DamagedRecordException {
    return !hasMark
        && directory.generations().isEmpty()
        && Checkpoint.read(rows).equals(Checkpoint.FIRST)
        && MetaRows.history(rows).position().batch() == 0;
  }

  /** A killed process may have left frames unsynced, and RocksDB must not get ahead of them. */
  private static void replay(
      SegmentDirectory directory, Rows rows, SegmentIndex index, SegmentScan scan)
      throws RocksDBException, DamagedRecordException {
    for (long generation : directory.generations().tailSet(scan.checkpoint.generation())) {
      try (SegmentFiles.Open file =
          directory.files().open(SegmentDirectory.name(generation), SegmentFiles.Mode.WRITE)) {
        file.sync();
      }
    }
    long applied = MetaRows.history(rows).position().batch();
    if (!new SegmentScan(directory, rows, index, frame -> index.replay(frame.batch(), applied))
        .end.equals(scan.end)) {
      throw new UncheckedIOException(
          new IOException("the segments have changed while they were read"));
    }
    index.applyTrims();
  }

  private static Segments recover(
      SegmentDirectory directory,
      Rows rows,
      SegmentLimits limits,
      SegmentKeeper.Room room,
      Witness mark)
      throws RocksDBException, DamagedRecordException {
    SegmentIndex index = new SegmentIndex(rows);
    SegmentScan scan = new SegmentScan(directory, rows, index, frame -> {});
    refuse(directory, scan.faults, limits.sync() || mark.exists());
    mark.check(scan.end);
    if (scan.torn != null && scan.torn.isDoubtful()) {
      keep(directory, scan.torn);
    }
    directory.files().syncNames(); // A killed process may have left a name unsynced.
    NavigableSet<Long> present = directory.generations();
    if (scan.next != scan.checkpoint.generation()) {
      replay(directory, rows, index, scan);
      if (!present.contains(scan.next)) {
        directory.create(scan.next, limits.smallest());
      }
      rows.write(List.of(Change.history(scan.end), new Checkpoint(scan.next, scan.end).encode()));
      rows.flush();
    }
    index.sealed().stream().map(Sealed::generation).forEach(present::remove);
    present
        .headSet(scan.next)
        .forEach(each -> directory.files().delete(SegmentDirectory.name(each)));
    directory.deleteUnused();
    SegmentLog log = new SegmentLog(directory, index, limits, scan.next, scan.end);
    Consumer<UncheckedIOException> missing =
        cause -> {
          log.fail(cause); // The next opening tells a lost file from a lost volume.
          throw cause;
        };
    return new Segments(
        index,
        log,
        new SegmentKeeper(directory, rows, index, log, limits, room, System.nanoTime()),
        new Events(rows, new Events.InSegments(index, directory, missing)));
  }

  private static void refuse(
      SegmentDirectory directory, List<SegmentScan.Fault> faults, boolean wasSynced) {
    for (SegmentScan.Fault fault : faults) {
      if (wasSynced || !fault.isGap()) {
        throw StoreErrors.verdict(
            directory.files().directory(), new StoreVerdict(fault.kind(), fault.detail()));
      }
    }
  }

  /**
   * Keeps a doubtful end under a name that every release knows, with one block in Base64 on each
   * line. {@link TornEnds} would take the raw blocks for a part of RocksDB's log.
   */
  private static void keep(SegmentDirectory directory, SegmentScan.Torn torn) {
    String name = SegmentDirectory.number(torn.generation()) + ".log" + TornEnds.UNREADABLE;
    try (SegmentReader in = new SegmentReader(directory, torn.generation());
        SegmentFiles.Open out = directory.files().open(name, SegmentFiles.Mode.CREATE)) {
      for (long block = torn.from(); block < torn.until(); block++) {
        String line =
            ISO_8859_1.decode(Base64.getEncoder().encode(in.block(block, torn.until()))) + "\n";
        out.write(ISO_8859_1.encode(line), out.size());
      }
      out.sync();
    }
    LOG.warn(
        "{} ends with an unreadable write, as a power cut leaves it: cut off.",
        directory.path(torn.generation()));
  }

  private static void deleteAll(SegmentDirectory directory) {
    directory.generations().forEach(each -> directory.files().delete(SegmentDirectory.name(each)));
    directory.deleteUnused();
    directory.files().syncNames();
  }
}
