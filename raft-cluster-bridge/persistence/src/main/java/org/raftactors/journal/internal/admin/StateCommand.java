package org.raftactors.journal.internal.admin;

import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import picocli.CommandLine.Command;

/** Prints what the journal stores of an entity besides its events. */
@Command(
    name = "state",
    description =
        "Prints the newest snapshot and the durable state of one entity, each as a line of JSON."
            + "%n%nID is the persistence id. A snapshot lacks the events after its sequence number."
            + " The command fails if the entity has neither, or if a value cannot be read.")
final class StateCommand extends EntityCommand {

  StateCommand(JournalTool tool) {
    super(tool);
  }

  @Override
  boolean run(Connection journal) {
    EventLines lines = new EventLines(journal);
    var snapshot = await(new SnapshotCalls(journal).loadBytes(id));
    snapshot.map(lines::ofSnapshot).ifPresent(this::print);
    if (await(journal.requests().read(new Query.GetState(id))) instanceof Answer.State state) {
      print(lines.ofState(state.stored()));
    } else if (snapshot.isEmpty()) {
      return failAsUnknown("snapshot or durable state");
    }
    return lines.failures() == 0 || fail("a value cannot be read: see its field error");
  }
}
