package org.raftactors.persistence.rocksdb.internal.segments;

import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/** Reads the records of events, whether they are plain rows or lie in segments. Any thread may. */
public final class Events {

  /**
   * The segments of a store.
   *
   * @param missing is told of a segment whose file is gone. If it returns, the events count as lost
   */
  public record InSegments(
      SegmentIndex index, SegmentDirectory directory, Consumer<UncheckedIOException> missing) {}

  private final Rows rows;
  private final @Nullable InSegments segments;

  public Events(Rows rows, @Nullable InSegments segments) {
    this.rows = rows;
    this.segments = segments;
  }

  /** Visits the records in a range of sequence numbers that exist, in order and unchecked. */
  public void forward(long id, long from, long to, long readAhead, RangeReader.Visitor visitor)
      throws RocksDBException, DamagedRecordException {
    Walk walk = new Walk(id, from, to, readAhead, visitor);
    while (segments != null && walk.goesOn()) {
      long releases = segments.index().releases();
      long hidden = segments.index().hiddenUpTo(id);
      if (hidden >= to) {
        return;
      }
      walk.next = Math.max(walk.next, hidden + 1);
      List<Run> runs = segments.index().runs(id, walk.next, to);
      if (runs.isEmpty()) {
        break;
      }
      for (int i = 0; i < runs.size() && segments.index().releases() == releases; i++) {
        walk.plainRows(runs.get(i).first - 1);
        walk.run(segments, runs.get(i), releases);
      }
    }
    walk.plainRows(to);
  }

  /** Visits the last record after a sequence number, if there is such a record. */
  public void last(long id, long after, RangeReader.Visitor visitor)
      throws RocksDBException, DamagedRecordException {
    long inSegment = segments == null ? after : segments.index().last(id, after);
    boolean[] found = {false};
    rows.scan(
        Family.JOURNAL,
        StoreKeys.after(id, inSegment),
        StoreKeys.of(id + 1, 0),
        true,
        0,
        cursor -> {
          found[0] = true;
          visitor.visit(cursor);
          return false;
        });
    if (!found[0] && inSegment > after) {
      forward(id, inSegment, inSegment, 0, visitor);
    }
  }

  /** Returns the unchecked record of an event, or null. */
  public byte @Nullable [] get(long id, long sequenceNr)
      throws RocksDBException, DamagedRecordException {
    if (segments == null) {
      return rows.get(Family.JOURNAL, StoreKeys.of(id, sequenceNr));
    }
    List<byte[]> found = new ArrayList<>();
    forward(id, sequenceNr, sequenceNr, 0, cursor -> found.add(cursor.value()));
    return found.isEmpty() ? null : found.get(0);
  }

  /** Returns the segment that holds an event, if any does. */
  public Optional<Path> segmentOf(long id, long sequenceNr)
      throws RocksDBException, DamagedRecordException {
    InSegments in = segments;
    return in == null
        ? Optional.empty()
        : in.index().runs(id, sequenceNr, sequenceNr).stream()
            .findFirst()
            .map(run -> in.directory().path(run.generation));
  }

  private final class Walk {
    private final long id;
    private final long to;
    private final long readAhead;
    private final RangeReader.Visitor visitor;
    private long next;
    private boolean stopped;

    Walk(long id, long from, long to, long readAhead, RangeReader.Visitor visitor) {
      this.id = id;
      this.next = from;
      this.to = to;
      this.readAhead = readAhead;
      this.visitor = visitor;
    }

    boolean goesOn() {
      return !stopped && next <= to;
    }

    private boolean visit(RangeReader.Cursor cursor) throws DamagedRecordException {
      stopped = !visitor.visit(cursor);
      return !stopped;
    }

    void plainRows(long upTo) throws RocksDBException, DamagedRecordException {
      if (goesOn() && next <= upTo) {
        rows.scan(
            Family.JOURNAL,
            StoreKeys.of(id, next),
            StoreKeys.after(id, upTo),
            false,
            readAhead,
            this::visit);
        next = upTo + 1;
      }
    }

    /** Stops early if the file may have been reused since the lookup, which is then retried. */
    void run(InSegments in, Run run, long releases) throws DamagedRecordException {
      if (!goesOn() || next > run.last()) {
        return;
      }
      try (SegmentReader file = open(in, run, releases)) {
        for (; goesOn() && next <= run.last(); next++) {
          byte[] record = file == null ? SegmentReader.LOST : run.read(file, next, to);
          if (in.index().releases() != releases) {
            return;
          }
          visit(new RangeReader.Row(StoreKeys.of(id, next), record));
        }
      }
    }
  }

  private static @Nullable SegmentReader open(InSegments in, Run run, long releases) {
    try {
      return new SegmentReader(in.directory(), run.generation);
    } catch (UncheckedIOException e) {
      if (!(e.getCause() instanceof NoSuchFileException)) {
        throw e;
      }
      if (in.index().releases() == releases) {
        in.missing().accept(e);
      }
      return null;
    }
  }
}
