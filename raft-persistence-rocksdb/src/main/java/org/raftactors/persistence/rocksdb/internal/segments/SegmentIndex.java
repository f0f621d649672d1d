package org.raftactors.persistence.rocksdb.internal.segments;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Checkpoint;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows.Sealed;
import org.rocksdb.RocksDBException;

/**
 * Knows which events are in which segment. The places in the newest segments are in memory only,
 * because a start finds them in the frames. A checkpoint turns those of one segment into rows.
 *
 * <p>The writer adds places and deletions in memory. The {@link SegmentKeeper} alone changes the
 * rows. Any thread looks up: first in memory, then in the index, and then among the plain rows. An
 * event travels in the same direction, and arrives before it leaves, so no reader misses it.
 */
public final class SegmentIndex {

  /** Deleted events of one persistence id that the rows may still have. */
  private record Trim(long from, long to) {
    Trim with(Trim other) {
      return new Trim(Math.min(from, other.from), Math.max(to, other.to));
    }
  }

  /** Bounds what one lookup, or one step of a deletion, holds in memory. */
  private static final int MOST_RUNS = 32;

  private final Rows rows;

  /** The runs by generation and persistence id. This object's monitor guards it and the trims. */
  private final NavigableMap<Long, Map<Long, List<Run>>> recent = new TreeMap<>();

  private final Map<Long, Trim> trims = new HashMap<>();
  private final NavigableMap<Long, Sealed> sealed = new ConcurrentSkipListMap<>();
  private final AtomicLong releases = new AtomicLong();

  public SegmentIndex(Rows rows) throws RocksDBException, DamagedRecordException {
    this.rows = rows;
    for (RangeReader.Row row :
        read(
            Family.META,
            StoreKeys.segment(0),
            StoreKeys.segment(Long.MAX_VALUE),
            Integer.MAX_VALUE)) {
      Sealed segment = Sealed.decode(row);
      sealed.put(segment.generation(), segment);
    }
  }

  private List<RangeReader.Row> read(Family family, byte[] from, byte[] until, int most)
      throws RocksDBException, DamagedRecordException {
    List<RangeReader.Row> found = new ArrayList<>();
    rows.scan(
        family,
        from,
        until,
        false,
        0,
        cursor ->
            found.add(new RangeReader.Row(cursor.key(), cursor.value())) && found.size() < most);
    return found;
  }

  /** Returns the segments whose places are in rows, the oldest first. */
  public Collection<Sealed> sealed() {
    return sealed.values();
  }

  /**
   * Makes a frame visible. A persistence id's row may name the frame's events, and a reader takes
   * an event for lost unless that row says that it is deleted. Hence the order of the three steps.
   */
  public void apply(Frames.Frame frame) throws RocksDBException {
    Batch batch = frame.batch();
    addEvents(frame);
    if (!batch.onlyAppends()) {
      List<Change> others = batch.asRows();
      others.removeIf(change -> change.kind() == Change.Kind.EVENT);
      rows.write(others);
      addTrims(batch);
    }
  }

  /**
   * Applies a batch that a start has found. Its events become plain rows.
   *
   * @param applied the batch in the row of the history, which must not fall
   */
  void replay(Batch batch, long applied) throws RocksDBException {
    rows.write(batch.history().position().batch() > applied ? batch.asRows() : batch.changes());
    addTrims(batch);
  }

  private synchronized void addEvents(Frames.Frame frame) {
    long generation = frame.last().generation();
    Map<Long, List<Run>> byId = recent.computeIfAbsent(generation, none -> new HashMap<>());
    for (int i = 0; i < frame.offsets().length; i++) {
      Change change = frame.batch().changes().get(i);
      if (change.kind() == Change.Kind.EVENT) {
        long id = StoreKeys.id(change.key());
        long sequenceNr = StoreKeys.sequenceNr(change.key());
        List<Run> runs = byId.computeIfAbsent(id, none -> new ArrayList<>(1));
        if (runs.isEmpty() || !runs.get(runs.size() - 1).takes(sequenceNr)) {
          runs.add(new Run(id, generation, sequenceNr));
        }
        runs.get(runs.size() - 1).add(frame.offsets()[i], change.value().length);
      }
    }
  }

  private synchronized void addTrims(Batch batch) {
    for (Change change : batch.changes()) {
      if (change.kind() == Change.Kind.TRIM) {
        long id = StoreKeys.id(change.key());
        long to = StoreKeys.sequenceNr(change.value());
        trims.merge(id, new Trim(StoreKeys.sequenceNr(change.key()), to), Trim::with);
        for (Map<Long, List<Run>> byId : recent.values()) {
          List<Run> runs = byId.get(id);
          if (runs != null) {
            runs.removeIf(run -> run.last() <= to);
            runs.replaceAll(run -> run.first <= to ? run.after(to) : run);
          }
        }
      }
    }
  }

  /** Returns the number of persistence ids that have written to a recent segment. */
  synchronized int idsIn(long generation) {
    return recent.getOrDefault(generation, Map.of()).size();
  }

  /** Returns the sequence number up to which events are deleted but may still have rows. */
  synchronized long hiddenUpTo(long id) {
    Trim trim = trims.get(id);
    return trim == null ? -1 : trim.to();
  }

  /** Changes before a segment's file is reused or deleted. Earlier lookups are void then. */
  long releases() {
    return releases.get();
  }

  /** Returns the first few runs that have events in a range. Events between them are plain rows. */
  public List<Run> runs(long id, long from, long to)
      throws RocksDBException, DamagedRecordException {
    List<Run> inMemory = recentRuns(id, from, to);
    if (!inMemory.isEmpty() && inMemory.get(0).first <= from) {
      return inMemory;
    }
    int most = from == to ? 1 : MOST_RUNS;
    List<Run> runs = new ArrayList<>();
    for (RangeReader.Row row :
        read(Family.INDEX, StoreKeys.of(id, from), StoreKeys.of(id + 1, 0), most)) {
      runs.add(Run.decode(row.key(), row.value()));
    }
    if (runs.size() < most) {
      runs.addAll(inMemory);
    }
    runs.removeIf(run -> run.first > to);
    return runs;
  }

  private synchronized List<Run> recentRuns(long id, long from, long to) {
    List<Run> found = new ArrayList<>();
    for (Map<Long, List<Run>> byId : recent.values()) {
      for (Run run : byId.getOrDefault(id, List.of())) {
        if (run.last() >= from && run.first <= to && found.size() < MOST_RUNS) {
          found.add(run.after(from - 1));
        }
      }
    }
    return found;
  }

  /** Returns the sequence number of the last event in a segment, but at least a given number. */
  long last(long id, long atLeast) throws RocksDBException, DamagedRecordException {
    synchronized (this) {
      for (Map<Long, List<Run>> byId : recent.descendingMap().values()) {
        List<Run> runs = byId.getOrDefault(id, List.of());
        if (!runs.isEmpty()) {
          return Math.max(atLeast, runs.get(runs.size() - 1).last());
        }
      }
    }
    long[] last = {atLeast};
    rows.scan(
        Family.INDEX,
        StoreKeys.after(id, atLeast),
        StoreKeys.of(id + 1, 0),
        true,
        0,
        cursor -> {
          last[0] = StoreKeys.sequenceNr(cursor.key());
          return false;
        });
    return last[0];
  }

  /** Removes the deleted events from the rows. */
  void applyTrims() throws RocksDBException, DamagedRecordException {
    Map<Long, Trim> due;
    synchronized (this) {
      due = new TreeMap<>(trims);
    }
    for (Map.Entry<Long, Trim> each : due.entrySet()) {
      trimRuns(each.getKey(), each.getValue());
      trimPlainRows(each.getKey(), each.getValue());
      synchronized (this) {
        trims.remove(each.getKey(), each.getValue());
      }
    }
  }

  private void trimRuns(long id, Trim trim) throws RocksDBException, DamagedRecordException {
    for (long from = trim.from(); ; ) {
      List<Change> changes = new ArrayList<>();
      for (RangeReader.Row row :
          read(Family.INDEX, StoreKeys.of(id, from), StoreKeys.of(id + 1, 0), MOST_RUNS)) {
        Run run = Run.decode(row.key(), row.value());
        if (run.last() <= trim.to()) {
          changes.addAll(remove(run));
          from = run.last() + 1;
        } else if (run.first <= trim.to()) {
          Run rest = run.after(trim.to());
          changes.addAll(List.of(rest.encode(), reduce(run, run.bytes() - rest.bytes())));
          from = rest.first;
        }
      }
      if (changes.isEmpty()) {
        return;
      }
      rows.write(changes);
      if (from > trim.to()) {
        return;
      }
    }
  }

  /** A move or a replay may have written plain rows that the writer's own deletion has missed. */
  private void trimPlainRows(long id, Trim trim) throws RocksDBException, DamagedRecordException {
    byte[] from = StoreKeys.of(id, trim.from());
    byte[] until = StoreKeys.after(id, trim.to());
    try {
      if (read(Family.JOURNAL, from, until, 1).isEmpty()) {
        return;
      }
    } catch (RocksDBException e) {
      if (!StoreErrors.isCorruption(e)) { // Damaged events can be deleted, too.
        throw e;
      }
    }
    rows.write(List.of(Change.deleteRange(Family.JOURNAL, from, until)));
  }

  /** Returns the changes that remove a run. The caller must write them. */
  List<Change> remove(Run run) throws RocksDBException {
    return List.of(Change.delete(Family.INDEX, run.key()), reduce(run, run.bytes()));
  }

  private Change reduce(Run run, long bytes) throws RocksDBException {
    Sealed segment =
        sealed.computeIfPresent(run.generation, (key, was) -> was.withLive(was.live() - bytes));
    if (segment == null) {
      throw IndexRows.damaged(
          "the index names the unknown file " + SegmentDirectory.name(run.generation));
    }
    return segment.encode();
  }

  /**
   * Turns the places of a full segment into rows, and moves the checkpoint past it, in one write.
   * The row with the id 0 and the segment's generation lists the keys of its runs.
   */
  void checkpoint(Sealed segment, HistoryEntry history)
      throws RocksDBException, DamagedRecordException {
    applyTrims(); // No start will replay the segment's deletions.
    long generation = segment.generation();
    List<Run> runs = new ArrayList<>();
    synchronized (this) { // The runs of a full segment are replaced, but never changed.
      recent.getOrDefault(generation, Map.of()).values().forEach(runs::addAll);
    }
    runs.sort(Comparator.comparingLong(run -> run.id));
    List<Change> changes = new ArrayList<>();
    ByteBuffer keys = IndexRows.begin(runs.size() * StoreKeys.LENGTH);
    for (Run run : runs) {
      changes.add(run.encode());
      keys.put(run.key());
    }
    Sealed counted = segment.withLive(runs.stream().mapToLong(Run::bytes).sum());
    changes.add(IndexRows.put(Family.INDEX, StoreKeys.of(0, generation), keys));
    changes.add(counted.encode());
    changes.add(new Checkpoint(generation + 1, history).encode());
    rows.write(changes);
    sealed.put(generation, counted);
    synchronized (this) {
      recent.remove(generation);
    }
  }

  /** Returns the keys of all runs that a segment has had, one after the other. */
  ByteBuffer keysOf(long generation) throws RocksDBException {
    byte[] key = StoreKeys.of(0, generation);
    byte[] value = rows.get(Family.INDEX, key);
    if (value == null) {
      throw IndexRows.damaged("the index has lost the row of " + SegmentDirectory.name(generation));
    }
    return IndexRows.open(key, value);
  }

  /** Forgets segments that no run names any more, durably. Only then may their files go. */
  void release(List<Sealed> segments) throws RocksDBException {
    List<Change> changes = new ArrayList<>();
    for (Sealed segment : segments) {
      sealed.remove(segment.generation());
      changes.add(Change.delete(Family.INDEX, StoreKeys.of(0, segment.generation())));
      changes.add(Change.delete(Family.META, StoreKeys.segment(segment.generation())));
    }
    rows.write(changes);
    rows.flush();
    releases.incrementAndGet();
  }
}
