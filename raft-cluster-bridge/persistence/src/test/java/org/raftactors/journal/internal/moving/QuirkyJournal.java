package org.raftactors.journal.internal.moving;

import com.typesafe.config.Config;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A journal in memory with the habits of two real plugins. As in pekko-persistence-r2dbc, deleted
 * events count for the limit of a replay. As in pekko-persistence-jdbc, a replay ends at a gap that
 * is wider than {@code replayBatchSize}.
 */
@SuppressWarnings("NullAway") // Void has no other value
public final class QuirkyJournal extends AsyncWriteJournal {

  /** An event that fails each replay that meets it. */
  static final String UNREADABLE = "its class is gone";

  private final Map<String, NavigableMap<Long, PersistentRepr>> events = new HashMap<>();
  private final Map<String, Long> highest = new HashMap<>();
  private final int widestGap;

  public QuirkyJournal(Config config) {
    widestGap = config.getInt("replayBatchSize");
  }

  @Override
  public synchronized Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> consumer) {
    long next = from;
    for (PersistentRepr event : of(id).tailMap(from).values()) {
      long number = event.sequenceNr();
      if (number > to || number - from >= max || number - next > widestGap) {
        break;
      } else if (event.payload().equals(UNREADABLE)) {
        return Futures.failed(new IllegalStateException(UNREADABLE));
      }
      consumer.accept(event);
      next = number + 1;
    }
    return Futures.successful(null);
  }

  @Override
  public synchronized Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
    return Futures.successful(highest.getOrDefault(id, 0L));
  }

  @Override
  public synchronized Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> writes) {
    for (AtomicWrite write : writes) {
      CollectionConverters.asJava(write.payload())
          .forEach(event -> of(write.persistenceId()).put(event.sequenceNr(), event));
      highest.merge(write.persistenceId(), write.highestSequenceNr(), Math::max);
    }
    return Futures.successful(List.of());
  }

  @Override
  public synchronized Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
    of(id).keySet().removeIf(number -> number <= to);
    return Futures.successful(null);
  }

  private NavigableMap<Long, PersistentRepr> of(String id) {
    return events.computeIfAbsent(id, absent -> new TreeMap<>());
  }
}
