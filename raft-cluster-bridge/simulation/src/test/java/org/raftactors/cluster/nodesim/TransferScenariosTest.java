package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.LeaderTransfer;
import org.raftactors.cluster.LeaderTransfer.Reason;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftNode;

/** An operator transfers leaderships, and makes the ordinary mistakes. */
@Tag("long")
class TransferScenariosTest {

  private static void assertRefused(LeaderTransfer outcome, Reason reason, String text) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            LeaderTransfer.Refused.class,
            refused -> {
              assertThat(refused.reason()).as(refused.text()).isEqualTo(reason);
              assertThat(refused.text()).contains(text);
            });
  }

  private static void assertDone(LeaderTransfer outcome, Optional<Duration> hold) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            LeaderTransfer.Done.class, done -> assertThat(done.heldFor()).isEqualTo(hold));
  }

  @Test
  void sleepingPartitions_moveAndStayForTheTimeThatTheAnswerGives() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      cluster.node(2).settings().put("raft-actors.leader-balancing.cool-down", "40s");
      cluster.start();
      assertThat(cluster.ask(cluster.node(1), RaftNode::partitions))
          .allMatch(PartitionStatus::asleep);
      List<String> before = cluster.leaders();
      for (int id = 1; id <= 3; id++) {
        LeaderTransfer outcome = cluster.transfer(id, id, "n2");
        if (before.get(id - 1).equals("n2")) {
          assertThat(outcome).isInstanceOf(LeaderTransfer.AlreadyLeader.class);
        } else {
          assertDone(outcome, Optional.of(Duration.ofSeconds(40)));
        }
      }
      cluster.pass(38);
      for (int i = 0; i < 3; i++) {
        if (!before.get(i).equals("n2")) {
          assertThat(cluster.leaders().get(i)).isEqualTo("n2");
        }
      }
      cluster.pass(20);
      assertThat(cluster.leaders()).containsExactlyInAnyOrder("n1", "n2", "n3");
    }
  }

  @Test
  void mistakes_areRefusedWithTheirReasonAndLeaveTheLeaderAlone() {
    try (SteeredCluster cluster =
        new SteeredCluster(3, Map.of("raft-actors.leader-balancing.enabled", "off")).start()) {
      cluster.transfer(1, 1, "n2");
      assertDone(cluster.transfer(3, 1, "n1"), Optional.empty());
      long term = cluster.terms().get(0);
      assertRefused(cluster.transfer(1, 9, "n2"), Reason.NO_SUCH_PARTITION, "p9");
      assertRefused(cluster.transfer(1, 0, "n2"), Reason.NO_SUCH_PARTITION, "system partition");
      assertRefused(cluster.transfer(1, 1, "n9"), Reason.NO_SUCH_NODE, "n9");

      cluster.ask(cluster.node(1), at -> at.cluster().drain(new NodeId("n3")));
      assertRefused(cluster.transfer(2, 1, "n3"), Reason.UNFIT, "n3 is drained");
      cluster.ask(cluster.node(1), at -> at.cluster().undrain(new NodeId("n3")));

      cluster.node(3).device().hang();
      cluster.writing(true);
      cluster.pass(5);
      assertRefused(cluster.transfer(2, 1, "n3"), Reason.LAGGING, "p1 on n3");
      cluster.writing(false);
      cluster.node(3).device().resume();
      cluster.pass(5);

      cluster.node(3).device().limitFreeBytes(1 << 20);
      cluster.pass(3);
      assertRefused(cluster.transfer(2, 1, "n3"), Reason.UNFIT, "short of disk space");

      cluster.node(3).kill();
      assertRefused(cluster.transfer(2, 1, "n3"), Reason.UNREACHABLE, "n3");
      cluster.pass(5);
      assertRefused(cluster.transfer(2, 1, "n3"), Reason.UNREACHABLE, "n3");
      assertThat(cluster.terms().get(0)).isEqualTo(term);

      cluster.node(1).kill();
      assertRefused(cluster.transfer(2, 1, "n2"), Reason.UNAVAILABLE, "p1 has no leader");
    }
  }

  @Test
  void nodeWithoutAVoter_isRefusedButTakesTheRequest() {
    try (SteeredCluster cluster = new SteeredCluster(4, Map.of()).start()) {
      cluster.ask(cluster.node(1), at -> at.cluster().replicate(3));
      cluster.pass(30);
      List<String> voters =
          cluster.explain().partitions().get(1).replicas().stream()
              .map(each -> each.node().value())
              .toList();
      int outsider = 1;
      while (voters.contains("n" + outsider)) {
        outsider++;
      }
      assertRefused(cluster.transfer(1, 1, "n" + outsider), Reason.NOT_A_VOTER, voters.get(0));
      cluster.transfer(outsider, 1, voters.get(0));
      assertThat(cluster.transfer(outsider, 1, voters.get(1)))
          .isInstanceOf(LeaderTransfer.Done.class);
      assertThat(cluster.leaders().get(0)).isEqualTo(voters.get(1));
    }
  }

  @Test
  void successorThatCannotStoreItsVote_makesTheOutcomeUnknown() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.transfer(1, 1, "n1");
      cluster.pass(5);
      cluster.node(3).device().hang();
      assertThat(cluster.transfer(2, 1, "n3")).isInstanceOf(LeaderTransfer.Unknown.class);
    }
  }

  @Test
  void deferredPartition_isStartedForTheTransfer() {
    try (SteeredCluster cluster =
        new SteeredCluster(3, Map.of("raft-actors.node.eager-partitions", 0)).start()) {
      cluster.transfer(1, 1, "n1");
      assertThat(cluster.transfer(1, 1, "n3")).isInstanceOf(LeaderTransfer.Done.class);
      assertThat(cluster.leaders().get(0)).isEqualTo("n3");
    }
  }
}
