package org.raftactors.persistence.rocksdb.internal.segments;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Checkpoint;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Sealed;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the segments with what RocksDB has, and reads the frames after the checkpoint. It
 * changes no file.
 *
 * <p>Each frame is synced before the next frame is written, so a crash leaves at most one
 * incomplete frame, at the very end. The stamps of the blocks after the last whole frame decide:
 *
 * <ul>
 *   <li>Blocks of earlier generations were not written. The log ends before them.
 *   <li>The intact beginning of the next frame is what a killed process leaves. It was never
 *       acknowledged.
 *   <li>Other remains of the next frame come from a power cut, or from damage to an acknowledged
 *       frame. Such an end is doubtful, see {@code TornEnds}.
 *   <li>Any trace of a later frame proves that an acknowledged frame is damaged.
 * </ul>
 *
 * <p>A read error fails the scan, because the block may hold an acknowledged frame and the error
 * may pass. A few read errors after the end of the log do not matter. Such a file is not reused.
 */
public final class SegmentScan {

  /**
   * A reason to refuse the store.
   *
   * @param isGap true if a power cut can cause this in a store without syncs
   */
  public record Fault(Path file, StoreVerdict.Kind kind, String detail, boolean isGap) {}

  /** The blocks of the frame after the last whole frame. */
  public record Torn(long generation, long from, long until, boolean isDoubtful) {}

  /** Receives each whole frame. */
  public interface Sink {
    void accept(Frames.Frame frame) throws RocksDBException;
  }

  /** Bounds the time of a start, because each failed read can take many seconds. */
  private static final int MOST_READ_ERRORS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(SegmentScan.class);

  final Checkpoint checkpoint;
  public final List<Fault> faults = new ArrayList<>();
  public HistoryEntry end;
  public @Nullable Torn torn;

  /** The generation to go on with: the newest segment if it is unwritten, or else a new segment. */
  long next;

  private final SegmentDirectory directory;
  private final HistoryEntry applied;
  private boolean hasStopped;
  private int readErrors;

  public SegmentScan(SegmentDirectory directory, Rows rows, SegmentIndex index, Sink sink)
      throws RocksDBException, DamagedRecordException {
    this.directory = directory;
    this.checkpoint = Checkpoint.read(rows);
    this.applied = MetaRows.history(rows);
    // A start without syncs rewrites the history's row, so that row may be the newer of the two.
    this.end =
        applied.position().equals(checkpoint.history().position()) ? applied : checkpoint.history();
    NavigableSet<Long> present = directory.generations();
    for (Sealed segment : index.sealed()) {
      if (isThere(present, segment.generation())) {
        check(segment);
      }
    }
    long newest = Math.max(checkpoint.generation(), present.isEmpty() ? 0 : present.last());
    next = newest + 1;
    for (long generation = checkpoint.generation();
        generation <= newest && !hasStopped;
        generation++) {
      hasStopped = !isThere(present, generation);
      if (!hasStopped && read(generation, sink) && generation == newest) {
        next = newest;
      }
    }
    if (applied.position().batch() > batch()) {
      fault(
          newest,
          StoreVerdict.Kind.LOST_WRITES,
          "ends at batch %d, but the database has batch %d; segments were damaged or replaced by older copies"
              .formatted(batch(), applied.position().batch()));
    }
  }

  private long batch() {
    return end.position().batch();
  }

  private void fault(long generation, StoreVerdict.Kind kind, String what) {
    faults.add(
        new Fault(
            directory.path(generation),
            kind,
            SegmentDirectory.name(generation) + " " + what,
            false));
  }

  private boolean isThere(Set<Long> present, long generation) {
    if (!present.contains(generation)) {
      fault(
          generation,
          StoreVerdict.Kind.DAMAGED_FILES,
          "is missing; it was removed, or the other files are an older copy");
    }
    return present.contains(generation);
  }

  /**
   * Looks at the last block only, unless its stamp is unreadable. Readers and the scrub check the
   * events.
   */
  private void check(Sealed segment) {
    long last = segment.blocks() - 1;
    try (SegmentReader in = new SegmentReader(directory, segment.generation())) {
      if (in.blocks <= last) {
        fault(
            in.generation,
            StoreVerdict.Kind.DAMAGED_FILES,
            "was shortened to %d blocks, but its frames take %d"
                .formatted(in.blocks, segment.blocks()));
      } else if (last >= 0) {
        Stamp stamp = Stamp.read(in.block(last, last), directory.storeId(), last);
        if (stamp == null && LongStream.range(0, in.blocks).allMatch(at -> in.stamp(at) == null)) {
          fault(
              in.generation,
              StoreVerdict.Kind.DAMAGED_FILES,
              "has no block of this store; it was overwritten, or comes from another store");
        } else if (stamp != null
            && (stamp.generation() != in.generation || stamp.body() != segment.lastBody())) {
          fault(
              in.generation,
              StoreVerdict.Kind.DAMAGED_FILES,
              "does not end as the database remembers; it was replaced by an older or another"
                  + " copy");
        }
      }
    }
  }

  /** Reads a segment after the checkpoint, and tells whether it is unwritten. */
  private boolean read(long generation, Sink sink) throws RocksDBException, DamagedRecordException {
    try (SegmentReader in = new SegmentReader(directory, generation)) {
      long block = 0;
      for (Frames.Frame frame = Frames.read(in, block);
          frame != null && frame.last().batch() == batch() + 1;
          frame = Frames.read(in, block)) {
        StorePosition position = frame.batch().history().position();
        if (frame.batch().previousHash() != end.position().hash()
            || (position.batch() == applied.position().batch()
                && !position.equals(applied.position()))) {
          fault(
              generation,
              StoreVerdict.Kind.OTHER_HISTORY,
              "has a batch %d of another history than the other files".formatted(position.batch()));
          hasStopped = true;
          return false;
        }
        sink.accept(frame);
        end = frame.batch().history();
        torn = null;
        block += frame.last().parts();
      }
      return readRest(in, block) && block == 0;
    }
  }

  /** Judges the blocks after the last whole frame, and tells whether all of them are unwritten. */
  private boolean readRest(SegmentReader in, long from) {
    long unwritten = 0;
    long until = from;
    long frameEnd = -1;
    boolean isDoubtful = false;
    for (long block = from; block < in.blocks; block++) {
      Stamp stamp = unwritten > 0 && block > frameEnd ? unusedStamp(in, block) : in.stamp(block);
      if (stamp != null && stamp.generation() < in.generation) {
        unwritten++;
      } else if (stamp == null
          ? block == frameEnd
          : stamp.batch() != batch() + 1 || stamp.generation() > in.generation) {
        gap(in, from, block);
        return false;
      } else if (stamp != null) {
        frameEnd = block - stamp.part() + stamp.parts();
        isDoubtful |= unwritten > 0 || block - stamp.part() != from || !in.isIntact(block);
        until = block + 1;
      } else if (unwritten == 0) {
        isDoubtful = true;
        until = block + 1;
      }
    }
    if (until > from && (torn == null || !torn.isDoubtful())) {
      torn = new Torn(in.generation, from, until, isDoubtful);
    }
    Stamp first = in.stamp(0);
    if (unwritten == 0 && in.blocks < (first == null ? 1 : first.capacity())) {
      fault(
          in.generation,
          StoreVerdict.Kind.LOST_WRITES,
          "was shortened to %d blocks, so the batches after batch %d may be lost"
              .formatted(in.blocks, batch()));
      hasStopped = true;
    }
    return unwritten == in.blocks - from;
  }

  /** Reads a stamp after the end of the log, where a read error counts as a damaged stamp. */
  private @Nullable Stamp unusedStamp(SegmentReader in, long block) {
    try {
      return in.stamp(block);
    } catch (UncheckedIOException e) {
      if (++readErrors > MOST_READ_ERRORS) {
        throw e;
      }
      LOG.warn(
          "The disk cannot read an unused block of {}. Nothing is lost, but check the disk ({}).",
          directory.path(in.generation),
          e.getMessage());
      return null;
    }
  }

  private void gap(SegmentReader in, long from, long later) {
    String detail =
        "the log cannot be read after batch %d, from byte %d of %s on, but other batches were written from byte %d on"
            .formatted(
                batch(),
                from * Stamp.BLOCK,
                SegmentDirectory.name(in.generation),
                later * Stamp.BLOCK);
    faults.add(
        new Fault(directory.path(in.generation), StoreVerdict.Kind.DAMAGED_FILES, detail, true));
    torn = new Torn(in.generation, from, later + 1, true);
    hasStopped = true;
  }

  /**
   * Finds the segments that a database without segments cannot account for. An interrupted change
   * of the form leaves only segments with no batch after those of the database.
   */
  public static List<Fault> strays(SegmentDirectory directory, HistoryEntry history) {
    List<Fault> faults = new ArrayList<>();
    for (long generation : directory.generations()) {
      try (SegmentReader in = new SegmentReader(directory, generation)) {
        Stamp first = in.stamp(0);
        if (first == null || first.batch() > history.position().batch()) {
          String detail =
              "%s is unknown to the database, which ends at batch %d and may be an older copy"
                  .formatted(SegmentDirectory.name(generation), history.position().batch());
          faults.add(
              new Fault(directory.path(generation), StoreVerdict.Kind.LOST_WRITES, detail, false));
        }
      }
    }
    return faults;
  }
}
