package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.Role;
import org.raftactors.TakeSnapshot;
import org.raftactors.TransferLeadership;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.log.ReplicaLog;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.ProposalAnswers;
import org.raftactors.internal.actor.machine.answering.ReadQueue;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.machine.starting.JournalReader;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.actor.shared.RestartPolicy;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.Refusal;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.network.clientlink.LeaderNews;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.Expired;

/**
 * Does what the core wants done, in order. There is nothing left to decide here, and nothing to
 * wait for.
 */
final class Effects {

  private static final Duration ASK_AGAIN = Duration.ofMillis(50);

  private final ActorContext<RaftPartition.Command> context;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final Incarnation<?, ?, ?> incarnation;
  private final RaftCore core;
  private final Peers peers;
  private final ActorRef<HostMessage> host;
  private final UnansweredRequests unanswered;
  private final JournalReader journalReader;
  private final SnapshotCoordinator snapshots;
  private final CoreAnswers answers;
  private final ReplicaWatch watch;
  private final ReplicaMonitor monitor;
  private final ProposalAnswers proposalAnswers = new ProposalAnswers();
  private final Consumer<Effect> executor = this::executeOne;
  private DurableState durable;
  private WriteGate.@Nullable Seat seat;
  private long now;
  private @Nullable String failStop;

  Effects(
      ActorContext<RaftPartition.Command> context,
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      Peers peers,
      UnansweredRequests unanswered,
      SnapshotCoordinator snapshots,
      CoreAnswers answers,
      ReplicaWatch watch,
      DurableState durable) {
    this.context = context;
    this.blueprint = incarnation.blueprint();
    this.incarnation = incarnation;
    this.core = core;
    this.peers = peers;
    this.host = incarnation.host();
    this.unanswered = unanswered;
    this.journalReader = incarnation.journalReader();
    this.snapshots = snapshots;
    this.answers = answers;
    this.watch = watch;
    this.monitor = incarnation.monitor();
    this.durable = durable;
  }

  /** The journal has got further. */
  private void advance(DurableState newDurable) {
    boolean baseMoved = !newDurable.base().equals(durable.base());
    if (baseMoved && durable.lastExactlyOnceIndex() > 0) {
      host.tell(new HostMessage.Compacted(newDurable.base().position().index()));
    }
    durable = newDurable;
    if (baseMoved) {
      snapshots.baseMoved();
    }
  }

  /**
   * A write is durable. It counts only once nobody else can have gone on with the journal before:
   * else an acknowledgement, or a commit, would rest on what that one does not have.
   */
  void written(ShellMessage.Durable write, long monotonicNow) {
    ActorRef<RaftPartition.Command> self = context.getSelf();
    if (!blueprint.logStore().mayPromise(context.getSystem())) {
      context.scheduleOnce(ASK_AGAIN, self, write);
    } else if (seat().pass(write.state().last(), () -> self.tell(write))) {
      advance(write.state());
      core.written(write.number(), monotonicNow);
    }
  }

  /** Shows the recovered log at the node's gate. To be called before any effect is executed. */
  WriteGate.Seat begin() {
    seat =
        WriteGate.get(context.getSystem())
            .join(blueprint.spec(), durable.last(), core.vitals().cautious());
    return seat;
  }

  /** Takes the log end away from the gate, where it would be outdated by the next run. */
  void end() {
    if (seat != null) {
      seat.leave();
    }
  }

  WriteGate.Seat seat() {
    return Objects.requireNonNull(seat);
  }

  DurableState durable() {
    return durable;
  }

  /**
   * Does all that the core's steps so far want done.
   *
   * @param monotonicNow the time of the step
   * @throws StorageStalled if the core wants to stop, after everything else was done
   */
  void execute(long monotonicNow) {
    now = monotonicNow;
    try {
      core.takeEffects(executor);
    } finally {
      proposalAnswers.flush();
    }
    if (failStop != null) {
      throw new StorageStalled(blueprint.label() + " stops: " + failStop);
    }
  }

  private void executeOne(Effect effect) {
    if (effect instanceof Effect.Send send) {
      peers.send(send.to(), send.message(), now);
      if (send.message() instanceof Heartbeat) {
        watch.count(Counter.HEARTBEATS_SENT);
      }
    } else if (effect instanceof Effect.Apply apply) {
      unanswered.add(apply.batch());
      host.tell(new HostMessage.Apply(apply.batch()));
    } else if (effect instanceof Effect.Evaluate evaluate) {
      host.tell(new HostMessage.Evaluate(evaluate.round()));
    } else if (effect instanceof Effect.ServeRead serve) {
      serve(serve.waiter(), serve.readIndex());
    } else if (effect instanceof Effect.Fetch fetch) {
      fetch(fetch);
    } else if (effect instanceof Effect.LeadershipChanged change) {
      snapshots.leads(change.role() == Role.LEADER, change.term());
      watch.leadershipChanged(change, now);
      Leaderships.get(context.getSystem()).changed(incarnation, change);
      tellClients(change);
    } else if (effect instanceof Effect.FailStop stop) {
      failStop = stop.reason();
    } else if (effect instanceof Effect.SendSnapshot snapshot) {
      snapshots.send(snapshot);
    } else if (effect instanceof Effect.InstallSnapshot snapshot) {
      snapshots.install(snapshot);
    } else if (effect instanceof Effect.CaughtUp) {
      seat().caughtUp();
      blueprint.logStore().caughtUp(context.getSystem(), blueprint.spec().persistenceId());
    } else {
      answer(effect);
    }
  }

  private void tellClients(Effect.LeadershipChanged change) {
    ReplicaId leader = change.leader();
    if (leader != null && change.published()) {
      var news =
          new LeaderNews.Elected(
              leader, change.term(), blueprint.spec().self(), incarnation.parent());
      ClientLinks.get(context.getSystem()).leaderNews().publish(blueprint.spec().partition(), news);
    }
  }

  private void answer(Effect effect) {
    if (effect instanceof Effect.RejectProposal no) {
      monitor.rejected(CoreAnswers.reasonOf(no.refusal()), 1);
      proposalAnswers.tell(no.waiter(), rejection(no));
    } else if (effect instanceof Effect.ProposalUnknown unknown) {
      proposalAnswers.tell(unknown.waiter(), CoreAnswers.unknown(unknown.uncertainty()));
    } else if (effect instanceof Effect.RejectRead no) {
      reject(no.waiter(), no.refusal(), no.leader());
    } else if (effect instanceof Effect.TransferEnded ended) {
      CoreAnswers.transferEnded((TransferLeadership) ended.waiter(), ended.outcome());
    } else {
      throw new IllegalArgumentException("no such effect: " + effect.getClass());
    }
  }

  private ProposalResult<byte[]> rejection(Effect.RejectProposal no) {
    if (no.refusal() == Refusal.EXPIRED) {
      // Clients in other actor systems do not see the clock of a test, but the real one.
      long clocks =
          TestClock.of(context.getSystem()) == null
              ? core.clock().clocksMillis()
              : ProcessEnvironment.of(context.getSystem()).currentTimeMillis();
      return new Expired(core.clock().reachedMillis(), clocks).asRejection();
    }
    return lacksMachine(no.refusal())
        ? answers.withoutMachine(no.leader())
        : answers.rejected(no.refusal(), no.leader(), core.proposals().retryAfter());
  }

  /** All that a reader, or a snapshot that is to be up to date, must see was handed over. */
  private void serve(Object waiter, long readIndex) {
    if (waiter instanceof TakeSnapshot request) {
      snapshots.take(request);
    } else if (waiter instanceof ReplicaLog.Confirmation confirmation) {
      confirmation.done().accept(true);
    } else {
      serve((ReadQueue.Place) waiter, readIndex, now);
    }
  }

  private void reject(Object waiter, Refusal refusal, @Nullable ReplicaId leader) {
    if (waiter instanceof TakeSnapshot request) {
      CoreAnswers.reject(request, refusal);
    } else if (waiter instanceof ReplicaLog.Confirmation confirmation) {
      confirmation.done().accept(false);
    } else {
      Read read = ((ReadQueue.Place) waiter).read();
      monitor.rejected(CoreAnswers.reasonOf(refusal), 1);
      if (lacksMachine(refusal)) {
        CoreAnswers.tell(read.replyTo(), answers.withoutMachine(leader).asReadResult());
      } else {
        answers.reject(read, refusal, leader);
      }
    }
  }

  /** The core refuses alike for a transfer and for a leader whose state machine cannot serve. */
  private boolean lacksMachine(Refusal refusal) {
    return refusal == Refusal.TRANSFERRING
        && core.machine().condition(now) != MachineCondition.SERVING;
  }

  /** Has a read answered from what is applied, behind everything that was handed over so far. */
  void serve(ReadQueue.Place read, long readIndex, long monotonicNow) {
    unanswered.progress().reads().add(read, readIndex, monotonicNow);
    host.tell(new HostMessage.Query(read));
  }

  private void fetch(Effect.Fetch fetch) {
    context.pipeToSelf(
        new CatchUpPace(context, blueprint)
            .read(core, fetch, part -> journalReader.read(part, durable)),
        (entries, failure) ->
            new ShellMessage.Fetched(fetch, entries == null ? List.of() : entries, failure));
  }

  /**
   * Says why nothing was read back; the core asks again.
   *
   * @throws IllegalStateException if that is of no use, since the journal is damaged
   */
  void check(ShellMessage.Fetched fetched) {
    if (!fetched.entries().isEmpty()) {
      return;
    }
    Throwable failure = fetched.failure();
    long from = fetched.fetch().firstIndex();
    if (RestartPolicy.reason(failure, blueprint) != null) {
      throw new IllegalStateException(
          blueprint.label() + " cannot read entries from " + from + " back", failure);
    }
    monitor
        .failures()
        .warn(
            "{} cannot read entries from {} back from the journal{}",
            blueprint.label(),
            from,
            failure == null ? ", which does not have them" : "",
            failure);
  }

  /**
   * The replica stops: who waits gets an answer, and nothing else is done any more. Also if the
   * replica stops because an effect before these could not be executed.
   */
  void answerOnly(Refusal refusal) {
    try {
      core.takeEffects(
          effect -> {
            if (effect instanceof Effect.Apply apply) {
              UnansweredRequests.abandon(apply.batch(), -1);
            } else if (effect instanceof Effect.ServeRead serve) {
              reject(serve.waiter(), refusal, null);
            } else if (isAnswer(effect)) {
              answer(effect);
            }
          });
    } finally {
      proposalAnswers.flush();
    }
  }

  private static boolean isAnswer(Effect effect) {
    return effect instanceof Effect.RejectProposal
        || effect instanceof Effect.ProposalUnknown
        || effect instanceof Effect.RejectRead
        || effect instanceof Effect.TransferEnded;
  }
}
