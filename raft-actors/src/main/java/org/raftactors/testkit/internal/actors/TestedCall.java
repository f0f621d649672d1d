package org.raftactors.testkit.internal.actors;

import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.process.Stages;

/**
 * One attempt at a call, on the test's thread. A node would only retry what can never succeed, so
 * this class throws a {@link Mistake} for it.
 */
record TestedCall(CallKind kind, PendingCall call, Object request) {

  /** Finds the handler of a stored call, and decodes its request. */
  static TestedCall of(List<CallKind> kinds, StoredCall stored) {
    PendingCall call = stored.call();
    String name = "the pending call of the kind \"%s\" from \"%s\"";
    for (CallKind kind : kinds) {
      if (kind.name().equals(call.kind())) {
        try {
          return new TestedCall(kind, call, kind.decode(stored.request()));
        } catch (RuntimeException e) {
          throw new Mistake(name.formatted(call.kind(), call.key()) + " cannot be read: " + e, e);
        }
      }
    }
    throw new Mistake(
        name.formatted(call.kind(), call.key())
            + " has no handler. Keep each kind for as long as its calls are pending, and give the"
            + " Calls of a new build to deploy. This build has the kinds "
            + kinds.stream().map(CallKind::name).toList(),
        null);
  }

  /** Runs the handler, whose exception fails the stage. */
  CompletionStage<?> start() {
    try {
      return kind.handler().start(call, request);
    } catch (Exception e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /** Runs the handler in a simulation, where nobody could complete its stage later. */
  Answer run(Codec<?> commands) {
    CompletableFuture<Supplier<Answer>> ended = new CompletableFuture<>();
    var unused =
        start()
            .whenComplete(
                (command, failure) ->
                    ended.complete(() -> answerOf(command, failure, commands, ValueCheck.REFUSE)));
    String rule = "a simulated handler must return a stage that is complete";
    return ended.getNow(() -> new Answer(null, null, new TimeoutException(rule))).get();
  }

  /** A test would take these for an outage, and miss them if the call's deadline passes. */
  private static boolean isBug(Throwable failure) {
    return failure instanceof NullPointerException
        || failure instanceof ClassCastException
        || failure instanceof IndexOutOfBoundsException
        || failure instanceof NoSuchElementException;
  }

  /** What an attempt has given: an outcome, whose command may be null, or else a failure. */
  record Answer(@Nullable Letter outcome, @Nullable Object command, @Nullable Throwable failure) {
    @Override
    public String toString() {
      return outcome == null ? "throws " + failure : String.valueOf(command);
    }
  }

  /** Judges the end of a handler's stage. An error, such as a failed assertion, is thrown. */
  Answer answerOf(
      @Nullable Object command, @Nullable Throwable failure, Codec<?> commands, ValueCheck check) {
    if (failure != null) {
      Throwable cause = Objects.requireNonNull(Stages.cause(failure));
      if (cause instanceof Error error) {
        throw error;
      } else if (isBug(cause)) {
        throw new Mistake(
            ("the handler of %s throws %s. To simulate a failure of the other system, throw an"
                    + " IOException")
                .formatted(this, cause),
            cause);
      }
      return new Answer(null, null, cause);
    }
    try {
      return new Answer(CallOutcome.of(call, command, commands, check), command, null);
    } catch (RuntimeException e) {
      throw new Mistake(
          "%s can never end, because its outcome %s cannot be stored: %s"
              .formatted(this, CodecCalls.show(command), e.getMessage()),
          e);
    }
  }

  @Override
  public String toString() {
    return "the call " + CodecCalls.show(request) + " of " + call.key();
  }
}
