package org.raftactors.state.internal.rows;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;

/**
 * A state as of the last batch whose changes the database has, and the writing of its record. A
 * temporary state has no record, so its rows do not outlive it.
 */
final class StoredState {

  /**
   * A batch that changes nothing is not written, since a crash only makes the replica apply it
   * again. The stored index lags by fewer than this many entries.
   */
  static final StepBound MOST_UNWRITTEN_ENTRIES =
      new StepBound("entries without a write of the rows", 1024, 1);

  private static final long NO_RECORD = -1;

  private final Catalog catalog;

  /** The persistence id, or null for a temporary state. */
  private final @Nullable String replica;

  /** Null for a temporary state. */
  private final @Nullable ResultRows results;

  private ReplicaRecord record;
  private OwnExtents own;

  /** The index in the database's copy of the record. */
  private long writtenIndex;

  /** The number of the last write of the database that concerns this state. */
  private long lastWrite;

  /** The database has changes of a batch that has not ended. */
  private boolean spilled;

  StoredState(
      Catalog catalog,
      @Nullable String replica,
      @Nullable ReplicaRecord found,
      int keySpace,
      @Nullable ResultRows results) {
    this.results = results;
    this.catalog = catalog;
    this.replica = replica;
    this.record =
        found != null
            ? found
            : new ReplicaRecord(
                keySpace, 0, 0, ReplicaRecord.NO_DIGEST, Spaces.of(catalog.newSpace()));
    this.own = OwnExtents.of(record.spaces());
    this.writtenIndex = found != null ? found.index() : NO_RECORD;
    this.lastWrite = found != null ? catalog.lastWrite() : 0;
    if (found == null && results != null) {
      results.replaceCheckpoint(null); // A spilled batch that never ended may have left one.
    }
  }

  /**
   * Takes over restored rows. The old results and checkpoint are deleted with the old rows, because
   * a purge may come before the next batch.
   */
  void replace(ReplicaRecord restored) {
    if (results != null) {
      results.replaceCheckpoint(null);
      Arrays.stream(results.indexes()).forEach(results::delete);
    }
    advance(restored, new Overlay(), record.spaces().extents());
  }

  ReplicaRecord record() {
    return record;
  }

  OwnExtents own() {
    return own;
  }

  /** Lets the open batch change the spaces that a split or a merge has brought. */
  void gain(Spaces spaces) {
    own = own.and(spaces);
  }

  long lastWrite() {
    return lastWrite;
  }

  /** Tells whether the database has no change of any entry after an index. */
  boolean hasNothingAfter(long index) {
    return !spilled && record.index() <= index;
  }

  boolean isTemporary() {
    return replica == null;
  }

  /**
   * Tells whether the changes of a batch could wait. The first record cannot wait, and neither can
   * the record that follows spilled rows, a split or a merge.
   */
  boolean couldWait(ReplicaRecord next) {
    return writtenIndex != NO_RECORD && next.spaces().equals(record.spaces());
  }

  /** Estimates the memory of the changed results that the next write takes along. */
  long bytesOfResults() {
    return results == null ? 0 : results.bytes();
  }

  /** Takes over ended batches. Their rows and the record reach the database in one write. */
  void advance(ReplicaRecord next, Overlay rows, List<Extent> dropped) {
    if (!rows.isEmpty()
        || (results != null && results.hasChanges())
        || next.clock() != record.clock()
        || !next.floor().equals(record.floor())
        || !next.spaces().equals(record.spaces())
        || writtenIndex == NO_RECORD
        || next.index() - writtenIndex >= MOST_UNWRITTEN_ENTRIES.get()) {
      write(next, rows, dropped);
    }
    record = next;
    own = OwnExtents.of(next.spaces());
  }

  /**
   * Moves changes to the database before their batch ends. The rows then belong to no index, so the
   * same write deletes the record. If the batch never ends, the next opening deletes the rows.
   */
  void spill(Overlay rows) {
    lastWrite =
        catalog.write(
            write -> {
              if (replica != null && writtenIndex != NO_RECORD) {
                write.delete(Layout.record(replica));
              }
              rows.writeTo(write, own);
            });
    writtenIndex = NO_RECORD;
    spilled = true;
    rows.clear();
  }

  /**
   * Writes the index of batches that changed nothing, before the log loses their entries. Also
   * writes a checkpoint that was renewed between two batches.
   */
  void catchUp() {
    boolean renewed = results != null && results.checkpointChanged();
    if (writtenIndex != NO_RECORD && (writtenIndex != record.index() || renewed)) {
      write(record, null, List.of());
    }
  }

  /** Gives the rows to another state, so that {@link #end} leaves them. */
  void surrender() {
    record =
        new ReplicaRecord(
            record.keySpace(), 0, 0, ReplicaRecord.NO_DIGEST, Spaces.of(catalog.newSpace()));
    own = OwnExtents.of(record.spaces());
  }

  /**
   * Makes the last write of a state whose storage has not failed.
   *
   * @param adopted the extents that merges have brought into a batch that will never end
   */
  void end(List<Extent> adopted) {
    adopted.forEach(own::checkExtent);
    catalog.drop(adopted);
    if (replica == null || spilled) {
      catalog.drop(record.spaces().extents());
    } else {
      catchUp();
    }
  }

  void release() {
    if (replica != null) {
      catalog.release(replica);
    }
  }

  private void write(ReplicaRecord next, @Nullable Overlay rows, List<Extent> dropped) {
    lastWrite =
        catalog.write(
            write -> {
              if (rows != null) {
                rows.writeTo(write, own);
              }
              if (rows != null && results != null) { // only at the end of a batch or a restore
                results.moveChangesTo(write);
              }
              if (results != null) {
                results.moveCheckpointTo(write);
              }
              dropped.forEach(own::checkExtent);
              write.drop(dropped);
              if (replica != null) {
                write.put(Layout.record(replica), next.encode());
              }
            });
    if (replica != null && writtenIndex == NO_RECORD) {
      catalog.recorded(replica);
    }
    writtenIndex = next.index();
    spilled = false;
  }
}
