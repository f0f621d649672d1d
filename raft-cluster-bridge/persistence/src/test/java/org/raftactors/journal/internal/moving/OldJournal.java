package org.raftactors.journal.internal.moving;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.persistence.PersistentRepr;
import org.raftactors.journal.MoveReport.Problem;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.moving.Side.Event;
import org.raftactors.journal.internal.moving.Side.State;

/**
 * The other side of an import or an export in a simulation. One id is moved at a time, on the
 * caller's thread.
 */
public final class OldJournal {

  private final MemorySide side = new MemorySide();
  private final Function<Object, List<String>> tagger;
  private final String stateTag;
  private final Set<String> states = new HashSet<>();
  private boolean deletesMissingStates;
  private boolean skipsEventsBeforeSnapshot;

  /** Takes what gives the tags of an event, and the tag of all states. */
  public OldJournal(Function<Object, List<String>> tagger, String stateTag) {
    this.tagger = tagger;
    this.stateTag = stateTag;
  }

  public void persist(String id, Object event) {
    side.persist(id, event);
  }

  public void snapshot(String id, long number, Object value) {
    side.snapshot(id, number, value);
  }

  public void deleteEvents(String id, long to) {
    side.deleteEvents(id, to);
  }

  public void upsert(String id, Object state) {
    states.add(id);
    side.upsert(id, state);
  }

  public void deleteState(String id) {
    side.deleteState(id);
  }

  /** Gives this option to all further imports. */
  public void deleteMissingStates() {
    deletesMissingStates = true;
  }

  /** Gives this option to all further imports. */
  public void skipEventsBeforeSnapshot() {
    skipsEventsBeforeSnapshot = true;
  }

  /** Returns all that is stored under an id, as a text. */
  public String describe(String id) {
    MemorySide.Entity of = side.of(id);
    if (states.contains(id)) {
      return "%d: %s with %s".formatted(of.state.revision(), of.state.value(), of.state.tag());
    }
    return "%s up to %d, snapshots %s"
        .formatted(
            of.events.stream().map(OldJournal::describe).toList(),
            of.highest,
            of.snapshots.entrySet().stream()
                .map(it -> it.getKey() + ": " + it.getValue().snapshot())
                .toList());
  }

  private static String describe(Event event) {
    PersistentRepr stored = event.stored();
    return "%d: %s of %s at %d with %s"
        .formatted(
            event.number(), stored.payload(), stored.manifest(), stored.timestamp(), event.tags());
  }

  /**
   * Imports an id, and returns what keeps the two sides from being equal.
   *
   * @param block blocks the calling thread until a future is done
   */
  public Optional<String> importId(
      String id, boolean comparesAll, Connection into, Consumer<CompletableFuture<?>> block) {
    var route =
        new Route(
            side,
            new RaftSide(into, block),
            event -> new Event(event.stored(), tagger.apply(event.stored().payload())),
            (any, state) -> new State(state.revision(), state.value(), stateTag),
            new Checksums(into.bodies()),
            comparesAll,
            deletesMissingStates,
            any -> side.newestSnapshot(id).isEmpty(),
            any -> skipsEventsBeforeSnapshot,
            any -> false);
    return move(route, id);
  }

  /** Exports an id into this journal, as {@link #importId} imports it. */
  public Optional<String> exportId(
      String id, Connection from, Consumer<CompletableFuture<?>> block) {
    var route =
        new Route(
            new RaftSide(from, block),
            side,
            event -> event,
            (any, state) -> state,
            new Checksums(from.bodies()),
            true,
            true,
            any -> true,
            any -> false,
            any -> false);
    return move(route, id);
  }

  private Optional<String> move(Route route, String id) {
    try {
      Optional<Problem> problem =
          states.contains(id)
              ? new StateMove(route, new Tally(1), id, false).run()
              : EntityMove.run(route, new Tally(1), id, false);
      return problem.map(Problem::toString);
    } catch (Conflict e) {
      return Optional.of(e.toString());
    }
  }
}
