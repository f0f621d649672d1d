package org.raftactors.journal.plugin;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.connection.CallOrder;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.connection.Texts;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.writing.Instance;
import scala.jdk.javaapi.CollectionConverters;

/** Writes and deletes the events of entities. */
final class EventCalls {

  /** Stands in for the first event of a batch for which an event adapter has thrown. */
  record NotAdapted(Throwable cause) {}

  private final Connection connection;
  private final CallOrder order;

  EventCalls(Connection connection) {
    this.connection = connection;
    this.order = connection.order();
  }

  /** Serializes all events first, so that nothing is stored if any of them cannot be stored. */
  CompletionStage<Done> write(Iterable<AtomicWrite> writes, Instance caller) {
    PersistentRepr first = writes.iterator().next().payload().head();
    String id = first.persistenceId();
    String writer = first.writerUuid();
    var serialized = completedStage(writes).thenApply(this::appends);
    return order.inTurn(
        id,
        () ->
            serialized
                .thenCompose(appends -> sendAll(id, writer, appends, caller))
                .whenComplete(
                    (done, failure) -> {
                      if (failure != null) {
                        order.failedWriters().put(id, writer, 2L * writer.length());
                      }
                    }));
  }

  // A restarted classic actor can send a batch before it learns that its last batch has failed. The
  // new batch would pass the fence if another instance had written the numbers of the failed batch.
  private CompletionStage<Done> sendAll(
      String id, String writer, List<Command.Append> appends, Instance caller) {
    if (order.failedWriters().get(id).filter(writer::equals).isPresent()) {
      String text = "nothing was stored for %s, because the write before this write has failed";
      throw new JournalException(text.formatted(LogText.key(id)), null);
    }
    CompletionStage<Done> written = completedStage(Done.done());
    for (Command.Append append : appends) {
      written = written.thenCompose(done -> send(append, caller));
    }
    return written;
  }

  private List<Command.Append> appends(Iterable<AtomicWrite> writes) {
    List<Command.Append> appends = new ArrayList<>();
    long room = 0;
    for (AtomicWrite write : writes) {
      String id = write.persistenceId();
      List<Change> events =
          CollectionConverters.asJava(write.payload()).stream().map(this::change).toList();
      long bytes = events.stream().mapToLong(Change::size).sum();
      long first = write.lowestSequenceNr();
      Command.Append open = appends.isEmpty() ? null : appends.get(appends.size() - 1);
      if (open != null && bytes <= room && open.id().equals(id) && open.last() + 1 == first) {
        open.events().addAll(events);
      } else {
        room = roomFor(id, first, bytes);
        var writeId = connection.setup().newId();
        appends.add(new Command.Append(id, writeId, first - 1, first, new ArrayList<>(events)));
      }
      room -= bytes;
    }
    return appends;
  }

  private long roomFor(String id, long first, long bytes) {
    long room = connection.settings().roomInACommandOf(id);
    if (bytes > room) {
      throw connection
          .counters()
          .unusable(
              ("nothing was stored for %s: the events from number %d on have %d bytes, but what is"
                   + " persisted in one call may have only %d. Make the events smaller, or raise %s"
                   + " on all nodes, up to 8 MiB")
                  .formatted(LogText.key(id), first, bytes, room, JournalSettings.MAX_ENTRY_BYTES),
              null);
    }
    return room;
  }

  private Change change(PersistentRepr event) {
    if (event.payload() instanceof NotAdapted failed) {
      String text = "nothing was stored for %s: an event adapter has thrown %s";
      throw connection
          .counters()
          .unusable(text.formatted(LogText.key(event.persistenceId()), failed.cause), failed.cause);
    }
    List<String> tags = List.of();
    PersistentRepr plain = event;
    if (event.payload() instanceof Tagged tagged) {
      tags = CollectionConverters.asJava(tagged.tags()).stream().sorted().toList();
      tags.forEach(tag -> Texts.checked("tag", tag));
      plain = event.withPayload(tagged.payload());
    }
    try {
      return new Change(Change.LOG_TIME, tags, connection.bodies().ofEvent(plain));
    } catch (Exception e) { // Serializers written in Scala throw checked exceptions, too.
      throw connection
          .counters()
          .unusable(
              "nothing was stored for %s: event %d, of %s, cannot be serialized: %s"
                  .formatted(
                      LogText.key(event.persistenceId()),
                      event.sequenceNr(),
                      plain.payload().getClass(),
                      e),
              e);
    }
  }

  private CompletionStage<Done> send(Command.Append append, Instance caller) {
    return connection
        .requests()
        .write(append)
        .thenApply(
            answer -> {
              if (answer instanceof Answer.Fenced fenced) {
                throw new StaleWriterException(append.id(), append.first(), fenced.stored());
              }
              caller.reached(append.last());
              return Done.done();
            });
  }
}
