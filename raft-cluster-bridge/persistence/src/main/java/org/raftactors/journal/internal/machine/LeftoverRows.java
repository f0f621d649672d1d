package org.raftactors.journal.internal.machine;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/** Finds and sweeps the rows that no read shows: hidden rows, and the parts of unfinished saves. */
final class LeftoverRows {

  private static final StepBound MOST_IN_AN_ANSWER =
      new StepBound("leftovers in an answer", 100, 2);

  private LeftoverRows() {}

  static Answer sweep(Command.Sweep sweep, Rows rows) {
    Hidden hidden = Hidden.of(sweep.id(), rows);
    if (hidden.hasEvents()) {
      return EventRows.sweep(hidden, sweep.limit(), rows).store(rows);
    }
    return hidden.snapshots().isEmpty()
        ? Answer.Plain.DONE
        : SnapshotRows.sweep(hidden, sweep.limit(), rows).store(rows);
  }

  static Answer find(Query.FindLeftovers query, DiskState state) {
    List<String> hidden = new ArrayList<>();
    List<Command.DropSave> saves = new ArrayList<>();
    for (int slice : query.slices().stream().toArray()) {
      Rows rows = state.of(Slices.key(slice));
      rows.scan(
          Names.allHidden(),
          row ->
              hidden.size() < MOST_IN_AN_ANSWER.get() && hidden.add(row.value(Hidden.CODEC).id()));
      addSaves(Names.allUnfinishedSaves(), rows, saves);
    }
    return new Answer.Leftovers(hidden, saves);
  }

  static List<Command.DropSave> savesOf(String id, Rows rows) {
    List<Command.DropSave> saves = new ArrayList<>();
    addSaves(Names.unfinishedSaves(id), rows, saves);
    return saves;
  }

  private static void addSaves(RowRange marks, Rows rows, List<Command.DropSave> saves) {
    rows.scan(
        marks,
        row -> saves.size() < MOST_IN_AN_ANSWER.get() && saves.add(Names.saveOf(row.nameBytes())));
  }
}
