package org.raftactors.journal.internal.admin;

import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.writing.Deletions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Deletes the newest snapshots of an entity, if its events can take their place. */
@Command(
    name = "delete-snapshots",
    description =
        "Deletes the newest snapshots of one entity, so that it recovers from its events.%n%nID is"
            + " the persistence id. The command refuses if the journal lacks an event that the"
            + " entity would need. The entity must not be running.")
final class DeleteSnapshotsCommand extends EntityCommand {

  @Option(names = "--from", paramLabel = "NUMBER", description = "Keeps the earlier snapshots.")
  long from;

  DeleteSnapshotsCommand(JournalTool tool) {
    super(tool);
  }

  @Override
  boolean run(Connection journal) {
    long newest = newestUpTo(Long.MAX_VALUE, journal);
    if (newest < Math.max(0, from)) {
      return failAsUnknown("snapshot at or after event " + from);
    }
    long kept = from > 0 ? Math.max(0, newestUpTo(from - 1, journal)) : 0;
    var events = (Answer.Events) await(journal.requests().read(new Query.Replay(id, 0, 0, 0)));
    // No event can rebuild a snapshot that was saved before the first event.
    boolean hasOwnData = from <= 0 && newestUpTo(0, journal) == 0;
    if (hasOwnData || events.deletedTo() > kept || events.highest() < newest) {
      String text =
          "nothing was deleted, because the stored events cannot rebuild the snapshot %s from"
              + " number %s on. Use a higher --from, or the command repair";
      return fail(text.formatted(newest, kept));
    }
    var range = new SnapshotSelectionCriteria(newest, Long.MAX_VALUE, from, Long.MIN_VALUE);
    await(new Deletions(journal).ofSnapshots(id, range));
    print("The snapshots are deleted. The entity will replay its events from " + (kept + 1));
    return true;
  }

  /** Gives the number of the newest snapshot up to a number, or -1. */
  private long newestUpTo(long last, Connection journal) {
    var query = new Query.FindSnapshots(id, 0, last, Long.MIN_VALUE, Long.MAX_VALUE, 1, false);
    var found = (Answer.Snapshots) await(journal.requests().read(query));
    return found.snapshots().stream().mapToLong(Snapshot::sequenceNr).findFirst().orElse(-1);
  }
}
