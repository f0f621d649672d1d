package org.raftactors.testkit;

import java.util.random.RandomGenerator;

/**
 * Generates the commands and queries of the simulated clients. All randomness must come from the
 * given generator, so that a seed can be repeated.
 *
 * @param <C> commands
 * @param <Q> queries
 */
@FunctionalInterface
public interface LoadGenerator<C, Q> {

  /**
   * The next operation. Few different keys and many different values find the most.
   *
   * @param random seeded
   * @param number of the operation in its run, from 0: to make values that are unique
   * @return an operation for a client
   */
  Operation<C, Q> next(RandomGenerator random, int number);
}
