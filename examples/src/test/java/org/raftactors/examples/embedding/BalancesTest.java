package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Balances.Deposit;
import org.raftactors.state.StateStore;

/** The example of src-docs/state-on-disk.md. */
@Tag("long")
class BalancesTest {

  // #application
  static final Codecs<Deposit, String, Long> CODECS =
      new Codecs<>(CborCodec.evolving(Deposit.class), PlainCodecs.TEXT, CborCodec.of(Long.class))
          .withKeys(Deposit::account, account -> account);

  static RaftApplication<Deposit, String, Long> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).factory(new Balances()));
  }

  // #application

  @Test
  void balance_survivesTheLossOfItsLeader() {
    try (TestCluster cluster = TestCluster.builderPerSystem(BalancesTest::application).start()) {
      var client = cluster.remote().client(CODECS);
      cluster.await(client.propose(new Deposit("alice", 5))).resultOrThrow();
      cluster.await(client.propose(new Deposit("alice", 7))).resultOrThrow();
      NodeId leader = cluster.leaderOf("alice");

      cluster.kill(leader);

      assertThat(cluster.leaderOf("alice")).isNotEqualTo(leader);
      var read = cluster.await(client.read("alice", ReadLevel.LINEARIZABLE));
      assertThat(read.resultOrThrow()).isEqualTo(12);
    }
  }
}
