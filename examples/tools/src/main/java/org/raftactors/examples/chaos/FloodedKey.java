package org.raftactors.examples.chaos;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A key of the full load, as its node has last reported it. It is written in rounds. The steps of a
 * round add what those of a {@link Trial} add.
 *
 * @param key used by nothing else
 * @param rounds number of rounds whose steps were all answered with the expected sums
 * @param last the steps of the round behind these, if that one went otherwise
 * @param isOpen true if further rounds may have begun, since its node did not report the end
 */
record FloodedKey(String key, long rounds, List<Trial.Step> last, boolean isOpen) {

  /** Number of steps in a round. */
  static final int STEPS = 4;

  /** Sum of the steps of a round. */
  static final long ROUND = IntStream.range(0, STEPS).mapToLong(Trial::amount).sum();

  FloodedKey {
    last = List.copyOf(last);
  }

  /** Number of writes that were answered with a result. */
  long acknowledged() {
    return rounds * STEPS
        + last.stream().filter(step -> step.promise() == Trial.Promise.ONCE).count();
  }

  /** Returns the number of commands that have made a number. */
  static long commands(long value) {
    return value / ROUND * STEPS
        + IntStream.range(0, STEPS).mapToLong(step -> Trial.times(value % ROUND, step)).sum();
  }

  /** True if a number has each acknowledged step once and in order, and no step twice. */
  boolean explains(long value) {
    long before = rounds * ROUND;
    if (value < before) {
      return false;
    }
    long rest = isOpen ? value % ROUND : value - before;
    long sum = before;
    for (int i = 0; i < STEPS; i++) {
      Trial.Step step =
          last.isEmpty()
              ? new Trial.Step(isOpen ? Trial.Promise.OPEN : Trial.Promise.NEVER, 0, 0)
              : last.get(i);
      long times = Trial.times(rest, i);
      sum += times * Trial.amount(i);
      if (!step.promise().allows(times)
          || (step.promise() == Trial.Promise.ONCE && step.sum() != sum)) {
        return false;
      }
    }
    return rest < Trial.amount(STEPS);
  }
}
