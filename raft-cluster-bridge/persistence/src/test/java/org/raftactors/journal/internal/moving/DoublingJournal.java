package org.raftactors.journal.internal.moving;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A journal in memory that keeps several events with one number. All instances share their events,
 * so that one plugin can read them with Pekko's replay filter, and another plugin without it.
 */
@SuppressWarnings("NullAway") // Void has no other value
public final class DoublingJournal extends AsyncWriteJournal {

  private static final List<PersistentRepr> EVENTS = new CopyOnWriteArrayList<>();

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> consumer) {
    of(id)
        .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to)
        .sorted(Comparator.comparingLong(PersistentRepr::sequenceNr))
        .limit(max)
        .forEachOrdered(consumer);
    return Futures.successful(null);
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
    return Futures.successful(of(id).mapToLong(PersistentRepr::sequenceNr).max().orElse(0));
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    writes.forEach(write -> EVENTS.addAll(CollectionConverters.asJava(write.payload())));
    return Futures.successful(List.of());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
    return Futures.failed(new UnsupportedOperationException("this journal does not delete"));
  }

  private static Stream<PersistentRepr> of(String id) {
    return EVENTS.stream().filter(event -> event.persistenceId().equals(id));
  }
}
