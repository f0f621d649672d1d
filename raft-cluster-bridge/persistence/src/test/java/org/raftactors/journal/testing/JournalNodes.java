package org.raftactors.journal.testing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.awaitility.Awaitility;
import org.raftactors.PartitionId;
import org.raftactors.Role;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.state.internal.store.UnrecordedRows;
import org.raftactors.testkit.internal.ports.FreePorts;
import scala.jdk.javaapi.FutureConverters;

/**
 * Real nodes of the journal in the JVM of a test, which include {@code raft-persistence.conf} as an
 * application does. The nodes are numbered from 1, and the journal has two partitions. They form no
 * Pekko cluster unless a test joins them. Use an instance from one thread at a time.
 */
public final class JournalNodes implements AutoCloseable {

  /** The longest wait for anything, which a property can raise on a slow machine. */
  public static final Duration PATIENCE =
      Duration.ofSeconds(Long.getLong("journal.patience.seconds", 90));

  /** With any value for this setting, the actor systems are classic ones. */
  public static final String CLASSIC = "test.classic-actor-system";

  private static final String SYSTEM = "journal";
  private static final String MODE = "raft-actors.persistence.replicated.mode";

  private final Config settings;
  private final Function<ActorSystem<Void>, List<NamedApplication<?, ?, ?>>> named;
  private final Path root;
  private final List<Integer> ports = new ArrayList<>();
  private final Map<Integer, ActorSystem<Void>> running = new TreeMap<>();
  private final List<ActorSystem<Void>> clients = new ArrayList<>();

  // Any state machine can be the main application. This second journal stays empty.
  private Function<ActorSystem<Void>, RaftApplication<?, ?, ?>> main =
      system ->
          RaftApplication.of(
              JournalMachine.CODECS, UnrecordedRows.factory(system, new JournalMachine()));

  private JournalNodes(
      Config settings, Function<ActorSystem<Void>, List<NamedApplication<?, ?, ?>>> named) {
    this.settings = settings;
    this.named = named;
    try {
      root = Files.createTempDirectory("journal-nodes");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts nodes in the mode alone, with further settings, and waits until they are ready. */
  public static JournalNodes alone(int count, String settings) {
    return new JournalNodes(ConfigFactory.parseString(settings), system -> List.of()).found(count);
  }

  /** Starts nodes in the mode beside, and waits until they are ready. */
  public static JournalNodes beside(int count, String settings) {
    return beside(count, settings, system -> List.of(RaftPersistence.application(system)));
  }

  /** Starts nodes in the mode beside with the given applications, of which one is the journal. */
  public static JournalNodes beside(
      int count,
      String settings,
      Function<ActorSystem<Void>, List<NamedApplication<?, ?, ?>>> named) {
    Config beside = ConfigFactory.parseString(MODE + " = beside\n" + settings);
    return new JournalNodes(beside, named).found(count);
  }

  /** Starts nodes in the mode beside with the given main application. */
  public static JournalNodes withMain(
      int count, String settings, Function<ActorSystem<Void>, RaftApplication<?, ?, ?>> main) {
    Config beside = ConfigFactory.parseString(MODE + " = beside\n" + settings);
    var nodes = new JournalNodes(beside, system -> List.of(RaftPersistence.application(system)));
    nodes.main = main;
    return nodes.found(count);
  }

  /** Waits for a stage. If it fails, its exception is the cause of the {@link AssertionError}. */
  public static <T> T await(CompletionStage<T> stage) {
    try {
      return Await.get(stage);
    } catch (ExecutionException e) {
      throw new AssertionError(String.valueOf(e.getCause()), e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  private JournalNodes found(int count) {
    try {
      ports.addAll(FreePorts.find(count));
      IntStream.rangeClosed(1, count).forEach(n -> start(n, "raft-actors.node.bootstrap = on"));
      awaitReady();
      return this;
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /** Gives the actor system of a node that was started. */
  public ActorSystem<Void> system(int node) {
    ActorSystem<Void> system = running.get(node);
    if (system == null) {
      throw new IllegalStateException("node " + node + " does not run");
    }
    return system;
  }

  /** Gives the Raft node of a node that was started. */
  public RaftNode node(int node) {
    return RaftNode.get(system(node));
  }

  /** Gives the data directory of a node. */
  public Path directory(int node) {
    return root.resolve("n" + node);
  }

  /** Starts a node again, without waiting. It has {@code bootstrap = off}, and no cuts. */
  public void start(int node) {
    start(node, "");
  }

  /** Starts a node again with further settings for this run, without waiting. */
  public void start(int node, String own) {
    kill(node);
    Map<String, Object> fixed = new HashMap<>();
    fixed.put("pekko.remote.artery.canonical.port", port(node));
    fixed.put("raft-actors.node.node-id", "n" + node);
    fixed.put("raft-actors.node.initial-nodes", roster());
    fixed.put("raft-actors.persistence.rocksdb.store.directory", directory(node).toString());
    ActorSystem<Void> system = create(own, fixed, "raft-persistence.conf");
    running.put(node, system);
    if (isBeside() && system.settings().config().getString(MODE).equals("beside")) {
      var unused = RaftNode.get(system).start(main.apply(system), named.apply(system));
    }
  }

  /** Starts an actor system in the mode client, which ends with the nodes. */
  public ActorSystem<Void> client(String own) {
    Map<String, Object> fixed = new HashMap<>();
    fixed.put("pekko.actor.provider", "remote");
    fixed.put("pekko.remote.artery.canonical.port", 0);
    fixed.put("raft-actors.remote.nodes", roster());
    if (isBeside()) {
      fixed.put(MODE, "client");
      fixed.put(MODE + "-of-nodes", "beside");
    }
    ActorSystem<Void> system = create(own, fixed, "raft-persistence-client.conf");
    clients.add(system);
    return system;
  }

  /** Ends a node without a hand-over, and waits for its end. */
  public void kill(int node) {
    ActorSystem<Void> system = running.remove(node);
    if (system != null) {
      system.terminate();
      await(system.getWhenTerminated());
    }
  }

  /** Stops a node as SIGTERM does, and waits for its end. */
  public void stop(int node) {
    var unused = CoordinatedShutdown.get(system(node)).runAll(CoordinatedShutdown.unknownReason());
    await(system(node).getWhenTerminated());
    running.remove(node);
  }

  /** Ends a node and deletes its directory. */
  public void wipe(int node) {
    kill(node);
    FileTrees.deleteIfExists(directory(node));
  }

  /** Drops all messages between a node and the other running nodes. Clients still reach it. */
  public void cut(int node) {
    running.keySet().stream().filter(n -> n != node).forEach(n -> block(node, n, true));
    running.keySet().stream().filter(n -> n != node).forEach(n -> block(n, node, true));
  }

  /** Removes all cuts. */
  public void heal() {
    for (int node : running.keySet()) {
      IntStream.rangeClosed(1, ports.size()).forEach(other -> block(node, other, false));
    }
  }

  /** Waits until all started nodes are ready, and know the partitions of the journal. */
  public void awaitReady() {
    for (int node : running.keySet()) {
      Awaitility.await("the readiness of node " + node)
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(50))
          .pollInSameThread()
          .until(() -> isReady(node));
    }
  }

  /** Gives the partition of a persistence id, as the first running node knows it. */
  public PartitionId partitionOf(String id) {
    return Connection.of(running.values().iterator().next())
        .cluster()
        .partitionOf(id)
        .orElseThrow();
  }

  /** Waits until a running node leads the partition of a persistence id, and gives that node. */
  public int leaderOf(String id) {
    PartitionId partition = partitionOf(id);
    return Awaitility.await("a leader of " + partition)
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(
            () -> running.keySet().stream().filter(node -> leads(node, partition)).toList(),
            leaders -> leaders.size() == 1)
        .get(0);
  }

  @Override
  public void close() {
    List<ActorSystem<Void>> all = new ArrayList<>(clients);
    all.addAll(running.values());
    all.forEach(ActorSystem::terminate);
    all.forEach(system -> await(system.getWhenTerminated()));
    FileTrees.deleteIfExists(root);
  }

  private boolean isReady(int node) {
    var end = CoordinatedShutdown.get(system(node)).getShutdownReason();
    if (end.isPresent()) {
      throw new AssertionError("node " + node + " has ended: " + end.get());
    }
    return await(node(node).ready()) && !Connection.of(system(node)).cluster().owners().isEmpty();
  }

  private boolean leads(int node, PartitionId partition) {
    return await(node(node).partitions()).stream()
        .anyMatch(each -> each.partition().equals(partition) && each.role() == Role.LEADER);
  }

  private boolean isBeside() {
    return settings.hasPath(MODE) && settings.getString(MODE).equals("beside");
  }

  private int port(int node) {
    return ports.get(node - 1);
  }

  private List<String> roster() {
    return IntStream.rangeClosed(1, ports.size())
        .mapToObj(node -> "n" + node + "@127.0.0.1:" + port(node))
        .toList();
  }

  private ActorSystem<Void> create(String own, Map<String, Object> fixed, String included) {
    Config oneJvm = ConfigFactory.parseResources("one-jvm.conf");
    Config config =
        oneJvm // No file that a test includes may let a node end the test's JVM.
            .withOnlyPath("pekko.coordinated-shutdown.reason-overrides")
            .withFallback(ConfigFactory.parseString(own))
            .withFallback(ConfigFactory.parseMap(fixed))
            .withFallback(settings)
            .withFallback(oneJvm)
            .withFallback(ConfigFactory.parseString("include classpath(\"" + included + "\")"));
    Config loaded = ConfigFactory.load(config);
    return config.hasPath(CLASSIC)
        ? Adapter.toTyped(org.apache.pekko.actor.ActorSystem.create(SYSTEM, loaded))
        : ActorSystem.create(Behaviors.empty(), SYSTEM, loaded);
  }

  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of the old transport.
  private void block(int at, int other, boolean blocked) {
    var command =
        new ThrottlerTransportAdapter.SetThrottle(
            new Address("pekko", SYSTEM, "127.0.0.1", port(other)),
            ThrottlerTransportAdapter.bothDirection(),
            blocked
                ? ThrottlerTransportAdapter.blackholeThrottleMode()
                : ThrottlerTransportAdapter.unthrottledThrottleMode());
    var provider = ((ExtendedActorSystem) system(at).classicSystem()).provider();
    var transport = ((RemoteActorRefProvider) provider).transport();
    await(FutureConverters.asJava(transport.managementCommand(command)));
  }
}
