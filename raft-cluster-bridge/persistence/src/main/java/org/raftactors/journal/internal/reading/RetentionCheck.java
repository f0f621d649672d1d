package org.raftactors.journal.internal.reading;

import java.util.List;
import java.util.Optional;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Handover;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Stored;

/**
 * Finds the place at which the retention of an entity has overtaken a query by tag or by slices.
 *
 * <p>Deleted events leave no stamps, so a replica can only mark the first event after them if a
 * later snapshot covers it already. A query that gets this event is a whole interval of snapshots
 * behind. It may go on only if it is known to have had the event before, or if it has begun at the
 * beginning of the journal, and the marked event was stored by then.
 */
final class RetentionCheck {

  private final Handover<Long> emitted = new Handover<>(128 << 10);
  private final long start;
  private final long storedAtStart;

  /** Takes the offset after which the query begins, and the journal's end at that time. */
  RetentionCheck(long start, long storedAtStart) {
    this.start = start;
    this.storedAtStart = storedAtStart;
  }

  /** Takes the next events of the query, and gives its failure if they have a gap. */
  Optional<JournalException> gapIn(List<Stored> events) {
    for (Stored event : events) {
      if (event.deleted() && !mayFollowDeleted(event)) {
        return Optional.of(gap(event.id(), event.number() - 1));
      }
      emitted.put(event.id(), event.number(), 0);
    }
    return Optional.empty();
  }

  // The event before has an earlier stamp in the same slice.
  private boolean mayFollowDeleted(Stored event) {
    boolean isNotOwed =
        start == 0 ? event.offset() <= storedAtStart : event.offset() - Slices.COUNT <= start;
    return emitted.get(event.id()).map(last -> last == event.number() - 1).orElse(isNotOwed);
  }

  static JournalException gap(String id, long deletedTo) {
    String text =
        "a query would skip events, because the events of %s up to %s are deleted, and it is not"
            + " known to have read them. Repair or rebuild its read model, and let the entities"
            + " keep more events. To go on without deleted events, set"
            + " %s.query.skip-deleted-events = on";
    return new JournalException(
        text.formatted(LogText.key(id), deletedTo, JournalSettings.PATH), null);
  }
}
