package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rate of a kind is that of the whole cluster. */
@Tag("long")
class CallRateTest {

  private static final int RATE = 10;

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void cluster_reachesItsRateAndNoMore_howeverItsLeadersAreSpread(int partitions) {
    try (var cluster = new CallingCluster(3, partitions, RATE)) {
      cluster.send("charge", CallingCluster.keys("k", 120));
      assertAttempts(cluster, 10, RATE * 10 - 3);

      for (int partition = 1; partition <= partitions; partition++) {
        cluster.nodes.transfer(1, partition, "n2");
      }
      assertAttempts(cluster, 5, 0);
      assertAttempts(cluster, 8, RATE * 8 - 3);
    }
  }

  private static void assertAttempts(CallingCluster cluster, int seconds, int least) {
    cluster.tried.clear();
    cluster.nodes.pass(seconds);
    assertThat(cluster.tried.size()).isBetween(least, RATE * seconds + 4);
  }
}
