package org.raftactors.journal.plugin;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.writing.Outcomes;
import scala.jdk.javaapi.FutureConverters;

/** The durable state store for Java. */
final class JavaStateStore
    implements DurableStateUpdateStore<Object>,
        DurableStateStoreQuery<Object>,
        DurableStateStoreBySliceQuery<Object> {

  private final ExtendedActorSystem system;
  private final ScalaStateStore store;
  private final StateCalls calls;

  JavaStateStore(ExtendedActorSystem system, ScalaStateStore store, StateCalls calls) {
    this.system = system;
    this.store = store;
    this.calls = calls;
  }

  @Override
  public CompletionStage<GetObjectResult<Object>> getObject(String id) {
    return FutureConverters.asJava(Outcomes.of(() -> calls.getWithoutPermit(id), result -> result));
  }

  @Override
  public CompletionStage<Done> upsertObject(String id, long revision, Object value, String tag) {
    return FutureConverters.asJava(store.upsertObject(id, revision, value, tag));
  }

  @Override
  @SuppressWarnings("deprecation") // Pekko's interface still demands it
  public CompletionStage<Done> deleteObject(String id) {
    return FutureConverters.asJava(store.deleteObject(id));
  }

  @Override
  public CompletionStage<Done> deleteObject(String id, long revision) {
    return FutureConverters.asJava(store.deleteObject(id, revision));
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
    return store.currentChanges(tag, offset).asJava();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChangesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return store.currentChangesBySlices(entityType, minSlice, maxSlice, offset).asJava();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
    return store.changes(tag, offset).asJava();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return store.changesBySlices(entityType, minSlice, maxSlice, offset).asJava();
  }

  @Override
  public int sliceForPersistenceId(String id) {
    return Slices.of(id);
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return Persistence.get(system).getSliceRanges(numberOfRanges);
  }
}
