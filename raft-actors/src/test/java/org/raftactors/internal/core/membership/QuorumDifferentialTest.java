package org.raftactors.internal.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;

/** Majority arithmetic against a deliberately dumb model (after etcd's quorum quick-checks). */
@Tag("long")
class QuorumDifferentialTest {

  private static final int CASES = 50_000;

  private static Configuration draw(SplittableRandom random) {
    List<ReplicaId> voters = new ArrayList<>();
    List<ReplicaId> learners = new ArrayList<>();
    for (int i = 1; i <= 9; i++) {
      switch (random.nextInt(4)) {
        case 0, 1 -> voters.add(new ReplicaId(i));
        case 2 -> learners.add(new ReplicaId(i));
        default -> {}
      }
    }
    List<ReplicaId> outgoing = new ArrayList<>();
    boolean joint = random.nextBoolean();
    for (int i = 1; i <= 9 && joint; i++) {
      if (random.nextBoolean()) {
        outgoing.add(new ReplicaId(i));
      }
    }
    return new Configuration(voters, learners, outgoing, 9, Fence.INITIAL);
  }

  /** The highest value that enough voters have at least, both of the old and of the new ones. */
  private static long dumbHighest(Configuration configuration, Map<ReplicaId, Long> values) {
    long best = Long.MIN_VALUE;
    for (long value = 0; value < 6; value++) {
      Set<ReplicaId> have = new HashSet<>();
      for (ReplicaId member : configuration.members()) {
        if (values.getOrDefault(member, 0L) >= value) {
          have.add(member);
        }
      }
      best = dumbQuorum(configuration, have) ? value : best;
    }
    return best;
  }

  private static boolean dumbQuorum(Configuration configuration, Set<ReplicaId> granted) {
    long votes = configuration.voters().stream().filter(granted::contains).count();
    long old = configuration.outgoing().stream().filter(granted::contains).count();
    return votes * 2 > configuration.voters().size()
        && (!configuration.isJoint() || old * 2 > configuration.outgoing().size());
  }

  @Test
  @DisplayName("10, 47, 69: the highest value that a majority reached, against a dumb count")
  void highestReached_equalsASimpleCount() {
    SplittableRandom random = new SplittableRandom(20_141);
    for (int i = 0; i < CASES; i++) {
      Configuration configuration = draw(random);
      Map<ReplicaId, Long> values = new HashMap<>();
      for (ReplicaId member : configuration.members()) {
        values.put(member, random.nextLong(6));
      }
      assertThat(Quorum.highestReached(configuration, values::get))
          .as("case %s: %s %s", i, configuration, values)
          .isEqualTo(dumbHighest(configuration, values));
    }
  }

  @Test
  @DisplayName("10, 69: a majority of voters, old and new, and nobody else, against a dumb count")
  void reached_equalsASimpleCount() {
    SplittableRandom random = new SplittableRandom(20_142);
    for (int i = 0; i < CASES; i++) {
      Configuration configuration = draw(random);
      Set<ReplicaId> granted = new HashSet<>();
      for (int id = 1; id <= 12; id++) {
        if (random.nextBoolean()) {
          granted.add(new ReplicaId(id));
        }
      }
      assertThat(Quorum.reached(configuration, granted::contains))
          .as("case %s: %s %s", i, configuration, granted)
          .isEqualTo(dumbQuorum(configuration, granted));
    }
  }

  @Test
  @DisplayName("S-8: any two majorities share a voter, and no smaller number would do")
  void majority_isHalfPlusOne() {
    for (int voters = 1; voters <= 9; voters++) {
      List<ReplicaId> ids = new ArrayList<>();
      for (int i = 1; i <= voters; i++) {
        ids.add(new ReplicaId(i));
      }
      int size = Quorum.size(ids);
      assertThat(2 * size).isGreaterThan(voters);
      assertThat(2 * (size - 1)).isLessThanOrEqualTo(voters);
    }
  }
}
