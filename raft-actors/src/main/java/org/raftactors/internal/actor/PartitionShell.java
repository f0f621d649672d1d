package org.raftactors.internal.actor;

import java.time.Instant;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.Connect;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.internal.actor.log.LogDeletion;
import org.raftactors.internal.actor.machine.LogDamaged;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.actor.shared.ReplicaRemoved;
import org.raftactors.internal.actor.shared.TailBudget;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.process.Stages;

/**
 * One incarnation of a replica: takes every message of ours before the event-sourced {@link
 * DurableLog} inside sees it, also while that writes or recovers.
 *
 * <p>States: restoring, until the log has recovered; running, see {@link RunningReplica}; dying,
 * after anything has failed: then clients in the mailbox are refused until the parent, which passes
 * nothing more on, has said {@link ShellMessage.DieNow}; stopped, in {@code PostStop}, where every
 * request that nobody has answered gets its answer. This object holds nothing durable: each restart
 * creates a new one.
 *
 * <p>A write is the only message that is passed inward. The target it is passed to belongs to that
 * one call: kept, it would write under a used sequence number.
 */
final class PartitionShell<C, Q, R> extends BehaviorInterceptor<Object, DurableLog.Persist>
    implements DurableLog.Listener {

  private final ActorContext<RaftPartition.Command> context;
  private final Incarnation<C, Q, R> incarnation;
  private final ReplicaBlueprint<C, Q, R> blueprint;
  private final CoreAnswers answers;
  private final LogDeletion logDeletion;
  private final TailBudget tails;
  private final Runnable endDamageWatch;
  private final Peers peers;
  private final ConnectionWatch connections;

  /** Null until the log has recovered. */
  private @Nullable RunningReplica<C, Q, R> running;

  private @Nullable Throwable insideFailure;

  /** Null until anything has failed. */
  private @Nullable Throwable crash;

  private PartitionShell(
      ActorContext<RaftPartition.Command> context, Incarnation<C, Q, R> incarnation) {
    super(Object.class); // the journal's replies too: it is with them that writes fail
    this.context = context;
    this.incarnation = incarnation;
    this.blueprint = incarnation.blueprint();
    this.answers = new CoreAnswers(blueprint.settings());
    this.logDeletion = new LogDeletion(context, blueprint, incarnation.monitor());
    this.tails = TailBudget.get(context.getSystem());
    ActorRef<RaftPartition.Command> self = context.getSelf();
    this.endDamageWatch =
        blueprint
            .logStore()
            .watchDamage(
                context.getSystem(),
                blueprint.spec().persistenceId(),
                found -> self.tell(new ShellMessage.Damaged(found)));
    this.connections = ConnectionWatch.get(context.getSystem());
    LargeMessages large = LargeMessages.get(context.getSystem());
    this.peers =
        new Peers(
            blueprint.spec(),
            self,
            incarnation.peers(),
            blueprint.settings().core().electionTimeoutMin(),
            blueprint.environment().links().apply(context.getSystem()),
            (way, message, bytes) -> {
              connections.uses(way);
              return large.fit(way, message, bytes);
            },
            blueprint.environment().lookup());
    tails.join(); // last: leave() runs only if construction succeeded
  }

  /**
   * The behavior of one incarnation. Everything is made anew in it: an object that outlived a crash
   * would remember what was never written.
   */
  static <C, Q, R> Behavior<RaftPartition.Command> create(Incarnation<C, Q, R> incarnation) {
    return Behaviors.setup(
        context -> {
          PartitionShell<C, Q, R> shell = new PartitionShell<>(context, incarnation);
          Behavior<DurableLog.Persist> inside =
              DurableLog.create(
                  context, incarnation.blueprint(), incarnation.start(), shell, shell.logDeletion);
          return Behaviors.intercept(() -> shell, inside).narrow();
        });
  }

  @Override
  public Behavior<DurableLog.Persist> aroundReceive(
      TypedActorContext<Object> ctx, Object message, ReceiveTarget<DurableLog.Persist> target) {
    if (crash != null) {
      return whileDying(message);
    }
    try {
      Behavior<DurableLog.Persist> next =
          message instanceof RaftPartition.Command command
              ? receive(ctx, command, target)
              : pass(ctx, message, target);
      return Behavior.isAlive(next) ? next : die(reasonOfInside());
    } catch (RuntimeException | AssertionError e) {
      return die(e);
    }
  }

  private Behavior<DurableLog.Persist> receive(
      TypedActorContext<Object> ctx,
      RaftPartition.Command message,
      ReceiveTarget<DurableLog.Persist> target) {
    RunningReplica<C, Q, R> replica = running;
    if (message instanceof ShellMessage.Damaged damaged) {
      throw new LogDamaged(damaged.what());
    } else if (message instanceof ShellMessage.DeletionUnknown unknown) {
      return die(unknown.cause());
    } else if (message instanceof ShellMessage.MachineGone gone) {
      return die(gone.cause());
    } else if (message instanceof ShellMessage.Removed) {
      return die(new ReplicaRemoved());
    } else if (message instanceof ShellMessage.Recovered recovered) {
      begin(recovered);
    } else if (message instanceof ShellMessage.Deleted deleted) {
      logDeletion.done(deleted);
    } else if (message instanceof MessagePart part) {
      RaftPartition.Command whole = LargeMessages.get(context.getSystem()).join(part);
      return whole == null ? Behaviors.same() : receive(ctx, whole, target);
    } else if (replica == null) {
      whileRestoring(message);
    } else {
      connections.answers(CoreAnswers.askerOf(message));
      DurableLog.Persist write = replica.receive(message);
      return write == null ? Behaviors.same() : target.apply(ctx, write);
    }
    return Behaviors.same();
  }

  /** Passes on any message: Pekko sends its own behavior more than its type declares. */
  @SuppressWarnings({"unchecked", "rawtypes"})
  private static Behavior<DurableLog.Persist> pass(
      TypedActorContext<Object> ctx, Object message, ReceiveTarget<DurableLog.Persist> target) {
    return ((ReceiveTarget) target).apply(ctx, message);
  }

  private void whileRestoring(RaftPartition.Command message) {
    if (message instanceof Connect connect) {
      peers.connect(connect.replica(), connect.ref());
    } else {
      refuse(message, RejectCause.RESTORING, PartitionStatus.State.RESTORING, Statuses.READING);
    }
  }

  private void refuse(
      RaftPartition.Command message,
      RejectCause cause,
      PartitionStatus.State state,
      String detail) {
    incarnation.monitor().rejected(cause.reason(), CoreAnswers.requestsIn(message));
    CoreAnswers.whileWithout(
        message,
        cause,
        answers.afterElection(),
        () -> Statuses.notRunning(blueprint.spec(), state, detail));
  }

  private void begin(ShellMessage.Recovered recovered) {
    RunningReplica<C, Q, R> replica =
        new RunningReplica<>(context, incarnation, answers, peers, tails, logDeletion, recovered);
    running = replica; // before it does anything: it may fail in that, and has to be stopped then
    replica.begin();
  }

  /** From now on nothing is done but answering, until the parent has stopped passing on. */
  private Behavior<DurableLog.Persist> die(Throwable cause) {
    crash = cause;
    // First: the core may be broken.
    incarnation.parent().tell(new ShellMessage.Dying(context.getSelf(), cause));
    if (running != null) {
      running.stop();
    }
    return Behaviors.same();
  }

  private Behavior<DurableLog.Persist> whileDying(Object message) {
    if (message instanceof ShellMessage.DieNow) {
      return Behaviors.stopped();
    } else if (message instanceof RaftPartition.Command command) {
      refuse(
          command,
          RejectCause.REPLICA_RESTARTING,
          PartitionStatus.State.RESTARTING,
          "crashed: " + crash);
    }
    return Behaviors.same();
  }

  @Override
  public Behavior<DurableLog.Persist> aroundSignal(
      TypedActorContext<Object> ctx, Signal signal, SignalTarget<DurableLog.Persist> target) {
    if (signal instanceof PostStop) {
      peers.close();
      tails.leave();
      endDamageWatch.run();
      if (running != null) {
        running.close();
      }
    }
    return target.apply(ctx, signal);
  }

  @Override
  public void recovered(DurableState durable, RaftLog log, boolean isEmpty) {
    ActorRef<RaftPartition.Command> self = context.getSelf();
    ShellMessage recovered = new ShellMessage.Recovered(durable, log, isEmpty);
    if (!isEmpty) {
      self.tell(recovered);
      return;
    }
    String journal = blueprint.spec().persistenceId();
    var unused =
        Stages.plain(blueprint.logStore().deletedAt(context.getSystem(), journal))
            .thenApply(time -> time.map(PartitionShell::deleted).orElse(recovered))
            .exceptionally(ShellMessage.DeletionUnknown::new)
            .thenAccept(self::tell);
  }

  private static ShellMessage deleted(Instant time) {
    return new ShellMessage.Damaged(
        "it is empty, but the store has a note that it was deleted at " + time);
  }

  @Override
  public void removed() {
    context.getSelf().tell(ShellMessage.Removed.INSTANCE);
  }

  @Override
  public void stateNotSaved(Throwable cause) {
    incarnation
        .monitor()
        .failures()
        .warn("{}: the state of the log could not be saved", blueprint.label(), cause);
  }

  @Override
  public void failing(Throwable cause) {
    insideFailure = cause;
  }

  private Throwable reasonOfInside() {
    return insideFailure != null ? insideFailure : new IllegalStateException("its log stopped");
  }
}
