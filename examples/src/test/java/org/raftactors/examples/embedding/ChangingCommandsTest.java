package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.embedding.BankBuilds.FIRST;
import static org.raftactors.examples.embedding.BankBuilds.READS_NEW_FORMS;
import static org.raftactors.examples.embedding.BankBuilds.WRITES_NEW_FORMS;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.cluster.testkit.TestClusterBuilder;
import org.raftactors.examples.embedding.BankBuilds.Answer;
import org.raftactors.examples.embedding.BankBuilds.Build;
import org.raftactors.state.StateStore;

/**
 * Deploys the recipes of {@code src-docs/state-machine.md} node by node, while three accounts pay
 * each other in a circle. Each node has a caller with its build, and each payment is retried by the
 * next caller. No request may fail, and the balances must follow from the answers.
 */
@Tag("long") // It restarts a node eleven times.
class ChangingCommandsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final List<String> ACCOUNTS = List.of("alice", "bob", "carol");

  private final List<Caller<?, ?>> callers = new CopyOnWriteArrayList<>();
  private final List<Receipt> receipts = new CopyOnWriteArrayList<>();
  private volatile Build<?, ?> installed = FIRST;
  private final ScheduledExecutorService payer = Executors.newSingleThreadScheduledExecutor();
  private Future<?> load = new CompletableFuture<>();

  private record Receipt(long balance, int payments, int fee) {}

  private record Caller<C, R extends Answer>(Build<C, R> build, RaftClient<C, String, R> client) {
    static <C, R extends Answer> Caller<C, R> of(TestCluster cluster, Build<C, R> build) {
      return new Caller<>(build, cluster.remote().client(build.codecs()));
    }

    /** Payment number n moves n cents to the next account. */
    Receipt pay(int number) {
      C transfer = build.transfer(account(number), account(number + 1), number);
      var id = RequestId.of("pay-" + number, (number + " cents").getBytes(UTF_8));
      R answer = client.proposeOnce(transfer, id).toCompletableFuture().join().resultOrThrow();
      return new Receipt(answer.balance(), answer.payments(), answer.fee());
    }

    R read(String account) {
      var read = client.read(account, ReadLevel.LINEARIZABLE);
      return read.toCompletableFuture().join().resultOrThrow();
    }
  }

  @Test
  void recipes_keepAllAnswersAndMoney_throughDeploymentsRollbacksAndARestore(@TempDir Path scratch)
      throws Exception {
    Path archive = Files.createDirectory(scratch.resolve("archive"));
    Instant point;
    int confirmedBefore;
    int begunAfter;
    try (TestCluster cluster =
        builder().settings("raft-actors.log-archive.directory = \"" + archive + "\"").start()) {
      cluster.nodes().forEach(node -> callers.add(Caller.of(cluster, FIRST)));
      load = payer.scheduleWithFixedDelay(this::payNext, 0, 10, MILLISECONDS);
      awaitPayments();

      deploy(cluster, READS_NEW_FORMS, 0);
      deploy(cluster, FIRST, 0);
      deploy(cluster, READS_NEW_FORMS, 0, 1, 2);
      deploy(cluster, WRITES_NEW_FORMS, 0);
      confirmedBefore = receipts.size();
      point = storePoint(cluster);
      begunAfter = receipts.size() + 1;
      deploy(cluster, WRITES_NEW_FORMS, 1, 2);
      deploy(cluster, READS_NEW_FORMS, 0, 1, 2);

      payer.shutdown();
      await().atMost(PATIENCE).until(payer::isTerminated);
      assertThat(load).isCancelled();
      assertThat(receipts).extracting(Receipt::fee).containsSubsequence(0, 1, 0, 1);
      assertThat(auditedPayments(cluster)).isEqualTo(receipts.size());
    } finally {
      payer.shutdown();
    }

    try (TestCluster cluster = builder().nodes(1).start()) {
      NodeId node = cluster.nodes().get(0);
      cluster.wipe(node);
      Restore.restore(backupOf(archive, point, scratch), cluster.directory(node));
      cluster.start(node);
      cluster.awaitReady();
      assertThat(auditedPayments(cluster)).isBetween(confirmedBefore, begunAfter);
    }
  }

  private TestClusterBuilder builder() {
    return TestCluster.builderPerSystem(system -> installed.application(StateStore.get(system)))
        .timeout(PATIENCE)
        .settings(
            """
            raft-actors.node.partitions = 4
            raft-actors.node.client { deadline = 2m, exactly-once.deadline = 2m }
            raft-actors.leader-balancing.enabled = off
            """);
  }

  private static String account(int number) {
    return ACCOUNTS.get(number % ACCOUNTS.size());
  }

  private void payNext() {
    int number = receipts.size();
    int turn = number / ACCOUNTS.size();
    Receipt receipt = callers.get(turn % callers.size()).pay(number);
    assertThat(callers.get((turn + 1) % callers.size()).pay(number)).isEqualTo(receipt);
    receipts.add(receipt);
  }

  /** Waits until each caller has made a new payment from each account. */
  private void awaitPayments() {
    int enough = receipts.size() + 1 + callers.size() * ACCOUNTS.size();
    await().atMost(PATIENCE).until(() -> load.isDone() || receipts.size() >= enough);
    assertThat(load).isNotDone();
  }

  /** Each restarted node gets an account to lead, so that both builds run commands. */
  private void deploy(TestCluster cluster, Build<?, ?> build, int... places) {
    installed = build;
    for (int place : places) {
      NodeId node = cluster.nodes().get(place);
      cluster.restart(node);
      callers.set(place, Caller.of(cluster, build));
      cluster.awaitReady();
      PartitionId partition = cluster.node(node).partitionFor(account(place));
      await()
          .atMost(PATIENCE)
          .until(
              () -> {
                cluster.await(cluster.node(node).leaders().transfer(partition, node));
                return cluster.leaderOf(partition).equals(node);
              });
      awaitPayments();
    }
  }

  private static Instant storePoint(TestCluster cluster) {
    var request = PointRequest.of(cluster.system(cluster.nodes().get(0)), false).orElseThrow();
    return await().atMost(PATIENCE).until(request::poll, Optional::isPresent).orElseThrow();
  }

  /** Restores with the first build, which has other rules, and cannot read the new forms. */
  private static Path backupOf(Path archive, Instant point, Path scratch)
      throws InterruptedException {
    Path file = scratch.resolve("point.backup");
    var command =
        List.of("log-archive", "restore", "--at=" + point, "--from=" + archive, "--out=" + file);
    try (StateStore store = StateStore.temporary(scratch)) {
      var tool =
          new AdminTool("admin", "NODES", "").withApplications(FIRST.application(store), List.of());
      assertThat(tool.run(command, System.out, System.err)).isZero();
    }
    return file;
  }

  /** Checks that the cluster has exactly the first so many payments, and returns their number. */
  private int auditedPayments(TestCluster cluster) {
    Caller<?, ?> caller = Caller.of(cluster, installed);
    int count = ACCOUNTS.stream().mapToInt(account -> caller.read(account).payments()).sum();
    for (int number = 0; number < count; number += 1 + count / 50) {
      assertThat(caller.pay(number)).isEqualTo(receipts.get(number));
    }
    long[] expected = new long[ACCOUNTS.size()];
    for (int number = 0; number < count; number++) {
      expected[number % expected.length] -= number + receipts.get(number).fee();
      expected[(number + 1) % expected.length] += number;
    }
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(ACCOUNTS.stream().mapToLong(a -> caller.read(a).balance()).toArray())
                    .containsExactly(expected));
    return count;
  }
}
