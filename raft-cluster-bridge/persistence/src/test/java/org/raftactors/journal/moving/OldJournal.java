package org.raftactors.journal.moving;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.raftactors.journal.MoveReport.Problem;
import org.raftactors.journal.connection.Connection;
import org.raftactors.journal.moving.Side.Event;
import org.raftactors.journal.moving.Side.State;

/**
 * The source of an import in a simulation. One id is imported at a time, on the caller's thread.
 */
public final class OldJournal {

  private final MemorySide side = new MemorySide();
  private final Function<Object, List<String>> tagger;
  private final String stateTag;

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
    side.upsert(id, state);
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
            false,
            any -> side.newestSnapshot(id).isEmpty(),
            any -> false,
            any -> false);
    try {
      Optional<Problem> problem =
          side.state(id).revision() > 0
              ? new StateMove(route, new Tally(1), id, false).run()
              : EntityMove.run(route, new Tally(1), id, false);
      return problem.map(Problem::toString);
    } catch (Conflict e) {
      return Optional.of(e.toString());
    }
  }
}
