package org.raftactors.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.RaftStreams;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.internal.client.views.ViewTable;
import org.raftactors.cluster.internal.client.views.Views;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.operations.moves.NodePlacement;
import org.raftactors.cluster.internal.operations.moves.ReportPolls;
import org.raftactors.cluster.internal.operations.purge.NodeBuild;
import org.raftactors.cluster.internal.operations.purge.NodePurge;
import org.raftactors.cluster.internal.operations.status.ClusterReports;
import org.raftactors.cluster.internal.operations.status.ReplicaStatuses;
import org.raftactors.cluster.internal.operations.status.SharedFailures;
import org.raftactors.cluster.internal.operations.status.StorageStatus;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeApplications;
import org.raftactors.cluster.internal.runtime.state.NodeRoutes;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.ReplicaFinder;
import org.raftactors.cluster.internal.runtime.state.ReplicaRefs;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;
import org.raftactors.cluster.internal.support.settings.HostCluster;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RemoteSettings;
import org.raftactors.cluster.internal.support.storage.DoubtfulSettings;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.StartProgress;
import org.raftactors.internal.actor.shared.Alarms;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.Versions;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.BackgroundWork;
import org.raftactors.persistence.rocksdb.ScrubReport;
import org.raftactors.state.RaftView;

/**
 * This process as a node of a cluster: it holds the replicas that the cluster's map gives to it. An
 * extension of the actor system, configured under {@code raft-actors.node}; {@code raft-node.conf}
 * or {@code raft-guest.conf} holds the settings of Pekko that it needs. The node also holds a
 * replica of the system partition, p0, which keeps that map; {@link #partitions()} leaves it out.
 *
 * <p><b>Life.</b> {@link #start} opens the store, and creates the cluster if all initial nodes are
 * there and none has data, or joins one that exists, if {@code raft-actors.node.join} says so. A
 * node that has data starts its replicas once a majority of the nodes has said how far it knows the
 * node's data to have been. A node that lost its data, or has the data of another node or cluster,
 * is refused: the start fails with the reason and what to do. {@link #cluster()} lets nodes go.
 *
 * <p><b>An end that nobody asked for.</b> Pekko's coordinated shutdown runs by itself in these
 * cases, and the process ends with an exit code that tells its supervisor what to do:
 *
 * <ul>
 *   <li>78, see to the cause first: a setting or the data is wrong. The reason is {@link
 *       NotStarted} or, if it is found out only later that the node has to be refused, {@link
 *       Refused}.
 *   <li>75, start it again as it is. The cause of a failed start may pass, such as a store that
 *       another process still has open; the reason is {@link NotStarted}. Or this node was downed,
 *       by a split brain resolver, if the application has switched one on, or by an operator; the
 *       reason is {@link CoordinatedShutdown#clusterDowningReason()}. Or its Pekko cluster is not
 *       that of most other nodes; the reason is {@link OtherCluster}. The next run has all data,
 *       catches up and takes part.
 * </ul>
 *
 * After a crash, too, a node can start again. See also {@code terminate-when-refused}.
 *
 * <p>{@link #stop}, which Pekko's coordinated shutdown (SIGTERM) includes, hands over leadership in
 * its first phase, and stops the replicas in before-cluster-shutdown (a guest:
 * cluster-exiting-done), so that servers can finish their requests. A stopped node does not start
 * again in the same actor system. A program that runs the coordinated shutdown from a hook of its
 * own adds that hook with {@link CoordinatedShutdown#addJvmShutdownHook}: remoting has a hook too,
 * which waits for hooks added like this, and cuts all connections under any other.
 */
public final class RaftNode implements Extension {

  /** Reason of a shutdown: the node's data is not what its cluster knows it by. */
  public static final class Refused implements CoordinatedShutdown.Reason {
    private final String text;

    Refused(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return "the node was refused: " + text;
    }
  }

  /**
   * Reason of a shutdown: the node is in another Pekko cluster than most other nodes. Its next run
   * joins that one. Rare: it takes two nodes that form a cluster at the same time.
   */
  public static final class OtherCluster implements CoordinatedShutdown.Reason {
    private final NodeId leader;

    OtherCluster(NodeId leader) {
      this.leader = leader;
    }

    @Override
    public String toString() {
      return "this node is in another Pekko cluster than node " + leader;
    }
  }

  /** The reason of a shutdown because the node could not start. */
  public static final class NotStarted implements CoordinatedShutdown.Reason {
    private final String text;

    /** True if the next start may succeed without a change. */
    final boolean passing;

    NotStarted(String text, boolean passing) {
      this.text = text;
      this.passing = passing;
    }

    /** {@return true if the next start may succeed without a change} */
    public boolean mayPass() {
      return passing;
    }

    @Override
    public String toString() {
      return "the node cannot start: " + text;
    }
  }

  private static final class Id extends ExtensionId<RaftNode> {
    private static final Id INSTANCE = new Id();

    @Override
    public RaftNode createExtension(ActorSystem<?> system) {
      RemoteSettings.requireNode(
          system.settings().config()); // not a reason to end the actor system
      try {
        return new RaftNode(system);
      } catch (RuntimeException e) {
        String reason = e.getMessage() == null ? e.toString() : e.getMessage();
        RefusedStart.shutDown(system, reason, false);
        throw e;
      }
    }
  }

  private final ActorSystem<?> system;
  private final NodeSettings settings;
  private final Addresses addresses;
  private final NodeState state;
  private final NodeLifecycle lifecycle;
  private final NodeClients clients;
  private final LocalReplicas local;
  private final RaftLeaders leaders;
  private final RaftCluster cluster;
  private final AtomicInteger unopenedServers = new AtomicInteger();

  private RaftNode(ActorSystem<?> system) {
    RefusedStart.nodeIsMade();
    Versions.require(system);
    this.system = system;
    Config config = system.settings().config();
    Config bound = HostCluster.withChosenPort(config, system.address().getPort());
    this.settings = ProcessEnvironment.of(system).call(() -> NodeSettings.read(bound));
    PartitionSettings partitionSettings = StorageSettings.partitionSettings(config);
    BackgroundWork.forgetPairsAfter(config); // A wrong value must stop the node, not each replica.
    BackgroundWork.forbidsCalls(config);
    this.addresses = new Addresses(system, settings.roster());
    this.state = new NodeState(settings, ProcessEnvironment.of(system));
    state.doubtfulSettings().addAll(DoubtfulSettings.warn(config, ProcessEnvironment.of(system)));
    NodePlacement placement = new NodePlacement(settings, state, ProcessEnvironment.of(system));
    ReportPolls polls = new ReportPolls(system, state, addresses, placement);
    NodeRoutes routes =
        new NodeRoutes(settings.self(), state, new ReplicaRefs(settings.self(), addresses, state));
    this.lifecycle =
        new NodeLifecycle(system, settings, partitionSettings, addresses, state, routes, polls);
    var shared = new SharedFailures(system, state, addresses);
    this.local =
        new LocalReplicas(
            system, settings, state, placement, lifecycle, shared, new AtomicReference<>());
    ReplicaFinder replicas = new ReplicaFinder(state, routes, lifecycle::changes);
    NodeHost host = new NodeHost(state, routes.forClients(), replicas, settings, config);
    this.clients = new NodeClients(system, settings, host, lifecycle);
    Duration longestDrain = settings.reshape().waitForReaders();
    this.leaders =
        new RaftLeaders(
            system, partitionSettings, longestDrain, state, replicas, lifecycle.transfers());
    this.cluster =
        new RaftCluster(
            ProcessEnvironment.of(system),
            state,
            addresses,
            placement,
            new ClusterReports(system, state, addresses),
            lifecycle::changes,
            new ClusterPartitions(system, settings, state, routes, polls, lifecycle::changes),
            clients.post(state));
    Monitor.get(system)
        .nameNodes(
            id().value(), (partition, replica) -> nodeOf(partition, replica).map(NodeId::value));
  }

  /**
   * The node of an actor system.
   *
   * @param system configured under {@code raft-actors.node}
   * @return the node, not started by this
   * @throws IllegalArgumentException naming the key, its value and the rule, if a setting is wrong;
   *     the actor system is shut down then, unless it has neither a node id nor initial nodes; such
   *     a process uses {@link RaftRemote}
   * @throws IllegalStateException if the versions of Pekko, Scala or Jackson are not supported; the
   *     actor system is shut down as for a wrong setting
   */
  public static RaftNode get(ActorSystem<?> system) {
    return system.registerExtension(Id.INSTANCE);
  }

  /**
   * The settings of Pekko that a node needs: {@code raft-node.conf}.
   *
   * @return to be put behind the application's own configuration, before {@code reference.conf}
   */
  public static Config defaults() {
    return ConfigFactory.parseResources(RaftNode.class.getClassLoader(), "raft-node.conf");
  }

  /**
   * Starts the node. Call it once. It succeeds even if the factory throws: see {@link #health}.
   *
   * <p>A later start takes up to 6 s longer if another node is down. A replica whose write waits
   * meanwhile may restart, and log that its journal has not answered. In rare cases, a majority of
   * the nodes is not enough:
   *
   * <ul>
   *   <li>A node that has crashed during a move may wait for the node that the voter came from.
   *   <li>A node that was away for {@code repair-after} may have lost its copy of the cluster map,
   *       and waits for the leader of the system partition. This concerns nodes that have joined
   *       later, and all nodes of a recovered or restored cluster. Its earlier replicas run as soon
   *       as another node has given it the map.
   *   <li>A node that stopped seconds after a change of the map starts with the earlier map. If the
   *       system partition has no leader, it fetches the later map after about 10 s, but creates no
   *       new replica until there is one.
   *   <li>A replica that may have lost its last write in a power cut votes only once it has seen
   *       the logs of all other voters. That is normally not needed if its leader has kept running,
   *       unless an election or a move of that leader's replica was under way.
   * </ul>
   *
   * @param application state machine and codecs, the same on every node
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return completes when the node belongs to its cluster and its replicas were started, which for
   *     a new cluster takes until all initial nodes are there, and later until a majority is; fails
   *     with {@link NodeStartException}, the actor system is shut down then
   */
  public <C, Q, R> CompletionStage<Started> start(RaftApplication<C, Q, R> application) {
    return start(application, List.of());
  }

  /**
   * Starts the node with further applications. To be called once. The start does not wait until the
   * cluster has created their partitions, but their requests do, up to their deadlines.
   *
   * @param application the main application, which owns the cluster's key ranges
   * @param named at most 100 further applications, the same on every node
   * @return as {@link #start(RaftApplication)}
   * @throws IllegalArgumentException if there are too many, two have the same name, or the
   *     application does not record
   */
  public CompletionStage<Started> start(
      RaftApplication<?, ?, ?> application, List<? extends NamedApplication<?, ?, ?>> named) {
    return start(application, named, List.of());
  }

  /**
   * Starts the node with views of the main application's rows. To be called once. The start does
   * not wait until they are built.
   *
   * @param application the main application, which must record
   * @param views at most 20 views, which {@link RaftClient#find} then searches
   * @return as {@link #start(RaftApplication)}
   * @throws IllegalArgumentException if there are too many, or two have the same name
   */
  public CompletionStage<Started> start(
      RaftApplication<?, ?, ?> application, RaftView<?>... views) {
    return start(application, List.of(), List.of(views));
  }

  /**
   * Starts the node with further applications and with views. To be called once.
   *
   * @param application the main application
   * @param named as for {@link #start(RaftApplication, List)}
   * @param views as for {@link #start(RaftApplication, RaftView...)}
   * @return as {@link #start(RaftApplication)}
   */
  public CompletionStage<Started> start(
      RaftApplication<?, ?, ?> application,
      List<? extends NamedApplication<?, ?, ?>> named,
      List<? extends RaftView<?>> views) {
    List<RaftView<?>> declared = List.copyOf(views);
    var all =
        new NodeApplications(application, named, declared, () -> ViewTable.application(system));
    CompletionStage<Started> started = lifecycle.start(all, this::health);
    if (!declared.isEmpty()) {
      var unused = started.thenRun(() -> lifecycle.keep(views(), declared));
    }
    return started;
  }

  /** {@return the views of the cluster, for the routes of operators} */
  @InternalApi
  public Views views() {
    return clients.views().get();
  }

  /**
   * Runs a server of the application, such as an HTTP server, while this node can serve. Callers
   * that use any open port then do not reach a node that is still starting or has already stopped.
   *
   * <p>The node calls {@code opener} when it is {@link #ready} for the first time. It closes the
   * result after it has handed over its leaderships, and before its clients and replicas stop. So
   * {@code close} should stop listening, and then wait for the requests in progress. The node waits
   * for that during the phases service-unbind and service-requests-done of Pekko's coordinated
   * shutdown, which take at most ten seconds by default. {@link #stop} waits for ten seconds. Both
   * calls run on a thread of their own, and may block.
   *
   * <p>The server stays open if a partition later loses its leader or its majority, because the
   * other partitions still serve. For the same reason, it opens at the latest a minute after {@link
   * #start} has completed. If {@code opener} throws, the actor system is shut down, unless {@code
   * terminate-when-refused} is off. The exit code is 75 if a {@link java.net.BindException} is
   * among the causes, as when the port is in use, and otherwise 78.
   *
   * @param opener binds the port, and returns what closes the server
   * @return completes when the server is open; fails with {@link NodeStartException} if {@code
   *     opener} throws, or the node stops first
   */
  public CompletionStage<Done> serve(Callable<? extends AutoCloseable> opener) {
    var opened = lifecycle.serve(new ApplicationServer(system, opener, this::health));
    unopenedServers.incrementAndGet();
    var unused = opened.thenRun(unopenedServers::decrementAndGet);
    return opened;
  }

  /**
   * Hands over leadership of all partitions, within {@code raft-actors.node.hand-over-timeout},
   * then stops them. May be called in any state and more than once.
   *
   * <p>A replica cannot stop while its state machine hangs in a call. The stage then fails after
   * about 30 s, and the node's clients are closed. That replica keeps its state machine and its
   * files until the call returns. You can terminate the actor system meanwhile, or call this method
   * again to wait longer.
   *
   * <p>A recorded command is aborted. If your code does not return, the node goes on without
   * closing that state machine, after a second for a recorded command, and otherwise after at most
   * {@code apply-stall-timeout}. The state store then waits another 10 s. The thread remains, so
   * end the process with a signal or {@code System.exit}.
   *
   * @return completes when everything has stopped; fails with a {@link
   *     java.util.concurrent.TimeoutException} that names the partitions which have not
   */
  public CompletionStage<Done> stop() {
    return lifecycle.stop();
  }

  /**
   * A client on this node. Make one and keep it: order is kept within a client.
   *
   * <p>A proposal throws an {@link IllegalArgumentException} if the application that the node was
   * started with cannot read the command. That check covers the first command of each class, and
   * cannot tell two applications apart whose codecs read each other's commands. Requests also
   * throw, and streams fail, if the node recognizes the application or the class of its commands as
   * those of a named application. Both checks begin when the node is started, and the second check
   * does not cover projections.
   *
   * @param application the one that the node was started with
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a client; what it is asked before the node has started waits, up to its deadline
   */
  public <C, Q, R> RaftClient<C, Q, R> client(RaftApplication<C, Q, R> application) {
    return clients.of(application);
  }

  /**
   * A client of a named application, with bounds of its own. Make one and keep it.
   *
   * @param named the application, which this node need not run itself
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a client; its requests wait for the creation of the application, up to their deadlines
   */
  public <C, Q, R> RaftClient<C, Q, R> client(NamedApplication<C, Q, R> named) {
    return clients.of(named);
  }

  /**
   * Streams of applied commands, also of partitions without a replica on this node.
   *
   * @param application the one that the node was started with
   * @param <C> commands
   * @return streams that wait for the start of the node, and fail after its stop
   */
  public <C> RaftStreams<C> streams(RaftApplication<C, ?, ?> application) {
    return clients.streams(application, Optional.empty());
  }

  /**
   * Streams of the applied commands of a named application.
   *
   * @param named the application, whose partitions {@link ClusterPartitions#list(NamedApplication)}
   *     lists
   * @param <C> commands
   * @return streams that wait for the start of the node, and fail after its stop
   */
  public <C> RaftStreams<C> streams(NamedApplication<C, ?, ?> named) {
    return clients.streams(named.application(), Optional.of(named.name()));
  }

  /** {@return the leaders of the partitions: to wait for them, and to run work beside them} */
  public RaftLeaders leaders() {
    return leaders;
  }

  /**
   * The nodes and partitions of the cluster, and requests to change them.
   *
   * @return works from the start of this node on
   */
  public RaftCluster cluster() {
    return cluster;
  }

  /**
   * The id of this node.
   *
   * @return as configured
   */
  public NodeId id() {
    return settings.self();
  }

  /**
   * The partitions that keys are spread over now. Until the node is {@link #ready} the list may be
   * old, unlike {@link ClusterPartitions#latest}.
   *
   * @return their ids, ascending from 1; splits add ids, and merges leave gaps
   */
  public List<PartitionId> partitionIds() {
    return state.keyedPartitions();
  }

  /** The present map of the cluster. */
  ClusterMap map() {
    return state.map();
  }

  /**
   * The partition of a key, by the hash of the key. Splits and merges change it.
   *
   * @param key any text
   * @return one of {@link #partitionIds()}
   */
  public PartitionId partitionFor(String key) {
    return state.partitionOf(key).id();
  }

  /**
   * The node that holds a replica.
   *
   * @param partition the partition
   * @param replica one of its replicas
   * @return the node; empty if there is no such partition or replica
   */
  public Optional<NodeId> nodeOf(PartitionId partition, ReplicaId replica) {
    MappedPartition found = map().partition(partition);
    return Optional.ofNullable(found == null ? null : found.replica(replica))
        .map(MappedReplica::node);
  }

  /**
   * The replica on this node.
   *
   * @param partition which partition's
   * @return its actor; empty if there is none here, or the replicas do not run
   */
  public Optional<ActorRef<RaftPartition.Command>> partition(PartitionId partition) {
    return Optional.ofNullable(state.partitions().get(partition));
  }

  /**
   * Tells how the replicas on this node are.
   *
   * @return in the order of their ids, empty if they do not run; fails with a {@link
   *     java.util.concurrent.TimeoutException} if one does not answer within {@code
   *     raft-actors.node.describe-timeout}
   */
  public CompletionStage<List<PartitionStatus>> partitions() {
    return ReplicaStatuses.of(system, state, settings.describeTimeout());
  }

  /**
   * Has the replica on this node take a snapshot of what it has applied, now. The other replicas
   * are not concerned.
   *
   * @param partition which partition's
   * @param within longest wait for the answer
   * @return the answer; fails with a {@link java.util.concurrent.TimeoutException} if there is none
   *     in time, and then one may be taken all the same
   */
  public CompletionStage<SnapshotResult> takeSnapshot(PartitionId partition, Duration within) {
    return local.takeSnapshot(partition, within);
  }

  /**
   * A backup of the whole cluster: a snapshot of each partition, which includes everything that was
   * acknowledged before the reading of the stream began. It shows all partitions as of one instant,
   * for which the nodes hold back their acknowledgements for one round trip. The replicas of this
   * node take the snapshots; where it has none, another node lends one, which needs room on the
   * disk of this one meanwhile.
   *
   * <p>The backup is made while the stream is read; no more than a buffer of it is in memory. Write
   * it to a file with {@link org.raftactors.internal.commands.backup.BackupFile#write}, here or at
   * the other end of a connection, which checks it; {@link Restore} makes a new cluster begin with
   * it.
   *
   * <p>A backup contains neither settings nor node ids. It also does not contain the application's
   * own persistent actors that use the node's store. To save those, copy the directory of a stopped
   * node.
   *
   * <p>A backup does not delay splits or merges, and contains every key exactly once. It waits for
   * those that are open. It fails if the format level rises before its instant, and at once if no
   * replica of a partition has the disk space for a snapshot. It gives up on a replica whose state
   * machine has failed, or whose snapshot makes no progress for six times {@code
   * apply-stall-timeout}, but at least a minute.
   *
   * @param within longest time for writing the snapshot of one partition; one that is refused, for
   *     want of a majority, is asked for again for a minute at most
   * @return blocks its reader; to be closed
   * @throws IllegalStateException if the node has not started yet
   */
  public InputStream backup(Duration within) {
    return lifecycle.backups().begin(within);
  }

  /**
   * Tells how the Pekko cluster sees the nodes of this one: advice.
   *
   * @return in the order of their ids
   */
  public List<NodeStatus> nodes() {
    return new PekkoCluster(NodeEnvironment.membership(system))
        .nodes(addresses.nodes(map()), addresses::of);
  }

  /**
   * Tells what is known about the data on this node. Reads nothing.
   *
   * @return empty before the node has begun to start
   */
  @InternalApi
  public Optional<StorageStatus> storage() {
    return Optional.ofNullable(lifecycle.store()).map(StorageStatus::of);
  }

  /**
   * Reads all logs that are stored on this node, beside its other work and at most {@code
   * scrub-bytes-per-second}, and looks for damage, as the node does by itself after it was killed.
   * A replica whose data is damaged stops for good; how far it is, {@link #storage} tells.
   *
   * @return the findings; fails if the node has not begun to start, or stops meanwhile
   */
  public CompletionStage<ScrubReport> scrub() {
    return local.scrub();
  }

  /**
   * Begins to remove deleted values from the files of this node, for the route of operators.
   *
   * @param grace the time that followers and readers get before the logs are cut
   * @return the running purge
   * @throws IllegalStateException if the node does not run, or an earlier purge has not ended
   */
  @InternalApi
  public NodePurge purge(Duration grace) {
    return local.purge(grace, () -> views().catchUpOrClear());
  }

  /** {@return which applications of this running node record, for the route of operators} */
  @InternalApi
  public NodeBuild build() {
    return local.build();
  }

  /**
   * Tells whether the node runs.
   *
   * @return false once it has stopped or was refused; never fails
   */
  public CompletionStage<Boolean> live() {
    return health().thenApply(NodeHealth::live);
  }

  /**
   * Tells whether the node can serve: every replica on it knows a leader, and has applied the
   * commit index of the first leader that it heard after its start. Replicas that start when they
   * are needed count once they have caught up, or failed. The map must have been replayed. A
   * failure of a named application leaves the node ready. So does a partition in which no majority
   * serves because state machines have thrown, hang or cannot read a command.
   *
   * <p>If the cluster has ever changed its partitions, a starting node is not ready until it has
   * rebuilt the cluster map from the log of the system partition. If that partition has no leader,
   * the node becomes ready with the map that it has stored, which may lack the latest changes. A
   * node with deferred replicas is not ready if one of its partitions lacks a majority because too
   * many voters are on silent nodes.
   *
   * @return false also while it is not known; never fails
   */
  public CompletionStage<Boolean> ready() {
    return health().thenApply(NodeHealth::ready);
  }

  /**
   * Tells how far the replicas are that are starting. They start a few at a time, {@code
   * raft-actors.starts}.
   *
   * @return of those that start now, or of the last that did
   */
  @InternalApi
  public StartProgress starts() {
    return StartProgress.of(system);
  }

  /**
   * Counts what should never happen, since the actor system started; for metrics.
   *
   * @return all zeros, or something wants a person
   */
  @InternalApi
  public Alarms alarms() {
    return Alarms.of(system);
  }

  /**
   * Tells how the node is, with reasons.
   *
   * @return never fails
   */
  public CompletionStage<NodeHealth> health() {
    return local.health(false);
  }

  /**
   * Tells whether a load balancer should send requests to this node. Unlike in {@link #health}, a
   * partition that has no leader on any node does not count, so that callers still reach the other
   * partitions. It does count while this node hears no majority of the nodes that hold voters,
   * misses such a node that others hear, or has a server of {@link #serve} that is not open yet.
   *
   * @return never fails
   */
  public CompletionStage<NodeHealth> healthIgnoringLeaderless() {
    return local.health(unopenedServers.get() == 0);
  }
}
