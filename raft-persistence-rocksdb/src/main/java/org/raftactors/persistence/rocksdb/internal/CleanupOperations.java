package org.raftactors.persistence.rocksdb.internal;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.persistence.rocksdb.internal.database.MetaTable;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;
import scala.jdk.javaapi.FutureConverters;

/** Operations of the cleanup on a store. */
@InternalApi
public final class CleanupOperations {

  private final StoreEngine engine;

  /** Uses a store. */
  public CleanupOperations(StoreEngine engine) {
    this.engine = engine;
  }

  /** Deletes events up to a sequence number. */
  public CompletionStage<Done> eventsTo(String persistenceId, long toSequenceNr) {
    return submit(new EventDeletion(persistenceId, toSequenceNr));
  }

  /** Deletes snapshots up to a sequence number. */
  public CompletionStage<Done> snapshotsTo(String persistenceId, long toSequenceNr) {
    return submit(new SnapshotDeletion(persistenceId, SnapshotSelection.to(toSequenceNr)));
  }

  /** Deletes everything of a persistence id, on demand the id as well. */
  public CompletionStage<Done> all(String persistenceId, boolean forget) {
    return submit(new FullDeletion(persistenceId, forget));
  }

  /** When a persistence id was forgotten last, behind everything queued before. */
  public CompletionStage<Optional<Instant>> forgotten(String persistenceId) {
    return FutureConverters.asJava(engine.submit(new OpenRequest()))
        .thenApplyAsync(
            open ->
                engine.read(
                    "whether persistence id " + persistenceId + " was forgotten",
                    db -> Optional.ofNullable(MetaTable.forgotten(db, persistenceId))),
            engine.readDispatcher());
  }

  /** Makes a purge of the files. */
  public Supplier<String> purge() {
    return new StorePurge(engine);
  }

  private CompletionStage<Done> submit(StoreTask<Void> task) {
    return engine.done(task);
  }
}
