package org.raftactors.journal.internal.admin;

import java.io.Console;
import java.util.List;
import org.apache.pekko.persistence.query.Offset;
import org.raftactors.internal.support.monitoring.ShellWord;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.reading.Selection;
import org.raftactors.journal.internal.streams.Queries;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists persistence ids, without holding them in memory. */
@Command(
    name = "ids",
    description =
        "Prints the persistence ids, one in each line.%n%nThe ids that have had events come first,"
            + " and then those that have had a durable state. On a terminal, the ids are quoted so"
            + " that you can paste them into a shell. In a pipe or a file, they are printed as they"
            + " are, unless they contain a control character.")
final class IdsCommand extends ClientCommand {

  @Option(names = "--quote", description = "Quotes the ids for a shell, also in a pipe or a file.")
  boolean quote;

  IdsCommand(JournalTool tool) {
    super(tool);
  }

  @Override
  boolean run(Connection journal) {
    Queries queries = Queries.of(journal.system());
    // This fails at the deadline if a partition does not serve, whereas a query would wait.
    await(queries.currentOffset());
    boolean quotes = quote || isTerminal();
    for (Index index : List.of(Index.EVENT_IDS, Index.STATE_IDS)) {
      var ids = queries.ofSlices(new Selection(index, ""), Offset.noOffset(), false);
      var wanted = ids.takeWhile(each -> !tool.out().checkError());
      await(wanted.runForeach(each -> print(line(each.id(), quotes)), journal.system()));
    }
    return true;
  }

  /** A line break within an id would give a script two wrong ids. */
  private static String line(String id, boolean quotes) {
    boolean isPlain =
        id.chars().noneMatch(Character::isISOControl) && ShellWord.read(id).equals(id);
    return quotes || !isPlain ? ShellWord.of(id) : id;
  }

  /** Since JDK 25, a process without a terminal has no console again. */
  @SuppressWarnings({"ReferenceEquality", "SystemConsoleNull"})
  private boolean isTerminal() {
    Console console = System.console();
    return tool.out() == System.out && console != null && console.isTerminal();
  }
}
