package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.write.DurableState;

/**
 * Finds, at a start, the snapshots of a history that the log has given up. They remain if a log is
 * put back from a copy while its snapshots stay. The log then gets other entries at their indexes,
 * often with the same terms, but at a later time. No snapshot is older than its own last entry.
 */
final class SnapshotFit {

  private SnapshotFit() {}

  /**
   * Has such snapshots count as damaged. Blocks while it lists the snapshots. A snapshot whose
   * entry cannot be read stays usable, because the replica may have no other way to its state.
   */
  static CompletionStage<Snapshots> check(
      Snapshots snapshots, DurableState durable, JournalReader journal) throws IOException {
    CompletionStage<Snapshots> checked = CompletableFuture.completedStage(snapshots);
    for (SnapshotInfo info : snapshots.list().usable()) {
      long index = info.position().index();
      long millis = info.header().timestampMillis();
      if (index > durable.base().position().index()
          && durable.terms().contains(info.position())
          && millis < durable.lastTimestampMillis()) {
        Effect.Fetch last = new Effect.Fetch(null, index, index, Integer.MAX_VALUE);
        checked =
            checked
                .thenCompose(same -> journal.read(last, durable))
                .handle(
                    (entries, failure) -> {
                      if (failure == null
                          && !entries.isEmpty()
                          && entries.get(0).timestampMillis() > millis) {
                        snapshots.foundDamaged(info, foreign(info));
                      }
                      return snapshots;
                    });
      }
    }
    return checked;
  }

  private static UnusableSnapshotException foreign(SnapshotInfo info) {
    return new UnusableSnapshotException(
        info.name(),
        "it is older than the log's entry at its index, so it comes from another copy of the node's"
            + " files. Delete it");
  }
}
