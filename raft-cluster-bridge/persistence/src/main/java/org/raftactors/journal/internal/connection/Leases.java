package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.TimeoutSettings;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.journal.internal.lease.CoordinatorLease;
import org.raftactors.journal.internal.lease.LeaseAnswer;
import org.raftactors.journal.internal.lease.LeaseCommand;
import org.raftactors.journal.internal.lease.LeaseHolder;
import org.raftactors.journal.internal.lease.LeaseKeeper;
import org.raftactors.journal.internal.lease.LeaseMachine;
import org.raftactors.journal.internal.lease.LeasePort;
import org.raftactors.journal.internal.lease.LeaseTimes;
import org.raftactors.journal.internal.pekko.Internals;
import org.raftactors.journal.internal.pekko.JournalVersions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContextExecutor;

/** Connects the leases of one actor system to its node, or to the nodes of other processes. */
public final class Leases implements Extension, LeasePort {

  private static final Logger LOG = LoggerFactory.getLogger(Leases.class);
  private static final String NODE_ID = "raft-actors.node.node-id";
  private static final String REMOTE_NODES = "raft-actors.remote.nodes";
  private static final String SHARDING = "pekko.cluster.sharding.";
  private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";

  private static final class Id extends ExtensionId<Leases> {
    static final Id INSTANCE = new Id();

    @Override
    public Leases createExtension(ActorSystem<?> system) {
      JournalVersions.require(system);
      return new Leases(system);
    }
  }

  private final ActorSystem<?> system;
  private final JournalSetup setup;
  private final ExecutionContextExecutor timers;
  private final boolean isNode;
  private final Map<LeaseTimes, LeaseKeeper> keepers = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable Long> firstAnswer = new AtomicReference<>();
  private @Nullable RaftClient<LeaseCommand, String, LeaseAnswer> client;

  private Leases(ActorSystem<?> system) {
    Config config = system.settings().config();
    this.system = system;
    this.setup = JournalSetup.of(system);
    // Blocking entities on the default dispatcher must not delay the report of a loss.
    this.timers = system.dispatchers().lookup(DispatcherSelector.fromConfig(Internals.DISPATCHER));
    this.isNode = !config.getString(NODE_ID).isEmpty();
    if (!isNode && !JournalSettings.hasContactPoints(config)) {
      throw new IllegalArgumentException(
          "%s and %s are empty, but the lease needs a node or a client without a replica"
              .formatted(NODE_ID, REMOTE_NODES));
    } else if (isNode && isUsedByResolver(config)) {
      LastingProblems.get(system)
          .doubtSetting(
              LOG,
              RESOLVER
                  + "lease-majority.lease-implementation names a lease that this node's own cluster"
                  + " grants. If the lease has no majority, the resolver downs every member. Use"
                  + " the strategy keep-majority instead.");
    }
  }

  /** Gives the leases of an actor system. */
  public static Leases of(ClassicActorSystemProvider system) {
    return Adapter.toTyped(system.classicSystem()).registerExtension(Id.INSTANCE);
  }

  private static boolean isUsedByResolver(Config config) {
    String path = config.getString(RESOLVER + "lease-majority.lease-implementation");
    return config.getString(RESOLVER + "active-strategy").equals("lease-majority")
        && !path.isEmpty()
        && config.hasPath(path + ".lease-class")
        && config.getString(path + ".lease-class").equals("org.raftactors.journal.RaftLease");
  }

  /** Makes a new holder, and throws an {@code IllegalArgumentException} for a wrong setting. */
  public LeaseHolder holder(LeaseSettings settings) {
    TimeoutSettings given = settings.timeoutSettings();
    LeaseTimes times =
        new LeaseTimes(
            given.getHeartbeatTimeout(), given.getHeartbeatInterval(), given.getOperationTimeout());
    LeaseKeeper keeper = keepers.computeIfAbsent(times, this::newKeeper);
    return new LeaseHolder(keeper, settings.leaseName(), settings.ownerName(), setup.newId());
  }

  /** Wraps a holder, if Pekko has named its lease for the coordinator of a sharded entity type. */
  public Optional<CoordinatorLease> ofCoordinator(String lease, LeaseHolder holder) {
    Config config = system.settings().config();
    if (!config.hasPath(SHARDING + "guardian-name")) {
      return Optional.empty();
    }
    String guardian = Pattern.quote(config.getString(SHARDING + "guardian-name"));
    return managerOf(lease)
        .filter(path -> path.matches("/system/" + guardian + "/[^/]+Coordinator"))
        .map(path -> new CoordinatorLease(holder, this, config));
  }

  /**
   * Lets the proxies find the new instance, if the lease that was granted again is a singleton's.
   */
  public void announceSingleton(String lease, LeaseHolder holder) {
    var classic = (ExtendedActorSystem) system.classicSystem();
    OptionalLong grant = holder.grant();
    if (grant.isPresent() && classic.settings().HasCluster()) {
      managerOf(lease)
          .map(manager -> SingletonAnnouncer.props(manager, () -> holder.grant().equals(grant)))
          .ifPresent(props -> classic.systemActorOf(props, "raft-singleton-" + setup.newId()));
    }
  }

  /** Gives the path of the manager, which Pekko puts into the name of a singleton's lease. */
  private Optional<String> managerOf(String lease) {
    Matcher name = Pattern.compile(system.name() + "-singleton-[^/]+//[^/]+(/.+)").matcher(lease);
    return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
  }

  private LeaseKeeper newKeeper(LeaseTimes times) {
    if (!isNode) {
      // The resolver acquires its lease only in an emergency, when a failure downs its side.
      schedule(1, this::connectEarly);
    }
    return new LeaseKeeper(this, times);
  }

  private void connectEarly() {
    try {
      var unused = client();
    } catch (RuntimeException e) {
      LOG.error("no lease can be acquired: {}", e.getMessage());
    }
  }

  private synchronized RaftClient<LeaseCommand, String, LeaseAnswer> client() {
    if (client == null) {
      client =
          isNode
              ? RaftNode.get(system).client(LeaseMachine.APPLICATION)
              : RaftRemote.get(system).client(LeaseMachine.APPLICATION);
    }
    return client;
  }

  @Override
  public long nanoTime() {
    return setup.nanoTime();
  }

  @Override
  public long wallMillis() {
    return setup.currentTimeMillis();
  }

  @Override
  public boolean schedule(long nanos, Runnable task) {
    try {
      system.scheduler().scheduleOnce(Duration.ofNanos(Math.max(1, nanos)), task, timers);
      return true;
    } catch (IllegalStateException terminated) {
      return false;
    }
  }

  @Override
  public CompletionStage<ProposalResult<LeaseAnswer>> propose(
      LeaseCommand command, Duration within) {
    try {
      return client()
          .propose("", command, within)
          .thenApply(result -> unlessTooEarly(command, result));
    } catch (RuntimeException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /**
   * Withholds a grant while a lease of the cluster before a restore or a recovery may last. That
   * cluster had stopped when this one first answered, and when this one was resumed.
   */
  private ProposalResult<LeaseAnswer> unlessTooEarly(
      LeaseCommand command, ProposalResult<LeaseAnswer> result) {
    if (result instanceof ProposalResult.Committed<LeaseAnswer> committed
        && command instanceof LeaseCommand.Acquire acquire) {
      long now = nanoTime();
      long knownFor = now - firstAnswer.updateAndGet(first -> first == null ? now : first);
      long oldest = wallMillis() - acquire.millis();
      if (committed.result() instanceof LeaseAnswer.Granted
          && knownFor < TimeUnit.MILLISECONDS.toNanos(acquire.millis())
          && client().mayHaveBegunAfter(oldest)) {
        throw new LeaseException(
            "the cluster comes from a restore or a recovery, and waits one heartbeat-timeout for"
                + " the leases of the old cluster to end. Try again");
      }
    }
    return result;
  }
}
