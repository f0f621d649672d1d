package org.raftactors.cluster;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.LeaderWork;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.operations.balance.TransferRequest;
import org.raftactors.cluster.internal.operations.partitions.PartitionViews;
import org.raftactors.cluster.internal.operations.status.LeaderWait;
import org.raftactors.cluster.internal.runtime.state.MapListeners;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.ReplicaFinder;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;

/**
 * The leaders of the partitions: waits for them, moves them, and runs work beside those on this
 * node. Obtained from {@link RaftNode#leaders}, also before the node has started. Thread-safe.
 */
public final class RaftLeaders {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

  private enum Signal {
    BEGIN
  }

  /** Work that was registered with {@link #run}. */
  public interface Registration {
    /**
     * Stops the work on this node. May be repeated.
     *
     * @return completes when all its actors have terminated, and its name is free; fails with a
     *     {@link java.util.concurrent.TimeoutException} if that takes more than 30 s
     */
    CompletionStage<Done> stop();
  }

  final ActorSystem<?> system;
  private final PartitionSettings settings;
  private final Duration longestDrain;
  private final ReplicaFinder replicas;
  private final TransferRequest.Means transfers;
  private final NodeState state;
  private final MapListeners maps;
  private final Set<String> names = ConcurrentHashMap.newKeySet();
  private final Set<LeaderWait> waits;
  private final AtomicLong registrations = new AtomicLong();

  RaftLeaders(
      ActorSystem<?> system,
      PartitionSettings settings,
      Duration longestDrain,
      NodeState state,
      ReplicaFinder replicas,
      TransferRequest.Means transfers) {
    ProcessEnvironment process = ProcessEnvironment.of(system);
    this.system = system;
    this.waits = process.newConcurrentSet();
    this.settings = settings;
    this.longestDrain = longestDrain;
    this.replicas = replicas;
    this.transfers = transfers;
    this.state = state;
    this.maps = MapListeners.of(state);
    // The scheduler drops their next rounds then.
    var unused =
        Stages.plain(system.getWhenTerminated(), process.executor())
            .thenRun(() -> waits.forEach(LeaderWait::abandon));
  }

  /**
   * Waits until a partition has a leader, on any node, that serves and that a majority follows.
   * Leadership may move right afterwards. Requests find the leader by themselves, so only start-up
   * checks, tests and rolling restarts need this wait. It polls the partition's replicas several
   * times a second.
   *
   * @param partition one of {@link RaftNode#partitionIds}
   * @param within longest wait, more than zero
   * @return the leader, whose node {@link RaftNode#nodeOf} tells; fails with a {@link
   *     java.util.concurrent.TimeoutException}, with an {@link IllegalArgumentException} if there
   *     is no such partition, or with an {@link IllegalStateException} if the node has stopped
   */
  public CompletionStage<Leadership> whenLed(PartitionId partition, Duration within) {
    return whenStablyLed(partition, Duration.ZERO, within);
  }

  /**
   * Waits until one leader has led a partition for some time. Each new term begins that time anew.
   *
   * @param partition one of {@link RaftNode#partitionIds}
   * @param stableFor time without a change, counted from this call at the earliest
   * @param within longest wait, more than {@code stableFor}
   * @return as {@link #whenLed}
   */
  public CompletionStage<Leadership> whenStablyLed(
      PartitionId partition, Duration stableFor, Duration within) {
    if (stableFor.isNegative()) {
      throw new IllegalArgumentException("stableFor = " + stableFor + ": must not be negative");
    }
    if (within.compareTo(stableFor) <= 0) {
      throw new IllegalArgumentException("within = " + within + ": must be more than " + stableFor);
    }
    LeaderWait wait = new LeaderWait(system, replicas, partition, stableFor, within);
    waits.add(wait);
    CompletableFuture<Leadership> result = wait.begin();
    var unused = result.whenComplete((leader, failure) -> waits.remove(wait));
    return result;
  }

  /**
   * Moves the leadership of a partition to a node. Any node takes the request. The leader is asked
   * to hand over only if the node is fit to lead and its replica has caught up. A partition that
   * sleeps, or that starts when it is needed, is woken. Balancing then leaves the leadership alone
   * for the time that {@link LeaderTransfer.Done#heldFor} gives.
   *
   * <p>The old leader stops accepting writes, commits the writes that it has, and tells its
   * successor to start an election. Meanwhile, a {@code RaftClient} holds new requests, but a
   * {@code Propose} that is sent directly to a replica is rejected with {@code UNAVAILABLE} or
   * {@code NOT_LEADER}. If the successor fails to take over, writes wait for one election timeout.
   * A refused request holds up no writes. The system partition cannot be transferred, but a drain
   * moves its leadership.
   *
   * @param partition one of {@link RaftNode#partitionIds}
   * @param to a node with a voter of the partition
   * @return the outcome, normally within a second and at the latest within half a minute; the stage
   *     does not fail
   */
  public CompletionStage<LeaderTransfer> transfer(PartitionId partition, NodeId to) {
    return new TransferRequest(
            transfers, this, Objects.requireNonNull(partition), Objects.requireNonNull(to))
        .run();
  }

  /**
   * Runs an actor for each partition of the main application that this node leads, now or later.
   * Call it on every node. The actor is made anew when this node learns of a split or merge of its
   * partition. No work runs while the cluster {@linkplain RaftCluster#isHeld is held}.
   *
   * @param name unique on this node: 1 to 100 letters, digits, dots, dashes and underscores
   * @param work makes the actors; gives {@code Behaviors.stopped()} for a partition that needs none
   * @return a handle to end the work before the node ends
   * @throws IllegalArgumentException if the name is malformed or in use
   */
  public Registration run(String name, LeaderWork work) {
    return run(name, Optional.empty(), work);
  }

  /**
   * Runs an actor for each partition of a named application that this node leads, now or later.
   * Call it on every node.
   *
   * @param name unique on this node: 1 to 100 letters, digits, dots, dashes and underscores
   * @param application whose partitions need the work
   * @param work makes the actors; gives {@code Behaviors.stopped()} for a partition that needs none
   * @return a handle to end the work before the node ends
   * @throws IllegalArgumentException if the name is malformed or in use
   */
  public Registration run(String name, NamedApplication<?, ?, ?> application, LeaderWork work) {
    return run(name, Optional.of(application.name()), work);
  }

  Registration run(String name, Optional<String> application, LeaderWork work) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("name = \"" + name + "\": must match " + NAME);
    }
    if (!names.add(name)) {
      throw new IllegalArgumentException("name = \"" + name + "\": already runs on this node");
    }
    replicas.startAll();
    CompletableFuture<Done> stopped = new CompletableFuture<>();
    ActorRef<Done> owner =
        system.systemActorOf(
            owner(name, application, work, stopped),
            "raft-work-" + registrations.incrementAndGet(),
            OwnActors.PROPS);
    return () -> {
      owner.tell(Done.getInstance());
      return Stops.bounded(ProcessEnvironment.of(system), stopped, () -> "the work '" + name + "'");
    };
  }

  private Behavior<Done> owner(
      String name, Optional<String> application, LeaderWork work, CompletableFuture<Done> stopped) {
    return Behaviors.<Object>setup(
            context -> {
              ActorRef<Object> self = context.getSelf();
              var unused = state.released().thenRun(() -> self.tell(Signal.BEGIN));
              return Behaviors.receive(Object.class)
                  .onMessage(Done.class, stop -> Behaviors.stopped())
                  .onAnyMessage(
                      begin -> {
                        spawnWorkers(context, name, application, work, stopped);
                        return Behaviors.same();
                      })
                  .onSignal(
                      PostStop.class,
                      signal -> {
                        names.remove(name);
                        stopped.complete(Done.getInstance());
                        return Behaviors.same();
                      })
                  .build();
            })
        .narrow();
  }

  private void spawnWorkers(
      ActorContext<Object> context,
      String name,
      Optional<String> application,
      LeaderWork work,
      CompletableFuture<Done> stopped) {
    AtomicReference<ClusterMap> known = new AtomicReference<>(state.map());
    ActorRef<PartitionId> workers =
        context.spawn(
            LeaderWork.drainingSupervisor(
                settings,
                (partition, replica) -> belongsTo(application, partition, replica),
                this::isGone,
                longestDrain,
                work),
            name,
            OwnActors.CHILD);
    maps.follow(
        context.getExecutionContext(),
        map -> PartitionViews.reshaped(known.getAndSet(map), map).forEach(workers::tell),
        stopped);
  }

  /** The work of a partition starts only while the map has it, so its absence means its end. */
  private boolean isGone(PartitionId partition) {
    return PartitionViews.find(state.map(), partition).isEmpty();
  }

  /**
   * False for a partition of another application, for the system partition, for one that the map
   * lacks or has merged away, and for replicas that run as plain actors beside the node.
   */
  private boolean belongsTo(
      Optional<String> application,
      PartitionId partition,
      ActorRef<RaftPartition.Command> replica) {
    return PartitionViews.find(state.map(), partition)
            .filter(found -> found.application().equals(application))
            .isPresent()
        && state.hasSpawned(replica);
  }
}
