package org.raftactors.journal.nodesim;

import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.nodesim.Hosts.Reads;

/**
 * A query, and the changes that it must emit.
 *
 * @param ids accepts the persistence ids of those changes
 * @param tag is part of the names of those changes
 */
record Subject(String name, Predicate<String> ids, String tag, Query query) {

  private static final String STATES_BY_TAG = "states by tag";

  /** A change that a query has emitted. */
  record Seen(String id, long number, String name, long offset) {
    static final Seen NOTHING = new Seen("", 0, "", 0);
  }

  /** Begins a live or a current query after the last change that a consumer has stored. */
  interface Query {
    Source<Seen, NotUsed> open(Reads reads, Seen last, boolean isLive);
  }

  /** Tells whether a stored change is sure to have the tag that the query asks for, if any. */
  boolean surelySelects(History history, long number) {
    return history.nameOf(number).contains(tag)
        && !(name.equals(STATES_BY_TAG) && history.mayDeleteAnErasedState(number));
  }

  static Subject byId(String id) {
    return new Subject(
        "events of " + id,
        id::equals,
        "",
        (reads, last, isLive) ->
            (isLive
                    ? reads.events().eventsByPersistenceId(id, last.number + 1, Long.MAX_VALUE)
                    : reads
                        .events()
                        .currentEventsByPersistenceId(id, last.number + 1, Long.MAX_VALUE))
                .map(Subject::seen));
  }

  static Subject byTag(String tag) {
    return new Subject(
        "events with " + tag,
        id -> !id.startsWith(Entities.DURABLE),
        tag,
        (reads, last, isLive) ->
            (isLive
                    ? reads.events().eventsByTag(tag, after(last))
                    : reads.events().currentEventsByTag(tag, after(last)))
                .map(Subject::seen));
  }

  static Subject bySlices(String type, int min, int max) {
    return new Subject(
        "events of %s in %d to %d".formatted(type, min, max),
        inSlices(type, min, max),
        "",
        (reads, last, isLive) ->
            (isLive
                    ? reads.events().eventsBySlices(type, min, max, after(last))
                    : reads.events().currentEventsBySlices(type, min, max, after(last)))
                .map(e -> seen(e.persistenceId(), e.sequenceNr(), e.getEvent(), e.offset())));
  }

  static Subject statesByTag() {
    return new Subject(
        STATES_BY_TAG,
        id -> id.startsWith(Entities.DURABLE),
        "",
        (reads, last, isLive) ->
            reads.states().byTag(StateInstance.TAG, after(last), isLive).map(Subject::seen));
  }

  static Subject statesBySlices(int min, int max) {
    return new Subject(
        "states in %d to %d".formatted(min, max),
        inSlices(Entities.DURABLE, min, max),
        "",
        (reads, last, isLive) ->
            reads
                .states()
                .bySlices(Entities.DURABLE, min, max, after(last), isLive)
                .map(Subject::seen));
  }

  private static Predicate<String> inSlices(String type, int min, int max) {
    return id -> id.startsWith(type + "|") && Slices.of(id) >= min && Slices.of(id) <= max;
  }

  private static Offset after(Seen last) {
    return last.offset == 0 ? Offset.noOffset() : Offset.sequence(last.offset);
  }

  private static Seen seen(EventEnvelope event) {
    return seen(event.persistenceId(), event.sequenceNr(), event.event(), event.offset());
  }

  private static Seen seen(DurableStateChange<String> change) {
    if (change instanceof UpdatedDurableState<String> state) {
      return seen(state.persistenceId(), state.revision(), state.value(), state.offset());
    }
    long revision = ((DeletedDurableState<String>) change).revision();
    return seen(change.persistenceId(), revision, History.DELETED, change.offset());
  }

  private static Seen seen(String id, long number, Object value, Offset offset) {
    return new Seen(id, number, (String) value, ((Sequence) offset).value());
  }
}
