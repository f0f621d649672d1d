package org.raftactors.internal.actor.machine.applying;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.PartitionId;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.answering.HostAnswers;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.answering.WaitingCommand;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.apply.Applied;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.IdGrowth;
import org.raftactors.internal.commands.post.IdLifetime;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.LoggedIds;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;
import org.raftactors.internal.support.tracing.Tracing;
import org.slf4j.LoggerFactory;

/**
 * Applies the entries of a running replica. Belongs to the {@code StateMachineHost}, and owns the
 * {@link ExactlyOnceState}, which it keeps within the node's budgets and shows to the shell.
 *
 * @param <C> commands
 * @param <R> results
 */
public final class ExactlyOnceApplier<C, R> extends EntryApplier<C, R, Undecodable> {
  /** Results up to this size are counted at the end of their batch, larger ones at once. */
  private static final int SMALL_RESULT_BYTES = 1 << 10;

  private final ThrottledLog repeated =
      new ThrottledLog(LoggerFactory.getLogger(ExactlyOnceApplier.class));
  private final String label;
  private final WriteAlarms alarms;
  private final CommandCalls<C, R> calls;
  private final HostAnswers<?, R> answers;
  public final UnansweredRequests.Progress progress;
  public final SlowFailures slowFailures = new SlowFailures();
  public final CommandCheck check;
  public final ValueCheck values;
  public final Codecs<C, ?, R> codecs;
  public final DeliveryPace pace;
  public final PathChoice paths;
  public final RandomGenerator secureRandom;
  private final IdGrowth idGrowth;
  private final Tracing tracing;
  private final ResultMemory memory;
  private final TableBudget.Share rows;
  private final boolean records;
  private ExactlyOnceState state;

  /** The monotonic time from which a round may let pairs catch up. */
  public long catchUpAt = Long.MIN_VALUE;

  private Traces traces = Traces.NONE;
  private boolean changed = true;

  public ExactlyOnceApplier(
      RecoveredStateMachine<C, ?, R> start,
      CommandCalls<C, R> calls,
      HostAnswers<?, R> answers,
      UnansweredRequests.Progress progress,
      ActorSystem<?> system) {
    super(
        start.blueprint().spec().partition(),
        start.tenancy()::post,
        start.tenancy()::recorder,
        start.blueprint().node()::initialRange);
    this.calls = calls;
    this.answers = answers;
    this.progress = progress;
    this.label = start.blueprint().label();
    this.tracing = Tracing.get(system);
    this.idGrowth = IdLifetime.get(system).growth();
    this.alarms = WriteAlarms.get(system);
    this.secureRandom = ProcessEnvironment.of(system).secureRandom();
    this.check = new CommandCheck(start.blueprint(), repeated, system);
    this.values = ValueCheck.of(system);
    this.pace = DeliveryPace.ID.apply(system);
    this.paths = PathChoice.get(system);
    this.codecs = start.blueprint().codecs();
    this.state = start.hosted();
    this.records = start.records();
    this.memory = start.tenancy().resultMemory();
    this.rows = TableBudget.get(system).join();
    publish();
  }

  @Override
  IdGrowth idGrowth() {
    return idGrowth;
  }

  /** Begins the span of a command, as {@link Tracing#apply} does. */
  public Tracing.Span span(@Nullable Trace parent, C command, boolean isDeferred) {
    return tracing.apply(parent, command, partition, isDeferred);
  }

  /** Traces the bare commands of the next entry. Only its leader has a waiter, and so a span. */
  public void continueTracesOf(@Nullable Object waiter) {
    traces = WaitingCommand.tracesOf(waiter);
  }

  public void stop() {
    rows.leave();
  }

  private void trimResults() {
    rows.holdResults(state.trimResults(memory));
  }

  @Override
  public ExactlyOnceState state() {
    return state;
  }

  /** Drops the kept results, because a received snapshot is read into the same allowance. */
  public void installing() {
    state.dropResults();
    trimResults();
  }

  /** Takes over the state of a received snapshot, on which the log stands now. */
  public void installed(ExactlyOnceState other, long index) {
    state = other;
    compactedTo(index);
  }

  /** A split or merge has changed the state. */
  public void reshaped() {
    changed = true;
  }

  public void compactedTo(long index) {
    state.compactedTo(index);
    changed = true;
    publish();
  }

  /** Shows the state to the shell. Called before the shell hears of what has changed it. */
  public void publish() {
    trimResults();
    if (changed) {
      ExactlyOnceProgress present = state.progress();
      // Any entry may let a row expire.
      changed = present.usage().bytes() > 0 || present.idRowsMillis() >= 0;
      rows.hold(present.usage());
      progress.hosted(present);
    }
  }

  /** Finds the timers to fire. A command that cannot be read would block the whole partition. */
  public List<ExactlyOnceEntry.Fire> due(long logMillis, int maxCount, long maxBytes) {
    List<ExactlyOnceEntry.Fire> readable = new ArrayList<>();
    for (ExactlyOnceEntry.Fire timer : state.due(logMillis, maxCount, maxBytes)) {
      if (check.readsDeferred(timer.body(), "leaves a timer pending that is due")) {
        readable.add(timer);
      } else {
        state.setAside(timer);
        changed = true;
      }
    }
    publish();
    return readable;
  }

  /** Applies an exactly-once entry. */
  public Applied<R> apply(
      StateMachine<C, ?, R> machine, EntryContext at, LogEntry entry, @Nullable Object waiter)
      throws Undecodable {
    if (ExactlyOnceEntry.isNewer(entry.payload())) {
      throw new Undecodable(entry);
    }
    changed = true;
    Applied<R> answer = applyExactlyOnceEntry(machine, at, entry, waiter);
    if (answer instanceof Applied.Answered<R> answered
        && answered.outcome().resultBytes() > SMALL_RESULT_BYTES) {
      trimResults();
    }
    return answer;
  }

  @Override
  protected C decode(LogEntry entry, Command command) throws Undecodable {
    return calls.decode(entry, command.bytes(), command.offset(), command.length());
  }

  @Override
  protected R call(StateMachine<C, ?, R> machine, ApplyContext context, LogEntry entry, C command) {
    if (records && alarms.isFirstBareCommand()) {
      repeated.warn(
          "{} records, but has to run a command that was logged without its outcome. Leave"
              + " apply and the codecs unchanged until all nodes record, and 'raft-admin purge"
              + " --finish-switch' has succeeded",
          label);
    }
    Tracing.Span span = span(traces.at(context.placeInEntry()), command, false);
    R result;
    try {
      result = calls.apply(machine, context, entry, command);
    } catch (Throwable e) {
      span.end(e);
      throw e;
    }
    span.end(null);
    return result;
  }

  @Override
  public byte @Nullable [] encode(R result, long bytesBefore, LogEntry entry) {
    return answers.encodeToKeep(result, bytesBefore, entry);
  }

  @Override
  void declined() {
    changed = true;
  }

  @Override
  public void refused(
      LogEntry entry, NotOwned reason, KeyNotOwnedException refusal, boolean ofTimer) {
    changed = true;
    alarms.refused();
    repeated
        .about(ofTimer)
        .warn(
            "{} has refused {} in entry {}. {}",
            label,
            ofTimer ? "and dropped the command of a timer" : "the command",
            entry.position(),
            reason.detail(),
            LogText.redact(refusal));
  }

  @Override
  void droppedTimer(LogEntry entry, Declined cause) {
    repeated.error(
        "{} has dropped the timer of entry {}. {}", label, entry.position(), cause.getMessage());
  }

  @Override
  protected RuntimeException cannotRedo(String problem) {
    return new StateMachineFailure(FailureCode.MACHINE_FAILED, label + ": " + problem);
  }

  @Override
  void recorded(LogEntry entry, boolean isVoid) {
    progress.returned();
    if (isVoid) {
      alarms.voided();
      repeated.error(
          "{} ignores the recorded outcome of entry {}, because its leader has misjudged a request"
              + " of that round. The request had no effect, and its proposer can retry it. This is"
              + " a fault of the library, so please report it",
          label,
          entry.position());
    }
  }

  /** Reports the exception of a command that this leader has run. */
  public void failed(Throwable thrown, ExactlyOnceEntry request, @Nullable C command) {
    String type = command == null ? "command that cannot be decoded" : command.getClass().getName();
    alarms.commandFailed(
        new PartitionId(partition), type, keyOf(command), LoggedIds.of(request), thrown);
  }

  public Optional<String> keyOf(@Nullable C command) {
    try {
      return Optional.ofNullable(command).flatMap(codecs::keyOfCommand);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      return Optional.empty(); // The key function may have the same bug as the command.
    }
  }
}
