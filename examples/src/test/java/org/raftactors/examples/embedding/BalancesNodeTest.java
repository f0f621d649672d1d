package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.NodeConfig;
import org.raftactors.examples.embedding.Balances.Deposit;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The state machine of README.md on a node. */
@Tag("release")
@Tag("nodes")
class BalancesNodeTest {

  @TempDir private Path directory = Path.of("");

  @Test
  void deposit_isAppliedOnce_despiteARetry() throws Exception {
    int port = FreePorts.one();
    String host = "127.0.0.1";
    Config config =
        new NodeConfig("n1", host, port, host, List.of("n1@" + host + ":" + port), directory, 1)
            .load(Map.of("raft-actors.node.client.deadline", "50s"));
    // The key of a command or query selects its partition. Here it is the account.
    Codecs<Deposit, String, Long> codecs =
        new Codecs<>(CborCodec.evolving(Deposit.class), PlainCodecs.TEXT, CborCodec.of(Long.class))
            .withKeys(Deposit::account, account -> account);

    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "balances", config);
    var application = RaftApplication.of(codecs, StateStore.get(system).recording(new Balances()));
    RaftNode node = RaftNode.get(system);
    node.start(application);
    RaftClient<Deposit, String, Long> client = node.client(application);

    // A write ends as Committed, Rejected or Unknown. Only its id makes a retry safe.
    RequestId id = RequestId.of("order-17", "deposit 100");
    CompletionStage<ProposalResult<Long>> write = client.proposeOnce(new Deposit("alice", 100), id);

    // This read sees every write that was acknowledged before it.
    CompletionStage<ReadResult<Long>> read =
        write.thenCompose(outcome -> client.read("alice", ReadLevel.LINEARIZABLE));
    try {
      assertThat(get(write).resultOrThrow()).isEqualTo(100);
      assertThat(get(read).resultOrThrow()).isEqualTo(100);
      assertThat(get(client.proposeOnce(new Deposit("alice", 100), id))).isEqualTo(get(write));
      assertThat(get(client.propose(new Deposit("alice", Long.MAX_VALUE))))
          .isInstanceOf(ProposalResult.Rejected.class);
      assertThat(get(node.cluster().explain()).findings())
          .filteredOn(finding -> finding.code().equals("commands-failing"))
          .singleElement()
          .satisfies(
              it ->
                  assertThat(it.text())
                      .contains("1 command", "ArithmeticException", "p1", "Deposit"));
      await().atMost(3, TimeUnit.MINUTES).until(() -> get(node.health()).ready());
    } finally {
      system.terminate();
      get(system.getWhenTerminated());
    }
  }
}
