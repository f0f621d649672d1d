package org.raftactors.journal.admin;

import java.util.List;
import org.apache.pekko.persistence.query.Offset;
import org.raftactors.journal.connection.Connection;
import org.raftactors.journal.machine.Index;
import org.raftactors.journal.reading.Selection;
import org.raftactors.journal.streams.Queries;
import picocli.CommandLine.Command;

/** Lists persistence ids, without holding them in memory. */
@Command(
    name = "ids",
    description =
        "Prints the persistence ids, one in each line.%n%nThe ids that have had events come first,"
            + " and then those that have had a durable state.")
final class IdsCommand extends ClientCommand {

  IdsCommand(JournalTool tool) {
    super(tool);
  }

  @Override
  boolean run(Connection journal) {
    Queries queries = Queries.of(journal.system());
    // This fails at the deadline if a partition does not serve, whereas a query would wait.
    await(queries.currentOffset());
    for (Index index : List.of(Index.EVENT_IDS, Index.STATE_IDS)) {
      var ids = queries.ofSlices(new Selection(index, ""), Offset.noOffset(), false);
      var wanted = ids.takeWhile(each -> !tool.out().checkError());
      await(wanted.runForeach(each -> print(each.id()), journal.system()));
    }
    return true;
  }
}
