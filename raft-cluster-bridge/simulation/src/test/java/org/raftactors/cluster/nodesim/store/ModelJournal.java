package org.raftactors.cluster.nodesim.store;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.PersistentRepr$;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/** The journal plugin of the modelled store. */
public final class ModelJournal extends AsyncWriteJournal {

  private final ModelStore store;
  private final Serialization serialization = SerializationExtension.get(context().system());
  private final ProcessEnvironment process = ProcessEnvironment.of(context().system());

  private final ExecutionContext dispatcher = context().dispatcher();

  /** Called by Pekko. */
  public ModelJournal(Config config) {
    store = ProcessStores.of(context().system(), config);
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    List<Stored> events = new ArrayList<>();
    List<Optional<Exception>> outcomes = new ArrayList<>();
    Set<String> tags = new TreeSet<>();
    for (AtomicWrite write : writes) {
      List<PersistentRepr> atomic = CollectionConverters.asJava(write.payload());
      for (PersistentRepr event : atomic) {
        if (event.payload() instanceof Tagged tagged) {
          tags.addAll(CollectionConverters.asJava(tagged.tags()));
        }
      }
      outcomes.add(encode(atomic, events));
    }
    if (events.isEmpty()) {
      return Futures.successful(List.of());
    }
    String id = writes.iterator().next().persistenceId();
    boolean marked = tags.contains(RocksDbWriteHints.MARKED);
    boolean reserved = tags.contains(RocksDbWriteHints.RESERVED);
    return store.submitForPlugin(
        new Operation<Iterable<Optional<Exception>>>(
            events.stream().mapToLong(Stored::bytes).sum(),
            session -> {
              session.append(id, events, marked, reserved);
              return contents -> outcomes;
            }));
  }

  /** Adds the events of an atomic write, without payloads if any of them cannot be serialized. */
  private Optional<Exception> encode(List<PersistentRepr> atomic, List<Stored> events) {
    try {
      events.addAll(atomic.stream().map(this::toStored).toList());
      return Optional.empty();
    } catch (Exception e) { // Serializers also throw checked exceptions.
      atomic.forEach(
          event ->
              events.add(new Stored(event.sequenceNr(), 0, event.writerUuid(), "", null, null)));
      return Optional.of(e);
    }
  }

  private Stored toStored(PersistentRepr event) {
    Object payload = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
    return new Stored(
        event.sequenceNr(),
        event.timestamp() == 0 ? process.currentTimeMillis() : event.timestamp(),
        event.writerUuid(),
        event.manifest(),
        Stored.Payload.of(serialization, payload),
        Stored.Payload.ofOption(serialization, event.metadata()));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return store.submitWithoutResult(
        Operation.write(0, session -> session.deleteEvents(persistenceId, toSequenceNr)));
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    return store.submitForPlugin(
        new Operation<Long>(
            0,
            session -> {
              long highest = session.beginRecovery(persistenceId);
              return contents -> highest;
            }));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId, long from, long to, long max, Consumer<PersistentRepr> callback) {
    return store
        .submitForPlugin(store.reading(persistenceId, from, to))
        .flatMap(
            events -> {
              events.stream()
                  .limit(max)
                  .forEach(event -> callback.accept(toRepr(persistenceId, event)));
              return Futures.<Void>successful(null);
            },
            dispatcher);
  }

  private PersistentRepr toRepr(String persistenceId, Stored event) {
    PersistentRepr repr =
        PersistentRepr$.MODULE$
            .apply(
                event.read(serialization),
                event.sequenceNr(),
                persistenceId,
                event.adapterManifest(),
                false,
                ActorRef.noSender(),
                event.writer())
            .withTimestamp(event.timestamp());
    Stored.Payload metadata = event.metadata();
    return metadata == null ? repr : repr.withMetadata(metadata.read(serialization));
  }
}
