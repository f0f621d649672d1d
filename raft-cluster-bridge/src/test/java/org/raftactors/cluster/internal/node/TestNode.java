package org.raftactors.cluster.internal.node;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.runtime.hosting.NoMerges;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartition;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeRoutes;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.ReplicaRefs;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.KeptJournals;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/**
 * The actor of a node in an actor system of its own, with a store and remoting, but with replicas
 * that only say what the test wants: who leads, and in which term.
 */
public final class TestNode {

  final ActorSystem<Void> system;
  final NodeState state;
  final CompletableFuture<NodeId> gaveWay = new CompletableFuture<>();
  final List<ReplicaSpec> replicas = new CopyOnWriteArrayList<>();

  /** When this node received hellos of others that are no answers, by their ids; nanoseconds. */
  final Map<String, List<Long>> hellos = new ConcurrentHashMap<>();

  /** The term in which this node leads partition 1, or 0. */
  final AtomicLong leads = new AtomicLong();

  /** True if the replicas say nothing of how they are. */
  public volatile boolean silent;

  /** Number of times that they were asked. */
  public final AtomicLong asked = new AtomicLong();

  public TestNode(String id, List<String> roster, Path directory, String... more) {
    this(false, id, roster, directory, more);
  }

  private TestNode(
      boolean released, String id, List<String> roster, Path directory, String... more) {
    Config config = NodeConfigs.of(id, roster, directory, more);
    system = ActorSystem.create(Behaviors.empty(), "router-test", config);
    RocksDbStore store = RocksDbStores.get(system).open();
    NodeSettings settings = NodeSettings.read(config);
    state = new NodeState(settings, ProcessEnvironment.real());
    NodeSetup setup =
        new NodeSetup(
            settings,
            store,
            NodePlugins.JOURNAL,
            NodePlugins.SNAPSHOT,
            new Addresses(system, settings.roster()),
            (application, spec, lookup) -> replica(spec),
            (spec, lookup, follower) ->
                released
                    ? Behaviors.stopped()
                    : SystemPartition.replica(
                        StorageSettings.partitionSettings(config),
                        spec,
                        (KeptJournals) failure -> false,
                        lookup,
                        follower),
            (replica, last) -> CompletableFuture.completedStage(Done.getInstance()),
            new NoMerges(),
            new MapChanges(
                state,
                new ClientEngine(
                    system,
                    settings.client(),
                    new NodeRoutes(
                        settings.self(),
                        state,
                        new ReplicaRefs(
                            settings.self(), new Addresses(system, settings.roster()), state)),
                    1_000_000),
                system),
            new Restoration() {
              @Override
              public String origin() {
                return "";
              }

              @Override
              public String problem() {
                return "";
              }

              @Override
              public CompletionStage<Map<Long, RestoredAt>> takeOver(NodeRecord cluster) {
                return CompletableFuture.failedStage(new IllegalStateException("no backup"));
              }

              @Override
              public void remove() {}
            },
            state,
            gaveWay::complete,
            by -> {},
            System.nanoTime());
    spawn(setup);
  }

  private void spawn(NodeSetup setup) {
    var upgrade = new UpgradeWait(system, setup.settings(), setup.addresses(), state);
    Behavior<NodeCommand> actor =
        Behaviors.intercept(HelloCount::new, NodeActor.create(setup, upgrade));
    system.systemActorOf(actor, Addresses.NODE, Props.empty());
  }

  /** A node of the first release, which has no system partition. */
  static TestNode released(String id, List<String> roster, Path directory) {
    return new TestNode(true, id, roster, directory);
  }

  private final class HelloCount extends BehaviorInterceptor<NodeCommand, NodeCommand> {

    HelloCount() {
      super(NodeCommand.class);
    }

    @Override
    public Behavior<NodeCommand> aroundReceive(
        TypedActorContext<NodeCommand> context,
        NodeCommand message,
        ReceiveTarget<NodeCommand> target) {
      if (message instanceof NodeCommand.Hello hello && !hello.answer()) {
        hellos
            .computeIfAbsent(hello.greeting().from(), from -> new CopyOnWriteArrayList<>())
            .add(System.nanoTime());
      }
      return target.apply(context, message);
    }
  }

  /**
   * Tells whether the time between each two of the last hellos of a node was at least, or less
   * than.
   */
  boolean lastHellosAreApart(String from, boolean atLeast, Duration time) {
    List<Long> all = List.copyOf(hellos.getOrDefault(from, List.of()));
    List<Long> last = all.subList(Math.max(0, all.size() - 4), all.size());
    return last.size() == 4
        && IntStream.range(1, 4)
            .allMatch(i -> (last.get(i) - last.get(i - 1) >= time.toNanos()) == atLeast);
  }

  /** Tells the node's actor something, as its own parts do. */
  void tell(NodeCommand command) {
    NodeSettings settings = NodeSettings.read(system.settings().config());
    Addresses addresses = new Addresses(system, settings.roster());
    addresses.actor(addresses.self(settings.self())).tell(command);
  }

  private Behavior<RaftPartition.Command> replica(ReplicaSpec spec) {
    replicas.add(spec);
    return Behaviors.receive(RaftPartition.Command.class)
        .onMessage(
            Describe.class,
            describe -> {
              asked.incrementAndGet();
              if (!silent) {
                describe.replyTo().tell(status(spec));
              }
              return Behaviors.same();
            })
        .build();
  }

  private PartitionStatus status(ReplicaSpec spec) {
    long term = leads.get();
    return new PartitionStatus(
        spec.partition(),
        spec.self(),
        PartitionStatus.State.RUNNING,
        "",
        term > 0 ? Role.LEADER : Role.FOLLOWER,
        term,
        Optional.of(spec.self()).filter(self -> term > 0),
        term > 0,
        0,
        0,
        0,
        0,
        PartitionStatus.Snapshots.UNKNOWN,
        spec.initialVoters(),
        List.of(),
        true,
        List.of(),
        0,
        Optional.empty(),
        false,
        0,
        false);
  }

  /** The number of members of this node's Pekko cluster that are up or joining. */
  long members() {
    return Cluster.get(system).state().members().size();
  }

  String clusterId() {
    return state.started().join();
  }

  public void stop() {
    ActorTestKit.shutdown(system, Duration.ofSeconds(60));
  }
}
