package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.streams.Queries;
import org.raftactors.journal.internal.streams.StateQueries;
import org.raftactors.journal.query.javadsl.RaftReadJournal;

/**
 * The stop in which a last write lands while a request of a live query is on its way. In a storm,
 * the next write would wake a query that has missed such a write. Here nothing follows. All
 * attempts make the same choices, so a missed write ends each attempt.
 */
final class LiveRaces {

  private static final Duration SEVERAL_POLLS = Duration.ofMillis(300);
  private static final Duration EMITS_WITHIN = Duration.ofSeconds(10);
  private static final int WRITES = 3;

  private enum Kind {
    ENTITY,
    TAG,
    SLICES,
    IDS,
    STATES_BY_TAG,
    STATES_BY_SLICES
  }

  private final Visit visit;
  private final World world;
  private final RandomGenerator random;
  private final Calls reader;

  LiveRaces(Visit visit) {
    this.visit = visit;
    this.world = visit.world();
    this.random = world.random("races of live queries");
    this.reader = new Calls(visit, visit.caller());
  }

  void perform() {
    race(Kind.ENTITY, random.nextInt(4) > 0);
    race(Kind.values()[random.nextInt(1, Kind.values().length)], true);
    race(Kind.values()[random.nextInt(Kind.values().length)], false);
  }

  /** In a plain race, the poll learns of the last write before a read delivers its older answer. */
  private void race(Kind kind, boolean isPlain) {
    String type = "tour" + visit.newNumber();
    Calls writer = random.nextBoolean() ? reader : new Calls(visit, visit.node());
    Class<?> read = kind == Kind.ENTITY ? Query.Replay.class : Query.ReadPage.class;
    Class<?> other =
        kind == Kind.ENTITY || random.nextBoolean() ? Query.Poll.class : Command.Advance.class;
    Class<?> held = isPlain || random.nextInt(3) == 0 ? read : other;
    boolean isBeforeSending = !isPlain && random.nextBoolean();
    boolean isFirst = random.nextInt(3) == 0;
    String race =
        "%s, whose %s %s is held %s sending"
            .formatted(
                kind,
                isFirst ? "first" : "later",
                held.getSimpleName(),
                isBeforeSending ? "before" : "after");
    List<Long> seen = new ArrayList<>();
    SharedKillSwitch end = KillSwitches.shared("race");
    try (Tap tap = reader.openTap()) {
      write(writer, kind, type, 1);
      Source<Long, NotUsed> query = query(kind, type).via(end.flow());
      var run = visit.run(reader.at(), () -> query.map(seen::add));
      visit.need(isFirst || world.runUntil(() -> !seen.isEmpty(), EMITS_WITHIN), race + " is mute");
      Tap.Hold hold = tap.hold(it -> held.isInstance(it) && concerns(it, type), isBeforeSending);
      write(writer, kind, type, 2);
      if (world.runUntil(hold::isReached, SEVERAL_POLLS)) {
        world.count("write during a request of a live query");
      }
      write(writer, kind, type, WRITES);
      world.runFor(!isPlain && random.nextBoolean() ? Duration.ZERO : SEVERAL_POLLS);
      hold.release();
      visit.need(
          world.runUntil(() -> isComplete(kind, seen), EMITS_WITHIN) && !run.isDone(),
          "the live query of " + race + ", has emitted only " + seen);
      List<Long> rising = seen.stream().sorted().distinct().toList();
      visit.expectEqual(race, kind == Kind.IDS ? seen.stream().sorted().toList() : seen, rising);
    } finally {
      reader.at().process().execute(end::shutdown);
    }
  }

  private static boolean isComplete(Kind kind, List<Long> seen) {
    return isOfStates(kind) ? seen.contains((long) WRITES) : seen.size() >= WRITES;
  }

  private static boolean isOfStates(Kind kind) {
    return kind == Kind.STATES_BY_TAG || kind == Kind.STATES_BY_SLICES;
  }

  private static boolean concerns(Object request, String type) {
    return !(request instanceof Query.OfSlices query) || query.slices().get(Slices.of(type + "|2"));
  }

  private void write(Calls writer, Kind kind, String type, long number) {
    String id = type + "|" + (kind == Kind.IDS ? number : 2);
    if (isOfStates(kind)) {
      var store = writer.states();
      writer.ask(() -> store.upsertObject(id, number, "state", type));
    } else {
      var event =
          Calls.event(id, kind == Kind.IDS ? 1 : number, Calls.tagged("event", type), "one");
      writer.ask(() -> writer.write(event));
    }
  }

  /** Returns a query that emits the number of each write. */
  private Source<Long, NotUsed> query(Kind kind, String type) {
    RaftReadJournal events = reader.queries();
    var states = new StateQueries<>(visit.get(reader.at(), () -> Queries.of(reader.at().system())));
    Offset start = Offset.noOffset();
    int last = Slices.COUNT - 1;
    return switch (kind) {
      case ENTITY ->
          events
              .eventsByPersistenceId(type + "|2", 0, Long.MAX_VALUE)
              .map(EventEnvelope::sequenceNr);
      case TAG -> events.eventsByTag(type, start).map(EventEnvelope::sequenceNr);
      case SLICES -> events.eventsBySlices(type, 0, last, start).map(it -> it.sequenceNr());
      case IDS ->
          events
              .persistenceIds()
              .filter(id -> id.startsWith(type + "|"))
              .map(id -> Long.valueOf(id.substring(type.length() + 1)));
      case STATES_BY_TAG -> states.byTag(type, start, true).map(LiveRaces::revision);
      case STATES_BY_SLICES -> states.bySlices(type, 0, last, start, true).map(LiveRaces::revision);
    };
  }

  private static long revision(DurableStateChange<Object> change) {
    return ((UpdatedDurableState<Object>) change).revision();
  }
}
