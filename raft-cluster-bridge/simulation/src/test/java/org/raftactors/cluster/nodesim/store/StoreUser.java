package org.raftactors.cluster.nodesim.store;

import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.PersistentRepr$;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.environment.NodeStores;
import org.raftactors.cluster.internal.support.environment.StoreCleanup;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * An actor system that talks to the plugins of a store in Pekko's own protocol, and returns each
 * answer as text that can be compared.
 */
final class StoreUser implements AutoCloseable {

  static final String OK = "ok";
  static final String PATH = RocksDbStores.DEFAULT_STORE_PATH;

  final ActorSystem system;
  private final NodeStores stores;
  private final ActorRef journal;
  private final ActorRef snapshots;

  StoreUser(NodeEnvironment environment, Config plugins, Path directory, String... settings) {
    Config config =
        ConfigFactory.parseString(String.join("\n", settings))
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "directory", directory.toString(),
                        "mark-interval", "1h",
                        "min-free-disk", "8MiB",
                        "reopen-backoff-min", "10ms")))
            .atPath(PATH)
            .withFallback(plugins)
            .withFallback(ConfigFactory.parseString("pekko.actor.provider = local"))
            .withFallback(ConfigFactory.load());
    system =
        ActorSystem.create(
            "store", ActorSystemSetup.create(BootstrapSetup.create(config), environment));
    stores = NodeEnvironment.of(system).stores();
    Persistence persistence = (Persistence) Persistence.apply(system);
    journal = persistence.journalFor(NodePlugins.JOURNAL, ConfigFactory.empty());
    snapshots = persistence.snapshotStoreFor(NodePlugins.SNAPSHOT, ConfigFactory.empty());
  }

  RocksDbStore open() {
    return stores.open(system, PATH);
  }

  RocksDbStore store() {
    return stores.store(system, PATH);
  }

  StoreCleanup cleanup() {
    return stores.cleanup(system, PATH);
  }

  long batch() {
    return store().syncedBatch().orElseThrow();
  }

  static Tagged hinted(String event, String hint) {
    return new Tagged(event, Set.of(hint));
  }

  /** Writes events atomically, and returns {@link #OK}, "rejected" or the reason of the failure. */
  String write(String id, String writer, long first, Object... events) {
    return send(id, writer, first, events).get();
  }

  /** Begins a write, and returns the wait for its answer. */
  Supplier<String> send(String id, String writer, long first, Object... events) {
    List<PersistentRepr> atomic = new ArrayList<>();
    for (Object event : events) {
      atomic.add(
          PersistentRepr$.MODULE$.apply(
              event, first + atomic.size(), id, "", false, ActorRef.noSender(), writer));
    }
    List<PersistentEnvelope> writes =
        List.of(new AtomicWrite(CollectionConverters.asScala(atomic).toList()));
    TestKit probe = new TestKit(system);
    journal.tell(
        new JournalProtocol.WriteMessages(
            CollectionConverters.asScala(writes).toList(), probe.getRef(), 1),
        probe.getRef());
    return () -> {
      if (probe.receiveOne(LONG) instanceof JournalProtocol.WriteMessagesFailed failed) {
        return reason(failed.cause());
      }
      return probe.receiveOne(LONG) instanceof JournalProtocol.WriteMessageSuccess
          ? OK
          : "rejected";
    };
  }

  /** Recovers as an actor does, and returns the events and the highest sequence number. */
  String recover(String id) {
    return recover(id, 1, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  String recover(String id, long from, long to, long max) {
    TestKit probe = new TestKit(system);
    journal.tell(
        new JournalProtocol.ReplayMessages(from, to, max, id, probe.getRef()), probe.getRef());
    List<String> events = new ArrayList<>();
    Object answer = probe.receiveOne(LONG);
    while (answer instanceof JournalProtocol.ReplayedMessage replayed) {
      events.add(replayed.persistent().sequenceNr() + "=" + replayed.persistent().payload());
      answer = probe.receiveOne(LONG);
    }
    return answer instanceof JournalProtocol.RecoverySuccess success
        ? events + " up to " + success.highestSequenceNr()
        : reason(((JournalProtocol.ReplayMessagesFailure) answer).cause());
  }

  String deleteEvents(String id, long to) {
    TestKit probe = new TestKit(system);
    journal.tell(new JournalProtocol.DeleteMessagesTo(id, to, probe.getRef()), probe.getRef());
    return probe.receiveOne(LONG).toString();
  }

  String saveSnapshot(String id, long sequenceNr, String state) {
    Object answer =
        askSnapshots(
            new SnapshotProtocol.SaveSnapshot(SnapshotMetadata.apply(id, sequenceNr), state));
    return answer instanceof SaveSnapshotFailure failed ? reason(failed.cause()) : OK;
  }

  String loadSnapshot(String id, long to) {
    Option<SelectedSnapshot> found =
        ((SnapshotProtocol.LoadSnapshotResult)
                askSnapshots(
                    new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), to)))
            .snapshot();
    return found.isEmpty()
        ? "none"
        : found.get().metadata().sequenceNr() + "=" + found.get().snapshot();
  }

  private Object askSnapshots(Object request) {
    TestKit probe = new TestKit(system);
    snapshots.tell(request, probe.getRef());
    return probe.receiveOne(LONG);
  }

  List<String> query(String id, long from, long to) {
    return done(
        readJournal(CurrentEventsByPersistenceIdQuery.class)
            .currentEventsByPersistenceId(id, from, to)
            .map(event -> event.sequenceNr() + "=" + event.event())
            .runWith(Sink.seq(), system));
  }

  List<String> persistenceIds() {
    return done(
        readJournal(CurrentPersistenceIdsQuery.class)
            .currentPersistenceIds()
            .runWith(Sink.seq(), system));
  }

  private <T extends ReadJournal> T readJournal(Class<T> query) {
    return PersistenceQuery.get(system)
        .getReadJournalFor(query, RocksDbStores.READ_JOURNAL_PLUGIN_ID);
  }

  private static String reason(Throwable failure) {
    return failure instanceof RocksDbStoreException known
        ? known.reason().name()
        : failure.toString();
  }

  @Override
  public void close() {
    system.terminate();
    done(system.getWhenTerminated());
  }
}
