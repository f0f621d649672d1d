package org.raftactors.journal.internal.machine;

import org.raftactors.ApplyContext;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** Gives the changes of one command their stamps and times. */
record Stamper(ApplyContext context, DiskState state, Rows rows) {

  long next() {
    return Stamps.next(state, context.timestamp());
  }

  Change timed(Change change) {
    return change.millis() == Change.LOG_TIME
        ? new Change(context.timestamp().toEpochMilli(), change.tags(), change.body())
        : change;
  }

  /** Notes for polls that the slice has changed up to the last stamp. */
  void finish() {
    IndexRows.changed(rows, state.clock());
  }
}
