package org.raftactors.journal.internal.machine;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.raftactors.state.Rows;

/** Writes and reads the durable state of an entity. */
final class StateRows {

  private StateRows() {}

  static Optional<Stored> get(String id, Rows rows) {
    return rows.get(Names.state(id), Stored.CODEC);
  }

  static Answer put(Command.PutState put, Rows rows, Stamper stamper) {
    Optional<Stored> old = get(put.id(), rows);
    long revision = old.map(Stored::number).orElse(0L);
    if (revision != put.after()) {
      boolean isRetry = old.filter(state -> state.writeId().equals(put.writeId())).isPresent();
      return isRetry ? Answer.Plain.DONE : new Answer.Fenced(revision);
    }
    Change change = put.state();
    if (old.isEmpty()) {
      IndexRows.add(rows, Index.STATE_IDS, "", put.id(), 0, stamper.next());
    } else {
      IndexRows.remove(rows, Index.STATES_BY_TYPE, Index.STATES_BY_TAG, old.get());
      if (put.deletes()) {
        List<String> tags = old.get().change().tags();
        change = new Change(change.millis(), tags, ByteString.emptyByteString());
      }
    }
    long stamp = stamper.next();
    Stored state =
        new Stored(
            put.id(), put.revision(), stamp, put.writeId(), put.deletes(), stamper.timed(change));
    rows.put(Names.state(put.id()), Stored.CODEC, state);
    IndexRows.add(rows, Index.STATES_BY_TYPE, Index.STATES_BY_TAG, state);
    stamper.finish();
    return Answer.Plain.DONE;
  }

  /**
   * Deletes a state with its tags, and gives the new revision, or zero if there is no state. No
   * query emits this deletion, because Pekko's projections by slices cannot pass a deletion.
   */
  static long erase(String id, Rows rows) {
    Stored old = get(id, rows).orElse(null);
    if (old == null) {
      return 0;
    }
    IndexRows.remove(rows, Index.STATES_BY_TYPE, Index.STATES_BY_TAG, old);
    var erased =
        new Stored(id, old.number() + 1, old.stamp(), new UUID(0, 0), true, IndexRows.NOTHING);
    rows.put(Names.state(id), Stored.CODEC, erased);
    return erased.number();
  }
}
