package org.raftactors.examples.process;

import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kills nodes of the wallet under load, in each of several ways. No acknowledged write may be lost
 * or doubled. The chaos runner does the same at random.
 */
@Tag("long")
class KilledNodesIT {

  @RegisterExtension final WalletCluster cluster = new WalletCluster();

  @Test
  @DisplayName("49: every acknowledged write is there once after kills under load")
  void acknowledgedWrites_areAppliedOnce_afterKillsUnderLoad() throws Exception {
    cluster.start(cluster.nodes());
    try (Payers load = new Payers(cluster)) {
      load.awaitProgress(cluster.nodes());
      killAndRestart(load, cluster.awaitLeader());
      killAndRestart(load, cluster.awaitLeader());
      killAndRestart(load, cluster.others(cluster.awaitLeader()).get(1));
      NodeProcess leader = cluster.awaitLeader();
      killTogether(load, List.of(leader, cluster.others(leader).get(0)));
      killSilencedLeader(load);
      killTogether(load, cluster.nodes());

      load.stopAndCheckAnswers();
      load.repeatAndCheckMoney();
    }
  }

  private void killAndRestart(Payers load, NodeProcess node) throws Exception {
    node.kill();
    load.awaitProgress(cluster.others(node));
    cluster.start(List.of(node));
    load.awaitProgress(cluster.nodes());
  }

  private void killTogether(Payers load, List<NodeProcess> nodes) throws Exception {
    for (NodeProcess node : nodes) {
      node.kill();
    }
    cluster.start(nodes);
    load.awaitProgress(cluster.nodes());
  }

  /**
   * A leader whose followers stand still goes on taking writes for a moment. If it acknowledged any
   * of them, its death would lose them.
   */
  private void killSilencedLeader(Payers load) throws Exception {
    NodeProcess leader = cluster.awaitLeader();
    List<NodeProcess> followers = cluster.others(leader);
    for (NodeProcess follower : followers) {
      follower.pause();
    }
    long before = load.acknowledgedThrough(leader);
    awaiting(leader + " notices that it is alone, or wrongly acknowledges ten writes")
        .until(() -> load.acknowledgedThrough(leader) >= before + 10 || !cluster.leads(leader));
    leader.kill();
    for (NodeProcess follower : followers) {
      // This also drops what waits in the buffers of its connections, which it would still read.
      follower.kill();
    }
    cluster.start(followers);
    load.awaitProgress(followers);
    cluster.start(List.of(leader));
    load.awaitProgress(cluster.nodes());
  }
}
