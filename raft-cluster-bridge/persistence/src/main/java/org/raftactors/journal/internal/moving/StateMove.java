package org.raftactors.journal.internal.moving;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.MoveReport.Problem;
import org.raftactors.journal.internal.moving.Checksums.Item;
import org.raftactors.journal.internal.moving.Side.State;
import org.raftactors.journal.internal.moving.Tally.Kind;

/**
 * Copies one durable state or its deletion, and then compares both sides. The target's revision may
 * be higher, because some stores begin again at revision 1 after a deletion.
 *
 * @param mayBeAnEntity true if an {@link EntityMove} has the same id, and reports if it is unknown
 */
record StateMove(Route route, Tally tally, String id, boolean mayBeAnEntity) {

  /** Gives what keeps the two sides from being equal afterwards, or throws it. */
  Optional<Problem> run() {
    Side source = route.source();
    Side target = route.target();
    State wanted = source.state(id);
    State stored = target.state(id);
    // Some stores forget a deleted state, but the state may also have come from another store.
    boolean isMissing = wanted.value().isEmpty() && wanted.revision() == 0;
    if (isMissing && stored.revision() == 0 && !mayBeAnEntity) {
      return UnknownId.problem(id, source, "durable state");
    }
    if (isMissing && stored.value().isPresent() && !route.deletesMissingStates()) {
      throw new Conflict(
          ("%s has a durable state of which %s has no trace. Nothing was changed. If the old system"
                  + " has deleted the state, use the option deleteMissingStates. If the state comes"
                  + " from elsewhere, leave its id out with the option only")
              .formatted(target, source));
    }
    if (!isSame(wanted, stored) || stored.revision() < wanted.revision()) {
      if (target.replace(id, stored, route.stateTagger().apply(id, wanted))) {
        tally.copied(Kind.STATE, 1);
        stored = target.state(id);
      }
    }
    if (!tally.compare(Kind.STATE, item(wanted), item(stored))
        || (wanted.value().isPresent() && stored.revision() < wanted.revision())) {
      throw new Conflict(
          "the durable state differs: %s is at revision %d, and %s is at revision %d"
              .formatted(source, wanted.revision(), target, stored.revision()));
    }
    State now = source.state(id);
    if (now.revision() != wanted.revision() || !isSame(now, wanted)) {
      String text = "its durable state has changed in %s during the run. Run the move again";
      return Optional.of(new Problem(id, Problem.Kind.CHANGED, text.formatted(source)));
    }
    return Optional.empty();
  }

  private boolean isSame(State one, State other) {
    Item ours = item(one);
    Item theirs = item(other);
    return ours == null ? theirs == null : theirs != null && ours.isSameAs(theirs);
  }

  private @Nullable Item item(State state) {
    return state.value().map(value -> route.checksums().ofState(id, value)).orElse(null);
  }
}
