package org.raftactors.cluster.nodesim;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;

/**
 * The release part {@code search}, which plays {@code search.schedules} seeds from {@code
 * search.seed} on. Two test classes play one half each, because Maven gives each class its own JVM.
 */
final class SeedSearch {

  private static final int SCHEDULES = Integer.getInteger("search.schedules", 200);

  private SeedSearch() {}

  static void playFirstHalf() throws IOException {
    play(0, (SCHEDULES + 1) / 2);
  }

  static void playSecondHalf() throws IOException {
    play((SCHEDULES + 1) / 2, SCHEDULES / 2);
  }

  private static void play(int skipped, int schedules) throws IOException {
    Long first = Long.getLong("search.seed");
    if (first == null) {
      throw new IllegalArgumentException(
          "The property search.seed is '"
              + System.getProperty("search.seed", "")
              + "', but must be a number. '.ci/release search' computes it from the commit.");
    }
    assumeTrue(schedules > 0, "the other half has the only seed");
    NodeSimulationTest.run(first + skipped, schedules);
  }
}
