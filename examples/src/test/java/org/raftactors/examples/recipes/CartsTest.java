package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.recipes.Carts.Change;
import org.raftactors.examples.recipes.Carts.CheckOut;
import org.raftactors.examples.recipes.Carts.Result;
import org.raftactors.examples.recipes.Carts.Status;

/** A standby replica continues a cart whose leader is killed in the middle of its commands. */
@Tag("release")
@Tag("nodes")
class CartsTest {
  private static final NodeId CALLER = new NodeId("n1");
  private static final PartitionId P1 = new PartitionId(1);

  @Test
  void cart_hasEachChangeOnceAndKeepsItsRules_despiteAKilledLeader() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(Carts::application)
            .settings(Faults.PATIENT_CLIENTS)
            .settings("raft-actors.node.partitions = 1")
            .timeout(Faults.LONG)
            .start()) {
      var client = cluster.client(CALLER, Carts.application(cluster.system(CALLER)));
      var session = client.renewingSession();
      NodeId leader = new Faults(cluster, node -> {}).leaderAwayFrom(P1, CALLER);
      List<CompletionStage<ProposalResult<Result>>> changes = new ArrayList<>();
      for (int i = 0; i < Carts.MAX_ARTICLES; i++) {
        changes.add(session.propose(new Change("ann", "tea", 2)));
        changes.add(session.propose(new Change("bob", "article-" + i, 1)));
        if (i == Carts.MAX_ARTICLES / 2) {
          cluster.await(changes.get(0));
          cluster.kill(leader);
        }
      }
      changes.add(session.propose(new Change("eve", "tea", 1)));
      changes.add(session.propose(new Change("eve", "tea", -1)));
      changes.forEach(
          each -> assertThat(cluster.await(each).resultOrThrow().status()).isEqualTo(Status.DONE));

      for (var refused :
          List.of(
              new Change("ann", "tea", -201), new Change("bob", "more", 1), new CheckOut("eve"))) {
        assertThat(cluster.await(session.propose(refused)).resultOrThrow().status())
            .isEqualTo(Status.REFUSED);
      }
      assertThat(cluster.await(session.propose(new CheckOut("ann"))).resultOrThrow())
          .isEqualTo(new Result(Status.DONE, Map.of("tea", 200L)));
      assertThat(cluster.await(session.propose(new Change("ann", "tea", 1))).resultOrThrow())
          .isEqualTo(Result.of(Status.CHECKED_OUT));
      assertThat(cluster.await(client.read("ann", ReadLevel.LINEARIZABLE)).resultOrThrow())
          .isEqualTo(new Result(Status.CHECKED_OUT, Map.of("tea", 200L)));
    }
  }
}
