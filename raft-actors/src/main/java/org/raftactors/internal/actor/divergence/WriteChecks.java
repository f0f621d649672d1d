package org.raftactors.internal.actor.divergence;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.WriteHistory;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.ReplayCheck;
import org.raftactors.internal.actor.shared.AlarmCounters;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.commands.archive.RoundDigests;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.WriteDigests;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.StatusDetail;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.internal.support.process.TestClock;

/**
 * Connects the {@link WriteComparison} to a running replica, and decides when a leader begins a
 * check: after {@code compare-state-every} entries, at a split or merge, when it falls asleep, and
 * otherwise every ten seconds while a member has not confirmed the last entry. It holds nothing for
 * a state machine that reports no writes. It also runs the {@link StartComparison} and the {@link
 * WriteMarks}.
 */
public final class WriteChecks implements WriteComparison.Shell {

  private static final long CHECK_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  /** Bounds the time for which an outvoted replica goes on, to find the entry that differs. */
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(5);

  private final ActorContext<RaftPartition.Command> context;
  private final Incarnation<?, ?, ?> incarnation;
  private final RaftCore core;
  private final Peers peers;
  private final WriteMarks marks;
  private final ReplayCheck replay;
  private @Nullable WriteComparison comparison;

  /** Null unless a majority may still outvote the state with which this replica has started. */
  private @Nullable StartComparison start;

  private @Nullable RoundDigests forArchive;
  private boolean withheld;
  private Cancellable timer = Cancellable.alreadyCancelled();
  private long checkAt;
  private boolean wasAsleep;
  private boolean wasHolding;
  private boolean stopped;

  public WriteChecks(
      ActorContext<RaftPartition.Command> context,
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      Peers peers,
      DurableState durable) {
    this.context = context;
    this.incarnation = incarnation;
    this.core = core;
    this.peers = peers;
    this.marks =
        new WriteMarks(
            context, incarnation.blueprint(), core, durable.writeMark(), this::lacksMajority);
    this.replay = new ReplayCheck(durable.writeMark());
  }

  private boolean lacksMajority() {
    return comparison != null && comparison.lacksMajority();
  }

  /** True while the replica must accept no write, fire no timer and send no message. */
  public boolean holdsWrites() {
    return lacksMajority();
  }

  /** Adds the digest of the applied writes to an event that is about to be written. */
  public Written marked(Written event) {
    return marks.addTo(event, incarnation.blueprint().environment().clock().nanos());
  }

  /** Handles a message of the host or the timer. Returns false for any other message. */
  public boolean receive(RaftPartition.Command message, long now) {
    if (message instanceof ShellMessage.Wrote wrote) {
      Objects.requireNonNull(forArchive).applied(wrote.origin(), wrote.index(), wrote.values());
      if (!stopped && !replay.distrusts(wrote.index())) { // An unchecked replay must not vote.
        comparison(now).applied(wrote);
        marks.applied(wrote, now);
        wasAsleep = false; // a replica may apply its last entries while it sleeps
        if (wrote.due()) {
          check(comparison(now), now);
        }
      }
    } else if (message instanceof ShellMessage.ComparisonEnded) {
      comparison(now).timeIsUp(core.asleep() != null);
    } else if (message instanceof ShellMessage.MarkIsDue) {
      marks.timeIsUp(now);
    } else if (message instanceof ShellMessage.UsesMessages) {
      marks.usesMessages(now);
    } else {
      return false;
    }
    return true;
  }

  public void heard(ReplicaId from, WriteDigests message, long now) {
    comparison(now).heard(from, message);
    if (lacksMajority()) {
      marks.watch(now);
    }
  }

  private WriteComparison comparison(long now) {
    if (comparison == null) {
      ReplicaId self = incarnation.blueprint().spec().self();
      comparison = new WriteComparison(self, this, WriteHistory.Budget.get(context.getSystem()));
      checkAt = now + CHECK_EVERY_NANOS;
    }
    return comparison;
  }

  /** Takes the digest of the state with which the state machine starts. */
  public void machineStarted(
      RecoveredStateMachine<?, ?, ?> machine, RoundDigests digests, long now) {
    WriteDigest writes = machine.hosted().writes();
    forArchive = digests;
    digests.applied(writes.origin(), machine.position().index(), writes.value());
    if (writes.hasBegun()) {
      start = new StartComparison(comparison(now), now);
    }
  }

  /**
   * Tells the core whether the state machine may serve. Called after each input.
   *
   * @return true if that has changed
   */
  public boolean guardStart(long now) {
    if (start == null) {
      return false;
    }
    boolean before = withheld;
    if (comparison(now).mayBeOutvoted()) {
      withheld = start.withholds(core.leader() != null, now);
      if (withheld && start.asks(now)) {
        comparison(now).check();
      }
    } else {
      withheld = false;
      start = null;
    }
    // Replicas that start at different indexes can compare only when a leader has caught them up.
    core.machine().withhold(withheld, !comparison(now).isDisputed());
    return withheld != before;
  }

  /** Returns the reason why the state machine must not serve, if it has started and must not. */
  public Optional<StatusDetail> withholding(long now) {
    if (!withheld) {
      return Optional.empty();
    }
    return Optional.of(
        comparison(now).isDisputed()
            ? new StatusDetail(
                FailureCode.DISPUTED,
                "its state differs from that of another voter, and no majority has decided which is"
                    + " right")
            : StatusDetail.of("it compares its state with the other voters"));
  }

  public void stepEnded(long now) {
    WriteComparison present = comparison;
    if (present == null) {
      return;
    }
    if (wasHolding != holdsWrites()) {
      wasHolding = !wasHolding;
      incarnation.host().tell(new HostMessage.Disputed(wasHolding));
    }
    boolean asleep = core.asleep() != null;
    boolean fellAsleep = asleep && !wasAsleep;
    wasAsleep = asleep;
    if (fellAsleep || (!asleep && now - checkAt >= 0)) {
      checkAt = now + CHECK_EVERY_NANOS;
      if (present.isUnconfirmed() || members().members().size() == 1) {
        check(present, now);
      }
    }
    if (fellAsleep && present.holdsHistory()) {
      startTimer();
    }
  }

  private void check(WriteComparison present, long now) {
    if (core.role() == Role.LEADER) {
      checkAt = now + CHECK_EVERY_NANOS;
      present.check();
    }
  }

  public void stop() {
    stopped = true;
    marks.stop();
    timer.cancel();
    if (comparison != null) {
      comparison.stop();
    }
  }

  @Override
  public Configuration members() {
    return core.members();
  }

  @Override
  public long term() {
    return core.status().hardState().term();
  }

  @Override
  public void send(ReplicaId to, WriteDigests message) {
    peers.send(to, message, incarnation.blueprint().environment().clock().nanos());
  }

  @Override
  public void startTimer() {
    timer.cancel();
    timer =
        TestClock.remindInRealTime(context, ANSWERS_WITHIN, ShellMessage.ComparisonEnded.INSTANCE);
  }

  @Override
  public void alarm(String text) {
    String advice =
        "The state machine is not deterministic, or the nodes run different versions of"
            + " it. A replica stops only if a majority agrees on other writes. Otherwise the"
            + " replicas may give different answers, and the partition rejects writes."
            + " In that case, do not restart all"
            + " nodes yet, because a restart replays confirmed commands with other outcomes, even"
            + " if the replicas agree afterwards. Stop the clients, take a backup, and restore it"
            + " on all nodes with corrected code, which gives them the state of one replica. If no"
            + " node has the server for operators, restart a single node with that server. Reads,"
            + " retries and the restored state can all contradict confirmed answers. So correct"
            + " the restored state only from your clients' records of those answers, and run"
            + " 'stalled-pairs --audit'";
    String label = incarnation.blueprint().label();
    WriteAlarms.get(context.getSystem()).writesDiffer(label + " " + text);
    AlarmCounters.get(context.getSystem()).stateDiffers();
    String scope =
        core.proposals().areEvaluated()
            ? " Recorded outcomes differ only through damage or a bug of Raft Actors, so keep the"
                + " files. The rest applies only to commands from before the switch to recording."
            : "";
    incarnation.monitor().failures().about(text).error("{} {}{} {}", label, text, scope, advice);
  }
}
