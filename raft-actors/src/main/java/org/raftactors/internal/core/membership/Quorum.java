package org.raftactors.internal.core.membership;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.raftactors.core.membership.ReplicaId;

/**
 * Majority arithmetic over the voters of a configuration; learners and strangers never count
 * (scenarios 10 and 61). While it is joint, the outgoing voters must agree as well, by a majority
 * of their own (scenario 69).
 */
public final class Quorum {

  private Quorum() {}

  /**
   * The size of a majority: exactly half of the voters, rounded down, plus one.
   *
   * @param voters those of one configuration, old or new
   * @return at least 1
   */
  static int size(List<ReplicaId> voters) {
    return voters.size() / 2 + 1;
  }

  /**
   * Returns whether the voters that pass the test are a quorum.
   *
   * @param configuration the members
   * @param test asked for each voter
   * @return true if a majority passes, or both of a joint configuration do
   */
  public static boolean reached(Configuration configuration, Predicate<ReplicaId> test) {
    return isMajority(configuration.voters(), test)
        && (!configuration.isJoint() || isMajority(configuration.outgoing(), test));
  }

  private static boolean isMajority(List<ReplicaId> voters, Predicate<ReplicaId> test) {
    int count = 0;
    for (ReplicaId voter : voters) {
      if (test.test(voter)) {
        count++;
      }
    }
    return count >= size(voters);
  }

  /**
   * The highest value that a quorum has reached.
   *
   * @param configuration the members
   * @param value the value of each voter, for instance its match index
   * @return the value, or {@link Long#MIN_VALUE} without voters
   */
  public static long highestReached(Configuration configuration, ToLongFunction<ReplicaId> value) {
    long reached = highestReached(configuration.voters(), value);
    return configuration.isJoint()
        ? Math.min(reached, highestReached(configuration.outgoing(), value))
        : reached;
  }

  private static long highestReached(List<ReplicaId> voters, ToLongFunction<ReplicaId> value) {
    if (voters.isEmpty()) {
      return Long.MIN_VALUE;
    }
    long[] values = new long[voters.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value.applyAsLong(voters.get(i));
    }
    Arrays.sort(values);
    return values[values.length - size(voters)];
  }
}
