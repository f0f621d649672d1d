package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.LeaderTransfer;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.nodesim.machine.Machine;

/** Balancing with a preferred zone and with slow disks, and the warning of even voters. */
@Tag("long")
class SteeringScenariosTest {

  private static final String ZONE = "raft-actors.leader-balancing.preferred-zone";
  private static final String COOL_DOWN = "raft-actors.leader-balancing.cool-down";
  private static final String SLOWER = "disk-slower-than-peers";

  private static void syncTime(Machine machine, int millis) {
    machine.device().syncTime(Duration.ofMillis(millis), Duration.ofMillis(2L * millis));
  }

  private static void assertAtRest(SteeredCluster cluster, int seconds) {
    List<Long> terms = cluster.terms();
    cluster.pass(seconds);
    assertThat(cluster.terms()).isEqualTo(terms);
  }

  @Test
  void leaders_gatherInThePreferredZoneLeaveWhileItIsDownAndReturn() {
    try (SteeredCluster cluster =
        new SteeredCluster(3, Map.of(ZONE, "z2", COOL_DOWN, "10s")).start()) {
      cluster.pass(20);
      assertThat(cluster.leaders()).containsOnly("n2");
      assertThat(cluster.explain().findings()).isEmpty();
      assertAtRest(cluster, 25);

      cluster.node(2).kill();
      cluster.pass(35);
      assertThat(cluster.leaders()).containsOnly("n1", "n3");
      assertAtRest(cluster, 25);

      cluster.start().pass(15);
      assertThat(cluster.leaders()).containsOnly("n2");
      assertThat(cluster.warnings("preferred-zone")).isZero();
    }
  }

  @Test
  void nodesThatDisagree_useTheSameZoneWhicheverNodePlans() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of(ZONE, "z2", COOL_DOWN, "10s"))) {
      cluster.node(1).settings().put(ZONE, "z1");
      cluster.start().pass(20);
      assertThat(cluster.leaders()).containsOnly("n2");
      assertThat(cluster.findings("preferred-zone-differs"))
          .singleElement()
          .satisfies(
              found -> assertThat(found.text()).contains("\"z1\" on n1", "\"z2\" on n2 and n3"));
      assertThat(cluster.warnings("disagree")).isOne();

      // A drained node gives up the leadership of the system partition, and with it the planning.
      List<Long> terms = cluster.terms();
      for (String drained : List.of("n1", "n3")) {
        cluster.ask(cluster.node(2), at -> at.cluster().drain(new NodeId(drained)));
        cluster.pass(20);
        cluster.ask(cluster.node(2), at -> at.cluster().undrain(new NodeId(drained)));
      }
      cluster.pass(20);
      assertThat(cluster.terms()).isEqualTo(terms);
    }
  }

  @Test
  void zoneThatNoNodeHas_isReportedAndChangesNothing() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of(ZONE, "west")).start()) {
      cluster.pass(20);
      assertThat(cluster.leaders()).containsExactlyInAnyOrder("n1", "n2", "n3");
      assertThat(cluster.findings("preferred-zone-unknown"))
          .singleElement()
          .satisfies(found -> assertThat(found.text()).contains("\"west\"", "z0, z1 and z2"));
      assertThat(cluster.warnings("no node has that")).isOne();
    }
  }

  @Test
  void nodeWithASlowDisk_givesItsLeadershipsAway_untilItHasRecovered() {
    try (SteeredCluster cluster =
        new SteeredCluster(3, Map.of(ZONE, "z2", COOL_DOWN, "20s")).start()) {
      cluster.writing(true);
      cluster.pass(30);
      assertThat(cluster.leaders()).containsOnly("n2");

      syncTime(cluster.node(2), 200);
      cluster.pass(40);
      assertThat(cluster.leaders()).containsOnly("n1", "n3");
      assertThat(cluster.findings(SLOWER))
          .singleElement()
          .satisfies(found -> assertThat(found.text()).startsWith("n2 is given no leaderships"));
      assertThat(cluster.transfer(1, 1, "n2"))
          .isEqualTo(
              new LeaderTransfer.Refused(
                  LeaderTransfer.Reason.UNFIT, "n2 has a much slower disk than the other nodes"));

      cluster.ask(cluster.node(1), at -> at.cluster().drain(new NodeId("n1")));
      cluster.pass(8);
      assertThat(cluster.leaders()).containsOnly("n3");
      cluster.ask(cluster.node(1), at -> at.cluster().undrain(new NodeId("n1")));

      syncTime(cluster.node(2), 2);
      cluster.pass(18);
      assertThat(cluster.leaders()).doesNotContain("n2");
      cluster.pass(50);
      assertThat(cluster.leaders()).containsOnly("n2");
      assertThat(cluster.findings(SLOWER)).isEmpty();
      assertThat(cluster.warnings("gives its leaderships away")).isOne();
    }
  }

  @Test
  void leaders_stay_whileTheSlowNodeIsIdleOrAllDisksAreSlow() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.pass(10);
      syncTime(cluster.node(2), 60);
      int[] batches = {0};
      cluster.node(2).device().onDurable(batch -> batches[0]++);
      assertAtRest(cluster, 40);
      assertThat(batches[0]).isZero();
      assertThat(cluster.ask(cluster.node(2), RaftNode::partitions))
          .allMatch(PartitionStatus::asleep);

      cluster.site.machines().forEach(each -> syncTime(each, 60));
      cluster.writing(true);
      assertAtRest(cluster, 40);
      assertThat(cluster.findings(SLOWER)).isEmpty();
    }
  }

  @Test
  void evenVoters_getOneWarningOnEachNodeButNoneOnTheWayToAnOddNumber() {
    try (SteeredCluster cluster = new SteeredCluster(5, Map.of()).start()) {
      cluster.ask(cluster.node(1), at -> at.cluster().replicate(3));
      for (int look = 0; look < 40; look++) {
        cluster.world.runFor(Duration.ofMillis(250));
        assertThat(cluster.findings("even-voters")).isEmpty();
      }
      assertThat(cluster.warnings("even number of voters")).isZero();

      cluster.ask(cluster.node(1), at -> at.cluster().replicate(4));
      cluster.pass(40);
      assertThat(cluster.findings("even-voters"))
          .singleElement()
          .satisfies(found -> assertThat(found.partitions()).isEqualTo(SteeredCluster.PARTITIONS));
      assertThat(cluster.warnings("even number of voters")).isEqualTo(5);
      assertThat(cluster.ask(cluster.node(1), RaftNode::health).ready()).isTrue();
    }
  }
}
