package org.raftactors.internal.actor.machine.evaluating;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.RejectCause;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.actor.machine.answering.WaitingCommand;
import org.raftactors.internal.actor.machine.applying.BatchBudget;
import org.raftactors.internal.actor.machine.applying.CommandCalls;
import org.raftactors.internal.actor.machine.applying.DeliveryPace;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.actor.machine.applying.ExactlyOnceApplier;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.DirectPath;
import org.raftactors.internal.commands.post.Hold;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.RunningCommand;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.Round;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Failure;
import org.raftactors.internal.core.once.FailureCause;
import org.raftactors.internal.core.once.Forecast;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.StoredIds;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.PayloadLimit;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Runs the commands of one {@link Round} at a leader, and returns their records. The commands run
 * on a draft, so each sees the earlier commands of the round, and nothing else changes. The leader
 * later applies the records as any follower does, and a deposed leader has nothing to undo.
 *
 * <p>Failures and the answers to retries are records, too. They count only once they are committed
 * behind the state that was read, so a deposed leader cannot reject what its successor has applied.
 *
 * @param <C> commands
 * @param <R> results
 */
public final class Evaluation<C, R> {

  private static final StepBound ROUND_BYTES =
      new StepBound("bytes of records in a round", 1 << 20, 1);

  /** Reads wait behind a round, so it ends after this time unless commits are slow. */
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long LONGEST_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long NANOS_BETWEEN_CATCH_UPS = TimeUnit.SECONDS.toNanos(1);

  /** A step of forgetting has no command, but this verdict cannot be encoded without a run. */
  private static final Verdict CHECKED_STEP =
      new Verdict.Done(List.of(new Verdict.Run(null, new byte[0])));

  private final Round round;
  private final ReplicaClock clock;
  private final EntryContext context;
  private final ExactlyOnceApplier<C, R> applier;
  private final CommandCalls<C, R> calls;
  private final Recorder recorder;
  private final Post post;
  private final Recorder.Draft draft;
  private final Forecast forecast;
  private final StoredIds ids;
  private final int quietSeconds;
  private final Set<List<String>> namedPairs = new HashSet<>();

  /** Null if all messages of the round become letters. */
  private final @Nullable DirectPath direct;

  /** Whether the round has a step of forgetting, which can change which letters fit. */
  private boolean forgets;

  /** The command that runs or has just failed; null if it could not be decoded. */
  private @Nullable C running;

  /** The call that the shell has aborted, with which the round ends. */
  private @Nullable RunningCommand aborted;

  /** A request of the round, with its place and its bytes as an exactly-once entry. */
  private record Request(int place, LogEntry entry, Payload bytes, Envelope read) {
    Body body() {
      return read.entry().body();
    }

    /** Returns the most bytes of its results and changes, without marks and traces. */
    long room() {
      return Math.min(Changes.MAX_BYTES, roomInEntry());
    }

    Changes newChanges() {
      return new Changes(roomInEntry() >= Changes.MAX_BYTES + Changes.ROOM_FOR_MARKS);
    }

    private long roomInEntry() {
      return PayloadLimit.MAX_BYTES - Recorded.size(Verdict.Empty.PASSED, bytes);
    }

    boolean fits(Verdict verdict) {
      return Recorded.size(verdict, bytes) <= PayloadLimit.MAX_BYTES;
    }
  }

  /**
   * Begins a round, before which the host has applied no entry for {@code quietMillis}.
   *
   * @param mayBeDirect whether all replicas can read direct messages
   */
  public Evaluation(
      Round round,
      ReplicaClock clock,
      long quietMillis,
      EntryContext context,
      ExactlyOnceApplier<C, R> applier,
      CommandCalls<C, R> calls,
      Recorder recorder,
      Post post,
      boolean mayBeDirect) {
    this.round = round;
    this.clock = clock;
    this.context = context;
    this.applier = applier;
    this.calls = calls;
    this.recorder = recorder;
    this.post = post;
    this.draft = recorder.draft(applier.values);
    // While the time may leap, a target that reads it would get its sender refused.
    this.direct =
        mayBeDirect && recorder.records() && !round.timeMayLeap()
            ? new DirectPath(post, draft, namedPairs, clock.nanos() >= applier.catchUpAt)
            : null;
    this.forecast = applier.state().forecast(round.entries().get(0).timestampMillis());
    this.ids = forecast.storedIds(draft.ids(), applier.state().log());
    boolean agesIds =
        quietMillis > ExactlyOnceTable.MAX_STEP_MILLIS
            && applier.state().progress().idRowsMillis() >= 0;
    this.quietSeconds = agesIds ? Math.toIntExact(quietMillis / 1000) : 0;
  }

  /**
   * Returns the payloads of the first entries of the round. That is at least one entry, unless
   * {@link Round#timeMayLeap} rules the first one out.
   *
   * <p>The next round begins only when this one is committed and applied. If that is slow, as in a
   * young JVM on a busy machine, short rounds could not keep up with the requests. So a round may
   * run for as long as its first request has waited since the previous round.
   *
   * @param previousEnd the monotonic time at which the previous round was evaluated
   * @param mayRun tells whether the round may go on with the request at a place
   */
  public List<Payload> run(BatchBudget.Share memory, long previousEnd, IntPredicate mayRun) {
    List<Payload> records = new ArrayList<>(round.entries().size());
    long began = clock.nanos();
    long waited = began - Math.max(previousEnd, round.firstAdmittedAt());
    long mostNanos = Math.max(ROUND_NANOS, Math.min(waited, LONGEST_ROUND_NANOS));
    long bytes = 0;
    applier.slowFailures.forgetUpTo(round.firstAdmittedAt());
    do {
      Request request = request(records.size());
      Payload record = evaluate(request);
      if (round.timeMayLeap()
          && (context.hasToldTime() || request.read.entry() instanceof ExactlyOnceEntry.Prepare)) {
        break;
      }
      records.add(record);
      bytes += record.length();
      memory.holdRows(bytes + draft.bytes());
    } while (records.size() < round.entries().size()
        && bytes < Math.min(ROUND_BYTES.get(), round.mostBytes())
        && mayRun.test(records.size())
        && !memory.isFull()
        && aborted == null
        && !(forgets && mayDependOnMarks(request(records.size())))
        && clock.nanos() - began < mostNanos);
    memory.end();
    if (direct != null && direct.hasTriedToCatchUp()) {
      applier.catchUpAt = clock.nanos() + NANOS_BETWEEN_CATCH_UPS;
    }
    return records;
  }

  /** Returns the suspension whose command has given its thread back in this round, or null. */
  public @Nullable Suspension returned() {
    return aborted == null ? null : aborted.suspension();
  }

  private Request request(int place) {
    LogEntry entry = round.entries().get(place);
    Payload bytes = entry.payload();
    if (entry.kind() == EntryKind.COMMAND) {
      Command plain = new Command("", bytes.bytes(), bytes.offset(), bytes.length());
      bytes = Payload.of(new ExactlyOnceEntry.Plain(0, Body.of(plain)).encode());
    }
    return new Request(place, entry, bytes, Envelope.decode(bytes));
  }

  /** Other requests decide on the marks only when they are applied, so they may follow any step. */
  private static boolean mayDependOnMarks(Request request) {
    Packet packet = request.body().packet();
    return packet != null && !packet.kind().forgets() && packet.kind() != Packet.Kind.SETTLE;
  }

  private Payload evaluate(Request request) {
    context.at(request.entry);
    draft.beginEntry();
    boolean tableAdmits = forecast.isSure(request.read);
    boolean postAdmits = isSure(request.body().packet());
    List<Verdict.Direct> ofPacket = runPacket(request, tableAdmits);
    if (!ofPacket.isEmpty()) {
      return record(request, new Verdict.Done(List.of(), ofPacket), Recorded.NO_ID);
    } else if (tableAdmits && isCheckedStep(request)) {
      return record(request, CHECKED_STEP, Recorded.NO_ID);
    } else if (!Recorded.isNeededFor(request.read.entry())) {
      boolean expiresIds = request.place == 0 && (ids.dropped() != 0 || quietSeconds > 0);
      return expiresIds ? record(request, Verdict.Empty.PASSED, Recorded.NO_ID) : request.bytes;
    } else if (!tableAdmits || !postAdmits) {
      return record(request, Verdict.Empty.NOT_RUN, Recorded.NO_ID);
    }
    return StoredIds.covers(request.read.entry())
        ? evaluateWithId(request)
        : record(request, runCommands(request), Recorded.NO_ID);
  }

  /** Shows a packet without commands to the direct path, which may run what it would send. */
  private List<Verdict.Direct> runPacket(Request request, boolean tableAdmits) {
    Packet packet = request.body().packet();
    if (direct == null || packet == null || !request.body().commands().isEmpty()) {
      return List.of();
    }
    boolean isSure = tableAdmits && request.read.entry() instanceof ExactlyOnceEntry.Plain;
    return runDirect(
        request, List.of(), request.newChanges(), isSure ? request.room() : 0, clock.nanos());
  }

  private List<Verdict.Direct> runDirect(
      Request request, List<Verdict.Run> runs, Changes changes, long room, long began) {
    if (direct == null) {
      return List.of();
    }
    changes.expectDirect(false);
    return direct.run(
        context, request.body().packet(), runs, room, new Messages(request, changes, began));
  }

  /** Runs the direct messages of one entry, for as long as a delivery may take. */
  private final class Messages implements DirectPath.Runner {
    private final Request request;
    private final Changes changes;
    private final long began;

    Messages(Request request, Changes changes, long began) {
      this.request = request;
      this.changes = changes;
      this.began = began;
    }

    @Override
    public boolean takes(Letter message) {
      return aborted == null
          && clock.nanos() - began < DeliveryPace.LONGEST_NANOS
          && !applier.check.hold().rejects(message.to(), null)
          && applier.paths.isDirect();
    }

    /**
     * Reports no failure, because the delivery of the letter will meet it again. The message keeps
     * the bounds of a caller's command, so that it waits as a letter while too many others wait.
     */
    @Override
    @SuppressWarnings("unchecked") // by the application's codec
    public Verdict.@Nullable Run run(Letter message, int place) {
      try {
        C command = (C) applier.check.decode(Command.of(message.body()), "a key");
        if (command == null || !applier.check.fitsTarget(message.to(), command)) {
          return null;
        }
        ApplyContext at = context.of(message, place, () -> applier.secureRandom);
        return traced(
            applier.span(message.trace(), command, true),
            changes,
            () -> resultOf(request, message.to(), at, command, true, changes));
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        ApplicationFailures.rethrowIfOfStorage(e);
        var unused = changes.endCommand();
        return null;
      }
    }
  }

  /** A step of forgetting needs no record, but a record spares the replicas their reads. */
  private boolean isCheckedStep(Request request) {
    Packet packet = request.body().packet();
    return packet != null
        && packet.kind().forgets()
        && request.read.entry() instanceof ExactlyOnceEntry.Plain
        && post.admits(context, packet)
        && post.hasMarksOf(packet);
  }

  private Payload record(Request request, Verdict verdict, int idSlot) {
    Recorded record =
        request.place == 0
            ? new Recorded(verdict, 0, quietSeconds, ids.dropped(), idSlot)
            : new Recorded(verdict, request.place, 0, 0, idSlot);
    return record.around(request.bytes);
  }

  /** The draft has no marks, so only the first packet of a round that names a pair is sure. */
  private boolean isSure(@Nullable Packet packet) {
    forgets |= packet != null && packet.kind().forgets();
    if (packet == null
        || (packet.kind() != Packet.Kind.DELIVER && packet.kind() != Packet.Kind.RESET)) {
      return true;
    }
    List<List<String>> pairs = packet.letters().stream().map(Letter::pair).toList();
    boolean isFirst = pairs.stream().noneMatch(namedPairs::contains);
    namedPairs.addAll(pairs);
    return isFirst && post.admits(context, packet);
  }

  private Payload evaluateWithId(Request request) {
    Outcome first = ids.find(request.read);
    if (first != null && first.resultBytes() > 0 && !request.fits(new Verdict.Answered(first))) {
      return answer(request, Outcome.Kind.LOST);
    } else if (first != null) {
      boolean renews = request.read.renews() && first.kind() != Outcome.Kind.MISMATCH;
      int slot = renews ? ids.keep(request.read, first) : Recorded.NO_ID;
      return record(request, new Verdict.Answered(first), slot);
    } else if (request.body().isEmpty() && StoredIds.reserves(request.read) && recorder.records()) {
      Outcome reserved = Outcome.of(Outcome.Kind.DONE);
      return record(request, new Verdict.Answered(reserved), ids.keep(request.read, reserved));
    } else if (request.body().isEmpty()) {
      return answer(request, Outcome.Kind.ABSENT);
    } else if (!recorder.records()) {
      // This build records only while ids are in rows, which new rows would prolong for ever.
      return forecast.addsToHeap((ExactlyOnceEntry.Once) request.read.entry())
          ? record(request, runCommands(request), Recorded.ID_ON_HEAP)
          : answer(request, Outcome.Kind.FULL);
    }
    Verdict verdict = runCommands(request);
    // A failure leaves its id free for a retry.
    int slot =
        verdict instanceof Verdict.Done done
            ? ids.keep(request.read, done.outcome(request.entry, request.body()))
            : Recorded.NO_ID;
    return record(request, verdict, slot);
  }

  private Payload answer(Request request, Outcome.Kind kind) {
    return record(request, new Verdict.Answered(Outcome.of(kind)), Recorded.NO_ID);
  }

  private Verdict runCommands(Request request) {
    ExactlyOnceEntry entry = request.read.entry();
    long admittedAt = round.admittedAt().get(request.place);
    Verdict ofCopy = applier.slowFailures.find(entry.position(), request.bytes, admittedAt);
    if (ofCopy != null) {
      return ofCopy;
    }
    long began = clock.nanos();
    Verdict verdict = runAll(request, began);
    long took = verdict instanceof Verdict.Failed ? clock.nanos() - began : 0;
    boolean delivers = entry.body().packet() != null;
    // Equal plain commands are separate requests, but a void round offers an aborted one again.
    boolean mayRecur = !(entry instanceof ExactlyOnceEntry.Plain) || delivers || aborted != null;
    if (mayRecur && took >= DeliveryPace.LONGEST_NANOS) {
      // A relay may have stopped waiting, and must learn of the failure from its next delivery.
      long until = clock.nanos() + (delivers && returned() == null ? took : 0);
      applier.slowFailures.add(entry.position(), request.bytes, verdict, until);
    }
    return verdict;
  }

  private Verdict runAll(Request request, long began) {
    int count = request.body().commands().size();
    Packet divisible = count > 1 ? request.body().packet() : null;
    if (divisible != null && applier.pace.limit(divisible) < count) {
      return divide(divisible, applier.pace.limit(divisible));
    }
    List<Verdict.Run> runs = new ArrayList<>(count);
    Changes changes = request.newChanges();
    changes.expectDirect(direct != null && request.body().packet() == null);
    long room = request.room();
    try {
      while (runs.size() < count) {
        if (divisible != null
            && !runs.isEmpty()
            && clock.nanos() - began >= DeliveryPace.LONGEST_NANOS) {
          draft.undoEntry();
          return divide(divisible, runs.size());
        }
        Verdict.Run run = runCommand(request, runs.size(), changes);
        room -= run.size();
        if (room + changes.markBytes() < 0) {
          throw new Changes.OutcomeTooLargeException();
        }
        runs.add(run);
      }
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      ApplicationFailures.rethrowIfOfStorage(e);
      draft.undoEntry();
      Throwable cause = aborted == null ? e : Objects.requireNonNull(aborted.failure());
      // After a failure, the relay sends all pairs of the delivery at once, so they must fit, too.
      long fitting =
          1 + (runs.size() + 1) * DeliveryPace.LONGEST_NANOS / Math.max(1, clock.nanos() - began);
      return divisible != null && fitting < count
          ? divide(divisible, (int) fitting)
          : failure(request, runs.size(), cause);
    }
    return new Verdict.Done(runs, runDirect(request, runs, changes, room, began));
  }

  private Verdict divide(Packet delivery, int fitting) {
    applier.pace.divided(delivery, fitting);
    return new Verdict.Failed(fitting, new Failure.TooSlow());
  }

  private Verdict.Run runCommand(Request request, int place, Changes changes) {
    running = null;
    C command = command(request, place);
    running = command;
    Body body = request.body();
    Packet delivery = body.packet();
    String key =
        delivery != null
            ? delivery.letters().get(place).to()
            : applier
                .keyOf(command)
                .filter(it -> it.length() <= Suspension.LONGEST_KEY)
                .orElse(null);
    boolean hasCaller =
        delivery == null && !(request.read.entry() instanceof ExactlyOnceEntry.Fire);
    ApplyContext at =
        recorder.records()
            ? context.of(body, place, () -> applier.secureRandom)
            : context.of(body, place);
    Trace parent = WaitingCommand.tracesOf(round.waiters().get(request.place)).at(place);
    Verdict.Run run =
        traced(
            applier.span(parent, command, delivery != null),
            changes,
            () -> resultOf(request, key, at, command, hasCaller, changes));
    if (isHeld(request, place, command, run)) {
      throw new Declined(RejectCause.MESSAGES_DIFFER);
    }
    return run;
  }

  private Verdict.Run traced(Tracing.Span span, Changes changes, Supplier<byte @Nullable []> run) {
    byte[] result;
    try {
      result = run.get();
    } catch (Throwable e) {
      span.end(e);
      throw e;
    }
    span.end(null);
    boolean passesOn = span.trace() != null && recorder.records();
    return new Verdict.Run(result, changes.endCommand(passesOn ? span.trace() : null));
  }

  private byte @Nullable [] resultOf(
      Request request,
      @Nullable String key,
      ApplyContext of,
      C command,
      boolean hasCaller,
      Changes changes) {

    R result =
        calls.call(
            (at, same) -> runWatched(begin(key, same), at, same, hasCaller, changes),
            of,
            request.entry,
            command);
    byte[] encoded = null;
    if (result != null && recorder.records()) {
      encoded = encodeChecked(result, request.entry);
    } else if (result != null || (hasCaller && of.sender().isEmpty())) {
      encoded = applier.encode(result, 0, request.entry);
    }
    return encoded;
  }

  /** A failure of the application's own codec only loses the result. Anything else is thrown. */
  private byte @Nullable [] encodeChecked(R result, LogEntry entry) {
    Codec<R> codec = applier.codecs.result();
    byte[] bytes;
    try {
      bytes = applier.values.encode(codec, result, Changes.MAX_BYTES);
    } catch (ValueTooLargeException e) {
      throw new Changes.OutcomeTooLargeException(e);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      if (ValueCheck.covers(codec)) {
        throw e;
      }
      bytes = null;
    }
    if (bytes == null) {
      return applier.encode(result, 0, entry); // This fails again, and logs why.
    }
    applier.values.verifyResult(codec, result, bytes);
    return bytes;
  }

  /**
   * Only its changes show all keys of a command. A command without changes is held by the key that
   * it names, because its result may rest on a wrong state. The outcome of a call is a fact, which
   * a held key must still learn.
   */
  private boolean isHeld(Request request, int place, C command, Verdict.Run run) {
    Hold hold = applier.check.hold();
    Packet packet = request.body().packet();
    if (packet != null) {
      return packet.kind() == Packet.Kind.DELIVER && hold.rejects(packet.letters().get(place));
    }
    boolean isPlain = request.entry.kind() == EntryKind.COMMAND;
    return !hold.isEmpty()
        && (applier.check.isHeld(command, isPlain ? null : request.read.entry().position())
            || Changes.keysOf(run.changes()).stream().anyMatch(key -> hold.rejects(key, null)));
  }

  /** Throws if the command's key is suspended. */
  private RunningCommand begin(@Nullable String key, C command) {
    Suspension known = key == null ? null : recorder.suspensionOf(key);
    if (known != null && known.rejectsCommands()) {
      throw new Declined(RejectCause.KEY_SUSPENDED);
    }
    long granted = known == null ? 0 : known.grantedMillis();
    return new RunningCommand(key, command.getClass(), granted, clock::nanos);
  }

  @SuppressWarnings("unchecked") // The draft runs the state machine of these types.
  private R runWatched(
      RunningCommand call, ApplyContext at, C command, boolean hasCaller, Changes changes) {
    draft.watch(call);
    applier.progress.running(call);
    Object result;
    try {
      if (applier.progress.isEnded()) {
        throw new Declined(RejectCause.COMMAND_FAILED);
      }
      result = draft.run(at, command, hasCaller, changes);
    } finally {
      applier.progress.running(null);
      call.end();
      aborted = call.failure() == null ? null : call;
    }
    call.throwIfAborted(); // The application may have swallowed the interrupt.
    return (R) result;
  }

  @SuppressWarnings("unchecked") // by the same codec
  private C command(Request request, int place) {
    Object waiter = round.waiters().get(request.place);
    if (waiter instanceof ExactlyOnceRequest hosted && hosted.decoded() != null) {
      return (C) hosted.decoded().get(place);
    } else if (waiter instanceof WaitingCommand plain && plain.decoded() != null) {
      return (C) plain.decoded();
    }
    Object from = waiter instanceof WaitingCommand waiting ? waiting.replyTo() : "a client";
    C command = (C) applier.check.decode(request.body().commands().get(place), from);
    if (command == null) {
      throw new Declined(RejectCause.COMMAND_UNREADABLE);
    }
    return command;
  }

  private Verdict failure(Request request, int place, Throwable thrown) {
    if (thrown instanceof KeyNotOwnedException foreign) {
      NotOwned reason = applier.notOwned(foreign);
      applier.refused(request.entry, reason, foreign, false);
      ExactlyOnceEntry hosted = request.read.entry();
      boolean staysFree =
          hosted instanceof ExactlyOnceEntry.Once || hosted instanceof ExactlyOnceEntry.Decide;
      return new Verdict.Failed(place, new Failure.ForeignKey(reason.position(), !staysFree));
    } else if (thrown instanceof Declined declined) {
      if (request.read.entry() instanceof ExactlyOnceEntry.Fire) { // No caller learns the cause.
        applier.failed(
            new IllegalStateException("a timer stays pending. " + declined.getMessage()),
            request.read.entry(),
            running);
      }
      return new Verdict.Failed(place, declined.asFailure());
    }
    // A relay divides the messages that are too large only together, so none of them has failed.
    boolean isDivisible = request.body().packet() != null && place > 0;
    boolean isTooLarge = thrown instanceof Changes.OutcomeTooLargeException;
    if (!(isDivisible && isTooLarge)) {
      applier.failed(thrown, request.read.entry(), running);
    }
    String exception =
        isTooLarge ? Changes.OutcomeTooLargeException.STORED_NAME : thrown.getClass().getName();
    return CodecException.adviceIn(thrown)
        .map(CodecException::withSimpleNames)
        .map(advice -> threw(place, exception + ": " + advice))
        .filter(request::fits)
        .orElseGet(() -> threw(place, exception));
  }

  private static Verdict threw(int place, String exception) {
    return new Verdict.Failed(place, new Failure.Caused(FailureCause.COMMAND_FAILED, exception));
  }
}
