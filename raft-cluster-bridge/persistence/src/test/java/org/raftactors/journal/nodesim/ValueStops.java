package org.raftactors.journal.nodesim;

import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.util.ByteString;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.internal.support.monitoring.JournalSample;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.ConnectionParts;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.TypedEntities;

/** The stops of a tour for event adapters, limits, unusable values, metrics and typed entities. */
record ValueStops(Visit visit) {

  private static final Class<?> FAILURE = JournalException.class;

  private String newId() {
    return "tour" + visit.newNumber() + "|value";
  }

  private static List<Object> events(List<EventEnvelope> envelopes) {
    return envelopes.stream().map(EventEnvelope::event).toList();
  }

  void adapters() {
    Calls calls = new Calls(visit, visit.caller());
    RaftReadJournal queries = calls.queries();
    String id = newId();
    Offset before = calls.ask(queries::currentOffset);
    calls.ask(() -> calls.entity(id, it -> it.persist(1, 0, 2)));
    calls.expectFailure(
        "an adapter that throws",
        FAILURE,
        () -> calls.entity(id, it -> it.persistEach(List.of(1, -1))));
    List<Object> all = List.of("copy1/1", "copy1/2", "copy2/2");
    visit.expectEqual("an adapted recovery", calls.ask(() -> calls.entity(id, Entity::state)), all);
    List<EventEnvelope> byId = calls.all(queries.currentEventsByPersistenceId(id, 0, 9));
    visit.expectEqual("an adapted query", events(byId), all);
    calls.ask(queries::currentOffset); // All partitions reach the offsets of that query.
    List<Offset> offsets = List.of(before, byId.get(1).offset(), byId.get(2).offset());
    List<List<Object>> after = List.of(all, all.subList(1, 3), List.of());
    for (int i = 0; i < offsets.size(); i++) {
      var query = queries.currentEventsByTag(CopyingAdapter.TAG, offsets.get(i));
      visit.expectEqual(
          "the adapter's tag after the offset " + i,
          events(calls.all(query.filter(it -> it.persistenceId().equals(id)))),
          after.get(i));
    }
    visit.expectEqual(
        "an adapted envelope", calls.ask(() -> queries.loadEnvelope(id, 1)).getEvent(), "copy1/1");
    calls.expectFailure("an envelope of no event", FAILURE, () -> queries.loadEnvelope(id, 2));
    calls.expectFailure("an envelope of two events", FAILURE, () -> queries.loadEnvelope(id, 3));
    calls.ask(() -> calls.entity(id, it -> it.persist(CopyingAdapter.UNREADABLE)));
    calls.expectFailedQuery(
        "an unreadable event", FAILURE, () -> queries.currentEventsByPersistenceId(id, 0, 9));
  }

  void limits() {
    Calls calls = new Calls(visit, visit.caller());
    String id = newId();
    // Four of these events exceed a command, and a batch of seven needs three commands.
    List<Object> large =
        Collections.nCopies(7, "-".repeat(JournalSchedules.MAX_ENTRY_BYTES * 2 / 7));
    List<Function<Entity, CompletionStage<List<Object>>>> refused =
        List.of(
            it -> it.persist(large.subList(0, 4).toArray()),
            it -> it.persistEach(List.of("small", Instance.PADDING)),
            it -> it.persistEach(List.of("small", new Object())),
            it -> it.persist(Calls.tagged("small", "half \ud83d")));
    for (int i = 0; i < refused.size(); i++) {
      var write = refused.get(i);
      calls.expectFailure("the unusable write " + i, FAILURE, () -> calls.entity(id, write));
    }
    visit.expectEqual("the number after refused writes", calls.replayAll(id).highest(), 0L);
    calls.ask(() -> calls.entity(id, it -> it.persistEach(large)));
    visit.expectEqual(
        "the events of a long batch", calls.replayAll(id).events().size(), large.size());
    calls.ask(() -> calls.entity(id, it -> it.snapshot("kept")));
    calls.expectFailure(
        "an unusable snapshot", FAILURE, () -> calls.entity(id, it -> it.snapshot(new Object())));
    visit.expectEqual(
        "the state after a failed save",
        calls.ask(() -> calls.entity(id, Entity::state)),
        List.of("kept"));
    var states = calls.states();
    calls.expectFailure(
        "a large state", FAILURE, () -> states.upsertObject(id, 1, Instance.PADDING, ""));
    calls.expectFailure(
        "an unusable state", FAILURE, () -> states.upsertObject(id, 1, new Object(), ""));
    calls.expectFailure(
        "the revision zero", FAILURE, () -> states.upsertObject(id, 0, "state", ""));
    calls.expectFailure(
        "an invalid tag", FAILURE, () -> states.upsertObject(id, 1, "state", "\ud83d"));
    calls.expectFailure("an invalid id", FAILURE, () -> states.getObject(id + "\ud83d"));
    calls.expectFailure("a long id", FAILURE, () -> states.getObject("-".repeat(4097)));
    visit.expectEqual(
        "the longest id's revision",
        calls.ask(() -> states.getObject("-".repeat(4096))).revision(),
        0L);
  }

  /** No read may pass over a stored value that it cannot deserialize. */
  void damagedValues() {
    Calls calls = new Calls(visit, visit.caller());
    RaftReadJournal queries = calls.queries();
    var states = calls.states();
    String id = newId();
    String idOfSnapshot = newId();
    ByteString bytes = ByteString.fromString("damaged");
    var change = new Change(Change.LOG_TIME, List.of(id), bytes);
    var writeId = new UUID(1, visit.newNumber());
    calls.send(new Command.Append(id, writeId, 0, 1, List.of(change)));
    calls.send(new Command.PutState(id, writeId, 0, 1, false, change));
    calls.send(new Command.PublishSnapshot(idOfSnapshot, new Snapshot(0, 1, writeId, 1), bytes));
    calls.expectFailure("a damaged event", FAILURE, () -> calls.entity(id, Entity::state));
    calls.expectFailure(
        "a damaged snapshot", FAILURE, () -> calls.entity(idOfSnapshot, Entity::state));
    calls.expectFailure("a damaged state", FAILURE, () -> states.getObject(id));
    calls.expectFailedQuery(
        "a query of a damaged event",
        FAILURE,
        () -> queries.currentEventsByTag(id, Offset.noOffset()));
    calls.expectFailedQuery(
        "a query of a damaged state",
        FAILURE,
        () -> ((DurableStateStoreQuery<Object>) states).currentChanges(id, Offset.noOffset()));
  }

  void arguments() {
    Calls calls = new Calls(visit, visit.caller());
    RaftReadJournal queries = calls.queries();
    String id = newId();
    Class<?> illegal = IllegalArgumentException.class;
    for (List<Integer> range : List.of(List.of(-1, 5), List.of(6, 5), List.of(0, Slices.COUNT))) {
      calls.expectFailedQuery(
          "the slices " + range,
          illegal,
          () ->
              queries.currentEventsBySlices("none", range.get(0), range.get(1), Offset.noOffset()));
    }
    calls.expectFailedQuery(
        "an offset of another type",
        illegal,
        () -> queries.eventsByTag(id, Offset.timeBasedUUID(new UUID(0x1000, 0))));
    calls.ask(() -> calls.write(Calls.event(id, 1, Calls.tagged("event", id), "one")));
    Offset start = Offset.sequence(visit.inOneOf(2) ? 0 : -1);
    visit.expectEqual(
        "the events after " + start,
        events(calls.all(queries.currentEventsByTag(id, start))),
        List.of("event"));
    var halves = List.of(Pair.create(0, 511), Pair.create(512, 1023));
    visit.expectEqual("the ranges of slices", queries.sliceRanges(2), halves);
    visit.expectEqual(
        "the ranges of slices for states",
        ((DurableStateStoreBySliceQuery<Object>) calls.states()).sliceRanges(2),
        halves);
  }

  /** Late calls of earlier stops can disturb the counts, so a difference ends only the attempt. */
  void metrics() {
    Calls calls = new Calls(visit, visit.caller());
    String id = newId();
    var states = calls.states();
    List<Long> before = counts(calls.at());
    calls.ask(() -> calls.entity(id, it -> it.persist("e1", "e2", "e3")));
    calls.ask(() -> calls.entity(id, it -> it.snapshot(Instance.PADDING)));
    calls.ask(() -> states.upsertObject(id, 1, "one", ""));
    calls.ask(() -> states.deleteObject(id, 2));
    calls.expectFailure("a stale write", FAILURE, () -> states.upsertObject(id, 1, "stale", ""));
    calls.expectFailure(
        "an unusable state", FAILURE, () -> states.upsertObject(id, 3, new Object(), ""));
    List<Long> after = counts(calls.at());
    List<Long> rises =
        IntStream.range(0, after.size()).mapToObj(i -> after.get(i) - before.get(i)).toList();
    List<Long> right = List.of(3L, 3L, 2L, 1L, 1L, 0L, 1L);
    visit.need(rises.equals(right), "the counters rise by " + rises + " instead of " + right);
    for (Caller at : visit.nodes()) {
      int surplus = visit.get(at, () -> ConnectionParts.surplusOfPermits(at.system()));
      visit.need(surplus == 0, at.process() + " has " + surplus + " permits beyond its limit");
    }
  }

  private List<Long> counts(Caller at) {
    JournalSample all = visit.get(at, () -> ConnectionParts.countersOf(at.system()));
    return List.of(
        all.eventsWritten(),
        all.eventsReplayed(),
        all.statesWritten(),
        all.snapshotsSaved(),
        all.staleWrites(),
        all.failedRequests(),
        all.unusableValues());
  }

  void typedEntities() {
    String id = newId();
    visit.expectEqual(
        "the typed events", add(TypedEntities::eventSourced, id, "a", "b", "c", "d"), "abcd");
    visit.expectEqual(
        "the recovered typed events", add(TypedEntities::eventSourced, id, ""), "abcd");
    add(TypedEntities::durable, id, "a", TypedEntities.DELETE, "b");
    visit.expectEqual("the recovered typed state", add(TypedEntities::durable, id, "c"), "bc");
  }

  /** Starts an instance, sends it commands, and returns its last state. */
  private String add(
      BiFunction<ActorSystem<?>, String, org.apache.pekko.actor.typed.ActorRef<TypedEntities.Add>>
          start,
      String id,
      String... texts) {
    Caller at = visit.caller();
    var entity = visit.get(at, () -> start.apply(at.system(), id));
    String state = "";
    for (String text : texts) {
      state =
          visit.ask(
              at,
              () ->
                  AskPattern.<TypedEntities.Add, String>ask(
                      entity,
                      to -> new TypedEntities.Add(text, to),
                      Visit.WITHIN,
                      at.system().scheduler()));
    }
    return state;
  }
}
