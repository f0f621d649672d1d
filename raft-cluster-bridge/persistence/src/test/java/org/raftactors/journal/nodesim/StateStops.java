package org.raftactors.journal.nodesim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.machine.Slices;

/**
 * The stops of a tour for durable state. The store for Java passes most calls on to Scala's.
 *
 * <p>They check revisions, changed tags, failed deletions and the store's own queries.
 */
record StateStops(Visit visit) {

  @SuppressWarnings("unchecked") // A class literal has no type argument.
  private static DurableStateUpdateStore<Object> writes(Caller at) {
    return DurableStateStoreRegistry.get(at.system())
        .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftPersistence.STATE_STORE);
  }

  private static Source<DurableStateChange<Object>, NotUsed> byTag(
      Caller at, String tag, boolean isLive) {
    var store = (DurableStateStoreQuery<Object>) writes(at);
    return isLive
        ? store.changes(tag, Offset.noOffset())
        : store.currentChanges(tag, Offset.noOffset());
  }

  private static Source<DurableStateChange<Object>, NotUsed> bySlice(
      Caller at, String type, String id, boolean isLive) {
    var store = (DurableStateStoreBySliceQuery<Object>) writes(at);
    int slice = store.sliceForPersistenceId(id);
    return isLive
        ? store.changesBySlices(type, slice, slice, Offset.noOffset())
        : store.currentChangesBySlices(type, slice, slice, Offset.noOffset());
  }

  private static String text(DurableStateChange<Object> change) {
    return change instanceof UpdatedDurableState<Object> state
        ? state.revision() + " " + state.value()
        : ((DeletedDurableState<Object>) change).revision() + " deleted";
  }

  private void expectState(Caller at, String id, String expected) {
    GetObjectResult<Object> state = visit.ask(at, () -> writes(at).getObject(id));
    visit.expectEqual("the state", state.revision() + " " + state.value().orElse("none"), expected);
  }

  private void expectChanges(
      String what,
      List<String> expected,
      Function<Caller, Source<DurableStateChange<Object>, NotUsed>> query) {
    Caller at = visit.caller();
    visit.expectEqual(what, visit.all(at, () -> query.apply(at).map(StateStops::text)), expected);
  }

  @SuppressWarnings("deprecation") // Pekko's interface still has the deletion without a revision.
  void revisions() {
    String type = "tour" + visit.newNumber();
    String id = type + "|state";
    Caller at = visit.caller();
    expectState(at, id, "0 none");
    visit.ask(at, () -> writes(at).upsertObject(id, 1, "one", type + " old"));
    for (long stale : List.of(1L, 3L)) {
      visit.expectFailure(
          "revision " + stale,
          StaleWriterException.class,
          at,
          () -> writes(at).upsertObject(id, stale, "stale", ""));
    }
    visit.ask(at, () -> writes(at).upsertObject(id, 2, "two", type));
    expectChanges("the former tag", List.of(), in -> byTag(in, type + " old", false));
    expectChanges("the tag", List.of("2 two"), in -> byTag(in, type, false));

    visit.expectFailure(
        "a stale deletion",
        DeleteRevisionException.class,
        at,
        () -> writes(at).deleteObject(id, 2));
    visit.expectFailure(
        "a write after a failed deletion",
        JournalException.class,
        at,
        () -> writes(at).upsertObject(id, 3, "blind", type));
    expectState(at, id, "2 two");
    visit.ask(at, () -> writes(at).deleteObject(id));
    expectState(visit.caller(), id, "3 none");
    expectChanges("the slice", List.of("3 deleted"), in -> bySlice(in, type, id, false));
    visit.ask(at, () -> writes(at).upsertObject(id, 4, "four", type));
    expectState(visit.caller(), id, "4 four");
  }

  /** Also checks the offsets of states, their slices, and late copies of their commands. */
  @SuppressWarnings("deprecation") // Pekko's interface still has the deletion without a revision.
  void erasure() {
    String type = "tour" + visit.newNumber();
    String id = type + "|state";
    Caller at = visit.caller();
    Calls calls = new Calls(visit, at);
    try (Tap tap = calls.openTap()) {
      calls.ask(() -> writes(at).deleteObject(id));
      visit.expect(!calls.ask(() -> calls.erase(id)), "an unknown id is erased");
      tap.loseTheNextAnswer(true);
      calls.ask(() -> writes(at).upsertObject(id, 1, Optional.of("one"), ""));
      expectChanges(
          "the empty tag",
          List.of(),
          in -> byTag(in, "", false).filter(it -> it.persistenceId().equals(id)));
      var first =
          (UpdatedDurableState<Object>) visit.all(at, () -> bySlice(at, type, id, false)).get(0);
      EventModel.expectALogTime(visit, first.timestamp(), first.offset());
      var store = (DurableStateStoreBySliceQuery<Object>) calls.states();
      int slice = Slices.of(id);
      int other = slice ^ 1;
      var after = store.currentChangesBySlices(type, slice, slice, first.offset());
      var beside = store.currentChangesBySlices(type, other, other, Offset.noOffset());
      visit.expectEqual("the other states", calls.all(after.concat(beside)), List.of());
      calls.ask(() -> writes(at).upsertObject(id, 2, "two", type));
      calls.ask(calls.queries()::currentOffset); // All partitions reach the first offset.
      var byTag = (DurableStateStoreQuery<Object>) store;
      Offset second =
          calls.all(byTag.currentChanges(type, first.offset())).stream()
              .map(DurableStateChange::offset)
              .findAny()
              .orElse(Offset.noOffset());
      visit.expect(second instanceof Sequence, "an update is missing after its former offset");
      visit.expectEqual(
          "the later states", calls.all(byTag.currentChanges(type, second)), List.of());
      visit.expect(calls.ask(() -> calls.erase(id)), "a state is unknown to an erasure");
      expectState(at, id, "3 none");
      expectChanges(
          "the erased state",
          List.of(),
          in -> byTag(in, type, false).concat(bySlice(in, type, id, false)));
      calls.ask(() -> writes(at).upsertObject(id, 4, "four", type));
      tap.commandsOf(id).forEach(calls::send);
      expectState(at, id, "4 four");
      var ids = calls.queries().currentPersistenceIds().filter(id::equals);
      visit.expectEqual("the ids of events", calls.all(ids), List.of());
    }
  }

  void liveChanges() {
    String type = "tour" + visit.newNumber();
    String id = type + "|state";
    Caller at = visit.caller();
    visit.ask(at, () -> writes(at).upsertObject(id, 1, "one", type));
    List<String> seen = new ArrayList<>();
    List<CompletableFuture<List<Boolean>>> runs =
        List.of(
            visit.run(at, () -> byTag(at, type, true).take(2).map(it -> seen.add(text(it)))),
            visit.run(at, () -> bySlice(at, type, id, true).take(2).map(it -> seen.add(text(it)))));
    visit.await("the live queries emit", () -> seen.size() == 2);
    visit.ask(at, () -> writes(at).deleteObject(id, 2));
    runs.forEach(run -> visit.answer(at, run));
    visit.expectEqual("the changes", seen, List.of("1 one", "1 one", "2 deleted", "2 deleted"));
  }
}
