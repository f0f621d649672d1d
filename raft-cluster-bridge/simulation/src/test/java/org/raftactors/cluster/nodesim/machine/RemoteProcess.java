package org.raftactors.cluster.nodesim.machine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftStreams;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.nodesim.calls.SimulatedTracer;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.process.MachineClock;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.SimulatedSystems;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.network.link.LinkFactory;

/**
 * A process without replicas: an actor system with a real client. It is a member of a Pekko cluster
 * if its settings name roles.
 */
public final class RemoteProcess implements Caller {

  private static final NamedApplication<String, String, String> SECOND =
      NamedApplication.of(
          SecondLedger.NAME,
          SecondLedger.PARTITIONS,
          RaftApplication.of(
              Ledger.CODECS,
              partition -> {
                throw new AssertionError("a client makes no state machine");
              }));

  private final SimulatedProcess process;
  private final Endpoint endpoint;
  private @Nullable ActorSystem<Void> system;
  private @Nullable RaftClient<String, String, String> client;
  private @Nullable RaftClient<String, String, String> secondClient;

  /**
   * Starts the process.
   *
   * @param name is unique in the run
   * @param host is also the name of the machine in the faults of the network
   */
  public RemoteProcess(Network network, String name, String host, Map<String, Object> settings) {
    long epoch = network.world().random("clock " + name).nextLong(-1L << 50, 1L << 50);
    MachineClock clock = new MachineClock(network.world(), epoch);
    var files = new SimulatedDisk(name, clock::millis).newProcess();
    this.process = new SimulatedProcess(network.world(), name, clock, files);
    this.endpoint =
        network.listen(
            process, host, new Address("pekko", Machine.SYSTEM_NAME, host, Machine.PORT));
    Map<String, Object> all = new HashMap<>(settings);
    all.put("pekko.remote.artery.canonical.hostname", host);
    all.put("pekko.remote.artery.canonical.port", Machine.PORT);
    all.put("raft-actors.remote.shut-down-at-other-cluster", true);
    network.world().trace().add(name, "starts at " + host);
    process.execute(() -> main(all));
  }

  private void main(Map<String, Object> settings) {
    process.shared(LinkFactory.class, () -> any -> endpoint.links());
    if (NodeConfiguration.isGuest(settings)) {
      SimulatedMembership membership = SimulatedMembership.of(endpoint);
      process.shared(
          NodeEnvironment.class, () -> NodeEnvironment.real().withMembership(membership));
    }
    system =
        SimulatedSystems.start(
            process, Machine.SYSTEM_NAME, NodeConfiguration.with(settings), endpoint);
    endpoint.serve(system);
    SimulatedTracer.installIfWanted(system, process.world());
    if (NodeConfiguration.isGuest(settings)) {
      SimulatedMembership.of(endpoint).leaveAtShutdown();
      SimulatedMembership.of(endpoint).follow(system.settings().config());
    }
    var unused = system.getWhenTerminated().thenRunAsync(process::kill, process);
    client = remote().mainClient(Ledger.CODECS);
  }

  /** Returns the name of the machine, which is its address. */
  public String host() {
    return endpoint.machine();
  }

  /** Tells whether an application can call the client, which need not have reached a node. */
  public boolean isUp() {
    return client != null && process.isRunning() && !isStopping();
  }

  /** Ends the process without closing its connections, as a power cut does. */
  public void vanish() {
    endpoint.vanish();
    process.kill();
  }

  /** Shuts the process down in order, as SIGTERM does. It must be {@linkplain #isUp up}. */
  public void shutDown() {
    process.execute(
        () -> {
          var unused = CoordinatedShutdown.get(system()).run(CoordinatedShutdown.jvmExitReason());
        });
  }

  public Optional<CoordinatedShutdown.Reason> shutdownReason() {
    return Optional.ofNullable(system)
        .flatMap(running -> CoordinatedShutdown.get(running).getShutdownReason());
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  public RaftRemote remote() {
    return RaftRemote.get(system());
  }

  @Override
  public SimulatedProcess process() {
    return process;
  }

  @Override
  public ActorSystem<Void> system() {
    return Objects.requireNonNull(system);
  }

  @Override
  public RaftClient<String, String, String> client(String key) {
    if (SecondLedger.has(key) && secondClient == null) {
      secondClient = remote().client(SECOND);
    }
    return Objects.requireNonNull(SecondLedger.has(key) ? secondClient : client);
  }

  @Override
  public RaftStreams<String> streams(String key) {
    return SecondLedger.has(key) ? remote().streams(SECOND) : remote().mainStreams(Ledger.CODECS);
  }

  @Override
  public List<ClusterPartition> partitions() {
    return remote().knownPartitions();
  }

  @Override
  public boolean isStopping() {
    return shutdownReason().isPresent();
  }
}
