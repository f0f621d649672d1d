package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.ChangeMembers;
import org.raftactors.Connect;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Role;
import org.raftactors.TakeSnapshot;
import org.raftactors.TransferLeadership;
import org.raftactors.internal.actor.divergence.Digests;
import org.raftactors.internal.actor.divergence.WriteChecks;
import org.raftactors.internal.actor.intake.ExactlyOnceWork;
import org.raftactors.internal.actor.intake.ProposalIntake;
import org.raftactors.internal.actor.log.LogDeletion;
import org.raftactors.internal.actor.log.LogMemory;
import org.raftactors.internal.actor.log.LogReaders;
import org.raftactors.internal.actor.log.ReplicaLog;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.machine.host.StateMachineHost;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.StateMachineRecovery;
import org.raftactors.internal.actor.shared.AlarmCounters;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.actor.shared.TailBudget;
import org.raftactors.internal.commands.archive.CopyLog;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.commands.reshape.SourceStaged;
import org.raftactors.internal.commands.snapshot.PurgeLog;
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.snapshot.SnapshotEvent;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.Refusal;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.StateDigest;
import org.raftactors.internal.core.message.WriteDigests;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.PendingWrite;
import org.raftactors.internal.network.remoting.PatientTransfer;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.codec.SnapshotMessage;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.monitoring.StatusDetail;
import org.raftactors.internal.support.pekko.Mailboxes;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.requests.Reshape;
import org.raftactors.internal.support.requests.StartReplica;
import org.raftactors.internal.support.requests.WakeUp;
import org.raftactors.internal.support.util.KeptJournals;

/**
 * A replica whose log has recovered: makes each message one input of the core, and lets {@link
 * Effects} do what the core wants done. Until its state machine is there, it votes and
 * acknowledges, and applies nothing. Owned by the {@link PartitionShell}; nothing here is durable.
 *
 * <p>Writes: commands gather in the core until {@link ShellMessage.WriteNext} is handled, of which
 * at most one is in the mailbox. All that has gathered is then one event. A replica on a loop saves
 * that message if its mailbox is empty, because the message would come next anyway.
 */
final class RunningReplica<C, Q, R> {

  private static final long NEVER = Long.MAX_VALUE;

  private final ActorContext<RaftPartition.Command> context;
  private final Incarnation<C, Q, R> incarnation;
  private final ReplicaClock clock;
  private final CoreAnswers answers;
  private final Peers peers;
  private final TailBudget tails;
  private final LogMemory memory;
  private final UnansweredRequests unanswered = new UnansweredRequests();
  private final RaftCore core;
  private final ReplicaWatch watch;
  private final Effects effects;
  private final SleepReports sleep;
  private final LeaderLink leaderLink;
  private final SnapshotCoordinator snapshots;
  private final Digests digests;
  private final WriteChecks writeChecks;
  private final PeerMessageGate peerMessageGate;
  private final ProposalIntake proposalIntake;
  private final ExactlyOnceWork hosted;
  private final ReadIntake readIntake;
  private final LogReaders logReaders;
  private final LogPurge purge;
  private final MachineWatch machineWatch;
  private final CommandWatch commandWatch;
  private final FirstElection firstElection;
  private final EmptyStartLog emptyStart;
  private final StateMachineRecovery<C, Q, R> recovery;

  /**
   * True while a replica that joins may still find the storage of a former state machine. Its log
   * stays empty meanwhile: only by that does a restart know that the storage is to be discarded.
   */
  private boolean awaitsDiscard;

  private boolean writeNextQueued;
  private Cancellable timer = Cancellable.alreadyCancelled();
  private long timerAt = NEVER;

  /** Begins to recover the state machine. Followed by {@link #begin}. */
  RunningReplica(
      ActorContext<RaftPartition.Command> context,
      Incarnation<C, Q, R> incarnation,
      CoreAnswers answers,
      Peers peers,
      TailBudget tails,
      LogDeletion deletion,
      ShellMessage.Recovered recovered) {
    ReplicaBlueprint<C, Q, R> blueprint = incarnation.blueprint();
    this.context = context;
    this.incarnation = incarnation;
    this.clock = blueprint.environment().clock();
    this.answers = answers;
    this.peers = peers;
    this.tails = tails;
    this.core = core(context, blueprint, recovered);
    ReplicaMonitor monitor = incarnation.monitor();
    this.watch = new ReplicaWatch(blueprint.label(), monitor, core);
    incarnation.deferredSince().ifPresent(since -> watch.omitFirstElection());
    core.observe(watch);
    this.firstElection = new FirstElection(incarnation, core);
    this.emptyStart = new EmptyStartLog(blueprint.label(), monitor.failures(), clock.nanos());
    this.memory = new LogMemory(context.getSystem(), blueprint.settings().core());
    this.sleep = new SleepReports(core, blueprint.node(), tails);
    ActorRef<RaftPartition.Command> self = context.getSelf();
    this.leaderLink =
        new LeaderLink(
            blueprint.spec().partition(), core, peers, () -> self.tell(ShellMessage.Tick.INSTANCE));
    this.awaitsDiscard = RecoveredStateMachine.discards(blueprint, recovered.durable());
    this.peerMessageGate = new PeerMessageGate(context.getSystem(), blueprint.logStore());
    this.proposalIntake = new ProposalIntake(context.getSystem(), blueprint, answers, monitor);
    this.hosted =
        new ExactlyOnceWork(context, incarnation, core, answers, proposalIntake, peers, unanswered);
    this.readIntake = new ReadIntake(unanswered, answers, blueprint, context.getSystem(), monitor);
    this.logReaders =
        new LogReaders(
            blueprint, new ReplicaLog(context, incarnation, core, this::durable, hosted::progress));
    this.machineWatch = new MachineWatch(blueprint, unanswered, monitor);
    this.commandWatch = new CommandWatch(context.getSystem(), incarnation, core, unanswered);
    this.digests =
        new Digests(blueprint, peers, AlarmCounters.get(context.getSystem()), monitor.failures());
    this.writeChecks = new WriteChecks(context, incarnation, core, peers, recovered.durable());
    this.snapshots = new SnapshotCoordinator(context, incarnation, core, peers, logReaders);
    this.purge = new LogPurge(core, deletion, snapshots);
    this.effects =
        new Effects(
            context,
            incarnation,
            core,
            peers,
            unanswered,
            snapshots,
            answers,
            watch,
            recovered.durable());
    // Last: it must be abandoned.
    this.recovery = StateMachineRecovery.begin(context, incarnation, recovered);
  }

  private static RaftCore core(
      ActorContext<RaftPartition.Command> context,
      ReplicaBlueprint<?, ?, ?> blueprint,
      ShellMessage.Recovered recovered) {
    ReplicaClock clock = blueprint.environment().clock();
    long now = clock.nanos();
    RandomGenerator random = blueprint.environment().electionRandom().get();
    RaftCore core =
        new RaftCore(
            blueprint.settings().core(),
            blueprint.spec().self(),
            recovered.durable(),
            recovered.log(),
            random,
            now);
    boolean isSurelyNew =
        blueprint.logStore() instanceof KeptJournals kept
            && kept.isEmptyJournalNew(context.getSystem());
    if (recovered.isEmpty() && blueprint.spec().founding() && !isSurelyNew) {
      core.doubts().distrustEmptyJournal(random);
    }
    if (blueprint.logStore().mayLackEnd(context.getSystem(), blueprint.spec().persistenceId())) {
      // A replica writes a new term before it acknowledges an entry, and no term is ever lost.
      if (recovered.isEmpty()) {
        blueprint.logStore().caughtUp(context.getSystem(), blueprint.spec().persistenceId());
      } else {
        core.doubts().distrustEnd();
      }
    }
    if (TestClock.of(context.getSystem()) != null) {
      core.clock().followClockOfTest();
    }
    core.tick(now, clock.steadyMillis()); // its first answer tells its clock
    return core;
  }

  /** From now on it votes and acknowledges; its state machine comes when it can. */
  void begin() {
    logReaders.holdForRounds(effects.begin());
    settle(clock.nanos());
  }

  /**
   * Handles a message.
   *
   * @return the event that the log is to write now, null for none
   */
  DurableLog.@Nullable Persist receive(RaftPartition.Command message) {
    if (message instanceof ShellMessage.WriteNext) {
      return nextWrite();
    }
    long now = clock.nanos();
    core.clock().read(now, clock.steadyMillis(), clock.wallClockMillis());
    unanswered.tellProgress(core, now);
    if (fromPeer(message, now)) {
      watch.count(Counter.PEER_MESSAGES);
    } else if (rejectsWhileEmpty(message) || rejectsWrite(message) || fromClient(message, now)) {
      watch.count(Counter.CLIENT_MESSAGES);
    } else if (fromWithin(message, now)
        || hosted.receive(message, now)
        || writeChecks.receive(message, now)) {
      watch.count(Counter.INTERNAL_MESSAGES);
    } else {
      throw new IllegalArgumentException("not a message of a replica: " + message.getClass());
    }
    if (!writeNextQueued && Loops.isOnLoop() && Mailboxes.isEmpty(context)) {
      endStep(now);
      setTimer(now);
      return wantsWriteNext() ? nextWrite() : null;
    }
    settle(now);
    return null;
  }

  /** Rejects a request that would otherwise only be told that nobody leads. */
  private boolean rejectsWhileEmpty(RaftPartition.Command message) {
    boolean rejects = waitsEmpty() && CoreAnswers.requestsIn(message) > 0;
    if (rejects) {
      RejectCause cause = RejectCause.REPLICA_EMPTY;
      incarnation.monitor().rejected(cause.reason(), CoreAnswers.requestsIn(message));
      CoreAnswers.refuse(message, cause, answers.afterElection(), cause::description);
    }
    return rejects;
  }

  private boolean waitsEmpty() {
    return core.leader() == null && core.doubts().mayHaveForgotten();
  }

  /** Rejects a proposal that this leader must not put into its log, and returns true then. */
  private boolean rejectsWrite(RaftPartition.Command message) {
    boolean rejects =
        core.role() == Role.LEADER
            && (message instanceof Propose
                || message instanceof ProposeBatch
                || message instanceof ProposeExactlyOnce)
            && (writeChecks.holdsWrites() || proposalIntake.awaitsAudit(incarnation.tenancy()));
    if (rejects) {
      RejectCause cause =
          writeChecks.holdsWrites() ? RejectCause.STATES_DIFFER : RejectCause.MESSAGES_UNAUDITED;
      incarnation.monitor().rejected(cause.reason(), CoreAnswers.requestsIn(message));
      CoreAnswers.refuse(message, cause, answers.afterElection(), cause::description);
    }
    return rejects;
  }

  private boolean fromPeer(RaftPartition.Command message, long now) {
    if (message instanceof PeerMessage peerMessage) {
      receive(peerMessage, now);
    } else if (message instanceof SnapshotMessage snapshotMessage) {
      if (!awaitsDiscard) {
        snapshots.offered(snapshotMessage, now);
      }
    } else if (message instanceof Connect connect) {
      peers.connect(connect.replica(), connect.ref());
    } else if (message instanceof StartReplica) {
      firstElection.hurry();
    } else {
      return false;
    }
    return true;
  }

  private void receive(PeerMessage envelope, long now) {
    RaftMessage message = envelope.message();
    if (!peers.accepts(envelope, now)) {
      return;
    }
    if (message instanceof StateDigest digest) {
      digests.heard(envelope.from(), digest, core.status());
    } else if (message instanceof WriteDigests written) {
      writeChecks.heard(envelope.from(), written, now);
    } else if (peerMessageGate.letsThrough(message)
        && !(awaitsDiscard && message instanceof AppendRequest)) {
      core.receive(envelope.from(), message, now);
    }
  }

  private boolean fromClient(RaftPartition.Command message, long now) {
    if (message instanceof Propose propose) {
      proposalIntake.propose(core, propose, now);
    } else if (message instanceof ProposeBatch batch) {
      proposalIntake.propose(core, batch, now);
    } else if (message instanceof ProposeExactlyOnce batch) {
      hosted.propose(batch, now);
    } else if (message instanceof Read read) {
      readIntake.read(core, effects, read, now);
    } else if (message instanceof Describe describe) {
      describe.replyTo().tell(publishStatus(now));
    } else if (message instanceof TransferLeadership transfer) {
      core.transferLeadership(transfer, transfer.target().orElse(null), now);
    } else if (message instanceof PatientTransfer patient) {
      TransferLeadership transfer = patient.request();
      core.transferLeadership(
          transfer,
          transfer.target().orElse(null),
          patient.insists(),
          patient.patience().toNanos(),
          now);
    } else if (message instanceof ChangeMembers change) {
      MemberChanges.change(core, change, now);
    } else if (message instanceof Reshape reshape) {
      MemberChanges.reshape(core, reshape, now);
    } else if (message instanceof TakeSnapshot request) {
      snapshots.asked(request, now);
    } else if (message instanceof Reservation reservation) {
      snapshots.reserve(reservation, now);
    } else if (message instanceof PurgeLog request) {
      purge.receive(request, durable(), now);
    } else if (message instanceof FollowLog follow) {
      logReaders.follow(follow, now);
    } else if (message instanceof CopyLog copy) {
      logReaders.copy(copy, now);
    } else if (message instanceof ReadHistory history) {
      logReaders.history(history);
    } else {
      return false;
    }
    return true;
  }

  /** Handles what the parts of this replica tell: its timer, journal, state machine, snapshots. */
  private boolean fromWithin(RaftPartition.Command message, long now) {
    StartLimiter.Start start = incarnation.start();
    if (message instanceof ShellMessage.Applied applied) {
      unanswered.applied(applied.index());
      start.applied(applied.index(), applied.bytes());
      core.machine().applied(applied.index(), now);
    } else if (message instanceof ShellMessage.Tick) {
      commandWatch.tick(timerAt, now);
      timerAt = NEVER;
      core.avoidLeading(incarnation.blueprint().node().isDrained());
      core.tick(now, clock.steadyMillis());
      readIntake.readClocks(now);
      snapshots.makeRoom(durable(), now);
      peers.membersAre(core.members());
      incarnation.tenancy().peersReadNewestFormats(peers.allReadNewestFormats(core.members()));
      AlarmCounters.get(context.getSystem()).ticked(incarnation.blueprint(), core, now);
    } else if (message instanceof WakeUp wakeUp) {
      core.wake(wakeUp.cause(), now);
    } else if (message instanceof ShellMessage.Durable write) {
      effects.written(write, now);
    } else if (message instanceof ShellMessage.Fetched fetched) {
      effects.check(fetched);
      core.log().fetched(fetched.fetch(), fetched.entries(), now);
    } else if (message instanceof ShellMessage.LogRead read) {
      logReaders.found(read);
    } else if (message instanceof ShellMessage.Digested own) {
      digests.applied(own, core.status(), now);
    } else if (message instanceof ShellMessage.MachineBlocked blocked) {
      start.end(); // there is nothing more that it could apply
      machineWatch.blocked(blocked, core, now);
    } else if (message instanceof ShellMessage.SourceMissing missing) {
      start.end();
      machineWatch.lacks(missing, core, now);
    } else if (message instanceof ShellMessage.SourceFound) {
      machineWatch.found(incarnation.host(), core, now);
    } else if (message instanceof SourceStaged notice) {
      incarnation.host().tell(new HostMessage.Staged(notice));
    } else if (message instanceof StateMachineRecovery.Opened) {
      snapshots.opened(recovery);
    } else if (message instanceof StateMachineRecovery.Done<?, ?, ?> done) {
      machineStarts(done, now);
    } else if (message instanceof SnapshotEvent event) {
      snapshots.happened(event, effects.durable(), now);
      if (event instanceof SnapshotEvent.Installed) {
        start.prepared(core.appliedIndex(), core.commitIndex());
      }
    } else {
      return false;
    }
    return true;
  }

  /**
   * The state machine is as far as its snapshots take it: the rest comes from the log.
   *
   * @throws RuntimeException if there is none, and this incarnation has to end
   */
  private void machineStarts(StateMachineRecovery.Done<?, ?, ?> done, long now) {
    RecoveredStateMachine.Outcome<?, ?, ?> outcome =
        recovery.finish(done, core.log().base().position().index());
    awaitsDiscard = false;
    RecoveredStateMachine<?, ?, ?> machine = outcome.start();
    hosted.machineStarted(machine);
    machineWatch.started(machine.traits());
    core.machine().setTimeless(machine.traits().timeless());
    writeChecks.machineStarted(machine, effects.seat().digests(), now);
    core.machine().started(machine.position(), outcome.timestampMillis(), now);
    incarnation.start().prepared(machine.position().index(), MachineWatch.goal(core, now));
    var surroundings =
        new StateMachineHost.Surroundings(
            snapshots::ledTerm,
            incarnation.monitor()::sized,
            incarnation.monitor()::stored,
            () -> incarnation.monitor().rejected(RejectReason.OVERLOADED, 1),
            recovery.replayCheck());
    incarnation
        .host()
        .tell(
            new HostMessage.Begin(machine, unanswered.progress(), context.getSelf(), surroundings));
    incarnation.parent().tell(ShellMessage.Running.INSTANCE);
    snapshots.restored(outcome, effects.durable(), now);
  }

  private DurableState durable() {
    return effects.durable();
  }

  private PartitionStatus publishStatus(long now) {
    StatusDetail detail =
        machineWatch.detail(
            core, now, () -> writeChecks.withholding(now).orElseGet(recovery::detail));
    if (waitsEmpty() && detail.equals(StatusDetail.NONE)) {
      detail = emptyStart.explain(core, now);
    }
    PartitionStatus status =
        machineWatch.status(core, now, detail.text(), snapshots, logReaders.heldFrom(now));
    watch.publish(status, detail.code(), now);
    return status;
  }

  private DurableLog.@Nullable Persist nextWrite() {
    writeNextQueued = false;
    long now = clock.nanos();
    long wallClock = clock.steadyMillis();
    core.clock().read(now, wallClock, clock.wallClockMillis());
    core.drained(now, wallClock);
    effects.execute(now);
    PendingWrite write = core.nextWrite(now, wallClock);
    settle(now);
    return write == null ? null : persist(write);
  }

  private DurableLog.Persist persist(PendingWrite write) {
    watch.writes(write.event().entries().size());
    return new DurableLog.Persist(
        writeChecks.marked(snapshots.marked(write.event(), durable())),
        durable -> {
          long now = clock.nanos();
          effects.written(new ShellMessage.Durable(write.number(), durable), now);
          settle(now);
        });
  }

  /** After each input: does what the core wants, asks for the next write, sets the timer. */
  private void settle(long now) {
    endStep(now);
    if (!writeNextQueued && wantsWriteNext()) {
      writeNextQueued = true;
      context.getSelf().tell(ShellMessage.WriteNext.INSTANCE);
    }
    setTimer(now);
  }

  private boolean wantsWriteNext() {
    return core.wantsDrain() || core.wantsWrite();
  }

  private void endStep(long now) {
    boolean serviceIsNews = writeChecks.guardStart(now);
    firstElection.stepEnded(now);
    leaderLink.stepEnded(now);
    proposalIntake.stepEnded(core, now);
    hosted.stepEnded(writeChecks.holdsWrites(), now);
    effects.execute(now);
    writeChecks.stepEnded(now);
    logReaders.wake();
    purge.stepEnded();
    core.memory().expectReaders(logReaders.areThere());
    core.memory().limitTail(tails.share());
    memory.stepEnded(core);
    // A sleeper has no later step that would publish this one.
    boolean sleepIsNews = sleep.stepEnded() || core.asleep() != null;
    if (watch.stepEnded(now) || sleepIsNews || serviceIsNews) {
      publishStatus(now);
    }
  }

  private void setTimer(long now) {
    // A deadline that moved away is left to a tick for nothing: cheaper than a timer per message.
    long deadline = Math.min(core.nextDeadline(), snapshots.nextDeadline());
    if (deadline < timerAt) {
      timer.cancel();
      timerAt = deadline;
      Duration delay = TimerLimit.cut(Duration.ofNanos(Math.max(0, deadline - now)));
      timer = TestClock.remindInRealTime(context, delay, ShellMessage.Tick.INSTANCE);
      snapshots.watchRoom(now); // as often as it ticks
    } else if (deadline == NEVER) {
      timer.cancel();
      timerAt = NEVER;
    }
  }

  /** Answers those who wait in the core, and does nothing else any more. May be repeated. */
  void stop() {
    effects.end();
    Leaderships.get(context.getSystem()).ended(incarnation);
    sleep.stop();
    leaderLink.stop();
    memory.stop();
    logReaders.stop();
    hosted.stop();
    writeChecks.stop();
    timer.cancel();
    core.stop(clock.nanos());
    effects.answerOnly(Refusal.STOPPED);
    recovery.abandon();
  }

  /** Stops, and answers also what the host has not: perhaps that hangs in a call. */
  void close() {
    unanswered.abandon(answers.afterElection());
    stop();
    snapshots.close();
    commandWatch.close(clock.nanos());
  }
}
