package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.testkit.TestCluster;

/** A failover of a state machine on the heap, through the client of a node. */
class FailoverTest {

  @Test
  void count_survivesTheLossOfItsLeader() {
    var application = RaftApplication.of(Counters.CODECS, partition -> new Counters());
    try (TestCluster cluster = TestCluster.start(application)) {
      NodeId leader = cluster.leaderOf("visits");
      var client = cluster.client(cluster.otherThan(leader), application);
      cluster.await(client.propose("visits", "visits"));

      cluster.kill(leader);

      assertThat(cluster.leaderOf("visits")).isNotEqualTo(leader);
      var read = cluster.await(client.read("visits", "visits", ReadLevel.LINEARIZABLE));
      assertThat(((ReadResult.Answered<Long>) read).result()).isEqualTo(1);
    }
  }
}
