package org.raftactors.testkit.simulation.check;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Majorities of the voters, counted here and not by the core that is judged. While voters change,
 * the old ones must agree by a majority of their own (Raft 6).
 */
public final class Majority {

  private Majority() {}

  /**
   * Tells whether enough voters pass a test.
   *
   * @param members a configuration, joint or not
   * @param test asked for each voter
   * @return true if a majority passes, or both do
   */
  public static boolean passes(Configuration members, Predicate<ReplicaId> test) {
    return isMost(members.voters(), test)
        && (members.outgoing().isEmpty() || isMost(members.outgoing(), test));
  }

  private static boolean isMost(List<ReplicaId> voters, Predicate<ReplicaId> test) {
    int passing = 0;
    for (ReplicaId voter : voters) {
      passing += test.test(voter) ? 1 : 0;
    }
    return 2 * passing > voters.size();
  }

  /** The highest value that enough voters have at least. */
  static long highest(Configuration members, ToLongFunction<ReplicaId> value) {
    long highest = highest(members.voters(), value);
    return members.outgoing().isEmpty()
        ? highest
        : Math.min(highest, highest(members.outgoing(), value));
  }

  private static long highest(List<ReplicaId> voters, ToLongFunction<ReplicaId> value) {
    long[] values = new long[voters.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value.applyAsLong(voters.get(i));
    }
    Arrays.sort(values);
    return values[(values.length - 1) / 2];
  }
}
