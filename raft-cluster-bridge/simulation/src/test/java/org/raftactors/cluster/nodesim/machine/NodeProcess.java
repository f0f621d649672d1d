package org.raftactors.cluster.nodesim.machine;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.FileSystem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftStreams;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Started;
import org.raftactors.cluster.fixtures.ExitCodes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.nodesim.calls.SimulatedTracer;
import org.raftactors.cluster.nodesim.mail.Mailroom;
import org.raftactors.cluster.nodesim.mail.WithOutbox;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.SimulatedSystems;
import org.raftactors.cluster.nodesim.state.DiskLedgers;
import org.raftactors.cluster.nodesim.state.Paths;
import org.raftactors.cluster.nodesim.store.ProcessStores;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.network.link.LinkFactory;
import org.raftactors.state.StateStore;

/** The program on a simulated machine: an actor system with a real node and a real client. */
public final class NodeProcess implements Caller {

  private final class Ledgers implements StateMachineFactory<String, String, String> {
    private final Ledger.Observer observer;

    Ledgers(boolean second) {
      observer = SecondLedger.guard(machine.world(), second, machine.observer());
    }

    @Override
    public Ledger create(PartitionId partition) {
      machine.discarded().remove(partition);
      return new Ledger(partition, observer);
    }

    /** The copy of a merge's source has no storage, so it does not need to be discarded. */
    @Override
    public Optional<StateMachine<String, String, String>> createTemporary(PartitionId source) {
      return Optional.of(new Ledger(source, observer));
    }

    @Override
    public void discard(PartitionId partition) {
      machine.discarded().add(partition);
    }
  }

  private final Machine machine;
  private final SimulatedProcess process;
  private final FileSystem files;
  private final ProcessStores stores;
  private final Endpoint endpoint;
  private final RaftApplication<String, String, String> application;
  private final NamedApplication<String, String, String> second;
  private final long begunAt;
  private @Nullable ActorSystem<Void> system;
  private @Nullable RaftNode node;
  private @Nullable RaftClient<String, String, String> client;
  private @Nullable RaftClient<String, String, String> secondClient;
  private @Nullable Started started;
  private long startedAt;
  private @Nullable NodeState state;
  private @Nullable ClusterMap listedMap;
  private List<ClusterPartition> listed = List.of();
  private boolean stopRequested;

  NodeProcess(Machine machine, Network network, String name, FileSystem files, Address address) {
    this.machine = machine;
    this.files = files;
    this.process = new SimulatedProcess(network.world(), name, machine.clock(), files);
    this.stores = machine.device().newProcess(process);
    this.endpoint = network.listen(process, machine.name(), address);
    this.application = RaftApplication.of(machine.application().codecs(), ledgers(false));
    this.second =
        NamedApplication.of(
            SecondLedger.NAME,
            (int)
                machine
                    .settings()
                    .getOrDefault(SecondLedger.COUNT_SETTING, SecondLedger.PARTITIONS),
            RaftApplication.of(Ledger.CODECS, ledgers(true)));
    this.begunAt = network.world().now();
    Map<String, Object> settings = new HashMap<>(machine.settings());
    settings.put("pekko.remote.artery.canonical.hostname", machine.host());
    settings.put("pekko.remote.artery.canonical.port", Machine.PORT);
    // Schedules create second clusters on purpose, so only directed scenarios have this check.
    settings.putIfAbsent("raft-actors.log-archive.founding-check", "0s");
    process.execute(() -> main(NodeConfiguration.with(settings)));
  }

  private StateMachineFactory<String, String, String> ledgers(boolean second) {
    return machine.application().around(soundLedgers(second), second, this);
  }

  private StateMachineFactory<String, String, String> soundLedgers(boolean second) {
    Ledgers onHeap = new Ledgers(second);
    if (!second && WithOutbox.isIn(machine.settings())) {
      return Mailroom.around(onHeap, machine.observer());
    }
    return machine.state().isUsed()
        ? new DiskLedgers(machine, this::system, onHeap.observer)
        : onHeap;
  }

  private void main(Config config) {
    machine.state().attach(process);
    SimulatedMembership membership = SimulatedMembership.of(endpoint);
    process.shared(
        NodeEnvironment.class,
        () ->
            NodeEnvironment.real()
                .withStores(stores)
                .withMembership(membership)
                .withArchives(machine.archives()));
    process.shared(LinkFactory.class, () -> any -> endpoint().links());
    process.shared(ReplicaEnvironment.class, this::replicaEnvironment);
    system = SimulatedSystems.start(process, endpoint.address().system(), config, endpoint);
    endpoint.serve(system);
    SimulatedTracer.installIfWanted(system, process.world());
    Paths.installIfWanted(system, process);
    membership.leaveAtShutdown();
    if (NodeConfiguration.isGuest(machine.settings())) {
      if (!machine.settings().getOrDefault("raft-actors.node.form-cluster", false).equals(true)) {
        membership.belongToTheApplication();
      }
      membership.follow(config);
    }
    var unusedExit = system.getWhenTerminated().thenRunAsync(this::exit, process);
    if (machine.state().isUsed()) {
      var unusedStore = StateStore.get(system);
    }
    if (machine.program() != null) {
      node = machine.nodeId().isEmpty() ? null : RaftNode.get(system); // A group has no node.
      var unusedProgram = machine.program().start(this).thenAccept(this::hasStarted);
      return;
    }
    node = RaftNode.get(system);
    var unusedStart =
        node.start(application, config.hasPath(SecondLedger.SETTING) ? List.of(second) : List.of())
            .thenAccept(this::hasStarted);
    client = node.client(application);
    if (WithOutbox.isIn(machine.settings())) {
      var unusedRelay = Mailroom.RELAY.run(node, "relay", application);
    }
  }

  private ReplicaEnvironment replicaEnvironment() {
    ReplicaEnvironment standard = ReplicaEnvironment.standard(process);
    return new ReplicaEnvironment(
        standard.clock(),
        standard.electionRandom(),
        machine::replicaEnded,
        standard.limits(),
        standard.links(),
        standard.tenancies(),
        standard.decoding(),
        standard.attempts(),
        standard.lookup());
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public SimulatedProcess process() {
    return process;
  }

  /** Tells whether {@link #node} and {@link #client} exist. The node need not have started. */
  public boolean hasNode() {
    return node != null;
  }

  /** Tells whether the start of the node has succeeded. */
  public boolean isStarted() {
    return started != null;
  }

  /** Tells whether the node had finished its start at a time of the world. */
  public boolean wasStartedAt(long time) {
    return isStarted() && startedAt <= time;
  }

  private void hasStarted(Started done) {
    started = done;
    startedAt = endpoint.network().world().now();
  }

  /** Returns the id of the cluster of a node that has started. */
  public String clusterId() {
    return Objects.requireNonNull(started).clusterId();
  }

  @Override
  public boolean isStopping() {
    return stopRequested
        || (system != null && CoordinatedShutdown.get(system).getShutdownReason().isPresent());
  }

  /** Returns the virtual time at which the process began. */
  public long begunAt() {
    return begunAt;
  }

  /** Returns the node. Call it only in a task of {@link #process}, as an application would. */
  public RaftNode node() {
    return Objects.requireNonNull(node);
  }

  /** Returns the node's own state. The public API hides the system partition and replica ids. */
  public NodeState state() {
    if (state == null) {
      state = stateOf(node());
    }
    return state;
  }

  private static NodeState stateOf(RaftNode node) {
    try {
      Field state = RaftNode.class.getDeclaredField("state");
      state.setAccessible(true);
      return (NodeState) state.get(node);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("RaftNode has no field for its NodeState", e);
    }
  }

  public RaftClient<String, String, String> client() {
    return Objects.requireNonNull(client);
  }

  /** Returns the client of the application that a key belongs to. */
  @Override
  public RaftClient<String, String, String> client(String key) {
    if (SecondLedger.has(key) && secondClient == null) {
      secondClient = node().client(second);
    }
    return SecondLedger.has(key) ? secondClient : client();
  }

  /** Returns the streams of the application that a key belongs to. */
  @Override
  public RaftStreams<String> streams(String key) {
    return SecondLedger.has(key) ? node().streams(second) : node().streams(application);
  }

  public RaftApplication<String, String, String> application() {
    return application;
  }

  @Override
  public ActorSystem<Void> system() {
    return Objects.requireNonNull(system);
  }

  @Override
  public List<ClusterPartition> partitions() {
    // Triggers ask every few milliseconds, and the list changes only with the map.
    ClusterMap map = state().isMapped() ? state().map() : null;
    if (!Objects.equals(map, listedMap)) {
      listed = node().cluster().partitions().list();
    }
    listedMap = map;
    return listed;
  }

  /** Stops the node as an application would, and lets the process go on. */
  public void stopOnlyTheNode() {
    stopRequested = true;
    process.execute(
        () -> {
          var unused = node().stop();
        });
  }

  void shutDown() {
    stopRequested = true;
    process.execute(
        () -> {
          if (system == null) {
            shutDown();
          } else {
            var unused = CoordinatedShutdown.get(system).run(CoordinatedShutdown.jvmExitReason());
          }
        });
  }

  void kill() {
    stores.kill();
    process.kill();
    try {
      files.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void exit() {
    CoordinatedShutdown.Reason reason =
        CoordinatedShutdown.get(system)
            .getShutdownReason()
            .orElse(CoordinatedShutdown.unknownReason());
    int code = ExitCodes.of(reason, system.settings().config());
    SimulatedMembership membership = SimulatedMembership.of(endpoint);
    String verdict = membership.wasDownedByResolver() ? " after the resolver's verdict" : "";
    var lost = new Machine.Downed(membership.lostToResolvers(), membership.lostToJoins());
    boolean hadStarted = isStarted();
    kill();
    machine.exited(code, reason + verdict, stopRequested, hadStarted, lost);
  }
}
