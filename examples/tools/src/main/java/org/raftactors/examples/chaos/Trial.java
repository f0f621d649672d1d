package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A few additions to a key of their own, and what was promised of each. Step i adds 16 to the power
 * of i: so each hexadecimal digit of the key's number tells how often one step was applied.
 *
 * @param kind the way by which they were sent
 * @param key used by no other trial
 * @param steps in the order sent
 */
record Trial(Kind kind, String key, List<Step> steps) {

  enum Kind {
    SESSION,
    BATCH,
    TICKET,
    TIMER
  }

  /** Number of times that a step is applied, according to the answers. */
  enum Promise {
    ONCE,
    NEVER,
    /** At most once: the library has said that nobody knows. */
    UNKNOWN,
    /** At most once: the node that was asked has ended, or no answer tells. */
    OPEN;

    /** Reads an outcome of {@link Calls}. */
    static Promise of(JsonNode outcome) {
      if (outcome.has("result")) {
        return ONCE;
      }
      if (outcome.has("rejected")) {
        return NEVER;
      }
      return outcome.has("unknown") ? UNKNOWN : OPEN;
    }

    boolean allows(long times) {
      return times == 0 ? this != ONCE : times == 1 && this != NEVER;
    }
  }

  /**
   * One addition.
   *
   * @param promise number of times that it is applied
   * @param sum the number after it, as its answer says; 0 without one
   * @param dueMillis the time of day before which it may not be applied; 0 without one
   */
  record Step(Promise promise, long sum, long dueMillis) {}

  Trial {
    steps = List.copyOf(steps);
  }

  /** Returns what a step adds. */
  static long amount(int step) {
    return 1L << (4 * step);
  }

  /** Returns how often a number contains a step. */
  static long times(long value, int step) {
    return value / amount(step) % 16;
  }

  /** Returns the number of commands that have made a number. */
  long commands(long value) {
    return IntStream.range(0, steps.size()).mapToLong(step -> times(value, step)).sum();
  }

  /** True if a number lacks a step that was promised. */
  boolean isPending(long value) {
    return IntStream.range(0, steps.size())
        .anyMatch(step -> steps.get(step).promise() == Promise.ONCE && times(value, step) == 0);
  }
}
