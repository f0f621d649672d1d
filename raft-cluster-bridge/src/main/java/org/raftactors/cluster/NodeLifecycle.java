package org.raftactors.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.routing.BatchReplies;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.client.views.Views;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.node.LastWrites;
import org.raftactors.cluster.internal.node.NodeSetup;
import org.raftactors.cluster.internal.node.OperatorServer;
import org.raftactors.cluster.internal.node.Preconditions;
import org.raftactors.cluster.internal.node.RemotingGate;
import org.raftactors.cluster.internal.node.UpgradeWait;
import org.raftactors.cluster.internal.operations.archive.ArchiveAgent;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.internal.operations.archive.Surroundings;
import org.raftactors.cluster.internal.operations.backup.NodeBackups;
import org.raftactors.cluster.internal.operations.backup.NodeRestoration;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.operations.backup.ScheduledBackups;
import org.raftactors.cluster.internal.operations.balance.LeaderBalancing;
import org.raftactors.cluster.internal.operations.balance.TransferRequest;
import org.raftactors.cluster.internal.operations.calls.NodeCalls;
import org.raftactors.cluster.internal.operations.moves.MoveController;
import org.raftactors.cluster.internal.operations.moves.ReportPolls;
import org.raftactors.cluster.internal.operations.reshape.Reshaping;
import org.raftactors.cluster.internal.operations.status.FactsActor;
import org.raftactors.cluster.internal.operations.status.HoldReport;
import org.raftactors.cluster.internal.runtime.hosting.EndedReplicas;
import org.raftactors.cluster.internal.runtime.hosting.HandOver;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartition;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.CertifiedNodes;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeApplications;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeRefusal;
import org.raftactors.cluster.internal.runtime.state.NodeRoutes;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.environment.NodeStores;
import org.raftactors.cluster.internal.support.formation.Membership;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;
import org.raftactors.cluster.internal.support.settings.HostCluster;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.storage.EmptyStart;
import org.raftactors.cluster.internal.support.storage.MissedEnd;
import org.raftactors.cluster.internal.support.storage.PassingFailure;
import org.raftactors.cluster.internal.support.storage.RocksDbLogStore;
import org.raftactors.cluster.internal.support.storage.RoomWait;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.cluster.internal.support.storage.StoreOpening;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.state.RaftView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Start and stop of a node: new, starting, running, stopped, in this order and each at most once. A
 * stop may come at any time; a start that it overtakes fails.
 */
final class NodeLifecycle {

  private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

  /** Between two attempts to open a store that has no room, or is still being closed. */
  private static final Duration OPENING_PAUSE = Duration.ofSeconds(1);

  /** The longest time for a last restore point and the hand-over after it. */
  private static final Duration LAST_STEPS = Duration.ofSeconds(10);

  /** The longest time for which {@link #stop} waits until the application's servers have closed. */
  private static final Duration LAST_REQUESTS = Duration.ofSeconds(10);

  private static final String PHASES = "pekko.coordinated-shutdown.phases.";

  /** The phase that raft-persistence.conf adds after all phases of the application. */
  private static final String LAST_PHASE = "raft-stop";

  /** The actors that answer other nodes, and do not stop with the node's own actor. */
  private static final List<String> SERVICES =
      List.of("raft-balance", "raft-log-archive", "raft-sealed-snapshots", "raft-snapshots");

  private final ActorSystem<?> system;
  private final ProcessEnvironment process;

  private final NodeSettings settings;
  private volatile PartitionSettings partitionSettings;
  private final Addresses addresses;
  private final NodeState state;
  private final Routes routes;
  private final ReportPolls polls;
  private final MissedEnd missedEnd;
  private final NodeBackups backups;
  private final ArchiveSettings archive;
  private final LeaderBalancing balancing;
  private final UpgradeWait upgrade;
  private final AtomicBoolean startCalled = new AtomicBoolean();
  private final Set<ClientEngine> clients;
  private final List<Supplier<CompletableFuture<Done>>> servers = new CopyOnWriteArrayList<>();
  private volatile @Nullable NodeApplications applications;
  private volatile @Nullable MapChanges changes;
  private volatile @Nullable RocksDbStore store;
  private volatile @Nullable RocksDbLogStore logStore;
  private @Nullable ActorRef<NodeCommand> actor;
  private @Nullable CompletionStage<Done> handOver;
  private volatile @Nullable Restoration restoration;
  private boolean stopping;

  NodeLifecycle(
      ActorSystem<?> system,
      NodeSettings settings,
      PartitionSettings partitionSettings,
      Addresses addresses,
      NodeState state,
      Routes routes,
      ReportPolls polls) {
    this.polls = polls;
    this.routes = routes;
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.clients = process.newWeakSet();
    this.settings = settings;
    this.partitionSettings = partitionSettings;
    this.addresses = addresses;
    this.state = state;
    var unused = state.started().thenAccept(Monitor.get(system)::nameCluster);
    this.backups =
        new NodeBackups(system, settings, this::partitionSettings, addresses, state, this::changes);
    this.archive = ArchiveSettings.read(system.settings().config());
    this.balancing = new LeaderBalancing(process, BalanceSettings.read(system.settings().config()));
    this.upgrade = new UpgradeWait(system, settings, addresses, state);
    this.missedEnd =
        new MissedEnd(
            state::persistenceIds, task -> SnapshotLimits.get(system).blocking().execute(task));
    new NodeCalls(system, state, this::changes).install();
    HoldReport.install(system, state);
    CertifiedNodes.install(system, addresses, state);
    RemotingGate.install(system, settings.formCluster());
  }

  TransferRequest.Means transfers() {
    return new TransferRequest.Means(
        system, state, routes, this::changes, node -> balancing.inquire(system, addresses, node));
  }

  CompletionStage<Started> start(
      NodeApplications applications, Supplier<CompletionStage<NodeHealth>> health) {
    if (!startCalled.compareAndSet(false, true)) {
      return CompletableFuture.failedStage(new NodeStartException(startedBefore()));
    }
    this.applications = applications;
    state.presence().announcements().heard(settings.self(), applications.counts());
    state.presence().announcements().ownTypes(applications.namedTypes());
    registerShutdown();
    RaftPartition.refuseUndelivered(system, partitionSettings);
    // Made here, since clients may be made later, even while the system stops.
    BatchReplies.get(system).tellRefusalsTo(state.lag()::refused);
    NodeRoutes.watch(
        state, OwnActors.executor(system), () -> clients().forEach(ClientEngine::mapChanged));
    FactsActor.start(
        system,
        state,
        addresses,
        this::store,
        polls.placement()::facts,
        health,
        settings.placement().reportInterval());
    // Not on a dispatcher that the application blocks, too: its threads may all wait for this node.
    return CompletableFuture.completedFuture(system)
        .thenAccept(RaftPartition::checkSharedSettings)
        .thenRun(this::refuseDuringShutdown)
        .thenCompose(
            checked ->
                CompletableFuture.supplyAsync(
                    this::openStore, SnapshotLimits.get(system).blocking()))
        .thenCompose(opened -> run(opened, applications))
        .handle(
            (clusterId, failure) -> {
              if (failure != null) {
                throw notStarted(failure);
              }
              return new Started(settings.self(), clusterId, state.keyedPartitions());
            });
  }

  private String startedBefore() {
    Config config = system.settings().config();
    String mode = "raft-actors.persistence.replicated.mode";
    boolean isOfJournal =
        config.hasPath(PHASES + LAST_PHASE)
            && config.hasPath(mode)
            && config.getString(mode).equals("alone");
    String remedy =
        isOfJournal
            ? "With %s = alone, the replicated journal starts the node. To run your own application on the same nodes, set that mode to beside, and pass RaftPersistence.application(system) to start as a named application. A cluster keeps its mode, so an existing journal must be imported into a new cluster"
                .formatted(mode)
            : "To run several applications, pass them all to one call of start(application,"
                + " List.of(NamedApplication.of(name, partitions, other)))";
    return "node %s has been started before. %s".formatted(settings.self(), remedy);
  }

  /** A shutdown may stop the node sooner than these steps, and then end the process. */
  CompletionStage<Done> stop() {
    return handOver()
        .thenCompose(done -> closeServers())
        .thenCompose(
            done -> {
              var finished = Stages.plain(finishStop(LAST_STEPS, Duration.ZERO));
              var stopped = finished.applyToEither(state.stopped(), any -> done);
              return Stops.bounded(process, stopped, this::unstopped)
                  .exceptionallyCompose(this::withoutClients);
            })
        .thenApply(this::stopServices);
  }

  /** The actor system may go on. The actor of the facts stays, so that explain names the stop. */
  private Done stopServices(Done stopped) {
    for (String name : SERVICES) {
      system.classicSystem().actorSelection("/system/" + name).tell(PoisonPill.getInstance(), null);
    }
    return stopped;
  }

  private String unstopped() {
    List<PartitionId> left =
        Monitor.get(system).replicas().stream().map(each -> each.status().partition()).toList();
    return "node %s, with its replicas of the partitions %s,".formatted(settings.self(), left);
  }

  /** The callers of a node whose stop has failed get their answers all the same. */
  private CompletionStage<Done> withoutClients(Throwable failure) {
    closeClients();
    return CompletableFuture.failedStage(failure);
  }

  CompletionStage<Done> serve(ApplicationServer server) {
    servers.add(server::close);
    CompletionStage<Done> end =
        hasBegunToStop() ? CompletableFuture.completedStage(Done.getInstance()) : state.stopped();
    var unused = end.thenCompose(done -> server.close());
    return server.openWhenReady(state.started());
  }

  /** Runs views from the node's start until its servers close, so that they can be handed over. */
  void keep(Views views, List<? extends RaftView<?>> declared) {
    var stop = new CompletableFuture<Done>();
    String node = settings.self().value();
    var all = declared.stream().map(view -> views.keep(view, node, stop)).toList();
    var ended = CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    Supplier<CompletableFuture<Done>> close =
        () -> {
          stop.complete(Done.getInstance());
          var done = ended.handle((any, failure) -> Done.getInstance());
          return process.completeOnTimeout(done, Done.getInstance(), Duration.ofSeconds(1));
        };
    servers.add(close);
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseServiceUnbind(), "raft-views", close::get);
    var unused = state.stopped().whenComplete((done, e) -> stop.complete(Done.getInstance()));
  }

  private synchronized boolean hasBegunToStop() {
    return handOver != null;
  }

  private CompletionStage<Done> closeServers() {
    var closing = servers.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new);
    var closed = CompletableFuture.allOf(closing).thenApply(all -> Done.getInstance());
    return closed.isDone()
        ? closed
        : process.completeOnTimeout(closed, Done.getInstance(), LAST_REQUESTS);
  }

  /** Closes a client when the node stops, at once if it has. */
  void closeWithNode(ClientEngine client) {
    clients.add(client);
    if (state.stopped().isDone()) {
      client.close();
    }
  }

  private RocksDbStore openStore() {
    Preconditions.check(system, settings);
    ScheduledBackups.planIfSet(system, state, backups);
    OperatorServer.startIfSet(system, null, state.stopped()); // before anything that may wait
    NodeStores stores = NodeEnvironment.of(system).stores();
    String path = StorageSettings.storePath(system.settings().config());
    Path directory = process.path(StorageSettings.storeDirectory(system.settings().config()));
    EmptyStart.check(settings, directory);
    upgrade.await(directory, this::isStopping);
    // Before there is a store: a node that is refused for its backup leaves the directory empty.
    restoration =
        NodeRestoration.find(
            system,
            settings,
            this::partitionSettings,
            directory,
            () -> isStopping() || state.stopped().isDone());
    store = stores.store(system, path); // also one that does not open has something to say
    RocksDbStore opened =
        new StoreOpening<>(
                process,
                () -> stores.open(system, path),
                this::isStopping,
                OPENING_PAUSE.toMillis(),
                StorageSettings.closeTimeout(system.settings().config()))
            .await();

    partitionSettings =
        new RoomWait(process, this::isStopping, state::waitFor)
            .retry(
                "to create the directory of its snapshots",
                () ->
                    StorageSettings.settled(
                        system.settings().config(), opened.directory(), initialReplica()));
    return opened;
  }

  /**
   * The id of all replicas that an initial node begins with: their snapshots are found by it. A
   * node that joins later has none.
   */
  private long initialReplica() {
    MappedReplica mine = state.map().partitions().at(0).replicaOn(settings.self());
    return mine == null ? 0 : mine.id().value();
  }

  /** The settings of the replicas; from the opening of the store on, with their real places. */
  PartitionSettings partitionSettings() {
    return partitionSettings;
  }

  /** An actor system can also terminate without the coordinated shutdown that stops the node. */
  private synchronized boolean isStopping() {
    return stopping || Internals.isTerminating(system);
  }

  /** The applications that the node was started with; null before that. */
  @Nullable NodeApplications applications() {
    return applications;
  }

  /** Backups made on this node. */
  NodeBackups backups() {
    return backups;
  }

  /** Services of the store to a replica; it is open by the time that replicas start. */
  RocksDbLogStore logStore() {
    RocksDbLogStore known = logStore;
    if (known == null) {
      known =
          new RocksDbLogStore(
              system,
              state::lost,
              () -> !state.wasCreated(),
              missedEnd,
              state.standstill()::isRuledOut);
      logStore = known;
    }
    return known;
  }

  /** The store of this node, null before it was to be opened. */
  @Nullable RocksDbStore store() {
    return store;
  }

  /** Changes to the cluster's map; fails before the node has been started. */
  Optional<MapChanges> changes() {
    return Optional.ofNullable(changes);
  }

  private MapChanges newChanges() {
    ClientEngine engine =
        new ClientEngine(
            system, settings.client(), routes, partitionSettings.core().maxEntryBytes());
    closeWithNode(engine);
    return new MapChanges(state, engine, system);
  }

  private <C, Q, R> Behavior<RaftPartition.Command> replica(
      RaftApplication<C, Q, R> application, ReplicaSpec spec, ReplicaLookup lookup) {
    return RaftPartition.create(
        partitionSettings, spec, application.codecs(), application.factory(), logStore(), lookup);
  }

  private CompletionStage<String> run(RocksDbStore opened, NodeApplications applications) {
    MapChanges made = newChanges();
    changes = made;
    backups.cutBy(
        ArchiveAgent.start(
            new Surroundings(
                system, archive, state, addresses, made, backups.own(), backups::fetcher)));
    NodeSetup setup =
        new NodeSetup(
            settings,
            opened,
            partitionSettings.journalPluginId(),
            partitionSettings.snapshotPluginId(),
            addresses,
            (name, spec, lookup) -> replica(applications.get(name), spec, lookup),
            (spec, lookup, follower) ->
                SystemPartition.replica(
                    partitionSettings, spec, logStore().forSystemPartition(), lookup, follower),
            new EndedReplicas(
                system,
                partitionSettings,
                logStore(),
                partition -> applications.factoryOf(state.map(), partition),
                settings.self(),
                opened.directory()),
            new Reshaping(
                system,
                settings,
                partitionSettings,
                opened.storeId().toString(),
                state,
                addresses,
                made,
                polls.placement()::planWaits),
            made,
            Objects.requireNonNull(restoration),
            state,
            leader -> shutDown(new RaftNode.OtherCluster(leader)),
            this::onQuarantined,
            process.nanoTime());
    synchronized (this) {
      if (stopping) {
        throw new NodeStartException("node " + settings.self() + " was stopped while it started");
      }
      actor = upgrade.spawn(setup);
      system.systemActorOf(MoveController.create(settings, polls), "raft-moves", OwnActors.PROPS);
      balancing.start(system, state, addresses, opened);
      backups.lend();
    }
    var unused = state.stopped().thenAccept(done -> onStopped());
    return state.started();
  }

  /** The actor has stopped: by request, because the node was refused, or because it failed. */
  private void onStopped() {
    closeClients();
    boolean wanted = isStopping();
    String reason =
        state
            .refusal()
            .map(NodeRefusal::text)
            .orElse(wanted ? "it was stopped" : "its actor failed, see the log");
    boolean ran =
        !state
            .started()
            .completeExceptionally(
                new NodeStartException(
                    state.isRemoved(), "node " + settings.self() + " did not start: " + reason));
    if (ran && !wanted) {
      if (refusalMayPass()) {
        RefusedStart.shutDown(system, reason, true);
      } else {
        RefusedStart.shutDownLater(system, reason);
      }
    }
  }

  /** As if this node had been told that it was downed: its next run will be a new member. */
  private void onQuarantined(String reason) {
    if (!Internals.isTerminating(system)) {
      LOG.error("{}", reason);
      shutDown(CoordinatedShutdown.clusterDowningReason());
    }
  }

  private NodeStartException notStarted(Throwable failure) {
    Throwable cause = Objects.requireNonNull(Stages.cause(failure));
    String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    boolean wanted;
    synchronized (this) {
      wanted = isStopping();
      if (!wanted) {
        state.refused().complete(NodeRefusal.lasting(reason)); // unless the actor has said so
      }
      if (actor == null) {
        state.stopped().complete(Done.getInstance());
      }
    }
    closeClients();
    if (!wanted) {
      RefusedStart.shutDown(system, reason, refusalMayPass() || PassingFailure.isIn(cause));
    }
    return cause instanceof NodeStartException known
        ? known
        : new NodeStartException(reason, cause);
  }

  private boolean refusalMayPass() {
    return state.refusal().filter(NodeRefusal::mayPass).isPresent();
  }

  private void shutDown(CoordinatedShutdown.Reason reason) {
    if (!Internals.isTerminating(system)) {
      LOG.error("shutting down: {}", reason);
      var unused = CoordinatedShutdown.get(system).runAll(reason);
    }
  }

  private void registerShutdown() {
    var unused =
        state.leaving().thenRunAsync(this::handOverWhileLeaving, OwnActors.executor(system));
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(), "raft-hand-over", this::handOver);
    if (system.settings().config().hasPath(PHASES + LAST_PHASE)) {
      stopAfterTheApplication(shutdown);
      return;
    } else if (settings.formCluster() && !HostCluster.hasRole(system.settings().config())) {
      String phase = CoordinatedShutdown.PhaseBeforeClusterShutdown();
      Duration time = Duration.ofNanos(shutdown.timeout(phase).toNanos());
      shutdown.addTask(phase, "raft-stop", () -> finishStop(time, Duration.ZERO));
      return;
    }
    // A guest serves until shards and singletons have moved, and may have been elected meanwhile.
    // So it hands over again, for at most half of this phase's timeout.
    String phase = CoordinatedShutdown.PhaseClusterExitingDone();
    Duration half = Duration.ofNanos(shutdown.timeout(phase).toNanos() / 2);
    Duration within = Collections.min(List.of(half, settings.handOverTimeout()));
    shutdown.addTask(phase, "raft-stop", () -> finishStop(half.multipliedBy(2), within));
  }

  /** A node of the journal takes the place of a database, which every phase can use. */
  private void stopAfterTheApplication(CoordinatedShutdown shutdown) {
    Config config = system.settings().config();
    String terminate = CoordinatedShutdown.PhaseActorSystemTerminate();
    shutdown.addTask(terminate, "raft-stop", this::stopReplicas);
    Set<String> late = phasesBefore(terminate, config);
    late.removeAll(phasesBefore(LAST_PHASE, config));
    if (!late.equals(Set.of(LAST_PHASE))) {
      String text =
          "%s depends on %s, but %s should come last. Let it depend on that phase, and add your"
              + " own phases to %s.depends-on. Otherwise the node stops with its actor system, and"
              + " does not wait for the last writes of other members that stop at the same time";
      List<String> before = config.getStringList(PHASES + terminate + ".depends-on");
      LastingProblems.get(system)
          .doubtSetting(LOG, text.formatted(PHASES + terminate, before, LAST_PHASE, LAST_PHASE));
      return;
    }
    LastWrites writes = LastWrites.announce(system, this::otherWriters);
    Duration sixth = Duration.ofNanos(shutdown.timeout(LAST_PHASE).toNanos() / 6);
    Duration within = Collections.min(List.of(sixth, settings.handOverTimeout()));
    shutdown.addTask(
        LAST_PHASE,
        "raft-stop",
        () ->
            writes
                .awaitOthers(sixth.multipliedBy(4))
                .thenCompose(done -> finishStop(sixth.multipliedBy(2), within)));
  }

  /** Gives the phases that certainly run earlier. Pekko ignores the order within depends-on. */
  private static Set<String> phasesBefore(String phase, Config config) {
    Set<String> earlier = new LinkedHashSet<>();
    String path = PHASES + ConfigUtil.joinPath(phase, "depends-on");
    if (config.hasPath(path)) {
      for (String each : config.getStringList(path)) {
        if (earlier.add(each)) {
          earlier.addAll(phasesBefore(each, config)); // Pekko has refused any cycle.
        }
      }
    }
    return earlier;
  }

  /** Lists the other nodes and members that answer, or nothing if this node cannot serve them. */
  private Set<Address> otherWriters() {
    Set<Address> others = new LinkedHashSet<>();
    if (state.isMapped() && !state.stopped().isDone()) {
      Membership cluster = NodeEnvironment.membership(system);
      cluster.members().forEach(member -> others.add(member.address()));
      cluster.unreachable().forEach(member -> others.remove(member.address()));
      addresses.nodes(state.map()).stream()
          .filter(node -> state.presence().isPresent(node.id()))
          .forEach(node -> others.add(addresses.of(node)));
      others.remove(system.address());
    }
    return others;
  }

  /** A shutdown that began before the start may have passed the phases that stop the node. */
  private void refuseDuringShutdown() {
    if (CoordinatedShutdown.get(system).getShutdownReason().isPresent()) {
      throw new NodeStartException(
          "node " + settings.self() + " cannot start, because its actor system is shutting down");
    }
  }

  private synchronized CompletionStage<Done> handOver() {
    if (handOver == null) {
      handOver = beginHandOver();
    }
    return handOver;
  }

  /** Pekko may need long to let a leaving member exit, and begins its shutdown only then. */
  private synchronized void handOverWhileLeaving() {
    if (handOver == null) {
      var unused = beginHandOver();
    }
  }

  private synchronized CompletionStage<Done> beginHandOver() {
    state.markStopping();
    if (actor != null && !state.stopped().isDone()) {
      actor.tell(new NodeCommand.StopBegun());
    }
    // Before the hand-over, so that the next leaders do not repeat attempts that begin here.
    CompletionStage<Done> attempts = Attempts.get(system).stopNode();
    // The archiver stays for the last point, because a successor must first read the store.
    return balancing
        .stop()
        .thenCompose(
            arrived ->
                HandOver.beforeStop(system, state, settings.handOverTimeout(), archive.isOn()))
        .thenCompose(done -> attempts);
  }

  /**
   * Stores a last restore point if there is an archive, hands over again, and stops the replicas.
   *
   * @param time for all three steps
   * @param plainHandOver the time for the hand-over without an archive, or zero for none
   */
  private CompletionStage<Done> finishStop(Duration time, Duration plainHandOver) {
    Optional<PointRequest> point = PointRequest.of(system, false);
    if (point.isEmpty() && plainHandOver.isZero()) {
      return stopReplicas();
    }
    Duration fifth = Collections.min(List.of(time, LAST_STEPS)).dividedBy(5);
    Duration within =
        point.isEmpty()
            ? plainHandOver
            : Collections.min(List.of(fifth, settings.handOverTimeout()));
    CompletionStage<?> stored =
        point.isEmpty()
            ? CompletableFuture.completedStage(false)
            : point.get().beforeStop(fifth.multipliedBy(3));
    return stored
        .thenCompose(any -> HandOver.beforeStop(system, state, within, false))
        .exceptionally(systemHasEnded -> Done.getInstance())
        .thenCompose(done -> stopReplicas());
  }

  private synchronized CompletionStage<Done> stopReplicas() {
    stopping = true;
    if (actor == null) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    actor.tell(new NodeCommand.Stop());
    return state.stopped().thenApply(done -> done);
  }

  private void closeClients() {
    clients().forEach(ClientEngine::close);
  }

  private List<ClientEngine> clients() {
    return List.copyOf(clients);
  }
}
