package org.raftactors.journal.nodesim;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.query.scaladsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import scala.Option;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * The stops of a tour for events and snapshots. They use the read journal for Scala, which passes
 * each call on to that for Java. Their entity types and tags are not those of the other judges.
 *
 * <p>They check the bounds of queries and recoveries, the calls for single values, foreign offsets,
 * live ids, and deleted snapshots.
 */
record EventStops(Visit visit) {

  /** An entity with the events e1 to e5, of which e1 to e3 have the tag and e4 has another tag. */
  private record Written(Caller at, Entity entity, String type, String id, Offset before) {
    String tag() {
      return type;
    }
  }

  private static RaftReadJournal journalOf(Caller at) {
    return PersistenceQuery.get(at.system()).readJournalFor(RaftPersistence.READ_JOURNAL);
  }

  private <T> T ask(Caller at, Function<RaftReadJournal, Future<T>> call) {
    return visit.ask(at, () -> FutureConverters.asJava(call.apply(journalOf(at))));
  }

  private static Tagged tagged(String event, String... tags) {
    return new Tagged(event, new TreeSet<>(List.of(tags)));
  }

  private Written write(boolean withSnapshots) {
    String type = "tour" + visit.newNumber();
    String id = type + "|one";
    Offset before =
        withSnapshots ? Offset.noOffset() : ask(visit.caller(), RaftReadJournal::currentOffset);
    Caller at = visit.caller();
    Entity entity = visit.get(at, () -> new Entity(at.system(), id));
    visit.ask(at, () -> entity.persist(tagged("e1", type), tagged("e2", "other", type)));
    if (withSnapshots) {
      visit.ask(at, () -> entity.snapshot("replaced"));
      visit.ask(at, () -> entity.snapshot("s2"));
    }
    visit.ask(at, () -> entity.persistEach(List.of(tagged("e3", type), tagged("e4", type + "+"))));
    if (withSnapshots) {
      visit.ask(at, () -> entity.snapshot("s4" + Instance.PADDING));
    }
    visit.ask(at, () -> entity.persist("e5"));
    return new Written(at, entity, type, id, before);
  }

  private List<EventEnvelope> expectEvents(
      String what,
      String events,
      Function<RaftReadJournal, org.apache.pekko.stream.scaladsl.Source<EventEnvelope, NotUsed>>
          query) {
    Caller at = visit.caller();
    List<EventEnvelope> all = visit.all(at, () -> query.apply(journalOf(at)).asJava());
    visit.expectEqual(what, names(all.stream().map(EventEnvelope::event).toList()), events);
    return all;
  }

  private static String names(List<?> events) {
    return events.stream().map(each -> each.toString().strip()).collect(Collectors.joining(" "));
  }

  void currentQueries() {
    Written of = write(false);
    List<EventEnvelope> middle =
        expectEvents(
            "events 2 to 4", "e2 e3 e4", it -> it.currentEventsByPersistenceId(of.id, 2, 4));
    expectEvents("events 4 to 3", "", it -> it.currentEventsByPersistenceId(of.id, 4, 3));
    expectEvents("a tag", "e1 e2 e3", it -> it.currentEventsByTag(of.tag(), of.before));
    expectEvents(
        "a tag after e2", "e3", it -> it.currentEventsByTag(of.tag(), middle.get(0).offset()));
    int slice = Slices.of(of.id);
    expectSlices(of, slice, slice, "e1 e2 e3 e4 e5");
    expectSlices(of, slice == 0 ? 1 : 0, slice == 0 ? Slices.COUNT - 1 : slice - 1, "");
    singleValues(of, middle.get(1));

    Caller at = visit.caller();
    long third = ((Sequence) middle.get(1).offset()).value();
    for (Offset foreign : List.of(Offset.sequence(5), Offset.sequence(third + third / 4))) {
      visit.expectFailure(
          "the offset " + foreign,
          IllegalArgumentException.class,
          at,
          () ->
              journalOf(at)
                  .currentEventsByTag(of.tag(), foreign)
                  .asJava()
                  .runWith(Sink.seq(), at.system()));
    }
    of.entity.stop();
  }

  private void expectSlices(Written of, int min, int max, String events) {
    Caller at = visit.caller();
    List<Object> found =
        visit.all(
            at,
            () ->
                journalOf(at)
                    .currentEventsBySlices(of.type, min, max, of.before)
                    .asJava()
                    .map(it -> it.getEvent()));
    visit.expectEqual("the slices " + min + " to " + max, names(found), events);
  }

  private void singleValues(Written of, EventEnvelope third) {
    Caller at = visit.caller();
    visit.expectEqual("the last number", lastNumber(of.id), Option.apply(5L));
    visit.expectEqual("the last number of a new id", lastNumber(of.id + "?"), Option.empty());
    visit.expectEqual(
        "a timestamp",
        ask(at, it -> it.timestampOf(of.id, 3)),
        Option.apply(Instant.ofEpochMilli(third.timestamp())));
    visit.expectEqual(
        "a timestamp after the end", ask(at, it -> it.timestampOf(of.id, 6)), Option.empty());
    var loaded = ask(at, it -> it.<Object>loadEnvelope(of.id, 3));
    int slice = visit.get(at, () -> Persistence.get(at.system()).sliceForPersistenceId(of.id));
    visit.expectEqual(
        "a loaded event",
        List.of(
            loaded.getEvent(),
            loaded.sequenceNr(),
            loaded.offset(),
            loaded.timestamp(),
            loaded.entityType(),
            loaded.slice()),
        List.of("e3", 3L, third.offset(), third.timestamp(), of.type, slice));
    visit.expectEqual(
        "the slice", visit.get(at, () -> journalOf(at).sliceForPersistenceId(of.id)), slice);
    visit.expectFailure(
        "an event after the end",
        NoSuchElementException.class,
        at,
        () -> FutureConverters.asJava(journalOf(at).loadEnvelope(of.id, 6)));
  }

  private Option<Object> lastNumber(String id) {
    return ask(visit.caller(), it -> it.currentLastSequenceNumberByPersistenceId(id));
  }

  /** Each live query gets an event that is written after it has emitted the earlier events. */
  void liveQueries() {
    Written of = write(false);
    Caller at = visit.caller();
    String newId = of.type + "|new";
    int slice = Slices.of(of.id);
    RaftReadJournal journal = visit.get(at, () -> journalOf(at));
    Map<String, Source<?, NotUsed>> queries = new TreeMap<>();
    queries.put(
        "e5 e6", journal.eventsByPersistenceId(of.id, 5, 6).asJava().map(EventEnvelope::event));
    queries.put(
        "e1 e2 e3 e6",
        journal.eventsByTag(of.tag(), of.before).asJava().map(EventEnvelope::event).take(4));
    queries.put(
        "e1 e2 e3 e4 e5 e6",
        journal
            .eventsBySlices(of.type, slice, slice, of.before)
            .asJava()
            .map(it -> it.getEvent())
            .take(6));
    queries.put(
        of.id + " " + newId,
        journal.persistenceIds().asJava().filter(id -> id.startsWith(of.type + "|")).take(2));
    Set<String> begun = new TreeSet<>();
    Map<String, CompletableFuture<List<Object>>> runs = new TreeMap<>();
    queries.forEach(
        (expected, query) ->
            runs.put(
                expected,
                visit.run(
                    at,
                    () ->
                        query.<Object>map(
                            each -> {
                              begun.add(expected);
                              return each;
                            }))));
    visit.await("the live queries emit", () -> begun.size() == queries.size());

    visit.ask(of.at, () -> of.entity.persist(tagged("e6", of.tag()), "e7"));
    Entity other = visit.get(at, () -> new Entity(at.system(), newId));
    visit.ask(at, () -> other.persist("other"));
    runs.forEach(
        (expected, run) ->
            visit.expectEqual("a live query", names(visit.answer(at, run)), expected));
    of.entity.stop();
    other.stop();
  }

  void recoveries() {
    Written of = write(true);
    long all = Long.MAX_VALUE;
    SnapshotSelectionCriteria none = SnapshotSelectionCriteria.none();
    expectState(of, Recovery.create(), "s4 e5");
    expectState(of, Recovery.create(SnapshotSelectionCriteria.create(3, all)), "s2 e3 e4 e5");
    expectState(of, Recovery.create(3), "s2 e3");
    expectState(of, Recovery.create(none, all, 3), "e1 e2 e3");
    visit.ask(of.at, () -> of.entity.deleteSnapshotAt(4));
    expectState(of, Recovery.create(), "s2 e3 e4 e5");
    visit.ask(of.at, () -> of.entity.deleteSnapshotsTo(1));
    expectState(of, Recovery.create(), "s2 e3 e4 e5");
    visit.ask(of.at, () -> of.entity.deleteSnapshotsTo(2));
    expectState(of, Recovery.create(), "e1 e2 e3 e4 e5");

    visit.ask(of.at, () -> of.entity.deleteTo(2));
    expectState(of, Recovery.create(), "e3 e4 e5");
    expectEvents("a tag after a deletion", "e3", it -> it.currentEventsByTag(of.tag(), of.before));
    visit.expectEqual(
        "a deleted timestamp", ask(of.at, it -> it.timestampOf(of.id, 2)), Option.empty());
    visit.ask(of.at, () -> of.entity.deleteTo(all));
    visit.expectEqual("the last number after a deletion", lastNumber(of.id), Option.apply(5L));
    visit.ask(of.at, () -> of.entity.persist("e6"));
    expectState(of, Recovery.create(), "e6");
    of.entity.stop();
  }

  private void expectState(Written of, Recovery recovery, String state) {
    Caller at = visit.caller();
    Entity entity = visit.get(at, () -> new Entity(at.system(), of.id, recovery));
    visit.expectEqual("the state after " + recovery, names(visit.ask(at, entity::state)), state);
    entity.stop();
  }
}
