package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.get;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.NodeConfig;
import org.raftactors.examples.embedding.Balances.Deposit;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The example of src-docs/embedding.md: two state machines on one node. */
@Tag("release")
@Tag("nodes")
class WalletWithPointsTest {

  @Test
  void deposit_reachesOnlyTheNamedApplication(@TempDir Path directory) throws Exception {
    int port = FreePorts.one();
    String host = "127.0.0.1";
    var config =
        new NodeConfig("n1", host, port, host, List.of("n1@" + host + ":" + port), directory, 1)
            .load(
                Map.of(
                    "raft-actors.node.client.deadline", "60s",
                    "raft-actors.node.client.exactly-once.deadline", "60s"));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "wallet", config);
    try {
      RaftNode node = RaftNode.get(system);
      // #named
      var codecs =
          Codecs.of(Deposit.class, String.class, Long.class)
              .withKeys(Deposit::account, account -> account);
      var balances = RaftApplication.of(codecs, StateStore.get(system).recording(new Balances()));
      var points = NamedApplication.of("points", 4, balances);
      var wallet = Wallet.application(system);
      node.start(wallet, List.of(points));

      var id = RequestId.of("order-17", "10 points");
      var outcome = node.client(points).proposeOnce(new Deposit("alice", 10), id);
      // #named

      assertThat(get(outcome).resultOrThrow()).isEqualTo(10);
      var money = node.client(wallet).read("alice", ReadLevel.LINEARIZABLE);
      assertThat(get(money).resultOrThrow().balance()).isZero();
    } finally {
      system.terminate();
      get(system.getWhenTerminated());
    }
  }
}
