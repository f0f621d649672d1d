package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A candidate that cannot store its term tells nobody of it, so the partition never has it. */
@Tag("long")
class UnstoredCandidacyTest {

  @Test
  void explain_countsNoTerm_whenItsCandidateCouldNotStoreIt() {
    try (var cluster =
        new SteeredCluster(3, Map.of("raft-actors.leader-balancing.enabled", false), false)
            .start()) {
      for (int turn = 0; turn < 3 && cluster.terms().get(0) < 4; turn++) {
        cluster.transfer(1, 1, "n" + follower(cluster));
        cluster.pass(1);
      }
      int candidate = follower(cluster);
      cluster.node(candidate).device().limitFreeBytes(0);
      cluster.transfer(1, 1, "n" + candidate);
      cluster.pass(10);

      assertThat(cluster.terms().get(0)).isEqualTo(4);
      assertThat(cluster.findings("unstable-leader")).isEmpty();
    }
  }

  private static int follower(SteeredCluster cluster) {
    return cluster.leaders().get(0).equals("n1") ? 2 : 1;
  }
}
