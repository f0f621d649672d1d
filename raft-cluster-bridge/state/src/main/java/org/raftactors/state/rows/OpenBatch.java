package org.raftactors.state.rows;

import java.util.ArrayList;
import java.util.List;

/** What a state machine has changed since the end of its last batch. None of it is stored yet. */
final class OpenBatch {

  final Overlay rows = new Overlay();

  /** The rows that splits have given away, which are offered after the batch is written. */
  final List<Detached> detached = new ArrayList<>(0);

  /** The extents that merges have brought. No record names them until the batch is written. */
  final List<Extent> adopted = new ArrayList<>(0);

  /** The extents that merges have made useless. */
  final List<Extent> dropped = new ArrayList<>(0);

  Spaces spaces;
  long clock;
  private long clockBeforeEntry;

  OpenBatch(ReplicaRecord before) {
    spaces = before.spaces();
    clock = before.clock();
    clockBeforeEntry = clock;
  }

  void beginCommand(boolean beginsEntry) {
    rows.begin(beginsEntry);
    if (beginsEntry) {
      clockBeforeEntry = clock;
    }
  }

  /** Takes over the clock that a command has left, and gives the hash of all its changes. */
  long endCommand(long raised) {
    long hash = rows.hash() + (raised == clock ? 0 : WriteHash.ofClock(raised));
    clock = raised;
    return hash;
  }

  void undoEntry() {
    rows.undoEntry();
    clock = clockBeforeEntry;
  }
}
