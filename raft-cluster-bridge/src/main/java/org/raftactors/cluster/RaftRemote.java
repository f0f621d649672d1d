package org.raftactors.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.RaftStreams;
import org.raftactors.cluster.internal.client.ApplicationRoutes;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.node.LastWrites;
import org.raftactors.cluster.internal.node.OperatorServer;
import org.raftactors.cluster.internal.node.RemotePreconditions;
import org.raftactors.cluster.internal.operations.partitions.PartitionViews;
import org.raftactors.cluster.internal.runtime.remote.RemoteCluster;
import org.raftactors.cluster.internal.runtime.remote.RemoteHost;
import org.raftactors.cluster.internal.runtime.state.NodeApplications;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.cluster.internal.support.settings.RemoteSettings;
import org.raftactors.cluster.internal.support.storage.DoubtfulSettings;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.pekko.Versions;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients and streams for a process that holds no replica. Such a process needs no disk and no node
 * id, the cluster does not record it, and it may start and stop at any time. This is an extension
 * of the actor system, configured under {@code raft-actors.remote}. The process includes {@code
 * raft-remote.conf} or {@code raft-remote-tls.conf}.
 *
 * <p>The actor system needs remoting and the same name as those of the nodes. It may be a member of
 * a Pekko cluster, but need not be. The nodes must be able to connect to its address. Its port may
 * be 0, which takes any free port. It also listens for links, on the same setting as a node. Give
 * it the same {@code raft-actors.partition.max-entry-bytes} as the nodes; it warns if the values
 * differ. A process is either a node or a client without a replica.
 *
 * <p>A node's host may be a DNS name, which must be the name in that node's {@code
 * canonical.hostname}. The client keeps trying a name that does not resolve yet, and reconnects
 * when the address of a name changes. Set {@code positive-ttl} and {@code negative-ttl} in {@code
 * pekko.io.dns.inet-address} to {@code never}, because Pekko's own cache would delay the change.
 *
 * <p>The extension asks the configured nodes for the cluster's map, and then follows moves, splits,
 * merges and changes of the nodes. Requests go directly to the replicas. Those that are made before
 * a node has answered wait until their deadlines, and are then rejected with the cause {@code
 * cluster-not-reached}. The clients stop in the last phase of Pekko's coordinated shutdown, so
 * entities and servers can still write while they stop.
 *
 * <p>The process needs one running node at an address that it knows, from its settings or from its
 * last map. After five probes without a usable answer, the logger of this class warns, and says for
 * each address what it has found. If an address does not answer, check that host and port are
 * spelled as in the node's settings, that the names of the actor systems are equal, that both sides
 * or neither use TLS, and that the node can connect to this process.
 *
 * <p>Every read takes a network round trip, even a stale read. The nodes keep no record of this
 * process, so {@code explain} and the status page do not list it, and its sessions and streams
 * expire like those of a crashed node. Its server for operators has only health checks and metrics,
 * and {@code RaftMetrics} works only on a node.
 *
 * <p>A process uses only one cluster, which is the first that answers or the configured one. If a
 * restore or a recovery has replaced that cluster, all clients stop for good: see {@link
 * #whenReplaced}. Thread-safe.
 *
 * <p>If a node hears nothing from a running client for six hours, Pekko's remoting quarantines the
 * client. If most nodes have done so, the client stops in the same way. A node also remembers each
 * client's address for about seven hours, so give fixed ports to clients that live for only
 * seconds.
 */
public final class RaftRemote implements Extension {

  /**
   * Reason of a shutdown: another cluster has taken the place of this process's cluster, or a
   * quarantine separates this process from most nodes.
   */
  public static final class OtherCluster implements CoordinatedShutdown.Reason {
    private final String text;

    OtherCluster(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private static final class Id extends ExtensionId<RaftRemote> {
    private static final Id INSTANCE = new Id();

    @Override
    public RaftRemote createExtension(ActorSystem<?> system) {
      Versions.require(system);
      RaftRemote remote = new RaftRemote(system);
      try {
        // A client runs as long as its actor system.
        OperatorServer.startIfSet(system, remote, new CompletableFuture<>());
      } catch (RuntimeException e) {
        remote.cluster.close();
        throw e;
      }
      return remote;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(RaftRemote.class);

  private final ActorSystem<?> system;
  private final RemoteSettings settings;
  private final RemoteCluster cluster;
  private final ClientHost host;
  private final ProcessViews views;

  private RaftRemote(ActorSystem<?> system) {
    Config config = system.settings().config();
    this.system = system;
    RemotePreconditions.check(system);
    this.settings = ProcessEnvironment.of(system).call(() -> RemoteSettings.read(config));
    DoubtfulSettings.warnClient(config, ProcessEnvironment.of(system));
    this.cluster = new RemoteCluster(system, settings);
    this.host = new RemoteHost(cluster, settings.client().deadline(), List.of());
    this.views = new ProcessViews(host, cluster::newEngine);
    if (system.classicSystem().settings().HasCluster()) {
      LastWrites.announce(system, Set::of);
    }
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseActorSystemTerminate(),
            "raft-remote-stop",
            () -> {
              cluster.close();
              return CompletableFuture.completedStage(Done.getInstance());
            });
    system.classicSystem().registerOnTermination((Runnable) cluster::close);
    var unused = cluster.replaced().thenAccept(this::onReplaced);
  }

  private ClientHost hostOf(Codecs<?, ?, ?> main) {
    String type = NodeApplications.commandType(main).map(Class::getName).orElse("");
    return new RemoteHost(cluster, host.deadline(), List.of(NodeApplications.formatOf(main), type));
  }

  private <C, Q, R> RaftClient<C, Q, R> clientAt(ClientHost own, Codecs<C, Q, R> codecs) {
    return new RaftClient<>(
        own,
        cluster.newEngine(own.routes()),
        codecs,
        own instanceof ApplicationRoutes ? null : views);
  }

  private void onReplaced(String reason) {
    LOG.error(
        "all Raft clients of this process have stopped: {}. Restart the process{}",
        reason,
        settings.clusterId().isEmpty()
            ? ""
            : ", after changing raft-actors.remote.cluster-id if the cluster now has another id");
    if (settings.shutDownAtOtherCluster() && !Internals.isTerminating(system)) {
      var unused = CoordinatedShutdown.get(system).runAll(new OtherCluster(reason));
    }
  }

  /**
   * Returns the extension of an actor system. The first call begins to look for the cluster, and
   * does not wait for it.
   *
   * @param system configured under {@code raft-actors.remote}
   * @return always the same
   * @throws IllegalArgumentException naming the key, its value and the rule, if a setting is wrong;
   *     the actor system keeps running
   */
  public static RaftRemote get(ActorSystem<?> system) {
    return system.registerExtension(Id.INSTANCE);
  }

  /**
   * Returns the settings of {@code raft-remote.conf}.
   *
   * @return a fallback for the application's own configuration
   */
  public static Config defaults() {
    return ConfigFactory.parseResources(RaftRemote.class.getClassLoader(), "raft-remote.conf");
  }

  /**
   * Makes a client for the application that owns the cluster's key ranges. Make one and keep it,
   * because order is kept within a client. It uses the settings of {@code raft-actors.node.client}.
   *
   * <p>The client is refused if a named application has the same class of commands or, where the
   * codecs do not know that class, the same class of codec. Requests then throw an {@link
   * IllegalArgumentException}, streams fail with it, and a projection handles nothing. Requests
   * that were made before a node answered are rejected at their deadlines, with the cause {@code
   * wrong-application}. Use {@link #client(NamedApplication)} or {@link #mainClient} then.
   *
   * @param codecs those of the application that the nodes were started with
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a client that can be used at once; call {@link #partitions(Duration)} before naming a
   *     partition
   */
  public <C, Q, R> RaftClient<C, Q, R> client(Codecs<C, Q, R> codecs) {
    return clientAt(hostOf(codecs), codecs);
  }

  /**
   * Makes a client as {@link #client(Codecs)} does, even if a named application has such codecs.
   *
   * @param codecs those of the main application
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a client of the main application
   */
  public <C, Q, R> RaftClient<C, Q, R> mainClient(Codecs<C, Q, R> codecs) {
    return clientAt(host, codecs);
  }

  /**
   * Makes a client of a named application, with bounds of its own. Make one and keep it.
   *
   * @param named the application, of which only the name and the codecs are used
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a client; its requests wait for the creation of the application, up to their deadlines
   */
  public <C, Q, R> RaftClient<C, Q, R> client(NamedApplication<C, Q, R> named) {
    return clientAt(new ApplicationRoutes(host, named.name()), named.application().codecs());
  }

  /**
   * Returns the streams of applied commands.
   *
   * @param codecs those of the application that the nodes were started with
   * @param <C> commands
   * @return streams that wait for the cluster, and fail after the clients have stopped
   */
  public <C> RaftStreams<C> streams(Codecs<C, ?, ?> codecs) {
    return ApplicationRoutes.streams(hostOf(codecs), codecs.command(), Optional.empty());
  }

  /**
   * Returns streams as {@link #streams(Codecs)} does, even if a named application has such codecs.
   *
   * @param codecs those of the main application
   * @param <C> commands
   * @return the streams of the main application
   */
  public <C> RaftStreams<C> mainStreams(Codecs<C, ?, ?> codecs) {
    return ApplicationRoutes.streams(host, codecs.command(), Optional.empty());
  }

  /**
   * Returns the streams of the applied commands of a named application.
   *
   * @param named the application, whose partitions {@link #partitions(NamedApplication, Duration)}
   *     lists
   * @param <C> commands
   * @return streams that wait for the cluster, and fail after the clients have stopped
   */
  public <C> RaftStreams<C> streams(NamedApplication<C, ?, ?> named) {
    return ApplicationRoutes.streams(
        host, named.application().codecs().command(), Optional.of(named.name()));
  }

  /**
   * Lists the partitions with their ranges, names and generations. The list includes every change
   * that the cluster decided before this call, and the clients know these partitions afterwards. So
   * this call also waits until the cluster has been reached.
   *
   * @param within longest wait for the cluster's answer: more than zero; a day at most counts
   * @return the ranges by position, and then the partitions with names by id; fails with a {@link
   *     java.util.concurrent.TimeoutException} if no node answers or the system partition has no
   *     majority, and with an {@link IllegalStateException} after the clients have stopped
   */
  public CompletionStage<List<ClusterPartition>> partitions(Duration within) {
    return cluster.latest(RaftClient.checked(within)).thenApply(PartitionViews::all);
  }

  /**
   * Lists the partitions of a named application, as {@link #partitions(Duration)} does.
   *
   * @param named any named application
   * @param within longest wait for the cluster's answer
   * @return in the order of their indexes; empty until the cluster has created them
   */
  public CompletionStage<List<ClusterPartition>> partitions(
      NamedApplication<?, ?, ?> named, Duration within) {
    return cluster
        .latest(RaftClient.checked(within))
        .thenApply(map -> PartitionViews.all(map, named.name()));
  }

  /**
   * Lists the partitions as this process knows them now, without asking the cluster. While a node
   * answers, the list lags by about {@code raft-actors.remote.probe-interval}.
   *
   * @return in the order of {@link #partitions(Duration)}; empty until the cluster has been reached
   */
  public List<ClusterPartition> knownPartitions() {
    return cluster.routes().isStarted() ? PartitionViews.all(host.map()) : List.of();
  }

  /**
   * Returns the partition of a key, as this process knows the ranges now.
   *
   * @param key any text
   * @return empty until the cluster has been reached
   */
  public Optional<PartitionId> partitionFor(String key) {
    return cluster.routes().isStarted()
        ? Optional.of(host.map().partitions().at(host.keys().position(key)).id())
        : Optional.empty();
  }

  /**
   * Returns the id of the cluster that this process uses.
   *
   * @return empty until the cluster has been reached
   */
  public Optional<String> clusterId() {
    return cluster.routes().isStarted()
        ? Optional.of(cluster.routes().clusterId())
        : Optional.empty();
  }

  /**
   * Tells when another cluster has taken the place of this process's cluster, as after a restore or
   * a recovery. The new cluster may lack writes that this process has seen acknowledged, so the
   * clients do not go on with it: they reject all requests with the cause {@code other-cluster}.
   * With {@code raft-actors.remote.shut-down-at-other-cluster}, the actor system is also shut down,
   * for the reason {@link OtherCluster}.
   *
   * <p>The process stops its clients when a node answers whose cluster has replaced this cluster in
   * a recovery. It also does so when another cluster answers at a configured address, and no node
   * of this cluster has answered for five probes. After a restart, it uses the new cluster, unless
   * {@code raft-actors.remote.cluster-id} still names the old cluster. Unlike a node, it does not
   * accept the earlier ids of a recovered cluster.
   *
   * <p>A client of the replicated journal also stops if it was in the Pekko cluster of the nodes,
   * and they have formed a new Pekko cluster without it. Its requests wait while no node confirms
   * that they still share a Pekko cluster. Any other client only logs a warning.
   *
   * <p>Any client also stops if a quarantine of remoting separates it from most nodes, as after six
   * hours of silence. Nodes that have left its Pekko cluster, or were downed there, do not count.
   *
   * @return completes with a sentence that gives the reason; never fails
   */
  public CompletionStage<String> whenReplaced() {
    return cluster.replaced().thenApplyAsync(reason -> reason, OwnActors.ofClients(system));
  }
}
