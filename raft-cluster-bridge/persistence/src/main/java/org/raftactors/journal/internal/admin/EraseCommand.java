package org.raftactors.journal.internal.admin;

import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.writing.Deletions;
import picocli.CommandLine.Command;

/** Erases an entity. */
@Command(
    name = "erase",
    description =
        "Deletes the events, snapshots, durable state and tags of one entity for good.%n%nID is the"
            + " persistence id. A running instance of the entity fails at its next write, and then"
            + " recovers as empty. Run purge afterwards, which removes the data from the nodes'"
            + " files. If the command fails, run it again.")
final class EraseCommand extends EntityCommand {

  EraseCommand(JournalTool tool) {
    super(tool);
  }

  @Override
  boolean run(Connection journal) {
    if (!new Deletions(journal).erase(id).toCompletableFuture().join()) {
      return failAsUnknown("events, snapshots or state");
    }
    tool.out()
        .printf(
            "%s is erased. Run purge to remove it from the files of the nodes%n", LogText.key(id));
    return true;
  }
}
