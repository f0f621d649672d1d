package org.raftactors.journal.admin;

import org.raftactors.journal.connection.Connection;
import org.raftactors.journal.plugin.Deletions;
import org.raftactors.monitoring.LogText;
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
