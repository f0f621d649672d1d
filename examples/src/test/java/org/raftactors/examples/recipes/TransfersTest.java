package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.recipes.Faults.eventually;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.recipes.Transfers.Balance;
import org.raftactors.examples.recipes.Transfers.BalanceOf;
import org.raftactors.examples.recipes.Transfers.Command;
import org.raftactors.examples.recipes.Transfers.Open;
import org.raftactors.examples.recipes.Transfers.Outcome;
import org.raftactors.examples.recipes.Transfers.Query;
import org.raftactors.examples.recipes.Transfers.Result;
import org.raftactors.examples.recipes.Transfers.Send;
import org.raftactors.examples.recipes.Transfers.Status;

/** Transfers on three nodes, where two relays on each leader always overlap. */
@Tag("release")
@Tag("nodes")
class TransfersTest {
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 8).mapToObj(i -> "account-" + i).toList();
  private static final String MISSING = "nobody";
  private static final long OPENING = 1000;
  private static final NodeId CALLER = new NodeId("n1");
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);

  private final Random random = new Random(1);
  private final Map<String, Long> expected = new ConcurrentHashMap<>();
  private final AtomicInteger accepted = new AtomicInteger();

  @Test
  void sum_staysExact_despiteKillsSplitsAndMerges() {
    try (TestCluster cluster =
        TestCluster.builder(Transfers.APPLICATION)
            .settings(Faults.PATIENT_CLIENTS)
            .timeout(Faults.LONG)
            .start()) {
      Faults faults = new Faults(cluster, TransfersTest::runRelays);
      RaftNode node = cluster.node(CALLER);
      var client = node.client(Transfers.APPLICATION);
      var session = client.renewingSession();
      for (String account : ACCOUNTS) {
        cluster.await(session.propose(new Open(account, OPENING))).resultOrThrow();
        expected.put(account, OPENING);
      }
      assertThat(ACCOUNTS.stream().map(node::partitionFor)).contains(P1, P2);

      faults.leaderAwayFrom(P1, CALLER);
      CompletionStage<?> load = sendMany(session);
      faults.killLeader(P1, CALLER);
      cluster.await(load);
      faults.restartKilled();

      String key = ACCOUNTS.get(0);
      PartitionId parent = node.partitionFor(key);
      faults.changeWithKill(
          parent, CALLER, all -> sendMany(session).thenCompose(sent -> all.splitAt(key)));
      PartitionId child = node.partitionFor(key);
      assertThat(child).isNotEqualTo(parent);
      faults.changeWithKill(
          child, CALLER, all -> sendMany(session).thenCompose(sent -> all.merge(parent, child)));
      assertThat(node.partitionFor(key)).isEqualTo(parent);

      assertBalances(cluster, client);
    }
  }

  private static void runRelays(RaftNode node) {
    Transfers.RELAY.run(node, "relay", Transfers.APPLICATION);
    Transfers.RELAY.run(node, "rival", Transfers.APPLICATION);
  }

  /** A pair gets several transfers, so the relay is still busy when the last one is sent. */
  private CompletionStage<?> sendMany(RaftSession<Command, Result> session) {
    CompletableFuture<?>[] all = new CompletableFuture<?>[120];
    for (int i = 0; i < all.length; i++) {
      int from = random.nextInt(ACCOUNTS.size());
      String to = i % 10 == 0 ? MISSING : ACCOUNTS.get((from + 1 + i % 2) % ACCOUNTS.size());
      Send send = new Send(ACCOUNTS.get(from), to, 1L + random.nextInt(30));
      all[i] =
          session
              .propose(send)
              .thenAccept(outcome -> note(send, (Outcome) outcome.resultOrThrow()))
              .toCompletableFuture();
    }
    return CompletableFuture.allOf(all);
  }

  private void note(Send send, Outcome outcome) {
    if (outcome.status() == Status.ACCEPTED && !send.to().equals(MISSING)) {
      accepted.incrementAndGet();
      expected.merge(send.account(), -send.amount(), Long::sum);
      expected.merge(send.to(), send.amount(), Long::sum);
    }
  }

  private void assertBalances(TestCluster cluster, RaftClient<Command, Query, Result> client) {
    for (int retry = 0; retry < 2; retry++) {
      var id = RequestId.of("pay-17", "1 to account-2");
      var sent = client.proposeOnce(new Send("account-1", "account-2", 1), id);
      Outcome outcome = (Outcome) cluster.await(sent).resultOrThrow();
      if (retry == 0) {
        note(new Send("account-1", "account-2", 1), outcome);
      }
    }
    for (String account : ACCOUNTS) {
      eventually().until(() -> balance(cluster, client, account).inFlight() == 0);
    }
    assertThat(accepted).hasValueGreaterThan(200);
    assertThat(ACCOUNTS.stream().mapToLong(one -> balance(cluster, client, one).available()).sum())
        .isEqualTo(OPENING * ACCOUNTS.size());
    expected.forEach(
        (account, sum) ->
            assertThat(balance(cluster, client, account)).isEqualTo(new Balance(sum, 0)));
  }

  private static Balance balance(
      TestCluster cluster, RaftClient<Command, Query, Result> client, String account) {
    var read = client.read(new BalanceOf(account), ReadLevel.LINEARIZABLE);
    return (Balance) cluster.await(read).resultOrThrow();
  }
}
