package org.raftactors.journal.plugin;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.internal.writing.Instance;
import org.raftactors.journal.internal.writing.Outcomes;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/** The snapshot store plugin. */
public final class RaftSnapshotStore extends SnapshotStore {

  private final Connection connection = Connection.of(context().system());
  private final SnapshotCalls calls = new SnapshotCalls(connection);
  private final Deletions deletions = new Deletions(connection);

  // Pekko deletes a snapshot whose save has failed. That would delete an earlier snapshot with the
  // same number, whose events may be gone. A failed save leaves nothing visible that is incomplete.
  private @Nullable SnapshotMetadata failedSave;

  /** Pekko makes the plugin. */
  public RaftSnapshotStore() {}

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .match(SaveSnapshotFailure.class, failure -> failedSave = failure.metadata())
        .build()
        .onMessage();
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String id, SnapshotSelectionCriteria criteria) {
    return Outcomes.of(
        () -> calls.load(id, criteria, Instance.ofSender(context(), id)), found -> found);
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return Outcomes.ofNothing(() -> calls.save(metadata, snapshot));
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    if (metadata.equals(failedSave)) {
      failedSave = null;
      return Outcomes.ofNothing(() -> CompletableFuture.completedStage(Done.done()));
    }
    long number = metadata.sequenceNr();
    long time = metadata.timestamp();
    return doDeleteAsync(
        metadata.persistenceId(),
        new SnapshotSelectionCriteria(number, time == 0 ? Long.MAX_VALUE : time, number, time));
  }

  @Override
  public Future<Void> doDeleteAsync(String id, SnapshotSelectionCriteria criteria) {
    return Outcomes.ofNothing(
        () -> deletions.ofSnapshots(id, criteria, Instance.ofSender(context(), id)));
  }
}
