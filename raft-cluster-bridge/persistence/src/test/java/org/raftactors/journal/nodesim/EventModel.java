package org.raftactors.journal.nodesim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Stamps;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import scala.Option;

/**
 * A stop that makes random calls for the events of one entity, and compares each answer with a map.
 * Between the calls, answers get lost, sweeps stay unfinished, and late copies of commands arrive.
 */
final class EventModel {

  private static final int STEPS = 16;
  private static final long ALL = Long.MAX_VALUE;
  private static final List<Integer> EDGES = List.of(0, 1, 511, 512, Slices.COUNT - 1);

  private record Event(PersistentRepr stored, List<String> tags) {
    String inAQuery() {
      return text(stored.sequenceNr(), stored.payload(), stored.metadata());
    }
  }

  private final Visit visit;
  private final Calls calls;
  private final RandomGenerator random;
  private final String type;
  private final String id;
  private final RaftReadJournal queries;
  private final NavigableMap<Long, Event> events = new TreeMap<>();
  private final NavigableMap<Long, Offset> offsets = new TreeMap<>(Map.of(0L, Offset.noOffset()));
  private final List<String> steps = new ArrayList<>();
  private long highest;
  private long erasedTo;

  EventModel(Visit visit) {
    this.visit = visit;
    this.calls = new Calls(visit, visit.caller());
    this.random = visit.world().random("model of events");
    this.type = "tour" + visit.newNumber();
    this.id = idInAnEdgeSlice();
    this.queries = calls.queries();
  }

  private String idInAnEdgeSlice() {
    int slice = EDGES.get(random.nextInt(EDGES.size()));
    return IntStream.range(0, Integer.MAX_VALUE)
        .mapToObj(suffix -> type + "|\u00e9|\ud83d\ude00" + suffix)
        .filter(each -> Math.abs(each.hashCode() % Slices.COUNT) == slice)
        .findFirst()
        .orElseThrow();
  }

  void perform() {
    try (Tap tap = calls.openTap()) {
      write();
      for (int left = STEPS; left > 0; left--) {
        tap.loseTheNextAnswer(random.nextInt(4) == 0);
        change(tap);
        compareReplay(anyNumber(), anyBound(), random.nextBoolean() ? ALL : random.nextInt(11));
        compareAQuery();
      }
      sweep(tap, 1_000, 2);
      compareReplay(1, ALL, ALL);
      compareTag(type + "x", 0);
      compareSlices(0);
    }
  }

  private void change(Tap tap) {
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> {
        long to = random.nextInt(8) == 0 ? ALL : random.nextLong(highest + 1);
        steps.add("delete to " + to);
        tap.failSweeps(random.nextBoolean());
        calls.deleteEvents(id, to);
        tap.failSweeps(false);
        events.headMap(to, true).clear();
      }
      case 3, 4 -> {
        List<Command.OfEntity> sent = tap.commandsOf(id);
        Command.OfEntity late = sent.get(random.nextInt(sent.size()));
        steps.add("late " + late.getClass().getSimpleName());
        calls.send(late);
      }
      case 5 -> sweep(tap, random.nextInt(1, 4), 1);
      case 6 -> {
        long number = highest + (random.nextBoolean() ? 0 : 2);
        calls.expectFailure(
            "a write of " + number + " after " + steps,
            StaleWriterException.class,
            () -> calls.write(Calls.event(id, number, "stale", "stale " + visit.newNumber())));
      }
      case 7 -> {
        steps.add("erase");
        expect("the result of an erasure", calls.ask(() -> calls.erase(id)), true);
        events.clear();
        erasedTo = ++highest;
      }
      default -> write();
    }
  }

  private void sweep(Tap tap, int limit, int times) {
    steps.add("sweep " + limit);
    tap.loseTheNextAnswer(false);
    IntStream.range(0, times).forEach(any -> calls.send(new Command.Sweep(id, limit)));
  }

  private void write() {
    List<PersistentRepr> batch = new ArrayList<>();
    for (int left = random.nextInt(1, 11); left > 0; left--) {
      String name = "e" + ++highest;
      // The serializer of an Optional needs its manifest.
      Object payload = random.nextInt(3) == 0 ? Optional.of(name) : name;
      PersistentRepr event =
          Calls.event(id, highest, payload, "writer " + steps.size()).withManifest("of " + name);
      event = random.nextInt(3) == 0 ? event.withMetadata(Optional.of("about " + name)) : event;
      List<String> tags =
          Stream.of(type, type + "x", type + "\u00e9").filter(any -> random.nextBoolean()).toList();
      events.put(highest, new Event(event, tags));
      batch.add(
          tags.isEmpty() ? event : event.withPayload(new Tagged(payload, new TreeSet<>(tags))));
    }
    steps.add("write to " + highest);
    calls.ask(() -> calls.write(batch.toArray(PersistentRepr[]::new)));
  }

  private long anyNumber() {
    return random.nextInt(3) == 0 ? random.nextInt(2) : random.nextLong(highest + 2);
  }

  private long anyBound() {
    return random.nextBoolean() ? ALL : random.nextLong(highest + 2);
  }

  private Stream<Event> between(long from, long to) {
    return events.tailMap(from, true).values().stream().filter(it -> it.stored.sequenceNr() <= to);
  }

  private void compareReplay(long from, long to, long max) {
    String what = "the replay of at most %d from %d to %d".formatted(max, from, to);
    if (from > 1 && from <= Math.min(to, erasedTo) && max > 0) {
      // Such an entity has loaded a snapshot before its erasure.
      calls.expectFailure(
          what + " after " + steps, JournalException.class, () -> calls.replay(id, from, to, max));
      return;
    }
    Calls.Replayed found = calls.ask(() -> calls.replay(id, from, to, max));
    expect(
        what,
        found.events().stream().map(EventModel::text).toList(),
        between(from, to).limit(max).map(it -> text(it.stored)).toList());
    expect("the highest number in " + what, found.highest(), highest);
  }

  private void compareAQuery() {
    long after = offsets.floorKey(anyNumber());
    switch (random.nextInt(5)) {
      case 0 -> compareTag(random.nextBoolean() ? type : type + "\u00e9", after);
      case 1 -> compareSlices(after);
      case 2 -> compareLoad(anyNumber());
      default -> {
        long from = anyNumber();
        long to = anyBound();
        compare(
            "the query from %d to %d".formatted(from, to),
            calls.all(queries.currentEventsByPersistenceId(id, from, to)),
            between(from, to));
      }
    }
  }

  /** The offset may come from a query of one slice, so the other partitions must reach it first. */
  private Offset offsetOf(long number) {
    if (number > 0) {
      calls.ask(queries::currentOffset);
    }
    return offsets.get(number);
  }

  private void compareTag(String tag, long after) {
    compare(
        "the tag %s after %d".formatted(tag, after),
        calls.all(queries.currentEventsByTag(tag, offsetOf(after))),
        between(after + 1, ALL).filter(it -> it.tags.contains(tag)));
  }

  private void compareSlices(long after) {
    int slice = Slices.of(id);
    int min = random.nextBoolean() ? slice : 0;
    int max = random.nextBoolean() ? slice : Slices.COUNT - 1;
    var found = calls.all(queries.currentEventsBySlices(type, min, max, offsetOf(after)));
    compare(
        "the slices %d to %d after %d".formatted(min, max, after),
        found.stream().map(this::plain).toList(),
        between(after + 1, ALL));
  }

  private void compareLoad(long number) {
    String what = "the envelope " + number;
    if (events.containsKey(number)) {
      var found = calls.ask(() -> queries.loadEnvelope(id, number));
      compare(what, List.of(plain(found)), between(number, number));
    } else {
      calls.expectFailure(
          what + " after " + steps,
          NoSuchElementException.class,
          () -> queries.loadEnvelope(id, number));
    }
  }

  private EventEnvelope plain(
      org.apache.pekko.persistence.query.typed.EventEnvelope<Object> typed) {
    expect("the entity type", typed.entityType(), type);
    return new EventEnvelope(
        typed.offset(),
        typed.persistenceId(),
        typed.sequenceNr(),
        typed.getEvent(),
        typed.timestamp(),
        typed.eventMetadata());
  }

  private void compare(String what, List<EventEnvelope> found, Stream<Event> expected) {
    expect(
        what,
        found.stream().map(it -> text(it.sequenceNr(), it.event(), it.eventMetadata())).toList(),
        expected.map(Event::inAQuery).toList());
    for (EventEnvelope each : found) {
      expect("the id in " + what, each.persistenceId(), id);
      offsets.putIfAbsent(each.sequenceNr(), each.offset());
      expect("an offset in " + what, each.offset(), offsets.get(each.sequenceNr()));
      expectALogTime(visit, each.timestamp(), each.offset());
    }
  }

  /** The log's time is at most the time in the offset, which a wrong clock may have raised. */
  static void expectALogTime(Visit visit, long millis, Offset offset) {
    long most = Stamps.stampOf(((Sequence) offset).value()) / 1_000;
    visit.expect(
        millis > most / 10 && millis <= most, "the time " + millis + " does not fit " + offset);
  }

  private static String text(PersistentRepr event) {
    return "%s, %s, by %s"
        .formatted(
            text(event.sequenceNr(), event.payload(), event.metadata()),
            event.manifest(),
            event.writerUuid());
  }

  private static String text(long number, Object payload, Option<Object> metadata) {
    return number + ": " + payload + (metadata.isEmpty() ? "" : " with " + metadata.get());
  }

  private void expect(String what, Object found, Object expected) {
    visit.expectEqual("after " + steps + ", " + what, found, expected);
  }
}
