package org.raftactors.actor;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.ReplicaLookup;
import org.raftactors.StateMachine;
import org.raftactors.core.hosted.Body;
import org.raftactors.core.hosted.Command;
import org.raftactors.core.hosted.EntryRefused;
import org.raftactors.core.hosted.HostedEntry;
import org.raftactors.core.hosted.NotOwned;
import org.raftactors.core.hosted.Outcome;
import org.raftactors.core.hosted.ResultList;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.post.Packet;
import org.raftactors.monitoring.LogText;
import org.raftactors.monitoring.TableBudget;
import org.raftactors.monitoring.ThrottledLog;
import org.raftactors.monitoring.WriteAlarms;
import org.raftactors.post.Declined;
import org.raftactors.post.Post;
import org.raftactors.snapshot.HostedProgress;
import org.raftactors.snapshot.HostedState;
import org.slf4j.LoggerFactory;

/**
 * Applies hosted entries: the table decides, and the state machine gets what it lets through.
 * Belongs to the {@link StateMachineHost}, and owns the {@link HostedState}. It notes there what
 * each command has written, or that the state machine has refused it.
 *
 * @param <C> commands
 * @param <R> results
 */
final class HostedApplier<C, R> {
  /** Results up to this size are counted at the end of their batch, larger ones at once. */
  private static final int SMALL_RESULT_BYTES = 1 << 10;

  private final ThrottledLog repeated =
      new ThrottledLog(LoggerFactory.getLogger(HostedApplier.class));
  private final String label;
  private final long partition;
  private final WriteAlarms alarms;
  private final CommandCalls<C, R> calls;
  private final HostAnswers<?, R> answers;
  private final UnansweredRequests.Progress progress;
  private final CommandCheck check;
  private final ReplicaLookup lookup;
  private final Tenancy tenancy;
  private final ResultBudget.Share memory;
  private final TableBudget.Share rows;
  private HostedState state;
  private boolean changed = true;
  private boolean lookupTold;
  private boolean lookupToldOfFormat;

  HostedApplier(
      RecoveredStateMachine<C, ?, R> start,
      CommandCalls<C, R> calls,
      HostAnswers<?, R> answers,
      UnansweredRequests.Progress progress,
      ActorSystem<?> system) {
    this.calls = calls;
    this.answers = answers;
    this.progress = progress;
    this.lookup = start.blueprint().environment().lookup();
    this.tenancy = start.tenancy();
    this.label = start.blueprint().label();
    this.partition = start.blueprint().spec().partition().value();
    this.alarms = WriteAlarms.get(system);
    this.check = new CommandCheck(start.blueprint(), repeated);
    this.state = start.hosted();
    this.memory = ResultBudget.get(system).join();
    this.rows = TableBudget.get(system).join();
    publish();
  }

  void stop() {
    memory.leave();
    rows.leave();
  }

  private void trimResults() {
    long kept = state.trimResults(memory.allowance());
    memory.hold(kept);
    rows.holdResults(kept);
  }

  HostedState state() {
    return state;
  }

  /** Takes over the state of a received snapshot, on which the log stands now. */
  void installed(HostedState other, long index) {
    state = other;
    compactedTo(index);
  }

  /** A split or merge has changed the state. */
  void reshaped() {
    changed = true;
  }

  void compactedTo(long index) {
    state.compactedTo(index);
    changed = true;
    publish();
  }

  /** Shows the state to the shell. Called before the shell hears of what has changed it. */
  void publish() {
    trimResults();
    if (changed) {
      HostedProgress present = state.progress();
      changed = present.usage().bytes() > 0; // any entry may let a row expire
      rows.hold(present.usage());
      progress.hosted(present);
      if (!lookupTold && state.isUsed()) {
        lookupTold = true;
        lookup.holdsHostedState();
      }
      if (!lookupToldOfFormat && state.needsThirdRelease()) {
        lookupToldOfFormat = true;
        lookup.holdsThirdReleaseState();
      }
    }
  }

  /** Finds the timers to fire. A command that cannot be read would block the whole partition. */
  List<HostedEntry.Fire> due(HostMessage.FindDue find) {
    List<HostedEntry.Fire> readable = new ArrayList<>();
    for (HostedEntry.Fire timer : state.due(find.logMillis(), find.maxCount(), find.maxBytes())) {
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

  /** Applies a plain command. Returns its result, a {@link NotOwned}, or a {@link Declined}. */
  @Nullable Object applyPlain(
      StateMachine<C, ?, R> machine, EntryContext at, LogEntry entry, C command) {
    try {
      R result = calls.apply(machine, at, entry, command);
      noteWrites(at, entry);
      return result;
    } catch (KeyNotOwnedException e) {
      return refuse(entry, e, false);
    } catch (Declined e) {
      decline(entry);
      return e;
    }
  }

  private void decline(LogEntry entry) {
    state.declined(entry);
    changed = true;
  }

  private void noteWrites(EntryContext at, LogEntry entry) {
    if (at.hasReported()) {
      state.wrote(entry, at.written());
    }
  }

  NotOwned notOwned(KeyNotOwnedException refusal) {
    return state.notOwned(refusal.key(), lookup::initialRange);
  }

  private NotOwned refuse(LogEntry entry, KeyNotOwnedException refusal, boolean ofTimer) {
    NotOwned reason = notOwned(refusal);
    state.refused(entry, reason);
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
    return reason;
  }

  /** Applies a hosted entry. Returns its {@link Outcome}, or a {@link Declined}. */
  Object apply(
      StateMachine<C, ?, R> machine, EntryContext at, LogEntry entry, @Nullable Object waiter)
      throws Undecodable {
    if (HostedEntry.isNewer(entry.payload())) {
      throw new Undecodable(entry);
    }
    changed = true;
    Outcome outcome;
    try {
      outcome = state.apply(entry, hosted -> applyAdmitted(machine, at, entry, hosted, waiter));
    } catch (Declined e) {
      decline(entry);
      return e;
    }
    byte[] result = outcome.result();
    if (result != null && result.length > SMALL_RESULT_BYTES) {
      trimResults();
    }
    return outcome;
  }

  private byte @Nullable [] applyAdmitted(
      StateMachine<C, ?, R> machine,
      EntryContext at,
      LogEntry entry,
      HostedEntry hosted,
      @Nullable Object waiter)
      throws Undecodable {
    Post post = tenancy.post();
    Packet packet = hosted.body().packet();
    if (packet != null) {
      List<C> commands = commands(entry, hosted.body(), waiter);
      int verdict =
          Post.take(
              post,
              at,
              packet,
              i -> calls.apply(machine, at.of(hosted.body(), i), entry, commands.get(i)));
      if (verdict == Post.DONE) {
        noteWrites(at, entry);
      } else if (!commands.isEmpty()) {
        decline(entry);
      }
      return ByteBuffer.allocate(Integer.BYTES).putInt(verdict).array();
    }
    boolean ofTimer = hosted instanceof HostedEntry.Fire;
    if (ofTimer && post != null) {
      post.withoutCaller(entry.index());
    }
    try {
      byte[] encoded = apply(machine, at, entry, hosted, waiter);
      noteWrites(at, entry);
      return encoded;
    } catch (KeyNotOwnedException e) {
      throw new EntryRefused(refuse(entry, e, ofTimer));
    } catch (Declined e) {
      if (!Declined.usesUp(hosted)) {
        throw e;
      } else if (ofTimer) {
        repeated.error(
            "{} has dropped the timer of entry {}. {}", label, entry.position(), e.getMessage());
      }
      NotOwned reason = e.recorded(partition);
      state.refused(entry, reason);
      throw new EntryRefused(reason);
    }
  }

  /** Encodes each result at once: the next command may change the object. */
  private byte @Nullable [] apply(
      StateMachine<C, ?, R> machine,
      EntryContext at,
      LogEntry entry,
      HostedEntry hosted,
      @Nullable Object waiter)
      throws Undecodable {
    Body body = hosted.body();
    List<C> commands = commands(entry, body, waiter);
    boolean wanted =
        hosted instanceof HostedEntry.Plain
            ? waiter != null
            : !(hosted instanceof HostedEntry.Fire);
    List<byte[]> results = new ArrayList<>(commands.size());
    long bytes = 0;
    for (int i = 0; i < commands.size(); i++) {
      R result = calls.apply(machine, at.of(body, i), entry, commands.get(i));
      byte[] encoded = wanted ? answers.encodeToKeep(result, bytes, entry) : null;
      wanted = encoded != null;
      if (encoded != null) {
        results.add(encoded);
        bytes += Integer.BYTES + encoded.length;
      }
    }
    if (!wanted) {
      return null;
    }
    return body.list() ? ResultList.encode(results) : results.get(0);
  }

  /** Decodes all before any is applied, so that a replica never stops within an entry. */
  @SuppressWarnings("unchecked") // by the same codec
  private List<C> commands(LogEntry entry, Body body, @Nullable Object waiter) throws Undecodable {
    if (waiter instanceof HostedRequest request && request.decoded() != null) {
      return (List<C>) request.decoded();
    }
    List<C> commands = new ArrayList<>(body.commands().size());
    for (Command command : body.commands()) {
      commands.add(calls.decode(entry, command.bytes(), command.offset(), command.length()));
    }
    return commands;
  }
}
