package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.wallet.Wallet;

/** The client without a replica that the manual shows. */
@Tag("release")
@Tag("nodes")
class AccountClientTest {

  @Test
  void deposit_isCommitted_fromAProcessWithoutADisk() {
    try (TestCluster cluster = TestCluster.builderPerSystem(Wallet::application).nodes(1).start()) {
      ActorSystem<Void> node = cluster.system(cluster.nodes().get(0));
      String name = node.name();
      List<String> nodes = node.settings().config().getStringList("raft-actors.node.initial-nodes");
      Config config =
          ConfigFactory.parseMap(
                  Map.of(
                      "raft-actors.remote.nodes", nodes, "pekko.remote.artery.canonical.port", 0))
              .withFallback(ConfigFactory.parseResources("accounts-client.conf"))
              .withFallback(ConfigFactory.defaultReference());

      // #client
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), name, config);
      var client = RaftRemote.get(system).client(Wallet.CODECS);
      var id = RequestId.of("order-17", "deposit 100");
      var outcome = client.proposeOnce(new Wallet.Deposit("alice", 100), id);
      // #client

      try {
        assertThat(cluster.await(outcome))
            .isInstanceOf(ProposalResult.Committed.class)
            .hasFieldOrPropertyWithValue("result", new Wallet.Result(true, 100));
        cluster.restart(cluster.nodes().get(0));
        var ofTheTestKit = cluster.remote().client(Wallet.CODECS);
        assertThat(cluster.await(ofTheTestKit.read("alice", ReadLevel.LINEARIZABLE)))
            .hasFieldOrPropertyWithValue("result", new Wallet.Result(true, 100));
        var next = RequestId.of("order-18", "deposit 1".getBytes(UTF_8));
        assertThat(cluster.await(client.proposeOnce(new Wallet.Deposit("alice", 1), next)))
            .hasFieldOrPropertyWithValue("result", new Wallet.Result(true, 101));
      } finally {
        system.terminate();
        cluster.await(system.getWhenTerminated());
      }
    }
  }
}
