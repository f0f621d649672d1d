package org.raftactors.actor;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.RejectReason;
import org.raftactors.StateMachine;
import org.raftactors.core.ApplyBatch;
import org.raftactors.core.log.EntryKind;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.Payload;
import org.raftactors.monitoring.LogText;
import org.raftactors.snapshot.OfferedView;
import org.raftactors.snapshot.RestoreOutcome;
import org.raftactors.snapshot.SnapshotEvent;
import org.raftactors.snapshot.SnapshotTaker;
import org.raftactors.snapshot.UnusableSnapshotException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's state machine: applies batches in log order, answers their proposers,
 * serves queries from what it has applied. Whatever the state machine throws while it applies ends
 * this actor and so the replica: an entry is never skipped. A query that it cannot answer is
 * rejected.
 *
 * <p>A command that the codec cannot read is no such failure: other replicas may have applied it.
 * The host is blocked there, answers from what it has applied, and goes on after a restart with
 * code that reads it, or with a snapshot that includes it.
 *
 * <p>Owner of the state machine; nothing of it is durable but what the state machine itself keeps.
 * After a crash a fresh one is fed from the newest snapshot and the log. While it takes over the
 * state of a received snapshot there is none: then nothing is applied and reads are refused.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
final class StateMachineHost<C, Q, R> {

  private static final Logger logger = LoggerFactory.getLogger(StateMachineHost.class);

  private final ActorContext<HostMessage> actor;
  private final ActorRef<RaftPartition.Command> shell;
  private final ReplicaBlueprint<C, Q, R> blueprint;
  private final String label;
  private final Tenancy tenancy;
  private final UnansweredRequests.Progress progress;
  private final HostAnswers<Q, R> answers;
  private final SnapshotSource source;
  private final CommandCalls<C, R> calls;
  private final HostedApplier<C, R> hosted;

  /** Position of the last entry that is applied. */
  private LogPosition position;

  /** A committed command that cannot be read stands behind {@link #position}. */
  private boolean blocked;

  /** Null while another state is taken over. */
  private @Nullable StateMachine<C, Q, R> stateMachine;

  private @Nullable OfferedView offered;

  private StateMachineHost(
      ActorContext<HostMessage> actor,
      RecoveredStateMachine<C, Q, R> start,
      UnansweredRequests.Progress progress,
      ActorRef<RaftPartition.Command> shell) {
    this.actor = actor;
    this.shell = shell;
    this.blueprint = start.blueprint();
    this.label = blueprint.label();
    this.tenancy = start.tenancy();
    this.progress = progress;
    this.answers = new HostAnswers<>(blueprint, actor.getSystem(), progress);
    this.source = new SnapshotSource(blueprint.spec(), start.origin());
    this.calls = new CommandCalls<>(blueprint, progress);
    this.hosted =
        new HostedApplier<>(start, calls, answers, progress, ResultBudget.get(actor.getSystem()));
    this.position = start.position();
    this.stateMachine = start.stateMachine();
  }

  /**
   * The behavior.
   *
   * @param start the state machine, which belongs to this actor from now on
   * @param progress asked before each answer
   * @param shell told after each batch
   */
  static <C, Q, R> Behavior<HostMessage> create(
      RecoveredStateMachine<C, Q, R> start,
      UnansweredRequests.Progress progress,
      ActorRef<RaftPartition.Command> shell) {
    return Behaviors.setup(
        context -> {
          StateMachineHost<C, Q, R> host = new StateMachineHost<>(context, start, progress, shell);
          // The replica may have ended before its child began.
          boolean mayBegin = start.tenancy().begin(Tenancy.Use.RUNNING);
          return mayBegin ? host.behavior() : Behaviors.stopped();
        });
  }

  private Behavior<HostMessage> behavior() {
    return Behaviors.receive(HostMessage.class)
        .onMessage(HostMessage.Apply.class, message -> onApply(message.batch()))
        .onMessage(HostMessage.Query.class, message -> onQuery(message.read()))
        .onMessage(HostMessage.Attach.class, this::onAttach)
        .onMessage(HostMessage.TakeView.class, this::onTakeView)
        .onMessage(HostMessage.Saved.class, message -> onSaved(message.sizeBytes()))
        .onMessage(HostMessage.Install.class, this::onInstall)
        .onMessage(HostMessage.Restored.class, this::onRestored)
        .onMessage(HostMessage.Complete.class, this::onComplete)
        .onMessage(HostMessage.FindDue.class, this::onFindDue)
        .onMessage(HostMessage.Compacted.class, this::onCompacted)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<HostMessage> onApply(ApplyBatch batch) {
    if (blocked) {
      return Behaviors.same(); // the shell answers who waits
    }
    StateMachine<C, Q, R> machine = stateMachine;
    if (machine == null) {
      throw new StateMachineFailure(label + " is to apply entries while it takes a state over");
    }
    List<LogEntry> entries = batch.entries();
    EntryContext context = new EntryContext(blueprint.spec().partition(), entries.get(0));
    @Nullable Object[] results = new Object[entries.size()];
    int count = 0;
    try {
      while (count < results.length) {
        LogEntry entry = entries.get(count);
        results[count] = apply(machine, context.at(entry), entry, batch.waiters()[count]);
        count++;
        tellDigestIfDue(entry.index());
      }
      applied(machine, batch, results, count, batch.sizeBytes());
      source.tellIfDue();
    } catch (Undecodable e) {
      if (count > 0) {
        applied(machine, batch, results, count, 0);
      }
      blocked = true;
      logger.debug("{} cannot read entry {}", label, e.told().index(), LogText.redact(e));
      shell.tell(e.told());
    }
    return Behaviors.same();
  }

  private @Nullable Object apply(
      StateMachine<C, Q, R> machine, EntryContext at, LogEntry entry, @Nullable Object waiter)
      throws Undecodable {
    if (!source.add(entry)) {
      throw new StateMachineFailure(
          label + ": the bytes of entry " + entry.position() + " are damaged: not applied");
    }
    if (entry.kind() == EntryKind.HOSTED) {
      return hosted.apply(machine, at, entry, waiter);
    }
    hosted.state().pass(entry);
    return entry.kind() == EntryKind.COMMAND
        ? calls.apply(machine, at, entry, command(entry, waiter))
        : null;
  }

  /** Decoded from the bytes of the entry: here, or when this replica took them into the log. */
  @SuppressWarnings("unchecked") // by the same codec
  private C command(LogEntry entry, @Nullable Object waiter) throws Undecodable {
    if (waiter instanceof WaitingCommand waiting && waiting.decoded() != null) {
      return (C) waiting.decoded();
    }
    Payload payload = entry.payload();
    return calls.decode(entry, payload.bytes(), payload.offset(), payload.length());
  }

  private void tellDigestIfDue(long index) {
    if (index % blueprint.settings().compareStateEvery() == 0) {
      source.digest().ifPresent(value -> shell.tell(new ShellMessage.Digested(index, value)));
    }
  }

  /** Ends the batch behind the entries that were applied, and answers their proposers. */
  private void applied(
      StateMachine<C, Q, R> machine,
      ApplyBatch batch,
      @Nullable Object[] results,
      int count,
      long bytes) {
    position = batch.entries().get(count - 1).position();
    try {
      machine.endBatch(position.index());
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
      throw StateMachineFailure.redacted(label + " cannot end the batch at " + position, e);
    }
    progress.returned();
    hosted.publish();
    answers.tellProposers(batch, results, count);
    shell.tell(new ShellMessage.Applied(position.index(), bytes));
  }

  private Behavior<HostMessage> onQuery(Read read) {
    StateMachine<C, Q, R> machine = stateMachine;
    if (machine == null) {
      answers.tellReader(read, Answers.refused(RejectReason.RESTORING, Duration.ofSeconds(1)));
    } else if (blocked && !(read.level() instanceof ReadLevel.Stale)) {
      // It may have to see what is not applied.
      answers.tellReader(read, Answers.refused(RejectReason.UNAVAILABLE, Duration.ofSeconds(1)));
    } else {
      answers.tellReader(read, answers.query(read, machine, position));
    }
    return Behaviors.same();
  }

  private Behavior<HostMessage> onComplete(HostMessage.Complete message) {
    shell.tell(
        new ShellMessage.Completed(message.number(), hosted.state().complete(message.decision())));
    return Behaviors.same();
  }

  private Behavior<HostMessage> onFindDue(HostMessage.FindDue message) {
    shell.tell(
        new ShellMessage.Due(
            hosted.state().due(message.logMillis(), message.maxCount(), message.maxBytes())));
    return Behaviors.same();
  }

  private Behavior<HostMessage> onCompacted(HostMessage.Compacted message) {
    hosted.compactedTo(message.index());
    return Behaviors.same();
  }

  private Behavior<HostMessage> onAttach(HostMessage.Attach message) {
    source.attach(message.taker(), message.policy());
    return Behaviors.same();
  }

  /** The label is taken with the view: nothing is applied between the two. */
  private Behavior<HostMessage> onTakeView(HostMessage.TakeView message) {
    ActorRef<SnapshotTaker.Command> replyTo = message.replyTo();
    StateMachine<C, Q, R> machine = blocked ? null : stateMachine;
    boolean wanted = source.hasNews() || (message.anyway() && position.index() > 0);
    if (machine == null || !wanted) {
      LogPosition state = machine == null ? LogPosition.ZERO : position;
      source.foundUnchanged();
      replyTo.tell(new SnapshotTaker.NothingNew(state));
      return Behaviors.same();
    }
    progress.otherCall(true);
    try {
      OfferedView view = new OfferedView(hosted.state().addTo(tenancy.view(machine)));
      offered = view;
      replyTo.tell(new SnapshotTaker.Taken(source.label(position), view));
    } catch (RuntimeException e) {
      replyTo.tell(new SnapshotTaker.NotTaken(e)); // the state is as good as before
    } catch (AssertionError | LinkageError | StackOverflowError e) {
      throw StateMachineFailure.redacted(label + " cannot make a view at " + position, e);
    } finally {
      progress.otherCall(false);
    }
    return Behaviors.same();
  }

  private Behavior<HostMessage> onStop() {
    hosted.stop();
    OfferedView last = offered;
    try {
      if (last != null) {
        last.withdraw();
      }
    } finally { // whatever its closing throws: the next incarnation waits for this
      tenancy.leave();
      tenancy.end(Tenancy.Use.RUNNING);
    }
    return Behaviors.same();
  }

  private Behavior<HostMessage> onSaved(long sizeBytes) {
    source.saved(sizeBytes);
    return Behaviors.same();
  }

  private Behavior<HostMessage> onInstall(HostMessage.Install install) {
    if (install.position().index() <= position.index()) {
      throw new StateMachineFailure(
          label + " is at " + position + " and is to go back to " + install.position());
    }
    stateMachine = null; // its memory is needed for the other
    LogPosition to = install.position();
    OfferedView last = offered;
    if (last != null) {
      last.withdraw(); // one that waits to be written would hold this up
    }
    actor.pipeToSelf(
        tenancy
            .withoutView()
            .thenApplyAsync(
                none -> RecoveredStateMachine.restore(blueprint, tenancy, install.snapshots(), to),
                blueprint.limits(actor.getSystem()).blocking()),
        (outcome, failure) -> new HostMessage.Restored<>(to, outcome, failure));
    return Behaviors.same();
  }

  @SuppressWarnings("unchecked") // there is no other host's
  private Behavior<HostMessage> onRestored(HostMessage.Restored<?, ?, ?> message) {
    HostMessage.Restored<C, Q, R> restored = (HostMessage.Restored<C, Q, R>) message;
    RestoreOutcome<StateMachine<C, Q, R>> outcome = restored.outcome();
    if (outcome == null) {
      throw RecoveredStateMachine.failureOf(label, restored.failure());
    }
    for (UnusableSnapshotException damaged : outcome.damaged()) {
      logger.error("{}: {}", label, damaged.getMessage());
    }
    if (outcome instanceof RestoreOutcome.Restored<StateMachine<C, Q, R>> state) {
      stateMachine = state.machine();
      position = state.snapshot().position();
      blocked = false;
      hosted.installed(state.hosted(), position.index());
      source.restored(state.snapshot());
      shell.tell(new SnapshotEvent.Installed(state.snapshot()));
    } else {
      shell.tell(
          new SnapshotEvent.InstallFailed(
              restored.position().index(), "it is damaged or gone: " + outcome.damaged()));
    }
    return Behaviors.same();
  }
}
