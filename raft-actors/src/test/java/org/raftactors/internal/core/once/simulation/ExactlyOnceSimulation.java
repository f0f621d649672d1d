package org.raftactors.internal.core.once.simulation;

import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.raftactors.internal.core.once.ExactlyOnceTable;

/**
 * Random schedules of the real table and the real client rules. Copies and answers are lost,
 * refused, late and in any order; leaders change; replicas lag, restart and lose results; time
 * leaps; partitions split and merge. Raft is taken for granted: each has one committed log.
 */
public final class ExactlyOnceSimulation {

  /** Age at which a request is given up, and at which a message is lost. */
  static final long LIFE_MILLIS = 20_000;

  private static final int MAX_LEAPS = 2;

  /** Time to keep an outcome: longer than any copy can come, with all that leaps add. */
  static final long KEEP_MILLIS =
      2 * LIFE_MILLIS + MAX_LEAPS * ExactlyOnceTable.MAX_STEP_MILLIS + 1;

  private final SplittableRandom random;
  private final Post post;
  private final Oracle oracle;
  private final Partitions partitions;
  private final Callers callers;
  private int leaps;

  private ExactlyOnceSimulation(long seed, Set<String> seen) {
    random = new SplittableRandom(seed);
    post = new Post(random);
    oracle = new Oracle(seen);
    partitions = new Partitions(random, post, oracle);
    callers = new Callers(random, post, oracle, partitions);
  }

  /**
   * Runs the seeds from 1 on.
   *
   * @param seeds their number
   * @return the kinds of outcomes that came about
   * @throws AssertionError at the first violation, with its seed and the end of the log
   */
  public static Set<String> run(int seeds) {
    Set<String> seen = new TreeSet<>();
    for (int seed = 1; seed <= seeds; seed++) {
      ExactlyOnceSimulation simulation = new ExactlyOnceSimulation(seed, seen);
      try {
        simulation.play();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed " + seed + ": " + e.getMessage() + simulation.endsOfLogs(), e);
      }
    }
    return seen;
  }

  private String endsOfLogs() {
    return partitions.all().stream().map(Partition::endOfLog).collect(Collectors.joining());
  }

  private void play() {
    int reshapePercent = random.nextInt(3);
    int pace = 1 << random.nextInt(7, 13);
    for (int left = random.nextInt(100, 1_000); left > 0; left--) {
      int drawn = random.nextInt(100);
      if (drawn < reshapePercent) {
        partitions.reshape();
      } else if (drawn < 35) {
        callers.act();
      } else if (drawn < 70) {
        post.deliverAny();
      } else if (drawn < 93) {
        partitions.any().act();
      } else if (drawn == 99 && leaps < MAX_LEAPS && random.nextInt(4) == 0) {
        leaps++;
        post.leap();
      } else {
        post.pass(random.nextInt(pace));
        callers.giveUpOverdue();
      }
    }
    post.heal();
    partitions.endMerge();
    for (int round = 0; round < 12; round++) {
      callers.sendAllAgain();
      post.deliverAll();
      partitions.all().forEach(Partition::settle);
      post.deliverAll();
    }
    callers.requireAllEnded();
    partitions.all().forEach(Partition::finish);
    oracle.requireAllFired();
  }
}
