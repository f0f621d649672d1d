package org.raftactors.internal.actor.intake;

import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.commands.post.IdLifetime;
import org.raftactors.internal.commands.recording.Recordings;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.Refusal;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * The shell's part in sessions, request ids, tickets and timers: all that comes before the log.
 * {@code ExactlyOnceApplier} has what comes behind it. Belongs to one incarnation; nothing is
 * durable.
 */
public final class ExactlyOnceWork {
  private final RaftCore core;
  private final CoreAnswers answers;
  private final UnansweredRequests.Progress host;
  private final ReplicaMonitor monitor;
  private final TicketCommits commits;
  private final ExactlyOnceIntake intake;
  private final TimerFiring timers;
  private final TableAdmission admission;
  private final QuietTime quiet;
  private final RecordingMode recording;
  private final ProposalIntake plain;
  private final Recordings shown;
  private final String persistenceId;
  private final @Nullable TestClock testClock;
  private Recordings.@Nullable Replica replica;

  public ExactlyOnceWork(
      ActorContext<RaftPartition.Command> context,
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      CoreAnswers answers,
      ProposalIntake plain,
      Peers peers,
      UnansweredRequests unanswered) {
    this.core = core;
    this.answers = answers;
    this.monitor = incarnation.monitor();
    this.host = unanswered.progress();
    this.commits = new TicketCommits(incarnation, core, plain.commandCheck);
    this.admission =
        new TableAdmission(incarnation, core, peers, TableBudget.get(context.getSystem()), host);
    this.plain = plain;
    this.testClock = TestClock.of(context.getSystem());
    this.shown = Recordings.get(context.getSystem());
    this.persistenceId = incarnation.blueprint().spec().persistenceId();
    this.recording = new RecordingMode(core);
    this.intake =
        new ExactlyOnceIntake(
            incarnation,
            core,
            answers,
            plain,
            commits,
            admission,
            recording,
            IdLifetime.get(context.getSystem()));
    this.quiet = new QuietTime(context, core, admission, plain);
    this.timers = new TimerFiring(context, incarnation, core, plain);
  }

  /** At least as new as the applied index of the core. */
  public ExactlyOnceProgress progress() {
    return host.hosted();
  }

  /** Called before the core takes requests for the state machine. */
  public void machineStarted(RecoveredStateMachine<?, ?, ?> machine) {
    host.hosted(machine.hosted().progress());
    intake.takeBatches(machine.takesBatches());
    recording.machineStarted(machine.records());
    replica = new Recordings.Replica(machine.records(), () -> progress().idRowsMillis());
    shown.replicas().put(persistenceId, replica);
  }

  public void propose(ProposeExactlyOnce batch, long now) {
    intake.propose(batch, now);
  }

  /** Handles a message of the host or the timer; false if it is none of these. */
  public boolean receive(RaftPartition.Command message, long now) {
    if (message instanceof ShellMessage.Evaluated evaluated) {
      plain.stepEnded(core, now); // The disk may have filled up during the round.
      core.proposals().evaluated(evaluated.round(), evaluated.records(), now);
    } else if (message instanceof ShellMessage.HoldCallers hold) {
      core.proposals().holdCallers(hold.round(), now);
    } else if (message instanceof ShellMessage.ReleaseCallers) {
      core.proposals().releaseCallers(now);
    } else if (message instanceof ShellMessage.Completed completed) {
      commits.completed(completed, now);
    } else if (message instanceof ShellMessage.Due due) {
      timers.found(due.timers());
    } else if (message instanceof ShellMessage.TimerTick) {
      timers.ticked();
    } else if (message instanceof ShellMessage.Known known) {
      intake.lookedUp(known, now);
    } else if (message instanceof ShellMessage.QuietTick) {
      quiet.ticked();
    } else {
      return false;
    }
    return true;
  }

  /**
   * Called after each input of the core, before its effects are executed.
   *
   * @param holdsTimers true if no timer may fire now
   */
  public void stepEnded(boolean holdsTimers, long now) {
    intake.stepEnded(now);
    ExactlyOnceProgress progress = progress();
    recording.follow(progress, now);
    if (holdsTimers) {
      timers.stop();
    } else {
      timers.advance(Math.min(progress.nextDueMillis(), host.scheduledMillis()), now);
    }
    monitor.unreadableTimers(progress.timersAside());
    quiet.advance(progress(), now);
    if ((commits.areWaiting() || admission.areWaiting()) && core.role() != Role.LEADER) {
      refuseWaiting(answers.rejected(Refusal.NOT_LEADER, core.leader(), 0));
    }
    if (testClock != null) {
      boolean writes =
          timers.isFiring() || core.appliedIndex() < core.proposals().lastProposedIndex();
      testClock.work().note(this, writes && core.role() == Role.LEADER);
    }
  }

  public void stop() {
    shown.replicas().remove(persistenceId, replica);
    timers.stop();
    quiet.stop();
    TestClock.note(testClock, this, false);
    refuseWaiting(answers.rejected(Refusal.STOPPED, null, 0));
  }

  private void refuseWaiting(ProposalResult<byte[]> rejection) {
    commits.refuse(rejection);
    admission.refuse(rejection);
  }
}
