package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.fixtures.Retry;

/** A failover of a state machine on the heap, through the client of a node. */
class FailoverTest {

  @Test
  void count_survivesTheLossOfItsLeader() {
    var application = RaftApplication.of(Counters.CODECS, partition -> new Counters());
    try (TestCluster cluster = TestCluster.start(application)) {
      NodeId leader = cluster.leaderOf("visits");
      var client = cluster.client(cluster.otherThan(leader), application);
      Retry.commit(id -> client.proposeOnce("visits", "visits", RequestId.forCommand(id)));

      cluster.kill(leader);

      assertThat(cluster.leaderOf("visits")).isNotEqualTo(leader);
      var read = Retry.read(() -> client.read("visits", "visits", ReadLevel.LINEARIZABLE));
      assertThat(read.result()).isEqualTo(1);
    }
  }
}
