package org.raftactors.journal.internal.moving;

import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.raftactors.journal.internal.moving.Side.Event;
import org.raftactors.journal.internal.moving.Side.State;

/**
 * The direction of a move.
 *
 * @param source what is read
 * @param target what is written
 * @param tagger gives an event the tags that it has in the target
 * @param stateTagger does the same for the durable state of an id
 * @param checksums what both sides are compared with
 * @param comparesAll false if only the events of this run are compared, and the event before them
 * @param deletesMissingStates true if a state is deleted although the source has no trace of it
 * @param acceptsDeletedEvents selects the ids whose first events may be deleted without a snapshot
 * @param skipsEventsBeforeSnapshot selects the ids whose events are read only after their snapshot
 * @param skipsFilteredEvents selects the ids whose events are left out if the replay filter hides
 *     them
 */
record Route(
    Side source,
    Side target,
    UnaryOperator<Event> tagger,
    BiFunction<String, State, State> stateTagger,
    Checksums checksums,
    boolean comparesAll,
    boolean deletesMissingStates,
    Predicate<String> acceptsDeletedEvents,
    Predicate<String> skipsEventsBeforeSnapshot,
    Predicate<String> skipsFilteredEvents) {}
