package org.raftactors.testkit.internal.actors;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.util.Wtf8;

/**
 * Checks the library's promises about the calls of one run. It looks only at what commands have
 * recorded, at what handlers have returned, and at the messages that have arrived.
 */
final class CallJudge {

  /** A command that a key gets from itself. A message does not name the call that it ends. */
  private record Own(String key, ByteBuffer command) {}

  private static final class Made {
    final Set<Own> ends = new HashSet<>();
    int failures;
    @Nullable Throwable lastFailure;
  }

  private final Map<String, Made> committed = new HashMap<>();
  private final Map<Own, Set<String>> callsEndedBy = new HashMap<>();

  /** Those that a key has also sent or scheduled without a call, and that prove nothing. */
  private final Set<Own> ordinary = new HashSet<>();

  /** Takes the changes of a committed command, any number of times. */
  void recorded(byte[] changes) {
    Changes.read(
        changes,
        (kind, key, first, second) -> {
          if (kind == Changes.Kind.CALL) {
            committed.putIfAbsent(text(first), new Made());
          } else if (kind == Changes.Kind.SEND && Arrays.equals(key, first)) {
            ordinary.add(new Own(text(key), ByteBuffer.wrap(second)));
          } else if (kind == Changes.Kind.SCHEDULE && second.length > 0) {
            int length = second.length - Long.BYTES;
            mayEnd(text(first), new Own(text(key), ByteBuffer.wrap(second, Long.BYTES, length)));
          }
        });
  }

  private static String text(byte[] bytes) {
    return Wtf8.decode(bytes, 0, bytes.length);
  }

  private void mayEnd(String id, Own command) {
    Made call = committed.get(id);
    if (call == null) {
      ordinary.add(command);
    } else {
      call.ends.add(command);
      callsEndedBy.computeIfAbsent(command, any -> new HashSet<>()).add(id);
    }
  }

  /** Throws a {@link Mistake} unless an attempt may begin. */
  void begins(TestedCall attempt) {
    if (!committed.containsKey(attempt.call().id())) {
      throw new Mistake(attempt + " is attempted, although its command is not committed", null);
    }
  }

  void answered(TestedCall attempt, TestedCall.Answer answer) {
    String id = attempt.call().id();
    Letter outcome = answer.outcome();
    byte[] command = outcome == null ? null : CallOutcome.commandOf(outcome);
    Made call = committed.get(id);
    if (command != null) {
      mayEnd(id, new Own(attempt.call().key(), ByteBuffer.wrap(command)));
    } else if (outcome == null && call != null) {
      call.failures++;
      call.lastFailure = answer.failure();
    }
  }

  /** Counts the attempts at a call that the application's handler has failed. */
  int failuresOf(String id) {
    Made call = committed.get(id);
    return call == null ? 0 : call.failures;
  }

  /** Describes a call that should have ended. */
  Mistake staysPending(TestedCall attempt) {
    Made call = committed.get(attempt.call().id());
    Throwable failure = call == null ? null : call.lastFailure;
    return new Mistake(
        attempt
            + " stays pending although all is healed"
            + (failure == null
                ? ""
                : ". Give it a deadline, or return an outcome. Its handler fails with " + failure),
        failure);
  }

  /** Throws a {@link Mistake} if more commands have arrived than their calls can have caused. */
  void checkEnds(List<Letter> delivered) {
    Map<Own, Integer> arrivals = new LinkedHashMap<>();
    for (Letter letter : delivered) {
      Own command = new Own(letter.to(), ByteBuffer.wrap(letter.body()));
      if (letter.from().equals(letter.to()) && !ordinary.contains(command)) {
        arrivals.merge(command, 1, Integer::sum);
      }
    }
    Set<Set<Own>> checked = new HashSet<>();
    for (Own arrived : arrivals.keySet()) {
      for (String id : callsEndedBy.getOrDefault(arrived, Set.of())) {
        Made call = committed.get(id);
        if (call != null && checked.add(call.ends)) {
          checkEnds(arrived.key(), call.ends, arrivals);
        }
      }
    }
  }

  private void checkEnds(String key, Set<Own> ends, Map<Own, Integer> arrivals) {
    int arrived = ends.stream().mapToInt(end -> arrivals.getOrDefault(end, 0)).sum();
    long calls =
        ends.stream()
            .flatMap(end -> callsEndedBy.getOrDefault(end, Set.of()).stream())
            .distinct()
            .count();
    if (arrived > calls) {
      throw new Mistake(
          "a call ends twice: %s gets %s outcomes or commands of deadlines for %s calls"
              .formatted(key, arrived, calls),
          null);
    }
  }
}
