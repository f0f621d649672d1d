package org.raftactors.cluster.internal.operations.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Verdict;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference.Rank;

class BalancePlannerTest {
  private static final int SEEDS = Integer.getInteger("balance.seeds", 20);

  private final BalanceModel model = new BalanceModel(3, 1);

  private static BalanceModel randomCluster(int seed) {
    BalanceModel cluster = new BalanceModel(3 + seed % 5, seed);
    Random random = cluster.random;
    int partitions = 1 + random.nextInt(50);
    for (int id = 0; id < partitions; id++) {
      List<NodeId> shuffled = new ArrayList<>(cluster.nodes);
      Collections.shuffle(shuffled, random);
      List<NodeId> voters = shuffled.subList(0, 3);
      NodeId leader = random.nextBoolean() ? Collections.min(voters) : voters.get(0);
      long rate = random.nextBoolean() ? 0 : (long) Math.pow(10, 4 * random.nextDouble());
      cluster.groups.add(new BalanceModel.Group(id, voters, leader, rate));
    }
    return cluster;
  }

  @Test
  @Tag("long")
  void anyCluster_comesToRestWithEvenCounts_whenReportsAreFreshOrStale() {
    for (int seed = 0; seed < SEEDS; seed++) {
      BalanceModel cluster = randomCluster(seed);
      cluster.stale = seed % 2 == 0;
      assertThat(cluster.run(2_400))
          .as("seed %d", seed)
          .isLessThanOrEqualTo(2 * cluster.groups.size());
      assertThat(cluster.run(600)).as("seed %d", seed).isZero();
      for (BalanceModel.Group group : cluster.groups) {
        long led = cluster.ledBy(group.leader).count();
        assertThat(group.voters)
            .as("seed %d", seed)
            .allMatch(voter -> cluster.ledBy(voter).count() >= led - 1);
      }
    }
  }

  @Test
  @Tag("long")
  void anyClusterWithRanks_comesToRestWithEachLeaderAtTheBestRankOfItsVoters() {
    for (int seed = 0; seed < SEEDS; seed++) {
      BalanceModel cluster = randomCluster(seed);
      cluster.nodes.forEach(
          node -> cluster.ranks.put(node, List.of(Rank.values()).get(cluster.random.nextInt(3))));
      cluster.run(2_400);
      assertThat(cluster.run(600)).as("seed %d", seed).isZero();
      assertThat(cluster.made).noneMatch(each -> cluster.ranks.get(each.to()) == Rank.SLOW);
      for (BalanceModel.Group group : cluster.groups) {
        assertThat(cluster.ranks.get(group.leader))
            .as("seed %d", seed)
            .isEqualTo(Collections.min(group.voters.stream().map(cluster.ranks::get).toList()));
      }
    }
  }

  @Test
  void preferredZone_getsAllLeadersEvenly_withOneTransferEach() {
    model.leads(0, 4, 0).leads(1, 1, 0).leads(2, 7, 0);
    model.ranks.put(model.nodes.get(2), Rank.OUTSIDE_THE_ZONE);
    assertThat(model.run(600)).isEqualTo(7);
    assertThat(model.counts()).containsExactly(6, 6, 0);
  }

  @Test
  void counts_areEvenedWithTheFewestTransfers_afterFiveSeconds() {
    model.leads(0, 12, 0).leads(1, 2, 0).leads(2, 2, 0);
    assertThat(model.run(5)).isZero();
    assertThat(model.run(1)).isEqualTo(6);
    assertThat(model.counts()).containsExactly(6, 5, 5);
    assertThat(model.run(600)).isZero();
  }

  @Test
  void returningNode_getsItsShareOfTenThousandAndOfTheLoad() {
    model.leads(0, 4_950, 0).leads(0, 50, 300).leads(1, 4_950, 0).leads(1, 50, 300);
    assertThat(model.run(25)).isLessThanOrEqualTo(3_333);
    assertThat(model.counts()).allMatch(count -> Math.abs(count - 3_333) <= 66);
    assertThat(model.loads()).allMatch(load -> Math.abs(load - 10_000) <= 600);
  }

  @Test
  void busyPartitions_areExchangedForQuietOnes() {
    model.leads(0, 3, 1_000).leads(1, 3, 0).leads(2, 3, 0);
    assertThat(model.run(600)).isEqualTo(4);
    assertThat(model.counts()).containsOnly(3);
    assertThat(model.loads()).containsOnly(1_000L);
  }

  @Test
  void oneHotPartition_staysWhereItIs_whileLoadsAreNoisy() {
    model.leads(0, 1, 10_000).leads(0, 2, 200).leads(1, 3, 200).leads(2, 2, 200);
    model.rates = group -> (long) (group.rate * (0.7 + 0.6 * model.random.nextDouble()));
    assertThat(model.run(3_600)).isZero();
  }

  @Test
  void shortBurst_movesNothing() {
    model.leads(0, 3, 0).leads(1, 3, 0).leads(2, 3, 0).run(60);
    model.rates = group -> group.id.value() < 3 ? 10_000L : 0L;
    model.run(10);
    model.rates = group -> 0L;
    model.run(600);
    assertThat(model.made).isEmpty();
  }

  @Test
  void loadThatBelongsToANode_isChasedLessAndLess() {
    model.leads(0, 3, 0).leads(1, 3, 0).leads(2, 3, 0);
    model.rates = group -> group.leader.equals(model.nodes.get(0)) ? 3_000L : 1_000L;
    assertThat(model.run(4_000)).isPositive();
    assertThat(model.run(3_600)).isLessThanOrEqualTo(4);
  }

  @Test
  void operatorsTransfers_standForAMinute() {
    model.leads(1, 1, 0).leads(2, 1, 0).run(600);
    model.groups.forEach(group -> model.transfer(group, model.nodes.get(0)));
    assertThat(model.run(60)).isZero();
    assertThat(model.run(5)).isOne();
  }

  @Test
  void nodeThatComesAndGoes_getsNothing() {
    model.leads(0, 6, 0).leads(1, 6, 0);
    for (int i = 0; i < 20; i++) {
      model.absent.add(model.nodes.get(2));
      model.run(10);
      model.absent.clear();
      model.run(5);
    }
    assertThat(model.made).isEmpty();
    assertThat(model.run(5)).isEqualTo(4);
  }

  @Test
  void declinedPartitions_doNotHoldUpOthers() {
    model.leads(0, 6, 0);
    model.verdicts = each -> each.partition().value() < 2 ? Verdict.DECLINED : Verdict.DONE;
    model.run(30);
    assertThat(model.counts()).containsOnly(2);
  }

  @Test
  void nodeThatFailedToTakeOver_restsForAMinute() {
    model.leads(0, 6, 0).leads(1, 6, 0);
    model.verdicts = each -> Verdict.FAILED;
    model.run(6);
    model.verdicts = each -> Verdict.DONE;
    assertThat(model.run(55)).isZero();
    assertThat(model.run(10)).isEqualTo(4);
  }
}
