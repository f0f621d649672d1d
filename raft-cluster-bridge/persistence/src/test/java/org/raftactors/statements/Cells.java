package org.raftactors.statements;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.fixtures.Retry;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** Changes rows exactly as its commands say. */
final class Cells implements DiskMachine<Cells.Edit, String, String> {
  enum Kind {
    PUT,
    DELETE,
    DELETE_RANGE,
    ERASE,
    FILL
  }

  /** The argument is the value of a row, or the end of a range. */
  record Edit(String key, Kind kind, String name, String argument) {}

  static final int FILLED_ROWS = 1_000;
  static final Codecs<Edit, String, String> CODECS =
      Codecs.of(Edit.class, String.class, String.class).withKeys(Edit::key);

  static RaftApplication<Edit, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Cells()));
  }

  static void send(RaftClient<Edit, String, String> client, Edit edit) {
    Retry.commit(
        id ->
            client.proposeAll(
                edit.key(), List.of(edit), RequestId.forCommand(id), JournalNodes.PATIENCE));
  }

  @Override
  public String apply(ApplyContext context, Edit edit, DiskState state) {
    Rows rows = state.of(edit.key());
    switch (edit.kind()) {
      case PUT -> rows.put(edit.name(), String.class, edit.argument());
      case DELETE -> rows.delete(edit.name());
      case DELETE_RANGE ->
          rows.deleteRange(RowRange.all().from(edit.name()).before(edit.argument()));
      case ERASE -> rows.deleteRange(RowRange.all());
      default ->
          IntStream.range(0, FILLED_ROWS)
              .forEach(i -> rows.put(edit.name() + i, String.class, edit.argument()));
    }
    return "";
  }

  @Override
  public String query(String query, DiskState state) {
    return "";
  }
}
