package org.raftactors.cluster.internal.operations.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.Vitals;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.process.ProcessEnvironment;

class FitnessTest {
  private static final long SECOND = BalanceModel.SECOND;
  private static final ReplicaId LEADER = new ReplicaId(1);
  private static final ReplicaId FOLLOWER = new ReplicaId(2);
  private static final NodeId TARGET = new NodeId("b");
  private static final ClusterMap MAP =
      ClusterMap.initial(
          new NodeRecord("c", 1, Map.of("a", "1", "b", "2"), ""),
          Roster.parse("nodes", List.of("a@127.0.0.1:1", "b@127.0.0.1:2")));

  /** A replica that is well at commit index 1,000, until a test changes it. */
  private static final class Condition {
    MachineCondition machine = MachineCondition.SERVING;
    List<ReplicaId> voters = List.of(LEADER, FOLLOWER);
    boolean caughtUp = true;
    long applied = 1_000;
    long matched = 1_000;
    long silence;
    long callAge;
    long writeAge;
    long commitWait;
    long age;
  }

  private static ReplicaSample sample(Role role, Consumer<Condition> change) {
    Condition is = new Condition();
    change.accept(is);
    PartitionStatus status =
        new PartitionStatus(
            new PartitionId(1),
            role == Role.LEADER ? LEADER : FOLLOWER,
            PartitionStatus.State.RUNNING,
            "",
            role,
            1,
            Optional.of(LEADER),
            true,
            1_000,
            is.applied,
            1_000,
            1_000,
            PartitionStatus.Snapshots.UNKNOWN,
            is.voters,
            List.of(),
            is.caughtUp,
            List.of(new PartitionStatus.Peer(FOLLOWER, "REPLICATE", is.matched, 0)),
            0,
            Optional.empty(),
            false,
            0,
            false);
    Vitals vitals =
        new Vitals(
            is.machine,
            is.callAge,
            SECOND,
            0,
            is.writeAge,
            false,
            Optional.empty(),
            0,
            0,
            is.commitWait,
            0,
            Map.of(FOLLOWER, is.silence),
            Optional.empty());
    return new ReplicaSample(status, vitals, is.age, 0, 0, 0, 1);
  }

  private static List<NodeId> targets(long load, Consumer<Condition> change) {
    return Fitness.targets(sample(Role.LEADER, change), load, MAP);
  }

  private static boolean canTake(Consumer<Condition> change) {
    return Fitness.canTake(sample(Role.FOLLOWER, change), 0);
  }

  @Test
  void leader_givesOnlyToVotersThatKeepUpAndNotWithABacklog() {
    assertThat(targets(0, is -> {})).containsExactly(TARGET);
    assertThat(targets(1_000, is -> is.matched = 900)).containsExactly(TARGET);
    assertThat(targets(10, is -> is.matched = 900)).isEmpty();
    assertThat(targets(0, is -> is.silence = SECOND)).isEmpty();
    assertThat(targets(0, is -> is.voters = List.of(LEADER))).isEmpty();
    assertThat(targets(0, is -> is.applied = 900)).isEmpty();
    assertThat(targets(0, is -> is.commitWait = SECOND)).isEmpty();
    assertThat(targets(0, is -> is.callAge = SECOND)).isEmpty();
  }

  @Test
  void follower_declines_unlessItWouldServeAtOnce() {
    assertThat(canTake(is -> {})).isTrue();
    assertThat(canTake(is -> is.applied = 900)).isFalse();
    assertThat(canTake(is -> is.caughtUp = false)).isFalse();
    assertThat(canTake(is -> is.machine = MachineCondition.STALLED)).isFalse();
    assertThat(canTake(is -> is.writeAge = SECOND)).isFalse();
    assertThat(canTake(is -> is.callAge = SECOND)).isFalse();
    assertThat(canTake(is -> is.age = 5 * SECOND)).isFalse();
  }

  @Test
  void node_mayLeadOnly_whenItIsUpAndNotDrained() {
    MappedNode node = Objects.requireNonNull(MAP.node(TARGET));
    assertThat(NodeStanding.values())
        .filteredOn(standing -> Fitness.mayLead(node.as(standing)))
        .containsExactly(NodeStanding.UP);
    assertThat(Fitness.mayLead(node.leading(false))).isFalse();
  }

  @Test
  void nodeThatStops_admitsNothing() {
    LeaderBalancing balancing =
        new LeaderBalancing(ProcessEnvironment.real(), BalanceModel.DEFAULTS);
    assertThat(balancing.admit()).isTrue();
    var unused = balancing.stop();
    assertThat(balancing.admit()).isFalse();
  }
}
