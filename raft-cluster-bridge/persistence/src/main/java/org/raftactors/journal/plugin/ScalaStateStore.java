package org.raftactors.journal.plugin;

import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.scaladsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import org.apache.pekko.stream.scaladsl.Source;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.pekko.Internals;
import org.raftactors.journal.internal.streams.Queries;
import org.raftactors.journal.internal.streams.StateQueries;
import org.raftactors.journal.internal.writing.Outcomes;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;

/** The durable state store for Scala, which Pekko's own behaviors use in both languages. */
final class ScalaStateStore
    implements DurableStateUpdateStore<Object>,
        DurableStateStoreQuery<Object>,
        DurableStateStoreBySliceQuery<Object> {

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private final ExtendedActorSystem system;
  private final StateCalls calls;

  ScalaStateStore(ExtendedActorSystem system, StateCalls calls) {
    this.system = system;
    this.calls = calls;
  }

  @Override
  public Future<GetObjectResult<Object>> getObject(String id) {
    // Only a recovering entity has a permit to lend, and only the caller tells it from other code.
    boolean isEntity = STACK.getCallerClass().getName().startsWith(Internals.DURABLE_STATE_PACKAGE);
    return Outcomes.of(
        () -> isEntity ? calls.get(id) : calls.getWithoutPermit(id), result -> result.toScala());
  }

  @Override
  public Future<Done> upsertObject(String id, long revision, Object value, String tag) {
    return Outcomes.of(() -> calls.upsert(id, revision, value, tag), done -> done);
  }

  @Override
  @SuppressWarnings("deprecation") // Pekko's interface still demands it
  public Future<Done> deleteObject(String id) {
    return Outcomes.of(() -> calls.deleteNewest(id), done -> done);
  }

  @Override
  public Future<Done> deleteObject(String id, long revision) {
    return Outcomes.of(() -> calls.delete(id, revision), done -> done);
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
    return queries().byTag(tag, offset, false).asScala();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChangesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries().bySlices(entityType, minSlice, maxSlice, offset, false).asScala();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
    return queries().byTag(tag, offset, true).asScala();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries().bySlices(entityType, minSlice, maxSlice, offset, true).asScala();
  }

  @Override
  public int sliceForPersistenceId(String id) {
    return Slices.of(id);
  }

  @Override
  public Seq<Range> sliceRanges(int numberOfRanges) {
    return Persistence.get(system).sliceRanges(numberOfRanges);
  }

  private StateQueries<Object> queries() {
    return new StateQueries<>(Queries.of(system));
  }
}
