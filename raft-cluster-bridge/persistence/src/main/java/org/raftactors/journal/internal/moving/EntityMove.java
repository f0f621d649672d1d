package org.raftactors.journal.internal.moving;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.MoveReport.Problem;
import org.raftactors.journal.internal.moving.Checksums.Item;
import org.raftactors.journal.internal.moving.Recovered.Written;
import org.raftactors.journal.internal.moving.Side.Event;
import org.raftactors.journal.internal.moving.Side.Head;
import org.raftactors.journal.internal.moving.Tally.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the events and the newest snapshot of one entity, and then compares both sides. It keeps
 * nothing between runs: each step begins at what the target has, so a crash costs nothing.
 */
final class EntityMove {

  /** The remedy for events that cannot be copied. */
  static final String SKIP_THEM =
      "Let the entity save a snapshot in the source, and import it with the option"
          + " skipEventsBeforeSnapshot";

  private static final Logger LOG = LoggerFactory.getLogger(Move.class);

  private final Side source;
  private final Side target;
  private final Route route;
  private final Tally tally;
  private final String id;
  private final Head before;
  private final Head found;
  private final @Nullable SelectedSnapshot snapshot;
  private final long highest;
  // The source has no event before this number, or none that is wanted.
  private final long start;
  private final Set<Written> skipped = new HashSet<>();
  private @Nullable String missing;

  private EntityMove(Route route, Tally tally, String id, Heads heads) {
    this.source = route.source();
    this.target = route.target();
    this.route = route;
    this.tally = tally;
    this.id = id;
    this.before = heads.before();
    this.found = heads.found();
    this.start = heads.start();
    this.snapshot = heads.snapshot();
    this.highest = heads.highest();
  }

  /** What both sides hold when the move begins. */
  private record Heads(
      Head before, Head found, long start, @Nullable SelectedSnapshot snapshot, long highest) {}

  // An entity saves a snapshot after its events, and deletes events after that snapshot. So in this
  // order of reads, the snapshot covers the deleted events, and the highest number covers it.
  private static Heads readHeads(Route route, String id) {
    Side source = route.source();
    Head before = route.target().head(id);
    long from =
        route.skipsEventsBeforeSnapshot().test(id)
            ? numberAfter(source.newestSnapshot(id).orElse(null))
            : 1;
    Head found = source.head(id, from);
    long start = found.first() > 0 ? found.first() : Math.max(from, found.highest() + 1);
    SelectedSnapshot snapshot = snapshotOf(source, id, found);
    return new Heads(before, found, start, snapshot, recoveredNumber(source.highest(id), snapshot));
  }

  /**
   * Gives what keeps the two sides from being equal afterwards, or throws it.
   *
   * @param mayBeAState true if the id is also listed as that of a durable state
   */
  static Optional<Problem> run(Route route, Tally tally, String id, boolean mayBeAState) {
    EntityMove move = new EntityMove(route, tally, id, readHeads(route, id));
    move.skipFilteredEvents();
    move.requireOneHistory();
    if (move.wouldLoseEarlierCopy()) {
      return Optional.of(
          move.hasSourceChanged() ? move.changed() : move.uncovered("Nothing was changed. "));
    }
    Recovered recovered = move.recoverFromSource();
    long copiedTo = move.copyEvents();
    SelectedSnapshot stored = move.copySnapshot();
    move.copyDeletion(copiedTo);
    return move.compare(stored, recovered).or(() -> move.doubtAboutSource(mayBeAState));
  }

  private static @Nullable SelectedSnapshot snapshotOf(Side side, String id, Head head) {
    try {
      return side.newestSnapshot(id).orElse(null);
    } catch (JournalException e) {
      if (head.first() != 1 || !side.isSnapshotOptional()) {
        throw e;
      }
      LOG.warn(
          "{} is moved with all its events, but without its optional snapshot: {}",
          LogText.key(id),
          e.getMessage());
      return null;
    }
  }

  private static long numberAfter(@Nullable SelectedSnapshot snapshot) {
    return Math.max(0, numberOf(snapshot)) + 1;
  }

  // A recovery takes the snapshot's number if the journal's highest number is lower.
  private static long recoveredNumber(long highest, @Nullable SelectedSnapshot snapshot) {
    return Math.max(highest, numberOf(snapshot));
  }

  private static long numberOf(@Nullable SelectedSnapshot snapshot) {
    return snapshot == null ? -1 : snapshot.metadata().sequenceNr();
  }

  // A recovery begins after the snapshot, so its filter knows nothing of the earlier writers.
  private void skipFilteredEvents() {
    if (route.skipsFilteredEvents().test(id)) {
      skipped.addAll(source.recover(id, start, numberOf(snapshot)).hidden());
      skipped.addAll(source.recover(id, numberAfter(snapshot), highest).hidden());
    }
  }

  private boolean isWanted(Event ofSource) {
    return !skipped.contains(Written.of(ofSource));
  }

  private void requireOneHistory() {
    long last = before.highest();
    if (last > highest) {
      throw new Conflict(
          "%s is at event %d, but %s is only at event %d. Nothing was changed"
              .formatted(target, last, source, highest));
    }
    if (last >= start) {
      List<Event> ours = new Pages(source, id, last, last, this::isWanted).nextPage();
      List<Event> theirs = target.events(id, last, last, 1);
      if (!ours.isEmpty() && !theirs.isEmpty()) {
        if (!item(ours.get(0)).isSameAs(item(theirs.get(0)))) {
          throw new Conflict(differs("event " + last) + ". Nothing was changed");
        }
      }
    }
    target.requireOnlyCopies(id, before);
    // The target's snapshot may be all that is left there of such events, so it must not be
    // replaced.
    long keptFrom = before.first() > 0 ? before.first() : last + 1;
    if (found.first() > 0 && found.first() < keptFrom) {
      throw new Conflict(
          "%s has deleted event %d, which %s still has. Nothing was changed"
              .formatted(target, found.first(), source));
    }
  }

  /** The wrong snapshot store must not cost the target what stands for the deleted events. */
  private boolean wouldLoseEarlierCopy() {
    return lacksFirstEvents()
        && ((before.first() > 0 && before.first() < start)
            || numberOf(target.newestSnapshot(id).orElse(null)) > numberOf(snapshot));
  }

  private boolean lacksFirstEvents() {
    return start > numberAfter(snapshot) && !route.acceptsDeletedEvents().test(id);
  }

  private Recovered recoverFromSource() {
    Recovered recovered = recover(source, highest);
    if (recovered.first() > 0 && recovered.first() < start) {
      throw onlyInARecovery(recovered.first());
    }
    for (Written hidden : recovered.hidden()) {
      if (!skipped.contains(hidden)) {
        throw new Conflict(
            ("%s has event %d from a writer that another writer had replaced, so Pekko's replay"
                 + " filter hides that event from the entity. Nothing was changed. To import what"
                 + " the entity recovers, use the option skipFilteredEvents")
                .formatted(source, hidden.number()));
      }
    }
    return recovered;
  }

  private Recovered recover(Side side, long to) {
    return side.recover(id, Math.max(numberAfter(snapshot), firstCompared()), to);
  }

  private long firstCompared() {
    return route.comparesAll() || !skipped.isEmpty() ? 1 : Math.max(1, before.highest());
  }

  private long copyEvents() {
    long copiedTo = before.highest();
    Pages pages = new Pages(source, id, Math.max(start, copiedTo + 1), highest, this::isWanted);
    for (List<Event> page = pages.nextPage(); !page.isEmpty(); page = pages.nextPage()) {
      target.append(id, copiedTo, page.stream().map(route.tagger()).toList());
      copiedTo = page.get(page.size() - 1).number();
      tally.copied(Kind.EVENT, page.size());
    }
    return copiedTo;
  }

  /** Gives the newest snapshot that the target has afterwards. */
  private @Nullable SelectedSnapshot copySnapshot() {
    SelectedSnapshot stored = target.newestSnapshot(id).orElse(null);
    if (numberOf(stored) > highest) {
      throw new Conflict(
          "%s has a snapshot at event %d, but %s is only at event %d"
              .formatted(target, numberOf(stored), source, highest));
    }
    while (stored != null && numberOf(stored) > numberOf(snapshot)) {
      long deleted = numberOf(stored);
      target.deleteSnapshot(stored.metadata());
      stored = target.newestSnapshot(id).orElse(null);
      if (numberOf(stored) >= deleted) {
        throw new JournalException(target + " has kept the deleted snapshot " + deleted, null);
      }
    }
    if (snapshot != null && (stored == null || !item(snapshot).isSameAs(item(stored)))) {
      target.saveSnapshot(snapshot);
      tally.copied(Kind.SNAPSHOT, 1);
      return target.newestSnapshot(id).orElse(null);
    }
    return stored;
  }

  private void copyDeletion(long copiedTo) {
    long deletedTo = found.first() > 0 ? found.first() - 1 : before.highest();
    boolean hasDeletedEvents = before.first() > 0 && before.first() <= deletedTo;
    if (hasDeletedEvents || (before.highest() < deletedTo && deletedTo < copiedTo)) {
      target.deleteEvents(id, deletedTo);
    }
    if (copiedTo < highest) {
      if (numberOf(snapshot) < highest
          && skipped.stream().noneMatch(each -> each.number() == highest)) {
        requireNoEventsAfter(copiedTo);
      }
      target.skipTo(id, copiedTo, highest);
    }
  }

  // Skipped numbers can never be filled, so the source or the user must explain them.
  private void requireNoEventsAfter(long copiedTo) {
    long first = source.head(id, start).first();
    long late = source.recover(id, Math.max(numberAfter(snapshot), copiedTo + 1), highest).first();
    if (late > 0) {
      throw onlyInARecovery(late);
    } else if (first > 0 && first <= highest && !route.acceptsDeletedEvents().test(id)) {
      throw new JournalException(
          ("%s names %d as the highest number, but its replay ends at event %d. If the journal"
                  + " lags, run the move again. If those events are gone for good, use the option"
                  + " acceptDeletedEvents")
              .formatted(source, highest, copiedTo),
          null);
    }
  }

  private JournalException onlyInARecovery(long number) {
    String text = "%s gives event %d to a recovery, but not to a shorter replay. %s";
    return new JournalException(text.formatted(source, number, SKIP_THEM), null);
  }

  private Optional<Problem> compare(@Nullable SelectedSnapshot stored, Recovered fromSource) {
    long after = target.highest(id);
    compareEvents(after);
    Item ours = snapshot == null ? null : item(snapshot);
    if (!tally.compare(Kind.SNAPSHOT, ours, stored == null ? null : item(stored))) {
      throw new Conflict(differs("the newest snapshot"));
    }
    if (hasSourceChanged()) {
      return Optional.of(changed());
    }
    if (missing != null) {
      throw new Conflict(missing);
    }
    if (recoveredNumber(after, stored) != highest) {
      throw new Conflict(
          "%s is at event %d, but %s is at event %d. Let the entity save a snapshot in %3$s, and run the move again"
              .formatted(target, recoveredNumber(after, stored), source, highest));
    }
    Recovered fromTarget = recover(target, after);
    if (!fromSource.isSameAs(fromTarget)) {
      throw new Conflict(
          ("a recovery gets %s from %s, but %s from %s. Some journals end a replay at a gap in the"
                  + " numbers. Let the entity save a snapshot in %2$s, and run the move again")
              .formatted(fromSource, source, fromTarget, target));
    }
    return Optional.empty();
  }

  /** Equal sides prove nothing if the id is damaged, or the snapshot store is the wrong store. */
  private Optional<Problem> doubtAboutSource(boolean mayBeAState) {
    if (highest == 0 && snapshot == null) {
      return mayBeAState && source.state(id).revision() > 0
          ? Optional.empty()
          : UnknownId.problem(id, source, "event and no snapshot");
    }
    return lacksFirstEvents() ? Optional.of(uncovered("")) : Optional.empty();
  }

  private Problem uncovered(String outcome) {
    String text =
        "%s lacks the events from %d to %d, and no snapshot covers them. %sCheck that the"
            + " application uses the named snapshot store. If the entity deletes events without a"
            + " snapshot, or has been closed, use the option acceptDeletedEvents";
    return new Problem(
        id, Problem.Kind.FAILED, text.formatted(source, numberAfter(snapshot), start - 1, outcome));
  }

  private Problem changed() {
    String text = "it has changed in %s during the run. Run the move again";
    return new Problem(id, Problem.Kind.CHANGED, text.formatted(source));
  }

  private boolean hasSourceChanged() {
    long first = found.first();
    return source.highest(id) != found.highest()
        || (first > 0 && source.events(id, first, first, 1).isEmpty());
  }

  // It reads on after a difference, so that the report counts all events of both sides.
  private void compareEvents(long highestOfTarget) {
    long from = firstCompared();
    Pages ourPages = new Pages(source, id, Math.max(start, from), highest, this::isWanted);
    Pages theirPages = new Pages(target, id, from, highestOfTarget, event -> true);
    Event ours = ourPages.nextEvent();
    Event theirs = theirPages.nextEvent();
    long differing = 0;
    while (ours != null || theirs != null) {
      long number = Math.min(numberOrEnd(ours), numberOrEnd(theirs));
      Item our = ours != null && ours.number() == number ? item(ours) : null;
      Item their = theirs != null && theirs.number() == number ? item(theirs) : null;
      if (!tally.compare(Kind.EVENT, our, their)) {
        if (our != null && their != null) {
          differing = differing == 0 ? number : differing;
        } else if (missing == null) {
          missing = "event %d is missing in %s".formatted(number, our == null ? source : target);
        }
      }
      ours = our == null ? ours : ourPages.nextEvent();
      theirs = their == null ? theirs : theirPages.nextEvent();
    }
    if (differing > 0) {
      throw new Conflict(differs("event " + differing));
    }
  }

  private static long numberOrEnd(@Nullable Event event) {
    return event == null ? Long.MAX_VALUE : event.number();
  }

  private String differs(String what) {
    return "%s differs between %s and %s".formatted(what, source, target);
  }

  private Item item(Event event) {
    return route.checksums().ofEvent(id, event.stored());
  }

  private Item item(SelectedSnapshot value) {
    return route.checksums().ofSnapshot(id, value);
  }
}
