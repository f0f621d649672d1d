package org.raftactors.persistence.rocksdb.internal.segments;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.database.Headroom;
import org.raftactors.persistence.rocksdb.internal.database.MetaTable;
import org.raftactors.persistence.rocksdb.internal.database.ReadOnlySegments;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.Checksums;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.RecordCodec;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;
import org.rocksdb.RocksDBException;

/**
 * The real segments on a modelled disk and a modelled RocksDB, without threads. It writes random
 * batches, and knows what the store must hold after each of them. It has no high-water mark, so the
 * segments must find every loss by themselves.
 */
final class ModelledStore {

  static final UUID ID = new UUID(7, 11);
  static final int BLOCKS = 8;

  private static final int JOURNALS = 4;
  private static final Segments.Witness NO_MARK =
      new Segments.Witness() {
        @Override
        public boolean exists() {
          return false;
        }

        @Override
        public void check(HistoryEntry end) {}
      };

  /** The events and snapshots after a batch, as hashes by their keys. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record State(
      HistoryEntry history, NavigableMap<String, Integer> rows, long[] highest, long[] deletedTo) {
    State next(HistoryEntry after) {
      return new State(after, new TreeMap<>(rows), highest.clone(), deletedTo.clone());
    }
  }

  final ModelFiles files;
  final ModelRows rows;
  final SegmentDirectory directory;

  /** The number of the last batch that was acknowledged, or that an opening has shown. */
  int acknowledged;

  boolean sync = true;
  boolean isWriting;
  int blocks = BLOCKS;
  long minFreeDisk;

  private final List<State> states;
  private @Nullable Segments segments;
  private long now = System.nanoTime();

  ModelledStore(boolean withSegments) {
    this(new ModelFiles(), new ModelRows(), new ArrayList<>());
    states.add(
        new State(
            HistoryEntry.NONE, new TreeMap<>(), new long[JOURNALS + 1], new long[JOURNALS + 1]));
    rows.write(List.of(MetaRows.version(withSegments)));
    rows.flush();
  }

  private ModelledStore(ModelFiles files, ModelRows rows, List<State> states) {
    this.files = files;
    this.rows = rows;
    this.states = states;
    this.directory = new SegmentDirectory(files, ID);
  }

  /** Makes the compactions lag for lack of room. */
  boolean starved;

  private final class ModelRoom implements SegmentKeeper.Room {
    private long refusals;

    @Override
    public long spareBytes() {
      return Headroom.spare(files.usableBytes, minFreeDisk, false);
    }

    @Override
    public boolean compactionsLag() {
      return starved;
    }

    @Override
    public long refusals() {
      return starved ? ++refusals : refusals;
    }
  }

  /** Returns a store with the same past on other files and rows, not yet open. */
  ModelledStore on(ModelFiles otherFiles, ModelRows otherRows) {
    ModelledStore other = new ModelledStore(otherFiles, otherRows, new ArrayList<>(states));
    other.acknowledged = acknowledged;
    other.sync = sync;
    return other;
  }

  /** Returns the store as a killed process leaves it. */
  ModelledStore killed() {
    return on(files.copy(), rows.afterCrash(0));
  }

  Segments segments() {
    return Objects.requireNonNull(segments);
  }

  /**
   * Opens the store, checks that it holds exactly what some batch has left, and returns that batch.
   */
  int open(StoreSettings.Form form) throws RocksDBException, DamagedRecordException {
    long size = (long) blocks * Stamp.BLOCK;
    SegmentLimits limits =
        new SegmentLimits(size, size, 3 * size, 2 * size, minFreeDisk, 1L << 40, sync);
    segments = null;
    segments = Segments.open(directory, rows, form, limits, new ModelRoom(), NO_MARK);
    int batch =
        (int)
            (segments == null ? MetaRows.history(rows) : segments.log().history())
                .position()
                .batch();
    states.subList(batch + 1, states.size()).clear();
    acknowledged = batch;
    check();
    return batch;
  }

  void check() throws RocksDBException, DamagedRecordException {
    check(segments == null ? new Events(rows, null) : segments.events(), rows, acknowledged);
  }

  /** Checks what a reader without the right to write finds, and returns that view. */
  ReadOnlySegments checkReadOnly() throws RocksDBException, DamagedRecordException {
    ReadOnlySegments view = ReadOnlySegments.of(directory, rows, false);
    if (view.problems().stream().noneMatch(FileProblem::damage)) {
      check(view.events(), view.rows(), (int) view.end().position().batch());
    }
    return view;
  }

  private void check(Events events, Rows seen, int batch)
      throws RocksDBException, DamagedRecordException {
    State state = states.get(batch);
    Map<String, Integer> found = new TreeMap<>();
    for (int id = 1; id <= JOURNALS; id++) {
      events.forward(id, 1, Long.MAX_VALUE - 1, 0, cursor -> note(found, "event", cursor));
      long[] last = {state.deletedTo()[id]};
      events.last(id, last[0], cursor -> (last[0] = StoreKeys.sequenceNr(cursor.key())) < 0);
      assertThat(last[0]).isEqualTo(state.highest()[id]);
    }
    seen.scan(
        Family.SNAPSHOTS,
        new byte[0],
        MetaTable.endOfKeys(),
        false,
        0,
        cursor -> note(found, "snapshot", cursor));
    if (!found.equals(state.rows())) {
      assertThat(found)
          .as("the store after batch %d", batch)
          .containsExactlyEntriesOf(state.rows());
    }
  }

  private static boolean note(Map<String, Integer> found, String kind, RangeReader.Cursor cursor) {
    byte[] value = cursor.value();
    assertThat(found.put(name(kind, cursor.key()), Checksums.of(value, 0, value.length))).isNull();
    return true;
  }

  private static String name(String kind, byte[] key) {
    return kind + " " + StoreKeys.id(key) + " " + (1000 + StoreKeys.sequenceNr(key));
  }

  /** Lets the keeper work once, after some seconds. */
  void keep(long seconds) throws RocksDBException, DamagedRecordException {
    now += TimeUnit.SECONDS.toNanos(seconds);
    if (segments != null) {
      segments.keeper().step(now);
    }
  }

  /** Tells whether a write would go on without the keeper. */
  boolean canWrite() {
    return !isWriting && segments != null && segments.log().usedBytes() < 2 * BLOCKS * Stamp.BLOCK;
  }

  /** Writes a random batch. The first journal writes rarely, and is never deleted. */
  void write(SplittableRandom random) throws RocksDBException {
    StorePosition before = states.get(acknowledged).history().position();
    StorePosition position = new StorePosition(before.batch() + 1, random.nextLong());
    State state = states.get(acknowledged).next(new HistoryEntry(position, 0, StorePosition.START));
    List<Change> changes = new ArrayList<>();
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      int id = random.nextInt(12) == 0 ? 1 : 2 + random.nextInt(JOURNALS - 1);
      int kind = id == 1 || changes.isEmpty() ? 0 : random.nextInt(3);
      if (kind == 0) {
        byte[] key = StoreKeys.of(id, ++state.highest()[id]);
        changes.add(
            new Change(
                Change.Kind.EVENT, Family.JOURNAL, key, record(state, "event", key, random)));
      } else if (kind == 1) {
        delete(state, id, state.highest()[id] - random.nextInt(2), changes);
      } else {
        byte[] key = StoreKeys.of(id, state.highest()[id]);
        changes.add(Change.deleteRange(Family.SNAPSHOTS, StoreKeys.of(id, 0), key));
        state.rows().subMap(name("snapshot", StoreKeys.of(id, 0)), name("snapshot", key)).clear();
        changes.add(Change.put(Family.SNAPSHOTS, key, record(state, "snapshot", key, random)));
      }
    }
    states.add(state);
    commit(new Batch(before.hash(), state.history(), changes));
  }

  private void commit(Batch batch) throws RocksDBException {
    isWriting = true;
    if (segments == null) {
      rows.write(batch.asRows());
      rows.flush();
    } else {
      segments.log().append(batch);
    }
    isWriting = false;
    acknowledged++;
  }

  private static void delete(State state, int id, long to, List<Change> changes) {
    long from = state.deletedTo()[id] + 1;
    if (from <= to) {
      state.deletedTo()[id] = to;
      state
          .rows()
          .subMap(name("event", StoreKeys.of(id, from)), name("event", StoreKeys.after(id, to)))
          .clear();
      changes.add(Change.trim(id, from, to));
      changes.add(
          Change.deleteRange(Family.JOURNAL, StoreKeys.of(id, from), StoreKeys.after(id, to)));
    }
  }

  private byte[] record(State state, String kind, byte[] key, SplittableRandom random) {
    byte[] record = new byte[1 + random.nextInt(random.nextInt(4) == 0 ? 3 * Stamp.BLOCK : 900)];
    random.nextBytes(record);
    if (segments != null && random.nextInt(8) == 0) {
      record = imitation(segments.log(), state.history());
    }
    record[0] = RecordCodec.VERSION;
    state.rows().put(name(kind, key), Checksums.of(record, 0, record.length));
    return record;
  }

  /**
   * Returns a payload with a valid frame of the next batch. It would begin on the next block if the
   * payload were the first in its batch, and if payloads could reach the beginning of a block.
   */
  private static byte[] imitation(SegmentLog log, HistoryEntry history) {
    long batch = history.position().batch() + 1;
    HistoryEntry forged = new HistoryEntry(new StorePosition(batch, 1), 0, StorePosition.START);
    Change event =
        new Change(Change.Kind.EVENT, Family.JOURNAL, StoreKeys.of(1, 999), new byte[] {2});
    int block = (int) (log.usedBytes() / Stamp.BLOCK) + 1;
    ModelFiles scratch = new ModelFiles();
    Stamp stamp = new Stamp(log.generation(), batch, 0, 1, BLOCKS, 0);
    Frames.Frame frame =
        new Frames(ID)
            .write(
                scratch.open("forged", SegmentFiles.Mode.CREATE),
                block,
                stamp,
                new Batch(history.position().hash(), forged, List.of(event)));
    int before = Stamp.BODY - (int) (frame.offsets()[0] % Stamp.BODY);
    return Arrays.copyOfRange(
        scratch.bytes("forged"), block * Stamp.BLOCK - before, (block + 1) * Stamp.BLOCK);
  }
}
