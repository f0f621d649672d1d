package org.raftactors.journal.plugin;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.raftactors.journal.connection.Connection;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.util.control.NonFatal;

/**
 * The journal plugin. It rejects nothing, and only fails. After a rejection, a classic actor would
 * go on with a gap in its numbers, and could pass the fence after the events of another writer.
 */
public final class RaftJournal extends AsyncWriteJournal {

  private record NotAdapted(Throwable cause) {}

  private final Connection connection = Connection.of(context().system());
  private final EventCalls calls = new EventCalls(connection);
  private final Replays replays = new Replays(connection);

  /** Pekko makes the plugin. */
  public RaftJournal() {}

  // Pekko would turn what an event adapter throws into a rejection.
  @Override
  public Seq<AtomicWrite> preparePersistentBatch(Seq<PersistentEnvelope> batch) {
    try {
      return super.preparePersistentBatch(batch);
    } catch (Throwable e) {
      if (!NonFatal.apply(e)) {
        throw e;
      }
      AtomicWrite first = (AtomicWrite) batch.find(AtomicWrite.class::isInstance).get();
      PersistentRepr marker = first.payload().head().withPayload(new NotAdapted(e));
      return CollectionConverters.asScala(List.of(AtomicWrite.apply(marker))).toList();
    }
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    PersistentRepr first = writes.iterator().next().payload().head();
    if (first.payload() instanceof NotAdapted failed) {
      String text = "nothing was stored for '%s': an event adapter has thrown %s";
      return Futures.failed(
          connection
              .counters()
              .unusable(text.formatted(first.persistenceId(), failed.cause), failed.cause));
    }
    return Outcomes.of(() -> calls.write(writes), done -> List.of());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
    return Outcomes.ofNothing(() -> calls.delete(id, to));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> consumer) {
    return Outcomes.ofNothing(() -> replays.replay(id, from, to, max, consumer));
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
    return Outcomes.of(() -> replays.highest(id, from + 1), highest -> highest);
  }
}
