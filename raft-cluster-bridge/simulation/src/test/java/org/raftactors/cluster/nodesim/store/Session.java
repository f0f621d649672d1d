package org.raftactors.cluster.nodesim.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.StoreRules;
import org.raftactors.persistence.rocksdb.internal.StoreRules.Fence;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;

/**
 * The positions of the persistence ids during one opening of a store, including the batch under
 * construction. An operation that is refused throws before it changes anything.
 */
final class Session {

  private static final class Position {
    private final Fence fence;
    private boolean known;
    private boolean usesReserve;
    private long deletedTo;
    private long highest;

    private Position(Fence fence) {
      this.fence = fence;
    }
  }

  private final StoreRules rules;
  private final Supplier<StoreContents> durable;
  private final Map<String, Position> positions = new HashMap<>();
  private final List<Change> changes = new ArrayList<>();
  private boolean markRequested;

  Session(StoreRules rules, Supplier<StoreContents> durable) {
    this.rules = rules;
    this.durable = durable;
  }

  /** Returns the changes of the batch under construction. */
  List<Change> changes() {
    return changes;
  }

  void requestMark() {
    markRequested = true;
  }

  boolean isMarkRequested() {
    return markRequested;
  }

  void nextBatch() {
    changes.clear();
    markRequested = false;
  }

  void append(String persistenceId, List<Stored> events, boolean marked, boolean reserved) {
    refuseWithoutSpace(reserved);
    Position position = position(persistenceId);
    Stored first = events.get(0);
    if (!position.fence.mayWrite(first.writer())) {
      throw rules.error(
          Reason.FENCED,
          "Persistence id %s: sequence number %d comes from a writer that was replaced."
              .formatted(persistenceId, first.sequenceNr()));
    }
    if (first.sequenceNr() != position.highest + 1) {
      throw rules.error(
          Reason.OUT_OF_ORDER,
          "Persistence id %s: sequence number %d does not follow the highest number, %d."
              .formatted(persistenceId, first.sequenceNr(), position.highest));
    }
    position.fence.written(first.writer());
    position.highest += events.size();
    position.known = true;
    position.usesReserve = reserved;
    markRequested |= marked;
    changes.add(new Change.Appended(persistenceId, events));
  }

  /** Replaces the writers so far, and returns the highest sequence number. */
  long beginRecovery(String persistenceId) {
    Position position = position(persistenceId);
    position.fence.recoveryBegins();
    return position.highest;
  }

  void deleteEvents(String persistenceId, long toSequenceNr) {
    Position position = position(persistenceId);
    long to = Math.min(toSequenceNr, position.highest);
    if (to > position.deletedTo) {
      position.deletedTo = to;
      changes.add(new Change.EventsDeleted(persistenceId, to));
    }
  }

  void saveSnapshot(String persistenceId, Stored snapshot) {
    refuseWithoutSpace(position(persistenceId).usesReserve && snapshot.bytes() <= 1 << 20);
    position(persistenceId).known = true;
    changes.add(new Change.SnapshotSaved(persistenceId, snapshot));
  }

  void deleteSnapshots(String persistenceId, SnapshotSelection selection) {
    boolean staged =
        changes.stream()
            .anyMatch(
                change ->
                    change instanceof Change.SnapshotSaved saved
                        && saved.persistenceId().equals(persistenceId)
                        && StoreContents.selects(selection, saved.snapshot()));
    if (position(persistenceId).known
        && (staged || !durable.get().snapshots(persistenceId, selection).isEmpty())) {
      changes.add(new Change.SnapshotsDeleted(persistenceId, selection));
    }
  }

  void forget(String persistenceId, Instant now) {
    if (position(persistenceId).known) {
      positions.put(persistenceId, new Position(new Fence(persistenceId, null)));
      changes.add(new Change.Forgotten(persistenceId, now));
    }
  }

  private void refuseWithoutSpace(boolean mayUseReserve) {
    StorePressure pressure = rules.pressure();
    if (pressure == StorePressure.FULL
        || (pressure == StorePressure.RESERVED_ONLY && !mayUseReserve)) {
      throw rules.reserved();
    }
  }

  private Position position(String persistenceId) {
    return positions.computeIfAbsent(persistenceId, this::load);
  }

  private Position load(String persistenceId) {
    StoreContents contents = durable.get();
    Position position = new Position(new Fence(persistenceId, contents.lastWriter(persistenceId)));
    position.known = contents.knows(persistenceId);
    position.deletedTo = contents.deletedTo(persistenceId);
    position.highest = contents.highestSequenceNr(persistenceId);
    return position;
  }
}
