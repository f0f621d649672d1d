package org.raftactors.journal.internal.streams;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.reading.Selection;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The queries of events. They deserialize events and apply event adapters in the caller's stream.
 */
public final class EventQueries {

  private final Queries queries;
  private final Connection connection;
  private final EventAdapters adapters;

  /** Takes the event adapters of the write journal. */
  public EventQueries(Queries queries, EventAdapters adapters) {
    this.queries = queries;
    this.connection = queries.connection();
    this.adapters = adapters;
  }

  /** Emits the events of an entity between two inclusive numbers. */
  public Source<EventEnvelope, NotUsed> byId(String id, long from, long to, boolean isLive) {
    return queries.ofEntity(id, from, to, isLive).mapConcat(this::envelopes);
  }

  /** Emits the events with a tag after an offset. */
  public Source<EventEnvelope, NotUsed> byTag(String tag, Offset offset, boolean isLive) {
    var selection = new Selection(Index.EVENTS_BY_TAG, tag);
    return queries.ofSlices(selection, offset, isLive).mapConcat(this::envelopes);
  }

  /** Emits the events of an entity type in a range of slices after an offset. */
  public <E> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> bySlices(
      String entityType, int minSlice, int maxSlice, Offset offset, boolean isLive) {
    var selection = new Selection(Index.EVENTS_BY_TYPE, entityType, minSlice, maxSlice);
    return queries
        .ofSlices(selection, offset, isLive)
        .mapConcat(this::envelopes)
        .map(EventQueries::typed);
  }

  /** Emits each id that has ever had an event, once. */
  public Source<String, NotUsed> ids(boolean isLive) {
    var selection = new Selection(Index.EVENT_IDS, "");
    return queries.ofSlices(selection, Offset.noOffset(), isLive).map(Stored::id);
  }

  /** See {@link Queries#currentOffset}. */
  public CompletionStage<Offset> currentOffset() {
    return queries.currentOffset();
  }

  /** Gives the highest number that an entity has ever had. */
  public CompletionStage<Optional<Long>> lastSequenceNr(String id) {
    return read(id, 0, 0).thenApply(page -> Optional.of(page.highest()).filter(nr -> nr > 0));
  }

  /** Gives the time of an event, if it is stored. */
  public CompletionStage<Optional<Instant>> timestampOf(String id, long sequenceNr) {
    return read(id, sequenceNr, 1)
        .thenApply(
            page ->
                page.events().stream()
                    .findFirst()
                    .map(event -> Instant.ofEpochMilli(event.change().millis())));
  }

  /** Gives an event, or fails if it is not stored or its adapter does not make it one event. */
  public <E> CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> load(
      String id, long sequenceNr) {
    return read(id, sequenceNr, 1)
        .thenApplyAsync(
            page -> typed(only(page, id, sequenceNr)), OwnActors.executor(connection.system()));
  }

  private EventEnvelope only(Answer.Events page, String id, long sequenceNr) {
    String event = "event %d of %s".formatted(sequenceNr, LogText.key(id));
    if (page.events().isEmpty()) {
      throw new NoSuchElementException(
          "%s is not stored: the highest number is %d, and the events up to %d are deleted"
              .formatted(event, page.highest(), page.deletedTo()));
    }
    List<EventEnvelope> adapted = envelopes(page.events().get(0));
    if (adapted.size() != 1) {
      throw new JournalException(
          "%s cannot be loaded as one envelope, since its event adapter makes %d events of it"
              .formatted(event, adapted.size()),
          null);
    }
    return adapted.get(0);
  }

  private CompletionStage<Answer.Events> read(String id, long sequenceNr, int limit) {
    var query = new Query.Replay(id, sequenceNr, sequenceNr, limit);
    return connection.requests().read(query).thenApply(Answer.Events.class::cast);
  }

  // Only the last of several adapted events has the stored event's offset. The others have the
  // offset before it, so a consumer that resumes among them gets them again and skips none.
  private List<EventEnvelope> envelopes(Stored stored) {
    PersistentRepr event;
    List<Object> adapted;
    try {
      event = connection.bodies().event(stored);
      Object payload = event.payload();
      var events = adapters.get(payload.getClass()).fromJournal(payload, event.manifest());
      adapted = CollectionConverters.asJava(events.events());
    } catch (Exception e) { // Code written in Scala throws checked exceptions, too.
      throw connection
          .counters()
          .unusable(
              "event %d of %s, at the offset %d, cannot be deserialized or adapted: %s"
                  .formatted(stored.number(), LogText.key(stored.id()), stored.offset(), e),
              e);
    }
    List<EventEnvelope> envelopes = new ArrayList<>(1);
    int left = adapted.size();
    for (Object each : adapted) {
      Offset offset = Offset.sequence(--left == 0 ? stored.offset() : stored.offset() - 1);
      envelopes.add(
          new EventEnvelope(
              offset, stored.id(), stored.number(), each, event.timestamp(), event.metadata()));
    }
    return envelopes;
  }

  @SuppressWarnings("unchecked") // the caller names the type of its events, as Pekko's API has it
  private static <E> org.apache.pekko.persistence.query.typed.EventEnvelope<E> typed(
      EventEnvelope envelope) {
    String id = envelope.persistenceId();
    return new org.apache.pekko.persistence.query.typed.EventEnvelope<>(
        envelope.offset(),
        id,
        envelope.sequenceNr(),
        Option.apply((E) envelope.event()),
        envelope.timestamp(),
        envelope.eventMetadata(),
        Slices.entityType(id),
        Slices.of(id));
  }
}
