package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.UnboundedMessageQueueSemantics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RocksDbLogs;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RaftView;
import org.raftactors.state.Rows;
import org.raftactors.state.Search;
import org.raftactors.state.StateStore;
import org.raftactors.state.Term;
import org.raftactors.testkit.internal.ports.FreePorts;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Replicas and clients serve in an application that bounds its mailboxes, checks its messages, has
 * no permit for a recovery left, and blocks all threads that it shares with others.
 */
@Tag("long")
class BusyApplicationTest {

  private static final Duration CEILING = Duration.ofSeconds(Long.getLong("busy.seconds", 180));
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> "key", query -> "key");
  private static final int THREADS = 2;

  /** Pekko's own cluster does not start with this setting. */
  private static final String CHECKED_CREATORS = "pekko.actor.serialize-creators = on\n";

  private static final String OF_APPLICATION =
      """
      pekko.persistence.max-concurrent-recoveries = 0
      pekko.actor {
        serialize-messages = on
        no-serialization-verification-needed-class-prefix = ["org.apache.pekko."]
        typed.default-mailbox.mailbox-type = org.apache.pekko.dispatch.NonBlockingBoundedMailbox
        default-dispatcher { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = %1$s }
        default-blocking-io-dispatcher.thread-pool-executor.fixed-pool-size = %1$s
      }
      """
          .formatted(THREADS);

  /** A write schedules a command, which makes a call, whose outcome is stored. */
  private static final class Chain implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      Rows rows = state.of("key");
      switch (command) {
        case "write" -> rows.schedule("next", context.timestamp().plusMillis(50), "scheduled");
        case "scheduled" -> rows.call("call");
        default -> rows.put("end", TEXT, command);
      }
      return "";
    }

    @Override
    public String query(String query, DiskState state) {
      return state.of("key").get("end", TEXT).orElse("");
    }
  }

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final Semaphore unblocked = new Semaphore(0);
  @TempDir private Path directory = Path.of("");

  @AfterEach
  void stop() {
    unblocked.release(Integer.MAX_VALUE);
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> done(system.getWhenTerminated()));
  }

  @Test
  void group_serves() {
    ActorSystem<Void> system = start(CHECKED_CREATORS);
    var group = RaftGroup.of(system, "chain", 3, application(system));
    for (int number = 1; number <= 3; number++) {
      var spawned = system.systemActorOf(group.replica(number), "user-" + number, Props.empty());
      await().atMost(CEILING).until(() -> below(Adapter.toClassic(spawned)).count() > 0);
    }
    block(system);

    assertServes(group.client());
    assertOwnMailboxesAndThreads(system);
  }

  @Test
  void laggingReplica_getsItsEntriesFromTheJournal() {
    ActorSystem<Void> system = start("raft-actors.partition.tail-bytes = 192 KiB\n");
    var group = RaftGroup.of(system, "chain", 3, application(system));
    var own = DispatcherSelector.fromConfig("raft-actors.dispatcher");
    block(system);
    system.systemActorOf(group.replica(1), "user-1", own);
    var second = system.systemActorOf(group.replica(2), "user-2", own);
    var third = system.systemActorOf(group.replica(3), "user-3", own);
    assertServes(group.client());

    end(system, third);
    for (int i = 0; i < 10; i++) {
      write(group.client(), "x".repeat(100_000));
    }
    end(system, second);
    system.systemActorOf(group.replica(3), "user-3-again", own);

    assertServes(group.client());
  }

  private static void end(ActorSystem<?> system, ActorRef<?> replica) {
    system.classicSystem().stop(Adapter.toClassic(replica));
    await().atMost(CEILING).until(((ActorRefWithCell) Adapter.toClassic(replica))::isTerminated);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft-node.conf", "raft-guest.conf"})
  void nodeAndRemoteClient_serve(String include) {
    int port = FreePorts.one();
    ActorSystem<Void> system = startNode(include, port);
    ActorSystem<Void> other =
        start(
            """
            include required(classpath("raft-remote.conf"))
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            raft-actors.remote { nodes = %s }
            """
                .formatted(nodesAt(port)));

    block(system.executionContext(), THREADS);

    var application = application(system);
    done(RaftNode.get(system).start(application));
    var remote = RaftRemote.get(other).client(CODECS);
    assertServes(remote);
    // Pekko needs these threads to make the connections.
    block(system.dispatchers().lookup(DispatcherSelector.blocking()), THREADS);
    block(other);

    assertServes(RaftNode.get(system).client(application));
    assertServes(remote);
    assertOwnMailboxesAndThreads(system);
    assertOwnMailboxesAndThreads(other);
  }

  @Test
  void view_serves() {
    ActorSystem<Void> system = startNode("raft-node.conf", FreePorts.one());
    var view = new RaftView<>("ends", "end", TEXT, end -> List.of(Term.of(end)));
    var application = application(system);
    block(system.executionContext(), THREADS);
    done(RaftNode.get(system).start(application, view));
    var client = RaftNode.get(system).client(application);
    block(system.dispatchers().lookup(DispatcherSelector.blocking()), THREADS);

    assertServes(client);

    await()
        .atMost(CEILING)
        .until(
            () -> done(client.find(view, Search.of("called"))),
            found ->
                found instanceof ReadResult.Answered<?> && !found.resultOrThrow().rows().isEmpty());
  }

  @Test
  void plainReplica_serves_onTheLibrarysDispatcher() {
    ActorSystem<Void> system = start(CHECKED_CREATORS);
    ReplicaId id = new ReplicaId(1);
    block(system);

    ActorRef<RaftPartition.Command> replica =
        system.systemActorOf(
            RaftPartition.create(
                RocksDbLogs.settings(system),
                new ReplicaSpec("chain", new PartitionId(1), id, List.of(id)),
                CODECS,
                StateStore.get(system).recording(new Chain()),
                RocksDbLogs.logStore(system),
                Map.of()),
            "user-1",
            DispatcherSelector.fromConfig("raft-actors.dispatcher"));

    await()
        .atMost(CEILING)
        .until(
            () ->
                done(
                    AskPattern.<RaftPartition.Command, ProposalResult<String>>ask(
                        replica, to -> Propose.of(TEXT, "end", to), CEILING, system.scheduler())),
            ProposalResult.Committed.class::isInstance);
    assertOwnMailboxesAndThreads(system);
  }

  private static String nodesAt(int port) {
    return "[\"n1@127.0.0.1:" + port + "\"]";
  }

  private ActorSystem<Void> startNode(String include, int port) {
    String seeds = "roles = [raft-node], seed-nodes = [\"pekko://busy@127.0.0.1:" + port + "\"]";
    return start(
        """
        include required(classpath("%s"))
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
        pekko.cluster { jmx.enabled = off, %s }
        pekko.cluster.run-coordinated-shutdown-when-down = off
        pekko.coordinated-shutdown.reason-overrides."org.raftactors.cluster.RaftNode$Refused".exit-jvm = off
        raft-actors.node { node-id = n1, initial-nodes = %s }
        raft-actors.node { bootstrap = on, partitions = 1, exit-grace = off }
        """
            .formatted(include, port, include.contains("guest") ? seeds : "", nodesAt(port)));
  }

  private ActorSystem<Void> start(String settings) {
    String store = "raft-actors.persistence.rocksdb.store.directory";
    var config =
        ConfigFactory.parseString(settings + OF_APPLICATION)
            .withFallback(ConfigFactory.parseMap(Map.of(store, directory.toString())))
            .withFallback(ConfigFactory.defaultReferenceUnresolved());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "busy", ConfigFactory.load(config));
    systems.add(system);
    return system;
  }

  private static RaftApplication<String, String, String> application(ActorSystem<?> system) {
    Calls<String> calls = Calls.of(String.class).on("text", String.class, (call, text) -> "called");
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Chain(), calls));
  }

  private void block(ActorSystem<?> system) {
    block(ForkJoinPool.commonPool(), ForkJoinPool.getCommonPoolParallelism());
    block(system.executionContext(), THREADS);
    block(system.dispatchers().lookup(DispatcherSelector.blocking()), THREADS);
  }

  private void block(Executor pool, int threads) {
    AtomicInteger blocked = new AtomicInteger();
    Runnable blocker =
        () -> {
          blocked.incrementAndGet();
          unblocked.acquireUninterruptibly();
        };
    IntStream.range(0, threads).forEach(thread -> pool.execute(blocker));
    await().atMost(CEILING).until(() -> blocked.get() == threads);
  }

  private static void write(RaftClient<String, String, String> client, String command) {
    await()
        .atMost(CEILING)
        .until(() -> done(client.propose(command)), ProposalResult.Committed.class::isInstance);
  }

  private static void assertServes(RaftClient<String, String, String> client) {
    write(client, "reset");
    write(client, "write");
    await()
        .atMost(CEILING)
        .until(
            () -> done(client.read("", ReadLevel.LINEARIZABLE)),
            read ->
                read instanceof ReadResult.Answered<?> && read.resultOrThrow().equals("called"));
  }

  /**
   * Looks at the library's actors below /system, and at all below those that the test spawns. The
   * plugin {@code rocksdb.journal} serves the application's entities, and uses their dispatcher.
   */
  private static void assertOwnMailboxesAndThreads(ActorSystem<?> system) {
    List<ActorCell> own =
        below(((ExtendedActorSystem) system.classicSystem()).systemGuardian())
            .filter(
                cell ->
                    cell.self().path().toStringWithoutAddress().matches("/system/(raft|user.*/).*"))
            .filter(cell -> !cell.self().path().toString().contains("rocksdb.journal"))
            .toList();

    assertThat(own).isNotEmpty();
    assertThat(own)
        .filteredOn(
            cell ->
                !(cell.mailbox().messageQueue() instanceof UnboundedMessageQueueSemantics)
                    || !cell.dispatcher().id().startsWith("raft-actors."))
        .filteredOn(cell -> !cell.isTerminated())
        .map(ActorCell::self)
        .isEmpty();
  }

  private static Stream<ActorCell> below(org.apache.pekko.actor.ActorRef parent) {
    return CollectionConverters.asJavaCollection(((ActorRefWithCell) parent).children()).stream()
        .flatMap(
            child ->
                ((ActorRefWithCell) child).underlying() instanceof ActorCell cell
                    ? Stream.concat(Stream.of(cell), below(child))
                    : Stream.empty());
  }

  /** A stage from Pekko would run a callback without an executor in the common pool. */
  private static <T> T done(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    await().atMost(CEILING).until(future::isDone);
    return future.join();
  }
}
