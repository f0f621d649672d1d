package org.raftactors.state.internal.rows;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.RejectCause;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * Checks the calls that one command makes on a draft, and notes them in its record. Only the leader
 * runs this, so its rules may change with a release.
 */
final class NewCalls {

  /** The command that a key gets if its call has not ended by a time. */
  record Deadline(Instant time, Object command) {}

  private static final int MAX_PENDING = 1_000_000;

  private static final StepBound MOST_PENDING =
      new StepBound("pending calls of a kind in a partition", MAX_PENDING, 1_000);

  static final int MAX_REQUEST_BYTES = 64 << 10;

  /** An outcome is a message that names its key twice, and needs room for a command. */
  static final int LONGEST_KEY = 4_096;

  private final Call call;
  private final ApplyContext context;
  private final boolean hasCaller;

  /** The test tools begin the same numbers with each generator, so a command has only one. */
  private @Nullable RandomGenerator random;

  /** The keys and ids of the calls to which this command has given deadlines. */
  private final Set<List<String>> deadlines = new HashSet<>(0);

  NewCalls(Call call, ApplyContext context, boolean hasCaller) {
    this.call = call;
    this.context = context;
    this.hasCaller = hasCaller;
  }

  /** Returns the id of a new call. Nothing is noted before all checks have passed. */
  String make(String key, Object request, @Nullable Deadline deadline) {
    CallKind kind = kindOf(request);
    call.checkOwnKey(key);
    if (key.length() > LONGEST_KEY) {
      throw new CodecException(
          "the key of a call has %s characters: it must have at most %s"
              .formatted(key.length(), LONGEST_KEY));
    }
    byte[] value =
        CallValue.of(
            context.timestamp().toEpochMilli(), Text.encode(kind.name()), encode(kind, request));
    byte[] timed =
        deadline == null
            ? null
            : new ScheduledRows(call, key).encode(deadline.time(), deadline.command());
    if (hasCaller && call.post.calls().countOf(kind.name()) >= MOST_PENDING.get()) {
      throw call.fail(new Declined(RejectCause.CALL_BACKLOG_FULL));
    }
    random = random == null ? context.random() : random;
    String id = CallRows.newId(random);
    // A message can arrive after the deadline that it names. An exception would stall it for good.
    if (deadline == null || deadline.time().isAfter(context.timestamp())) {
      call.note(Changes.Kind.CALL, key, Text.encode(id), value);
    }
    if (timed != null) {
      call.note(Changes.Kind.SCHEDULE, key, Text.encode(id), timed);
      deadlines.add(List.of(key, id));
    }
    return id;
  }

  /** Throws if a scheduled command would replace a deadline, and so end its call unnoticed. */
  void checkScheduled(String key, String name) {
    if (!deadlines.isEmpty() && deadlines.contains(List.of(key, name))) {
      throw new IllegalArgumentException(
          ("name = %s: is the id of a call, whose deadline it would replace. Give the scheduled"
                  + " command another name, such as \"remind-\" + id")
              .formatted(name));
    }
  }

  void cancelled(String key, String name) {
    deadlines.remove(List.of(key, name));
  }

  private CallKind kindOf(Object request) {
    CallKind found = null;
    for (CallKind kind : call.post.calls().kinds()) {
      if (kind.type().isInstance(request) && found != null) {
        throw refuse(
            request,
            "belongs to the kinds %s and %s: each request must belong to one kind"
                .formatted(LogText.key(found.name()), LogText.key(kind.name())));
      } else if (kind.type().isInstance(request)) {
        found = kind;
      }
    }
    if (found == null) {
      List<CallKind> known = call.post.calls().kinds();
      throw refuse(
          request,
          known.isEmpty()
              ? "has no handler: pass Calls to StateStore.recording, MachineTestKit.with or"
                  + " DiskSimulation.recording. Pass the result of the last Calls.on, which is a"
                  + " new instance"
              : "has no handler: add one with Calls.on. There are handlers for "
                  + known.stream().map(kind -> kind.type().getName()).toList());
    }
    return found;
  }

  /** A command that caught this could be taken to have called, so it fails in any case. */
  private RuntimeException refuse(Object request, String rule) {
    return call.fail(
        new CodecException("the request " + request.getClass().getName() + " " + rule));
  }

  @SuppressWarnings("unchecked") // The request is of the kind's class.
  private byte[] encode(CallKind kind, Object request) {
    Codec<Object> codec = (Codec<Object>) kind.codec();
    byte[] bytes;
    try {
      bytes = call.encode(codec, request, MAX_REQUEST_BYTES);
    } catch (ValueTooLargeException e) {
      throw new CodecException(
          "the request %s has %s: it must have at most %s"
              .formatted(request.getClass().getName(), e.size(), MAX_REQUEST_BYTES));
    }
    if (bytes == null) {
      throw refuse(request, "has a codec that returns null: a codec must return bytes");
    }
    call.verify(check -> check.verify(codec, request, bytes));
    return bytes;
  }
}
