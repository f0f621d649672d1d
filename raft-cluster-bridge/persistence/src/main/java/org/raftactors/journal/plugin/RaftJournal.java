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

  private static final AtomicWrite NO_EVENTS =
      AtomicWrite.apply(PersistentRepr.apply("", 0, "", "", false, null, ""));

  private final Connection connection = Connection.of(context().system());
  private final EventCalls calls = new EventCalls(connection);
  private final Replays replays = new Replays(connection);
  private final AnswerOrder answers = new AnswerOrder();

  /** Pekko makes the plugin. */
  public RaftJournal() {}

  // Pekko would turn what an event adapter throws into a rejection. It would also answer a batch
  // that has only deferred calls at once, even before the actor's earlier batch.
  @Override
  public Seq<AtomicWrite> preparePersistentBatch(Seq<PersistentEnvelope> batch) {
    try {
      Seq<AtomicWrite> writes = super.preparePersistentBatch(batch);
      return writes.isEmpty() ? only(NO_EVENTS) : writes;
    } catch (Throwable e) {
      if (!NonFatal.apply(e)) {
        throw e;
      }
      AtomicWrite first = (AtomicWrite) batch.find(AtomicWrite.class::isInstance).get();
      var marker = first.payload().head().withPayload(new EventCalls.NotAdapted(e));
      return only(AtomicWrite.apply(marker));
    }
  }

  private static Seq<AtomicWrite> only(AtomicWrite write) {
    return CollectionConverters.asScala(List.of(write)).toList();
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    return answers.inOrder(
        context().sender(),
        NO_EVENTS.equals(writes.iterator().next())
            ? Futures.successful(List.of())
            : Outcomes.of(() -> calls.write(writes), done -> List.of()));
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
