package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.database.EventChecksum;
import org.raftactors.persistence.rocksdb.internal.database.HighWaterMark;
import org.raftactors.persistence.rocksdb.internal.database.MetaTable;
import org.raftactors.persistence.rocksdb.internal.files.FreeSpace;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.files.TornEnds;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.raftactors.persistence.rocksdb.internal.format.BatchHistory;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.DamageEntry;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.ForgottenEntry;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.IdEntry;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.RecordCodec;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;
import org.rocksdb.RocksDBException;

/**
 * State of the writer thread while the database is open: the batch under construction, the
 * positions of the persistence ids, and what follows from the batch once it is durable.
 */
final class WriterSession implements AutoCloseable {

  private final Database database;
  private final StoreSettings settings;
  private final FreeSpace freeSpace;
  private final BatchHistory history;
  private final @Nullable HighWaterMark mark;
  private final PersistenceIdStates states;
  private final List<Change> changes = new ArrayList<>();
  private final List<RangeReader.Range> deletedRanges = new ArrayList<>();
  private final List<JournalWrite> stagedWrites = new ArrayList<>();
  private final StagedSnapshots stagedSnapshots = new StagedSnapshots();
  private final List<String> forgotten = new ArrayList<>();
  private final long markIntervalNanos;
  private boolean markRequested;
  private boolean unmarked;
  private long unmarkedSince;
  private long nextId;
  private long records;
  private long bytes;
  private int writes;

  WriterSession(Database database, StoreSettings settings, FreeSpace freeSpace)
      throws RocksDBException, DamagedRecordException {
    this.database = database;
    this.settings = settings;
    this.freeSpace = freeSpace;
    this.states = new PersistenceIdStates(settings.maxCachedPersistenceIds());
    this.nextId = MetaTable.nextId(database);
    this.markIntervalNanos = settings.markInterval().toNanos();
    HistoryEntry stored = database.history();
    if (settings.sync()) {
      TornEnds.refuseLoss(database.directory(), stored.position().batch());
      this.history = new BatchHistory(stored);
      this.mark =
          HighWaterMark.open(
              database.directory(), settings.markDirectory(), database.identity(), stored);
      history.marked(mark.last());
    } else {
      // First the database forgets that it had a mark: its absence is no loss from then on.
      HistoryEntry unmarked = new HistoryEntry(stored.position(), 0, StorePosition.START);
      MetaTable.putHistory(database, unmarked);
      HighWaterMark.remove(database.directory(), settings.markDirectory());
      this.history = new BatchHistory(unmarked);
      this.mark = null;
    }
  }

  /** The mark has to follow at once. */
  void requestMark() {
    markRequested = true;
  }

  /** Ends the batch under construction. */
  Batch complete() {
    return history.complete(changes);
  }

  /** The batch is synced: the mark has to follow, sooner or later. */
  void committed() {
    history.committed();
    if (!unmarked) {
      unmarked = true;
      unmarkedSince = System.nanoTime();
    }
  }

  /** The number of the last batch that is durable. */
  long durableBatch() {
    return history.durable().batch();
  }

  /** Time that the mark may still wait; 0 if it is due, the maximum if there is nothing to mark. */
  long nanosUntilMark() {
    if (markRequested) {
      return 0;
    }
    return mark == null || !unmarked
        ? Long.MAX_VALUE
        : Math.max(0, markIntervalNanos - (System.nanoTime() - unmarkedSince));
  }

  void writeMark(boolean clean) throws IOException {
    markRequested = false;
    unmarked = false;
    if (mark != null) {
      mark.write(history.durable(), clean);
      history.marked(mark.last());
    }
  }

  /** Tells whether a crash or a failure, and not a stop, ended the time before; also if unknown. */
  boolean afterUncleanStop() {
    return mark != null && !mark.cleanBefore();
  }

  Database database() {
    return database;
  }

  /** Refuses a write while the disk has too little room for it; before it changes anything. */
  void refuseWithoutSpace(boolean mayUseReserve) {
    StorePressure pressure = freeSpace.pressure();
    if (pressure == StorePressure.FULL
        || (pressure == StorePressure.RESERVED_ONLY && !mayUseReserve)) {
      throw StoreErrors.reserved(settings);
    }
  }

  /**
   * Reads the state of a persistence id; an error of reading it concerns the task that asks, only.
   */
  PersistenceIdState state(String persistenceId) {
    PersistenceIdState known = states.peek(persistenceId);
    return known != null
        ? known
        : database.read(
            "the position of persistence id " + persistenceId,
            db -> states.read(db, persistenceId));
  }

  /** Gives a persistence id its number, and notes whether it has a journal; both durably. */
  void register(PersistenceIdState state, boolean journaled) {
    if (state.id != 0 && (state.journaled || !journaled)) {
      return;
    }
    if (state.id == 0) {
      state.id = nextId++;
      changes.add(Change.put(Family.META, StoreKeys.NEXT_ID, MetaTable.number(nextId)));
    }
    state.journaled |= journaled;
    saveEntry(state);
  }

  void saveEntry(PersistenceIdState state) {
    byte[] key = StoreKeys.persistenceId(state.persistenceId);
    changes.add(Change.put(Family.META, key, state.toEntry().encode(key)));
  }

  /** The number of a persistence id, also of a damaged one; 0 if it has none. */
  long number(String persistenceId) {
    PersistenceIdState known = states.peek(persistenceId);
    if (known != null) {
      return known.id;
    }
    IdEntry entry =
        database
            .read(
                "the number of persistence id " + persistenceId,
                db -> Optional.ofNullable(MetaTable.entry(db, persistenceId)))
            .orElse(null);
    return entry == null ? 0 : entry.id();
  }

  /** Removes a persistence id, and notes that there was one. */
  void removeEntry(String persistenceId) {
    byte[] note = StoreKeys.forgotten(persistenceId);
    changes.add(Change.put(Family.META, note, ForgottenEntry.encode(note, Instant.now())));
    changes.add(Change.delete(Family.META, StoreKeys.persistenceId(persistenceId)));
    changes.add(Change.delete(Family.META, StoreKeys.damage(persistenceId)));
    states.forget(persistenceId);
    forgotten.add(persistenceId);
    writes++;
  }

  void putDamage(JournalDamage damage) {
    byte[] key = StoreKeys.damage(damage.persistenceId());
    changes.add(Change.put(Family.META, key, DamageEntry.encode(key, damage)));
  }

  /** Persistence ids that the batch forgets. */
  List<String> forgotten() {
    return List.copyOf(forgotten);
  }

  /** Appends to the chain of a journal; gives the checksum of its new last record. */
  int putEvent(PersistenceIdState state, long sequenceNr, byte[] record, int preceding) {
    byte[] key = StoreKeys.of(state.id, sequenceNr);
    int checksum = RecordCodec.seal(record, key, preceding);
    changes.add(new Change(Change.Kind.EVENT, Family.JOURNAL, key, record));
    history.changes(state.id, checksum);
    records++;
    bytes += record.length;
    return checksum;
  }

  void putSnapshot(long id, long sequenceNr, byte[] record) {
    byte[] key = StoreKeys.of(id, sequenceNr);
    history.changes(id, RecordCodec.seal(record, key, RecordCodec.NO_PREDECESSOR));
    changes.add(Change.put(Family.SNAPSHOTS, key, record));
    stagedSnapshots.saved(id, sequenceNr, RecordCodec.timestamp(record));
    bytes += record.length;
    writes++;
  }

  StagedSnapshots stagedSnapshots() {
    return stagedSnapshots;
  }

  /** Tells whether the batch has events of a persistence id, which no read sees yet. */
  boolean hasStagedEvents(String persistenceId) {
    return stagedWrites.stream().anyMatch(write -> write.isOf(persistenceId));
  }

  /** Deletes the events that lie in segments; their plain rows need a deletion of their own. */
  void trim(long id, long from, long to) {
    changes.add(Change.trim(id, from, to));
  }

  /** Deletes successive events of a journal, few of them by their keys. */
  void deleteEvents(long id, long from, long to) {
    trim(id, from, to);
    RangeReader.Range range =
        new RangeReader.Range(database.journal(), StoreKeys.of(id, from), StoreKeys.after(id, to));
    if (to - from >= RangeDeletion.MOST_KEYS) {
      deleteRange(range);
      return;
    }
    for (long sequenceNr = from; sequenceNr <= to; sequenceNr++) {
      changes.add(Change.delete(Family.JOURNAL, StoreKeys.of(id, sequenceNr)));
    }
    deleted(range);
  }

  /** Deletes some of the records in a range. */
  void deleteKeys(RangeReader.Range range, List<byte[]> keys) {
    for (byte[] key : keys) {
      changes.add(Change.delete(database.family(range), key));
    }
    if (!keys.isEmpty()) {
      deleted(range);
    }
  }

  void deleteRange(RangeReader.Range range) {
    changes.add(Change.deleteRange(database.family(range), range.from(), range.until()));
    deleted(range);
  }

  private void deleted(RangeReader.Range range) {
    history.deletes(range);
    deletedRanges.add(range);
    writes++;
  }

  /** A journal write is in the batch, complete. */
  void staged(JournalWrite write) {
    stagedWrites.add(write);
    writes++;
  }

  /**
   * The checksum of an event that is stored or in the batch, verified.
   *
   * @throws org.raftactors.persistence.rocksdb.RocksDbStoreException if it cannot be read
   */
  int checksum(PersistenceIdState state, long sequenceNr) {
    if (sequenceNr == state.highest) {
      return state.lastChecksum;
    }
    for (JournalWrite write : stagedWrites) {
      byte[] record = write.record(state.persistenceId, sequenceNr);
      if (record != null) {
        return RecordCodec.checksum(record);
      }
    }
    return database.read(
        "an event of persistence id " + state.persistenceId,
        db -> EventChecksum.read(db, state.persistenceId, state.id, sequenceNr));
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  /** Ranges deleted by the batch, to be compacted once it is durable. */
  List<RangeReader.Range> deletedRanges() {
    return List.copyOf(deletedRanges);
  }

  void count(StoreCounters counters) {
    counters.written(writes, records, bytes);
  }

  /** Makes room for the next batch; the positions of the persistence ids stay. */
  void reset() {
    changes.clear();
    deletedRanges.clear();
    stagedWrites.clear();
    stagedSnapshots.clear();
    forgotten.clear();
    writes = 0;
    records = 0;
    bytes = 0;
    states.trim();
  }

  @Override
  public void close() {
    states.clear();

    if (mark != null) {
      mark.close();
    }
  }
}
