package org.raftactors.journal.query.javadsl;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentLastSequenceNumberByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.LoadEventQuery;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.streams.EventQueries;

/**
 * The read journal of the replicated journal, for Java. Get it from {@code PersistenceQuery} with
 * {@link #IDENTIFIER}.
 *
 * <p>No query skips or repeats a stored event. The events of an entity come in the order of their
 * numbers, but those of different entities are not in causal order. Every offset is a {@code
 * Sequence}. Streams wait while a partition has no leader or no majority, and then go on.
 *
 * <p>If an event adapter makes several events of a stored event, only the last of them has the
 * stored event's offset. A query that resumes from the offset of another of them emits all of them
 * again.
 *
 * <p>Offsets are exclusive. {@code NoOffset} and a {@code Sequence} of zero or less mean the
 * beginning. A stream fails with an {@code IllegalArgumentException} for an offset of another type
 * or a {@code Sequence} below about 10<sup>18</sup>, which come from another journal. It also fails
 * for an offset that is ahead of one of its partitions, because it could skip later events. Such an
 * offset may come from a query over other slices, or from before a restore. An envelope's timestamp
 * is the time of the partition's log.
 *
 * <p>A query never emits an event that was deleted before the query began, and may miss an event
 * that is deleted later. A query that does not read from the beginning, or has read already, fails
 * if it finds that it has missed such events, unless {@code skip-deleted-events} is on. A query of
 * one entity finds every such gap, also that of an erasure. Queries by tag and by slices find that
 * only while the entity keeps events that a snapshot covers. If an event adapter makes no event of
 * a stored event, nothing is emitted for it. {@code loadEnvelope} fails unless the adapter makes
 * exactly one event. Calls that return a single value fail after {@code
 * raft-actors.persistence.replicated.deadline}.
 *
 * <p>No partition sleeps while a live query reads it. There are no paged queries of persistence
 * ids.
 *
 * <p>Queries by tag, by slices and of ids make small writes, which prove that no earlier event can
 * still appear. So one partition without a majority, or with a full disk, stops every such query
 * over its slices. A stream that has waited for ten seconds logs the cause. Live queries also wait
 * while a restored cluster is held.
 *
 * <p>All queries of a process share one poll and one buffer. A consumer that stalls does not stop
 * the others, because each query may always hold 4 KiB and a few events.
 *
 * <p>If a consumer keeps failing at one offset, the finding {@code projection-behind} names the
 * first event after that offset. It ends three minutes after the last failure.
 */
public final class RaftReadJournal
    implements CurrentEventsByPersistenceIdQuery,
        CurrentEventsByTagQuery,
        CurrentLastSequenceNumberByPersistenceIdQuery,
        CurrentPersistenceIdsQuery,
        EventsByPersistenceIdQuery,
        EventsByTagQuery,
        PersistenceIdsQuery,
        CurrentEventsBySliceQuery,
        EventTimestampQuery,
        EventsBySliceQuery,
        LoadEventQuery {

  /** The plugin id. */
  public static final String IDENTIFIER = RaftPersistence.READ_JOURNAL;

  private final EventQueries events;
  private final Persistence persistence;

  /**
   * The plugin calls this constructor.
   *
   * @param events runs the queries
   * @param persistence Pekko's extension, which knows the slices
   */
  @InternalApi
  public RaftReadJournal(EventQueries events, Persistence persistence) {
    this.events = events;
    this.persistence = persistence;
  }

  /**
   * Emits the stored and the future events of an entity, in the order of their numbers.
   *
   * @param persistenceId the id of the entity
   * @param fromSequenceNr the first number, inclusive
   * @param toSequenceNr the last number, inclusive
   * @return a stream that completes only after the last number
   */
  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return events.byId(persistenceId, fromSequenceNr, toSequenceNr, true);
  }

  /**
   * Emits the events that an entity has when the stream starts.
   *
   * @param persistenceId the id of the entity
   * @param fromSequenceNr the first number, inclusive
   * @param toSequenceNr the last number, inclusive
   * @return a stream that completes after those events
   */
  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return events.byId(persistenceId, fromSequenceNr, toSequenceNr, false);
  }

  /**
   * Emits the stored and the future events with a tag, in the order of their offsets.
   *
   * @param tag the tag
   * @param offset the exclusive offset of an earlier envelope, or {@code NoOffset}
   * @return a stream that never completes. It fails with an {@link IllegalArgumentException} if the
   *     offset is not of this journal.
   */
  @Override
  public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
    return events.byTag(tag, offset, true);
  }

  /**
   * Emits the events with a tag that are stored when the stream starts. A few later events may
   * follow them.
   *
   * @param tag the tag
   * @param offset the exclusive offset of an earlier envelope, or {@code NoOffset}
   * @return a stream that completes after those events. It fails with an {@link
   *     IllegalArgumentException} if the offset is not of this journal.
   */
  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
    return events.byTag(tag, offset, false);
  }

  /**
   * Emits the stored and the future events of an entity type in a range of slices, in the order of
   * their offsets.
   *
   * @param entityType the part of the persistence ids before {@code |}
   * @param minSlice the first slice, from 0
   * @param maxSlice the last slice, up to 1023
   * @param offset the exclusive offset of an earlier envelope, or {@code NoOffset}
   * @param <E> the type of the events
   * @return a stream that never completes. It fails with an {@link IllegalArgumentException} if the
   *     offset is not of this journal.
   * @throws IllegalArgumentException if the slices are out of their range or order
   */
  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> eventsBySlices(
          String entityType, int minSlice, int maxSlice, Offset offset) {
    return events.bySlices(entityType, minSlice, maxSlice, offset, true);
  }

  /**
   * Emits the events of an entity type in a range of slices that are stored when the stream starts.
   * A few later events may follow them.
   *
   * @param entityType the part of the persistence ids before {@code |}
   * @param minSlice the first slice, from 0
   * @param maxSlice the last slice, up to 1023
   * @param offset the exclusive offset of an earlier envelope, or {@code NoOffset}
   * @param <E> the type of the events
   * @return a stream that completes after those events. It fails with an {@link
   *     IllegalArgumentException} if the offset is not of this journal.
   * @throws IllegalArgumentException if the slices are out of their range or order
   */
  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          currentEventsBySlices(String entityType, int minSlice, int maxSlice, Offset offset) {
    return events.bySlices(entityType, minSlice, maxSlice, offset, false);
  }

  /**
   * Emits each id that has had an event, and then each new id. An id stays after its events are
   * deleted.
   *
   * @return a stream that never completes
   */
  @Override
  public Source<String, NotUsed> persistenceIds() {
    return events.ids(true);
  }

  /**
   * Emits each id that has had an event when the stream starts.
   *
   * @return a stream that completes after those ids
   */
  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return events.ids(false);
  }

  /**
   * Reads the highest number of an entity, which a deletion of events does not lower.
   *
   * @param persistenceId the id of the entity
   * @return the number, or nothing if the entity has never had an event
   */
  @Override
  public CompletionStage<Optional<Long>> currentLastSequenceNumberByPersistenceId(
      String persistenceId) {
    return events.lastSequenceNr(persistenceId);
  }

  /**
   * Reads the time of an event.
   *
   * @param persistenceId the id of the entity
   * @param sequenceNr the number of the event
   * @return the time, or nothing if the event is not stored
   */
  @Override
  public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return events.timestampOf(persistenceId, sequenceNr);
  }

  /**
   * Reads one event.
   *
   * @param persistenceId the id of the entity
   * @param sequenceNr the number of the event
   * @param <E> the type of the events
   * @return the event. It fails with a {@link java.util.NoSuchElementException} if the event is not
   *     stored, and with a {@code JournalException} if an event adapter makes no event or several
   *     events of it
   */
  @Override
  public <E>
      CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> loadEnvelope(
          String persistenceId, long sequenceNr) {
    return events.load(persistenceId, sequenceNr);
  }

  /**
   * Gives the offset for "from now on". A query from it emits no event that was stored before this
   * call, and every event whose write begins after the result. It suits every query by tag and by
   * slices, also of durable state.
   *
   * @return the offset. It fails with a {@code JournalException} if a partition takes no writes for
   *     {@code raft-actors.persistence.replicated.deadline}
   */
  public CompletionStage<Offset> currentOffset() {
    return events.currentOffset();
  }

  /**
   * Gives the slice of an entity.
   *
   * @param persistenceId the id of the entity
   * @return a number from 0 to 1023
   */
  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return persistence.sliceForPersistenceId(persistenceId);
  }

  /**
   * Divides the slices among the instances of a projection.
   *
   * @param numberOfRanges a divisor of 1,024
   * @return ranges of equal size, which cover all slices
   */
  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return persistence.getSliceRanges(numberOfRanges);
  }
}
