package org.raftactors.internal.actor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.raftactors.Connect;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.StorageFailure;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ResultBudget;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.machine.StateDiverged;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.host.AwaitedHost;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.machine.starting.JournalReader;
import org.raftactors.internal.actor.machine.starting.StateMachineRecovery;
import org.raftactors.internal.actor.shared.RestartPolicy;
import org.raftactors.internal.actor.shared.TailBudget;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.snapshot.Outvoted;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.core.Vitals;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.NodeEvent;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.monitoring.StatusDetail;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.StartReplica;
import org.raftactors.internal.support.util.BackOff;

/**
 * The stable reference of a replica: spawns it, passes everything on to it, and starts it again
 * with a back-off when it crashed. While there is none, it answers clients itself and drops what
 * peers say.
 *
 * <p>States: deferred, see {@link StartGate}; waiting for its turn to start it; replica running;
 * waiting to start it again; failed for good. An actor system that stops and starts begins with a
 * fresh parent and a fresh replica, which finds most failures again by itself. That it is {@link
 * Outvoted} it could learn only from a majority, so the parent stores this verdict.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class PartitionParent<C, Q, R> extends AbstractBehavior<RaftPartition.Command> {

  /** Id of the partition that knows the others: it is small, and waits for none of them. */
  private static final long SYSTEM = 0;

  private final ReplicaBlueprint<C, Q, R> blueprint;
  private final ReplicaClock clock;
  private final CoreAnswers answers;
  private final JournalReader journalReader;
  private final StartLimiter starts;
  private final LargeMessages large;
  private final ReplicaMonitor monitor;
  private final long spawnedAt;
  private final Map<ReplicaId, ActorRef<RaftPartition.Command>> peers;

  /** The replica that messages are passed on to. */
  private @Nullable ActorRef<RaftPartition.Command> replica;

  /** The same actor, which stays here after it has announced its end. */
  private @Nullable ActorRef<?> lastSpawned;

  private PartitionStatus.State stateWithout = PartitionStatus.State.RESTARTING;
  private StatusDetail detail = StatusDetail.NONE;
  private BackOff backoff;
  private long respawnAt;
  private @Nullable Throwable crash;
  private StateMachineRecovery.@Nullable Pause machinePause;
  private StartLimiter.@Nullable Start start;
  private @Nullable Tenancy tenancy;

  /** Of the present incarnation. */
  private @Nullable ActorRef<HostMessage> host;

  /** Null unless the start was deferred and is not over. */
  private @Nullable StartGate gate;

  /** Keeps the status from saying FAILED, on which an operator may restart the node at once. */
  private boolean storesVerdict;

  private long hosts;
  private @Nullable Long recoveredAt;

  private PartitionParent(
      ActorContext<RaftPartition.Command> context,
      ReplicaBlueprint<C, Q, R> blueprint,
      Map<ReplicaId, ActorRef<RaftPartition.Command>> peers) {
    super(context);
    this.blueprint = blueprint;
    this.clock = blueprint.environment().clock();
    this.answers = new CoreAnswers(blueprint.settings());
    this.journalReader =
        JournalReader.of(
            context.getSystem(), blueprint.settings(), blueprint.spec().persistenceId());
    this.starts = StartLimiter.get(context.getSystem());
    this.large = LargeMessages.get(context.getSystem());
    TailBudget.get(context.getSystem()); // a wrong setting is found here, not by each incarnation
    ResultBudget.get(context.getSystem());
    TableBudget.get(context.getSystem());
    CommandWatch.timeoutOf(context.getSystem());
    this.peers = new HashMap<>(peers);
    this.backoff =
        BackOff.of(
            blueprint.settings().restartBackoffMin(), blueprint.settings().restartBackoffMax());
    this.monitor =
        Monitor.get(context.getSystem())
            .register(
                Statuses.notRunning(blueprint.spec(), PartitionStatus.State.RESTORING, ""),
                clock::nanos,
                clock::wallClockMillis);
    this.spawnedAt = clock.nanos();
    blueprint.node().deferredStart().ifPresentOrElse(this::defer, this::startReplica);
  }

  /**
   * The behavior.
   *
   * @param blueprint of the replica
   * @param peers the parents of the other replicas, as far as known
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a behavior that can be spawned anywhere
   */
  public static <C, Q, R> Behavior<RaftPartition.Command> create(
      ReplicaBlueprint<C, Q, R> blueprint, Map<ReplicaId, ActorRef<RaftPartition.Command>> peers) {
    return Behaviors.setup(context -> new PartitionParent<>(context, blueprint, peers));
  }

  private void defer(DeferredStart surroundings) {
    gate =
        new StartGate(
            blueprint.spec().self(),
            surroundings,
            blueprint.environment().lookup(),
            this::startDeferred,
            this::passOn);
    stateWithout = PartitionStatus.State.RESTORING;
    publish(statusWithout());
  }

  private void startDeferred() {
    getContext()
        .scheduleOnce(
            TimerLimit.cut(answers.afterElection()),
            getContext().getSelf(),
            StartGate.Overdue.INSTANCE);
    startReplica();
  }

  /** At once, or when others that read their journals just now are done. */
  private void startReplica() {
    ActorRef<RaftPartition.Command> self = getContext().getSelf();
    boolean isNewborn = hosts == 0 && blueprint.birth().isPresent(); // its keys wait for it
    StartLimiter.Start asked =
        blueprint.spec().partition().value() == SYSTEM || isNewborn
            ? starts.atOnce()
            : starts.request(turn -> self.tell(new ShellMessage.Turn(turn)), gate != null);
    start = asked;
    if (asked.isGranted()) {
      spawnReplica(asked);
    } else {
      stateWithout = PartitionStatus.State.RESTORING;
      publish(statusWithout());
    }
  }

  /** Only while there is no replica that publishes for itself. */
  private void publish(PartitionStatus status) {
    monitor.publish(status, detail.code(), Vitals.NONE, clock.nanos());
  }

  private void spawnReplica(StartLimiter.Start granted) {
    publish(
        Statuses.notRunning(blueprint.spec(), PartitionStatus.State.RESTORING, Statuses.READING));
    Tenancy asked =
        blueprint.environment().tenancies().request(getContext().getSystem(), blueprint);
    tenancy = asked;
    ActorRef<HostMessage> newHost = spawnHost();
    host = newHost;
    ActorRef<RaftPartition.Command> child =
        getContext()
            .spawn(
                PartitionShell.create(
                    new Incarnation<>(
                        blueprint,
                        monitor,
                        journalReader,
                        asked,
                        granted,
                        getContext().getSelf(),
                        newHost,
                        Collections.unmodifiableMap(new HashMap<>(peers)),
                        gate == null ? OptionalLong.empty() : OptionalLong.of(spawnedAt),
                        machinePause)),
                "replica",
                OwnActors.CHILD);
    getContext().watch(child);
    replica = child;
    lastSpawned = child;
    recoveredAt = null;
  }

  /** Beside the replica, so that a call of the state machine that hangs does not hold that up. */
  private ActorRef<HostMessage> spawnHost() {
    String dispatcher = blueprint.settings().stateMachineDispatcher();
    ActorRef<HostMessage> spawned =
        getContext()
            .spawn(
                AwaitedHost.create(),
                "state-machine-" + ++hosts,
                dispatcher.isEmpty() ? OwnActors.CHILD : OwnActors.on(dispatcher));
    getContext().watch(spawned);
    return spawned;
  }

  @Override
  public Receive<RaftPartition.Command> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::onMessage)
        .onSignal(Terminated.class, this::onGone)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  /** Sorts by hand: a handler for each kind would be ten objects more in each request's way. */
  private Behavior<RaftPartition.Command> onMessage(RaftPartition.Command message) {
    if (message instanceof ShellMessage.Running) {
      return onRunning();
    } else if (message instanceof ShellMessage.Respawn) {
      return onRespawn();
    } else if (message instanceof ShellMessage.Turn turn) {
      return onTurn(turn);
    } else if (message instanceof ShellMessage.Dying dying) {
      return onDying(dying);
    } else if (message instanceof ShellMessage.VerdictStored stored) {
      return onVerdictStored(stored);
    } else if (message instanceof ShellMessage.StoreVerdict retry) {
      store(retry.verdict());
      return this;
    } else if (message instanceof StartGate.Stage stage) {
      return onStage(stage);
    } else if (message instanceof StartGate.Overdue) {
      return onOverdue();
    } else if (message instanceof Connect connect) {
      return onConnect(connect);
    }
    return message instanceof MessagePart part ? onPart(part) : onCommand(message);
  }

  private Behavior<RaftPartition.Command> onRunning() {
    recoveredAt = clock.nanos();
    return this;
  }

  private Behavior<RaftPartition.Command> onRespawn() {
    startReplica();
    return this;
  }

  private Behavior<RaftPartition.Command> onTurn(ShellMessage.Turn turn) {
    if (replica == null && turn.start() == start) { // else it got its turn while it asked
      spawnReplica(turn.start());
    }
    return this;
  }

  private Behavior<RaftPartition.Command> onStage(StartGate.Stage stage) {
    reach(stage);
    return this;
  }

  private void reach(StartGate.Stage stage) {
    if (gate != null) {
      gate.reached(stage);
      gate = stage == StartGate.Stage.OVER ? null : gate;
    }
  }

  private Behavior<RaftPartition.Command> onOverdue() {
    if (gate != null) {
      gate.releaseRequests();
    }
    return this;
  }

  private Behavior<RaftPartition.Command> onStop() {
    replica = null;
    if (gate != null) {
      gate.releaseRequests();
    }
    monitor.close();
    blueprint.birth().ifPresent(Birth::discard);
    endStart();
    endTenancy();
    return this;
  }

  /** The replica is gone with all its children; what it has left on other threads may go on. */
  private void endTenancy() {
    if (tenancy != null) {
      tenancy.leave();
      tenancy = null;
    }
  }

  private void endStart() {
    if (start != null) {
      start.end();
      start = null;
    }
  }

  private Behavior<RaftPartition.Command> onConnect(Connect connect) {
    peers.put(connect.replica(), connect.ref());
    return onCommand(connect);
  }

  private Behavior<RaftPartition.Command> onPart(MessagePart part) {
    RaftPartition.Command whole = large.join(part);
    return whole == null ? this : onCommand(whole);
  }

  private Behavior<RaftPartition.Command> onCommand(RaftPartition.Command message) {
    if (gate != null) {
      gate.receive(message);
    } else if (message instanceof StartReplica order) {
      StartGate.decline(order, blueprint.spec().self(), blueprint.environment().lookup());
    } else {
      passOn(message);
    }
    return this;
  }

  private void passOn(RaftPartition.Command message) {
    ActorRef<RaftPartition.Command> child = replica;
    if (child != null) {
      child.tell(message);
    } else {
      RejectCause cause =
          switch (stateWithout) {
            case RESTORING -> RejectCause.RESTORING;
            case FAILED -> RejectCause.REPLICA_FAILED;
            default -> RejectCause.REPLICA_RESTARTING;
          };
      monitor.rejected(cause.reason(), CoreAnswers.requestsIn(message));
      CoreAnswers.whileWithout(message, cause, retryAfter(), this::statusWithout);
    }
  }

  private PartitionStatus statusWithout() {
    if (gate != null && gate.isDeferred()) {
      return Statuses.notRunning(blueprint.spec(), stateWithout, PartitionStatus.DEFERRED);
    }
    return Statuses.notRunning(
        blueprint.spec(),
        storesVerdict ? PartitionStatus.State.RESTARTING : stateWithout,
        stateWithout == PartitionStatus.State.RESTORING
            ? StatusDetail.of("waits until others have read their logs")
            : detail);
  }

  private Duration retryAfter() {
    Duration toRespawn = Duration.ofNanos(Math.max(0, respawnAt - clock.nanos()));
    return stateWithout == PartitionStatus.State.RESTARTING
        ? toRespawn.plus(answers.afterElection())
        : answers.afterElection();
  }

  /** Whatever was passed on is before DieNow in the replica's mailbox: it answers that itself. */
  private Behavior<RaftPartition.Command> onDying(ShellMessage.Dying dying) {
    endOfReplica(dying.cause());
    dying.replica().tell(ShellMessage.DieNow.INSTANCE);
    return this;
  }

  /** A host that hung may end long after its replica. */
  private Behavior<RaftPartition.Command> onGone(Terminated terminated) {
    ActorRef<HostMessage> present = host;
    if (present != null && terminated.getRef().path().equals(present.path())) {
      host = null;
      if (replica != null) {
        replica.tell(new ShellMessage.MachineGone(StateMachineFailure.reasonOf(terminated)));
      }
      return this;
    }
    return terminated.getRef().equals(lastSpawned) ? onReplicaGone(terminated) : this;
  }

  private Behavior<RaftPartition.Command> onReplicaGone(Terminated terminated) {
    endTenancy();
    if (host != null) {
      getContext().stop(host);
      host = null;
    }
    if (replica != null) { // it could not announce it
      endOfReplica(terminated instanceof ChildFailed failed ? failed.getCause() : null);
    }
    if (stateWithout == PartitionStatus.State.RESTARTING) {
      respawnLater();
    }
    return this;
  }

  private void endOfReplica(@Nullable Throwable cause) {
    replica = null;
    crash = cause;
    endStart();
    Throwable whole = StateMachineFailure.whole(cause);
    blueprint.environment().ends().ended(whole);
    StatusDetail fatal = RestartPolicy.reason(whole, blueprint);
    if (fatal != null) {
      stateWithout = PartitionStatus.State.FAILED;
      detail = fatal;
    }
    if (fatal != null && fatal.code() == FailureCode.REMOVED) {
      monitor.report(
          NodeEvent.Kind.CONFIGURATION, blueprint.label() + " is not started: " + fatal.text());
    } else if (fatal != null) {
      monitor
          .failures()
          .error(
              "{} has FAILED and stays stopped, its files are kept: {}",
              blueprint.label(),
              Objects.requireNonNull(RestartPolicy.reason(cause, blueprint)).text(),
              cause);
    } else {
      stateWithout = PartitionStatus.State.RESTARTING;
      detail =
          StatusDetail.of(
              "crashed: "
                  + (cause instanceof StorageFailure
                      ? LogText.quote(cause)
                      : Objects.toString(cause, "stopped by itself")));
    }
    Outvoted verdict = whole instanceof StateDiverged diverged ? diverged.unstored() : null;
    if (verdict != null) {
      storesVerdict = true;
      store(verdict);
    }
    publish(statusWithout());
    reach(StartGate.Stage.OVER);
  }

  private void store(Outvoted verdict) {
    ActorSystem<?> system = getContext().getSystem();
    Runnable write =
        () -> {
          try {
            Snapshots.storeVerdict(system, blueprint.settings(), blueprint.spec(), verdict);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(write, blueprint.limits(system).blocking()),
            (none, failure) -> new ShellMessage.VerdictStored(verdict, failure));
  }

  /** Reports FAILED also if the disk has failed, because only a failed replica is replaced. */
  private Behavior<RaftPartition.Command> onVerdictStored(ShellMessage.VerdictStored stored) {
    storesVerdict = false;
    publish(statusWithout());
    if (stored.failure() != null) {
      monitor
          .failures()
          .error(
              "{} cannot store among its snapshots that it is outvoted, and retries. Do not restart"
                  + " the node before that succeeds or the replica is replaced, because the replica"
                  + " would serve its wrong state",
              blueprint.label(),
              stored.failure());
      getContext()
          .scheduleOnce(
              TimerLimit.cut(backoff.duration()),
              getContext().getSelf(),
              new ShellMessage.StoreVerdict(stored.verdict()));
      backoff = backoff.doubled();
    }
    return this;
  }

  private void respawnLater() {
    if (recoveredAt != null && clock.nanos() - recoveredAt > backoff.longest()) {
      backoff = backoff.reset();
    }
    Duration delay = backoff.duration();
    machinePause = null;
    StorageFailure ofMachine = ApplicationFailures.storageFailureIn(crash);
    if (ofMachine != null && backoff.pause() > backoff.first()) {
      // The log is sound, and the partition may need its vote. So only the state machine waits.
      Duration shortest = backoff.reset().duration();
      machinePause = new StateMachineRecovery.Pause(delay.minus(shortest), ofMachine);
      delay = shortest;
    }
    backoff = backoff.doubled();
    respawnAt = clock.nanos() + delay.toNanos();
    monitor.node().count(Counter.REPLICA_CRASHES);
    monitor
        .failures()
        .warn(
            "{} crashed and will be started again in {} ms",
            blueprint.label(),
            delay.toMillis(),
            crash);
    TestClock.remindInRealTime(getContext(), TimerLimit.cut(delay), ShellMessage.Respawn.INSTANCE);
  }
}
