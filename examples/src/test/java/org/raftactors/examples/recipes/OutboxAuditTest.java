package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.cluster.work.Outbox;
import org.raftactors.examples.recipes.Transfers.Balance;
import org.raftactors.examples.recipes.Transfers.Command;
import org.raftactors.examples.recipes.Transfers.Open;
import org.raftactors.examples.recipes.Transfers.Query;
import org.raftactors.examples.recipes.Transfers.Result;
import org.raftactors.examples.recipes.Transfers.Send;

/** What a node reports about an {@link Outbox} that has lost messages, or is going to. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("long")
class OutboxAuditTest {

  private static final String A = Notes.keysOf(1, 2).get(0);
  private static final String A2 = Notes.keysOf(1, 2).get(1);
  private static final String B = Notes.keysOf(2, 2).get(0);
  private static final String B2 = Notes.keysOf(2, 2).get(1);

  private TestCluster cluster;
  private RaftClient<Command, Query, Result> client;
  private int requests;
  private Ticket ticket;

  @AfterEach
  void stop() {
    cluster.close();
  }

  private NodeId node() {
    return cluster.nodes().get(0);
  }

  private RaftCluster operator() {
    return cluster.node(node()).cluster();
  }

  private void run(Command command) {
    cluster.await(client.proposeOnce(command, RequestId.of("" + ++requests, ""))).resultOrThrow();
  }

  /** An operator reaches a held key in this way. */
  private void runWithoutId(Command command) {
    cluster.await(client.propose(command)).resultOrThrow();
  }

  private void awaitBalance(String account, long available, long inFlight) {
    eventually(
        () ->
            assertThat(
                    cluster
                        .await(
                            client.read(new Transfers.BalanceOf(account), ReadLevel.LINEARIZABLE))
                        .resultOrThrow())
                .isEqualTo(new Balance(available, inFlight)));
  }

  private static void eventually(ThrowingRunnable check) {
    await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(check);
  }

  private List<String> findings() {
    return cluster.await(operator().explain()).findings().stream().map(Finding::code).toList();
  }

  private void startRelay() {
    Transfers.RELAY.run(cluster.node(node()), "relay", Transfers.APPLICATION);
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void pairs_areReportedAndRepaired_afterAnUnevenBackup(@TempDir Path scratch) throws IOException {
    restoreAnUnevenBackup(scratch);
    assertThat(cluster.await(client.proposeOnce(new Send(A, B, 5), RequestId.of("held", ""))))
        .isInstanceOfSatisfying(
            Rejection.class, it -> assertThat(it.cause()).isEqualTo(RejectCause.MESSAGES_DIFFER));
    assertThat(cluster.await(client.commit(ticket)))
        .isInstanceOfSatisfying(
            Rejection.class, it -> assertThat(it.cause()).isEqualTo(RejectCause.MESSAGES_DIFFER));
    runWithoutId(new Send(A, B, 5)); // It has the number 1 again.
    PartitionId first = new PartitionId(1);
    List<StalledPair> pairs = cluster.await(operator().stalledPairs());
    assertThat(pairs)
        .containsExactlyInAnyOrder(
            new StalledPair(first, A, B, false, 1, 0, 2, 1, Optional.empty()),
            new StalledPair(first, A2, B2, false, 1, 0, 2, 2, Optional.empty()),
            new StalledPair(new PartitionId(2), B, A, false, 1, 1, 0, 2, Optional.empty()));

    pairs.forEach(pair -> cluster.await(operator().redeliverOld(pair)));
    runWithoutId(new Send(B, A, 7));
    runWithoutId(new Send(A2, B2, 3));

    awaitBalance(A, 102, 0);
    awaitBalance(B, 88, 0);
    awaitBalance(B2, 106, 0);
    awaitBalance(A2, 96, 1);
    eventually(() -> assertThat(findings()).doesNotContain("messages-differ"));
    assertThat(cluster.await(operator().auditPairs())).isEmpty();
    run(new Send(A, B, 1));
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void reusedNumbers_areDroppedInTurn_afterAnUnevenBackup(@TempDir Path scratch)
      throws IOException {
    restoreAnUnevenBackup(scratch);
    List.of(1, 2, 4).forEach(amount -> runWithoutId(new Send(A, B, amount)));

    for (int number = 1; number <= 2; number++) {
      var pair =
          new StalledPair(
              new PartitionId(1), A, B, false, 3, number - 1L, 2, number, Optional.empty());
      assertThat(cluster.await(operator().stalledPairs())).contains(pair);
      assertThat(cluster.await(operator().dropMessage(pair))).isTrue();
      if (number == 1) {
        assertThat(cluster.await(operator().dropMessage(pair))).as("a retry").isTrue();
      }
    }

    awaitBalance(B, 94, 0);
    awaitBalance(A, 93, 3);

    runWithoutId(new Send(B, A, 7)); // Its target lacks the message before it.
    var ahead = new StalledPair(new PartitionId(2), B, A, false, 2, 1, 0, 2, Optional.empty());
    assertThat(cluster.await(operator().dropMessage(ahead))).isTrue();
    runWithoutId(new Send(A, B, 1));
    awaitBalance(B, 88, 7);
    assertThat(cluster.await(operator().dropMessage(ahead))).as("a retry").isTrue();
    runWithoutId(new Send(B, A, 8));
    awaitBalance(A, 100, 3);
  }

  private void restoreAnUnevenBackup(Path scratch) throws IOException {
    cluster =
        TestCluster.builder(Transfers.APPLICATION)
            .nodes(1)
            .settings("raft-actors.node.partitions = 2")
            .start();
    client = cluster.client(node(), Transfers.APPLICATION);

    List.of(A, A2, B, B2).forEach(account -> run(new Open(account, 100)));
    run(new Send(A2, B2, 1)); // It waits in the backup, although it has arrived there.
    ticket =
        cluster.await(client.prepare(A, new Send(A, B, 9), Duration.ofMinutes(9))).resultOrThrow();
    Path backup =
        KeyMessagesTest.unevenBackup(
            cluster,
            scratch,
            () -> {
              startRelay();
              run(new Send(A, B, 4));
              run(new Send(A, B, 6));
              run(new Send(B, A, 20));
              run(new Send(A2, B2, 2));
              awaitBalance(A, 110, 0);
              awaitBalance(B, 90, 0);
              awaitBalance(A2, 97, 0);
            });
    cluster.wipe(node());
    Restore.restore(backup, cluster.directory(node()));
    cluster.start(node());
    client = cluster.client(node(), Transfers.APPLICATION);
    startRelay();
    eventually(
        () ->
            assertThat(cluster.await(cluster.node(node()).cluster().resume()))
                .isInstanceOf(ClusterChange.Accepted.class));

    eventually(() -> assertThat(findings()).contains("messages-differ"));
  }
}
