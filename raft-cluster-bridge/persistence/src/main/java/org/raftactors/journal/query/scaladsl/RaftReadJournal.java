package org.raftactors.journal.query.scaladsl;

import java.time.Instant;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentLastSequenceNumberByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.scaladsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.LoadEventQuery;
import org.apache.pekko.stream.scaladsl.Source;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.writing.Outcomes;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.OptionConverters;

/**
 * The read journal of the replicated journal, for Scala. Get it from {@code PersistenceQuery} with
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
 * <p>The comment of {@link org.raftactors.journal.query.javadsl.RaftReadJournal} has the further
 * rules for offsets and deleted events.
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

  private final org.raftactors.journal.query.javadsl.RaftReadJournal javadsl;
  private final Persistence persistence;

  /**
   * The plugin calls this constructor.
   *
   * @param javadsl runs the queries
   * @param persistence Pekko's extension, which knows the slices
   */
  @InternalApi
  public RaftReadJournal(
      org.raftactors.journal.query.javadsl.RaftReadJournal javadsl, Persistence persistence) {
    this.javadsl = javadsl;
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
    return javadsl.eventsByPersistenceId(persistenceId, fromSequenceNr, toSequenceNr).asScala();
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
    return javadsl
        .currentEventsByPersistenceId(persistenceId, fromSequenceNr, toSequenceNr)
        .asScala();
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
    return javadsl.eventsByTag(tag, offset).asScala();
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
    return javadsl.currentEventsByTag(tag, offset).asScala();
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
    return javadsl.<E>eventsBySlices(entityType, minSlice, maxSlice, offset).asScala();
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
    return javadsl.<E>currentEventsBySlices(entityType, minSlice, maxSlice, offset).asScala();
  }

  /**
   * Emits each id that has had an event, and then each new id. An id stays after its events are
   * deleted.
   *
   * @return a stream that never completes
   */
  @Override
  public Source<String, NotUsed> persistenceIds() {
    return javadsl.persistenceIds().asScala();
  }

  /**
   * Emits each id that has had an event when the stream starts.
   *
   * @return a stream that completes after those ids
   */
  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return javadsl.currentPersistenceIds().asScala();
  }

  /**
   * Reads the highest number of an entity, which a deletion of events does not lower.
   *
   * <p>This class is written in Java, so it gives an {@code Option[Object]}. For an {@code
   * Option[Long]}, call the method through Pekko's trait: {@code
   * readJournalFor[CurrentLastSequenceNumberByPersistenceIdQuery]}.
   *
   * @param persistenceId the id of the entity
   * @return the number, or nothing if the entity has never had an event
   */
  @Override
  public Future<Option<Object>> currentLastSequenceNumberByPersistenceId(String persistenceId) {
    return Outcomes.of(
        () -> javadsl.currentLastSequenceNumberByPersistenceId(persistenceId),
        number -> OptionConverters.toScala(number.map(Object.class::cast)));
  }

  /**
   * Reads the time of an event.
   *
   * @param persistenceId the id of the entity
   * @param sequenceNr the number of the event
   * @return the time, or nothing if the event is not stored
   */
  @Override
  public Future<Option<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return Outcomes.of(
        () -> javadsl.timestampOf(persistenceId, sequenceNr), OptionConverters::toScala);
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
  public <E> Future<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> loadEnvelope(
      String persistenceId, long sequenceNr) {
    return Outcomes.of(
        () -> javadsl.<E>loadEnvelope(persistenceId, sequenceNr), envelope -> envelope);
  }

  /**
   * Gives the offset for "from now on". A query from it emits no event that was stored before this
   * call, and every event whose write begins after the result. It suits every query by tag and by
   * slices, also of durable state.
   *
   * @return the offset. It fails with a {@code JournalException} if a partition takes no writes for
   *     {@code raft-actors.persistence.replicated.deadline}
   */
  public Future<Offset> currentOffset() {
    return Outcomes.of(() -> javadsl.currentOffset(), offset -> offset);
  }

  /**
   * Gives the slice of an entity.
   *
   * @param persistenceId the id of the entity
   * @return a number from 0 to 1023
   */
  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return javadsl.sliceForPersistenceId(persistenceId);
  }

  /**
   * Divides the slices among the instances of a projection.
   *
   * @param numberOfRanges a divisor of 1,024
   * @return ranges of equal size, which cover all slices
   */
  @Override
  public Seq<Range> sliceRanges(int numberOfRanges) {
    return persistence.sliceRanges(numberOfRanges);
  }
}
