package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Deletes the snapshots that a replica keeps only in case its newest snapshot is damaged. */
public final class OlderSnapshots {

  private OlderSnapshots() {}

  /** Reads all of a snapshot, and then deletes the older snapshots if that is still wanted. */
  public static CompletableFuture<Void> delete(
      Snapshots snapshots, SnapshotInfo newest, SnapshotLimits limits, BooleanSupplier wanted) {
    CompletableFuture<Boolean> granted = new CompletableFuture<>();
    Permits.Ticket permit = limits.writes().request(() -> granted.complete(true));
    Runnable work =
        () -> {
          try {
            snapshots.verify(newest);
            if (wanted.getAsBoolean()) {
              snapshots.prune(1, newest.position().index());
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    return granted
        .thenRunAsync(work, limits.blocking())
        .whenComplete((done, e) -> permit.release());
  }
}
