package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.state.internal.storage.Database;

/** What a state machine has changed since the end of its last batch. No record includes it yet. */
final class OpenBatch {

  /** Also has the changes of earlier batches that were waiting when this batch began. */
  final Overlay rows;

  /** The rows that splits have given away, which are offered after the batch is written. */
  final List<Detached> detached = new ArrayList<>(0);

  /** The extents that merges have brought. No record names them until the batch is written. */
  final List<Extent> adopted = new ArrayList<>(0);

  /** The extents that merges have made useless. */
  final List<Extent> dropped = new ArrayList<>(0);

  Spaces spaces;
  long clock;
  Floor floor;
  boolean mayHaveCalls;
  private long clockBeforeEntry;
  private Floor floorBeforeEntry;
  private Floor floorBeforeCommand;
  private long bytesOfEarlierBatches;
  private @Nullable SpilledEntry spilled;

  OpenBatch(ReplicaRecord before, Overlay waiting) {
    rows = waiting;
    bytesOfEarlierBatches = waiting.bytes();
    spaces = before.spaces();
    clock = before.clock();
    clockBeforeEntry = clock;
    mayHaveCalls = before.mayHaveCalls();
    floor = before.floor();
    floorBeforeEntry = floor;
    floorBeforeCommand = floor;
  }

  /** Estimates the memory of this batch's own changes. */
  long bytes() {
    return rows.bytes() - bytesOfEarlierBatches;
  }

  void beginCommand(boolean beginsEntry) {
    rows.begin(beginsEntry);
    if (beginsEntry) {
      endEntry();
      clockBeforeEntry = clock;
      floorBeforeEntry = floor;
    }
    floorBeforeCommand = floor;
  }

  /** Takes over the clock that a command has left, and gives the hash of all its changes. */
  long endCommand(long raised) {
    long hash = rows.hash() + (raised == clock ? 0 : WriteHash.ofClock(raised));
    clock = raised;
    return hash + (floor.equals(floorBeforeCommand) ? 0 : WriteHash.ofFloor(floor));
  }

  /** Moves all changes so far from the heap to the database. Call it between two commands. */
  void spill(Database database, StoredState stored) {
    bytesOfEarlierBatches = 0;
    if (spilled != null) {
      spilled.write(rows);
      return;
    }
    Overlay all = rows.copy();
    rows.undoEntry();
    stored.spill(rows);
    spilled = new SpilledEntry(database, stored);
    spilled.write(all);
  }

  void undoEntry(Access access) {
    rows.undoEntry();
    clock = clockBeforeEntry;
    floor = floorBeforeEntry;
    if (spilled != null) {
      access.run(spilled::undo);
    }
  }

  /** Lets go of what undoing the current entry would need. */
  void endEntry() {
    if (spilled != null) {
      spilled.close();
      spilled = null;
    }
  }
}
