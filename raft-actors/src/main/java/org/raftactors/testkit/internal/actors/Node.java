package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.Connect;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.PartitionParent;
import org.raftactors.internal.actor.machine.DecodingPace;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.actor.machine.Tenancies;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.util.KeptJournals;

/**
 * A logical node: a process that holds one replica, on a lane and with a disk and clocks of its
 * own.
 *
 * <p>States: down, running, paused, ending (its actors are being stopped). What is durable is on
 * the disk, and what a state machine has stored; a start after an end has nothing else.
 */
final class Node<C, Q, R, M extends StateMachine<C, Q, R>> {

  /** Until a replica has seen, and said, that a call has returned. */
  private static final long RECENTLY_NANOS = 1_000_000_000;

  private final long id;
  private final Cluster<C, Q, R, M> cluster;
  private final ReplicaSpec spec;
  private final PartitionSettings settings;
  private final NodeClock clock;
  private final RandomGenerator elections;
  private final Supplier<M> machines;
  private final @Nullable NodeStorage<C, Q, R> storage;
  private Network.Sender process;
  private @Nullable ActorRef<RaftPartition.Command> parent;
  private @Nullable M machine;

  /** True from the making of a state machine with a stored state until its first use. */
  private boolean resuming;

  private @Nullable ObservedMachine<C, Q, R> observed;
  private @Nullable BlockingThreads threads;
  private @Nullable MachineCalls calls;
  private final List<BlockingThreads> allThreads = new ArrayList<>();
  private final IdentityHashMap<M, Post> posts = new IdentityHashMap<>();
  private final List<M> killed = new ArrayList<>();
  private boolean ending;
  private boolean paused;
  private long pausedAt;
  private long pausedUntil = Long.MIN_VALUE;

  Node(
      long id,
      Cluster<C, Q, R, M> cluster,
      List<ReplicaId> voters,
      PartitionSettings settings,
      NodeClock clock,
      RandomGenerator elections,
      @Nullable NodeStorage<C, Q, R> storage) {
    this.id = id;
    this.cluster = cluster;
    this.spec = new ReplicaSpec("simulation", new PartitionId(1), new ReplicaId(id), voters);
    this.settings = settings;
    this.clock = clock;
    this.elections = elections;
    this.storage = storage;
    this.machines = cluster.plan().machines().get();
    this.process = new Network.Sender(id, 0);
  }

  long id() {
    return id;
  }

  /** The receiver of requests, null while it is down. */
  @Nullable ActorRef<RaftPartition.Command> parent() {
    return parent;
  }

  /** The present process, or the last one. */
  Network.Sender process() {
    return process;
  }

  /** The state machine of the present incarnation of the replica. */
  @Nullable M machine() {
    return machine;
  }

  /** The calls that this state machine has stored, null unless it is on disk. */
  @Nullable StoredCalls storedCalls() {
    Post post = posts.get(machine);
    return post == null ? null : post.calls();
  }

  NodeClock clock() {
    return clock;
  }

  /** The storage of the state machines, null if they have none that the simulation knows. */
  @Nullable NodeStorage<C, Q, R> storage() {
    return storage;
  }

  Disk disk() {
    return cluster.system().disks().of(spec.persistenceId());
  }

  boolean isRunning() {
    return parent != null && !paused;
  }

  boolean isDown() {
    return parent == null && !ending;
  }

  boolean isPaused() {
    return paused;
  }

  private String lane() {
    return SimulatedSystem.lane(id);
  }

  /** Starts the process, from what its disk holds. */
  void start() {
    process = new Network.Sender(id, process.incarnation() + 1);
    cluster.network().starts(process);
    cluster.trace().add("r" + id, "starts, process " + process.incarnation());
    Map<ReplicaId, ActorRef<RaftPartition.Command>> peers = new HashMap<>();
    for (Node<C, Q, R, M> other : cluster.nodes()) {
      ActorRef<RaftPartition.Command> target = other.parent;
      if (other != this && target != null) {
        peers.put(other.spec.self(), cluster.network().way(process, other.id, target));
      }
    }
    ActorRef<RaftPartition.Command> started =
        cluster
            .system()
            .spawn(
                PartitionParent.create(blueprint(), peers),
                "replica-" + id,
                DispatcherSelector.fromConfig(lane()));
    parent = started;
    cluster.system().spawn(awaitingEndOf(started), "end-of-" + id);
  }

  private Behavior<Void> awaitingEndOf(ActorRef<?> actor) {
    return Behaviors.setup(
        context -> {
          context.watch(actor);
          return Behaviors.receive(Void.class)
              .onSignal(
                  Terminated.class,
                  gone -> {
                    ending = false;
                    endThreads(false); // of a process that was stopped in an orderly way
                    return Behaviors.stopped();
                  })
              .build();
        });
  }

  private ReplicaBlueprint<C, Q, R> blueprint() {
    Plan<C, Q, R, M> plan = cluster.plan();
    BlockingThreads own = new BlockingThreads(cluster.system().loop(), lane(), disk());
    SnapshotLimits limits = SnapshotLimits.of(cluster.config(), own);
    threads = own;
    MachineCalls ownCalls = cluster.callsOf(this);
    calls = ownCalls;
    allThreads.add(own);
    observed = null; // what a process had is gone with it
    KeepingCodec<C> command = new KeepingCodec<>(plan.codecs().command());
    String name = "r" + id;
    Attempts attempts = cluster.calls().attemptsOf(lane(), clock, own);
    return new ReplicaBlueprint<>(
        settings,
        spec,
        new Codecs<>(command, plan.codecs().query(), plan.codecs().result()),
        factory(own, command, made -> observe(name, made, command, own, ownCalls)),
        (KeptJournals) failure -> false,
        new ReplicaEnvironment(
            clock,
            this::electionRandom,
            cause -> ended(cause, own),
            system -> limits,
            system -> ReplicaLinks.NONE,
            new Tenancies(),
            new DecodingPace(clock::nanos),
            system -> attempts,
            cluster.sleepWatches().started(this)));
  }

  @SuppressWarnings("unchecked") // With a storage, M is StateMachine.
  private StateMachineFactory<C, Q, R> factory(
      BlockingThreads own,
      KeepingCodec<C> command,
      Function<M, ObservedMachine<C, Q, R>> observer) {
    if (storage == null) {
      return partition -> observer.apply(machines.get());
    }
    StateMachineFactory<C, Q, R> stored = storage.start(own, clock);
    return new StateMachineFactory<>() {
      @Override
      public StateMachine<C, Q, R> create(PartitionId partition) {
        return observer.apply((M) stored.create(partition));
      }

      @Override
      public StateMachine<C, Q, R> create(ReplicaContext replica) {
        var recorder = new ObservedRecorder<>(cluster, command);
        List<Post> attached = new ArrayList<>();
        var context =
            new ObservedContext(
                (Post.Context) replica,
                cluster.plan().codecs(),
                cluster::storageKeepsResults,
                attached::add,
                recorder::around);
        M made = (M) stored.create(context);
        attached.forEach(post -> posts.put(made, post));
        return recorder.reportTo(observer.apply(made));
      }

      @Override
      public void discard(ReplicaContext replica) {
        cluster.trace().add("r" + id, "discards its stored state");
        stored.discard(replica);
      }
    };
  }

  private ObservedMachine<C, Q, R> observe(
      String name,
      M made,
      KeepingCodec<C> command,
      BlockingThreads process,
      MachineCalls ownCalls) {
    if (observed != null && observed.isInUse()) {
      cluster
          .findings()
          .violated(
              Checks.ONE_STATE_MACHINE,
              name
                  + " gets another state machine while the one before, or a view of it, is in use");
    }
    resuming = made.durableIndex() > 0;
    if (machine == null) {
      machine = made;
    }
    ObservedMachine<C, Q, R> next =
        new ObservedMachine<>(
            name,
            new BlockingMachine<>(made, ownCalls),
            command,
            cluster.plan().codecs().result(),
            cluster.log(),
            cluster.trace(),
            cluster.findings(),
            useOf(made, process));
    observed = next;
    return next;
  }

  /** The run is over: nothing is left, neither threads nor what state machines hold. */
  void unwind() {
    releaseCalls();
    allThreads.forEach(BlockingThreads::unwind);
    allThreads.clear();
    killed.forEach(States::close);
    killed.clear();
  }

  /** Asked for once by each incarnation of the replica that gets as far as that. */
  private RandomGenerator electionRandom() {
    cluster.started();
    return elections;
  }

  private ObservedMachine.Use useOf(M made, BlockingThreads process) {
    return new ObservedMachine.Use() {
      @Override
      public void used() {
        resuming = false;
        machine = made;
      }

      @Override
      public boolean mayClose() {
        if (process.isOver()) {
          killed.add(made);
        }
        return !process.isOver();
      }

      @Override
      public void restored(long index) {
        machine = made;
        cluster.restored("r" + id, made, index);
      }
    };
  }

  /** The replica has crashed. A write that takes too long must be the work of a fault, too. */
  private void ended(@Nullable Throwable cause, BlockingThreads own) {
    long stall = settings.core().writeStallTimeout();
    long now = cluster.system().loop().now();
    boolean stoodStill = Math.max(pausedUntil, disk().hungUntil()) >= now - stall - stall / 4;
    machine = null;
    cluster.trace().add("r" + id, "has crashed: " + cause);
    boolean mayLackStorage = storage != null && (storage.mayFail() || own.isOver());
    if (!CrashCause.isExplained(cause, stoodStill)
        && !(mayLackStorage && CrashCause.isStorageFailure(cause))
        && !(resuming && CrashCause.isFailedReadBack(cause))) {
      cluster
          .findings()
          .violated(
              Checks.NO_REPLICA_FAILS,
              "r" + id + " crashed, which no fault explains: " + CrashCause.stackTrace(cause));
    }
  }

  /** Ends the process: killed, with nothing said and its disk as it is, or in an orderly way. */
  void end(boolean killed) {
    ActorRef<RaftPartition.Command> running = parent;
    if (running == null) {
      return;
    }
    boolean kills = killed || hangs(); // which no orderly stop would end
    cluster.trace().add("r" + id, kills ? "is killed" : "is stopped");
    resume();
    parent = null;
    machine = null;
    ending = true;
    if (kills) {
      cluster.network().silence(process);
      releaseCalls();
      endThreads(true);
      disk().crash();
    }
    cluster.system().stop(running);
  }

  private void endThreads(boolean byKill) {
    if (storage != null) {
      storage.end(byKill);
    }
    BlockingThreads ended = threads;
    if (ended != null) {
      ended.end();
    }
  }

  private void releaseCalls() {
    MachineCalls ended = calls;
    if (ended != null) {
      ended.release();
    }
  }

  /** Tells if a call of the state machine will not return. */
  boolean hangs() {
    return calls != null && calls.isHanging();
  }

  /** No call blocks any more, but for one that hangs. */
  void calm() {
    if (calls != null) {
      calls.calm();
    }
  }

  /** Tells if the state machine, or all of the process, was busy for long a moment ago. */
  boolean hadLongCall() {
    long recently = cluster.system().loop().now() - RECENTLY_NANOS;
    return paused || pausedUntil >= recently || (calls != null && calls.wasLongAfter(recently));
  }

  void pause() {
    if (!paused) {
      paused = true;
      pausedAt = cluster.system().loop().now();
      cluster.trace().add("r" + id, "stands still");
      cluster.system().loop().pause(lane());
    }
  }

  /** Some threads go on before the others, which may be those of its timers. */
  void resumeInPart() {
    cluster.system().loop().resumeInPart(lane());
  }

  void resume() {
    if (paused) {
      paused = false;
      pausedUntil = cluster.system().loop().now();
      cluster.staleness().stoodStill(pausedAt, pausedUntil);
      cluster.trace().add("r" + id, "goes on");
      cluster.system().loop().resume(lane());
    }
  }

  /** Another node has started: its replica has a new reference. */
  void connect(Node<C, Q, R, M> other) {
    ActorRef<RaftPartition.Command> self = parent;
    ActorRef<RaftPartition.Command> target = other.parent;
    if (self != null && target != null) {
      self.tell(new Connect(other.spec.self(), cluster.network().way(process, other.id, target)));
    }
  }
}
