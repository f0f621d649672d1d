package org.raftactors.persistence.rocksdb.snapshot;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.SnapshotOperations;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;
import org.raftactors.persistence.rocksdb.internal.pekko.PluginStart;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/**
 * The snapshot store plugin, {@code raft-actors.persistence.rocksdb.snapshot}. States: none of its
 * own. A snapshot is durable when saving it is answered with success; it shares writer, batch and
 * sync with the journal. A crash leaves it whole or not at all.
 *
 * <p>A snapshot is one value: it must fit in {@code max-queued-bytes} and is in memory several
 * times while it is saved or loaded. One that cannot be read fails the load; an older one does not
 * take its place, because the events between the two may have been deleted.
 *
 * <p>After a save that failed, Pekko asks for the deletion of what it may have left. That would
 * take an older snapshot of the same sequence number, perhaps the only state there is: a save
 * replaces it or leaves it, so there is nothing to delete.
 */
public final class RocksDbSnapshotStore extends SnapshotStore {

  private final Supplier<SnapshotOperations> store;

  private final PartialFunction<Object, BoxedUnit> saveFailures =
      ReceiveBuilder.create()
          .match(SaveSnapshotFailure.class, failure -> failedSave = failure.metadata())
          .build()
          .onMessage();

  /** The save whose failure Pekko handles in this turn. */
  private @Nullable SnapshotMetadata failedSave;

  /**
   * Called by Pekko.
   *
   * @param config the plugin's section
   */
  public RocksDbSnapshotStore(Config config) {
    String path = config.getString("store");
    this.store =
        PluginStart.open(context(), () -> new SnapshotOperations(context().system(), path));
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return saveFailures;
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return store.get().load(persistenceId, SnapshotSelection.of(criteria));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return store.get().save(metadata, snapshot);
  }

  @Override
  @SuppressWarnings(
      "ReferenceEquality") // A deletion that somebody asks for has an object of its own.
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    boolean afterFailedSave = metadata == failedSave;
    failedSave = null;
    if (afterFailedSave) {
      return Futures.successful(null);
    }
    return store.get().delete(metadata.persistenceId(), SnapshotSelection.of(metadata));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return store.get().delete(persistenceId, SnapshotSelection.of(criteria));
  }
}
