package org.raftactors.cluster.nodesim.store;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/** The snapshot plugin of the modelled store. */
public final class ModelSnapshotStore extends SnapshotStore {

  private final ModelStore store;
  private final Serialization serialization = SerializationExtension.get(context().system());
  private final PartialFunction<Object, BoxedUnit> saveFailures =
      ReceiveBuilder.create()
          .match(SaveSnapshotFailure.class, failure -> failedSave = failure.metadata())
          .build()
          .onMessage();

  /** Pekko asks for the deletion of a save that has failed, and the real plugin ignores that. */
  private @Nullable SnapshotMetadata failedSave;

  /** Called by Pekko. */
  public ModelSnapshotStore(Config config) {
    store = ProcessStores.of(context().system(), config);
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return saveFailures;
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    SnapshotSelection selection = SnapshotSelection.of(criteria);
    return store
        .submitForPlugin(Operation.read(contents -> contents.snapshots(persistenceId, selection)))
        .map(
            found -> found.stream().findFirst().map(newest -> selected(persistenceId, newest)),
            context().dispatcher());
  }

  private SelectedSnapshot selected(String persistenceId, Stored snapshot) {
    SnapshotMetadata metadata =
        SnapshotMetadata.apply(persistenceId, snapshot.sequenceNr(), snapshot.timestamp());
    Stored.Payload more = snapshot.metadata();
    return SelectedSnapshot.create(
        more == null ? metadata : metadata.withMetadata(more.read(serialization)),
        snapshot.read(serialization));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    Stored stored =
        new Stored(
            metadata.sequenceNr(),
            metadata.timestamp(),
            "",
            "",
            Stored.Payload.of(serialization, snapshot),
            Stored.Payload.ofOption(serialization, metadata.metadata()));
    return write(stored.bytes(), session -> session.saveSnapshot(metadata.persistenceId(), stored));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A deletion that an actor asks for has its own object.
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    boolean afterFailedSave = metadata == failedSave;
    failedSave = null;
    return afterFailedSave
        ? Futures.successful(null)
        : delete(metadata.persistenceId(), SnapshotSelection.of(metadata));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(persistenceId, SnapshotSelection.of(criteria));
  }

  private Future<Void> delete(String persistenceId, SnapshotSelection selection) {
    return write(0, session -> session.deleteSnapshots(persistenceId, selection));
  }

  private Future<Void> write(long bytes, Consumer<Session> change) {
    return store.submitWithoutResult(Operation.write(bytes, change));
  }
}
