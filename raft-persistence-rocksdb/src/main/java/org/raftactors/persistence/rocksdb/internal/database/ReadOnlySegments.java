package org.raftactors.persistence.rocksdb.internal.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;
import org.raftactors.persistence.rocksdb.internal.format.OverlayRows;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.segments.Events;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Sealed;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentDirectory;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentIndex;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentReader;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentScan;
import org.raftactors.persistence.rocksdb.internal.segments.Segments;
import org.raftactors.persistence.rocksdb.internal.segments.Stamp;
import org.rocksdb.RocksDBException;

/**
 * What a start would make of the segments, without writing anything.
 *
 * @param rows the rows with the changes of the frames after the checkpoint
 */
public record ReadOnlySegments(
    SegmentDirectory directory,
    Rows rows,
    Events events,
    List<Sealed> sealed,
    HistoryEntry end,
    List<FileProblem> problems,
    boolean mayLackItsEnd) {

  /** Reads a store of either form. */
  public static ReadOnlySegments of(SegmentDirectory directory, Rows stored, boolean hasMark)
      throws RocksDBException, DamagedRecordException {
    if (!MetaRows.hasSegments(stored) || Segments.isNew(directory, stored, hasMark)) {
      HistoryEntry end = MetaRows.history(stored);
      List<FileProblem> strays = problems(SegmentScan.strays(directory, end));
      return new ReadOnlySegments(
          directory, stored, new Events(stored, null), List.of(), end, strays, false);
    }
    Rows rows = new OverlayRows(stored);
    SegmentIndex index = new SegmentIndex(rows);
    SegmentScan scan = new SegmentScan(directory, stored, index, index::apply);
    List<FileProblem> problems = problems(scan.faults);
    SegmentScan.Torn torn =
        scan.faults.stream().anyMatch(SegmentScan.Fault::isGap) ? null : scan.torn;
    if (torn != null) {
      problems.add(
          ReadOnlyChecks.tornEnd(
              directory.path(torn.generation()), torn.from() * Stamp.BLOCK, !torn.isDoubtful()));
    }
    Events events = new Events(rows, new Events.InSegments(index, directory, missing -> {}));
    return new ReadOnlySegments(
        directory,
        rows,
        events,
        List.copyOf(index.sealed()),
        scan.end,
        problems,
        torn != null && torn.isDoubtful());
  }

  private static List<FileProblem> problems(List<SegmentScan.Fault> faults) {
    List<FileProblem> problems = new ArrayList<>();
    faults.forEach(fault -> problems.add(new FileProblem(fault.file(), true, fault.detail())));
    return problems;
  }

  /** Checks every block of the full segments. The opening has checked the other segments. */
  public List<FileProblem> verifyFiles() {
    List<FileProblem> found = new ArrayList<>();
    Set<Long> present = directory.generations();
    for (Sealed segment : sealed) {
      if (present.contains(segment.generation())) {
        try (SegmentReader in = new SegmentReader(directory, segment.generation())) {
          LongStream.range(0, segment.blocks())
              .filter(block -> !in.isIntact(block))
              .mapToObj(
                  block ->
                      "the checksum of the block at byte "
                          + block * Stamp.BLOCK
                          + " does not match")
              .findFirst()
              .ifPresent(
                  detail ->
                      found.add(new FileProblem(directory.path(in.generation), true, detail)));
        }
      }
    }
    return found;
  }
}
