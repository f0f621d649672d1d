package org.raftactors.journal.internal.admin;

import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stored;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the events of an entity. It holds one page of them at a time. */
@Command(
    name = "events",
    description =
        "Prints the events of one entity, each as a line of JSON.%n%nID is the persistence id. The"
            + " command reads the running cluster with the application's serializers, and changes"
            + " nothing. It fails if the id is unknown, or if an event cannot be read.")
final class EventsCommand extends EntityCommand {

  private static final int EVENTS_IN_A_PAGE = 1000;

  @Option(names = "--from", paramLabel = "NUMBER", description = "Begins at this sequence number.")
  long from = 1;

  @Option(names = "--to", paramLabel = "NUMBER", description = "Ends at this sequence number.")
  long to = Long.MAX_VALUE;

  EventsCommand(JournalTool tool) {
    super(tool);
  }

  @Override
  boolean run(Connection journal) {
    EventLines lines = new EventLines(journal);
    long next = Math.max(1, from);
    long last = to;
    Answer.Events page;
    do {
      var query = new Query.Replay(id, next, last, EVENTS_IN_A_PAGE);
      page = (Answer.Events) journal.requests().read(query).toCompletableFuture().join();
      if (page.highest() == 0) {
        return failAsUnknown("events");
      } else if (page.deletedTo() >= next) {
        tool.remark(
            "the events of %s up to %s are deleted".formatted(LogText.key(id), page.deletedTo()));
      }
      last = Math.min(last, page.highest()); // A busy entity must not keep the command running.
      for (Stored event : page.events()) {
        print(lines.of(event));
        next = event.number() + 1;
      }
    } while (page.more() && !tool.out().checkError());
    return lines.failures() == 0
        || fail(
            "%s of the events cannot be read: see their field error".formatted(lines.failures()));
  }
}
