package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.backup.BackupFile;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.archive.ArchiveWatch;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** A ledger of transfers on real nodes, which are all lost under load. */
@Tag("long")
class ArchivedLedgerTest {

  private static final int ACCOUNTS = 24;
  private static final int OPENING = 10_000;
  private static final Codecs<Ledger.Order, String, Long> CODECS =
      new Codecs<>(CborCodec.of(Ledger.Order.class), PlainCodecs.TEXT, CborCodec.of(Long.class))
          .withKeys(Ledger.Order::account, account -> account);

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path directory;

  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger transfers = new AtomicInteger();

  private static RaftApplication<Ledger.Order, String, Long> application(StateStore store) {
    return RaftApplication.of(CODECS, store.factory(new Ledger()));
  }

  private Path archive() {
    return directory.resolve("archive");
  }

  private TestCluster start(int nodes) {
    return TestCluster.builderPerSystem(system -> application(StateStore.get(system)))
        .nodes(nodes)
        .settings(
            """
            raft-actors.node.partitions = 3
            raft-actors.log-archive { directory = "%s", every = 1s, base-every = 4s, max-pause = 500ms }
            """
                .formatted(archive()))
        .start();
  }

  private static RaftClient<Ledger.Order, String, Long> client(TestCluster cluster) {
    NodeId node = cluster.nodes().get(0);
    return cluster.client(node, application(StateStore.get(cluster.system(node))));
  }

  private static Long open(TestCluster cluster, int account) {
    var order = new Ledger.Order("a" + account, OPENING, Optional.empty());
    return cluster.await(client(cluster).proposeOnce(order, RequestId.of("open"))).resultOrThrow();
  }

  private void transfer(RaftClient<Ledger.Order, String, Long> client) {
    int number = transfers.incrementAndGet();
    var order =
        new Ledger.Order(
            "a" + number % ACCOUNTS, 1 + number % 17, Optional.of("a" + number / 5 % ACCOUNTS));
    if (!stopped.get()) {
      var unused = client.propose(order).thenRunAsync(() -> transfer(client));
    }
  }

  private String admin(AdminTool tool, int status, String line) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int exit =
        tool.run(
            List.of(("log-archive " + line + " --from " + archive()).split(" ", -1)), out, out);
    String text = bytes.toString(StandardCharsets.UTF_8);
    assertThat(exit).as(text).isEqualTo(status);
    return text;
  }

  private long objects(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(archive())) {
      return files.filter(file -> file.toString().matches(pattern)).count();
    }
  }

  private void loseAClusterUnderLoad() throws IOException {
    Files.createDirectory(archive());
    try (TestCluster cluster = start(3)) {
      IntStream.range(0, ACCOUNTS).forEach(account -> open(cluster, account));
      IntStream.range(0, 4).forEach(writer -> transfer(client(cluster)));
      await().atMost(Duration.ofSeconds(90)).until(() -> objects(".*\\.base\\..*") >= 3);
      long points = objects(".*\\.[fc]p");
      await().atMost(Duration.ofSeconds(90)).until(() -> objects(".*\\.[fc]p") >= points + 3);
      cluster.nodes().forEach(cluster::kill);
    } finally {
      stopped.set(true);
    }
  }

  @Test
  void transfers_addUpWithoutRepair_afterARestore() throws Exception {
    loseAClusterUnderLoad();
    Path backup = directory.resolve("backup");
    AdminTool plain = new AdminTool("admin", "NODES", "");
    assertThat(admin(plain, 0, "status")).containsPattern("from 20.* to 20.*, \\d+ restore points");
    assertThat(admin(plain, 1, "check")).contains("AdminTool.withApplications");
    try (StateStore temporary = StateStore.temporary(directory)) {
      AdminTool tool = plain.withApplications(application(temporary), List.of());
      assertThat(admin(tool, 0, "check"))
          .contains("compared the writes of 3: 0 differ", "verified");
      assertThat(admin(plain.withApplications(withAFee(temporary), List.of()), 1, "check"))
          .contains("have written other values");
      String restore = "restore --out " + backup + " --at ";
      assertThat(admin(tool, 2, restore + "2026-03-01T14:05:00")).contains("with its zone");
      assertThat(admin(tool, 2, restore + Instant.now() + " --uneven"))
          .contains("needs --at latest");
      assertThat(admin(tool, 1, restore + "2020-03-01T15:05+01:00")).contains("The nearest points");
      assertThat(admin(tool, 0, restore + "latest")).contains("is a backup of the restore point");
      assertThat(admin(tool, 1, restore + "latest")).contains("never written over");

      checkRestored(backup);

      assertThat(admin(tool, 2, "check")).contains("name one with --cluster");
      admin(tool, 0, "check --cluster " + BackupFile.look(backup).clusterId());
    }
  }

  /** A later version of the ledger, which applies the same commands differently. */
  private static RaftApplication<Ledger.Order, String, Long> withAFee(StateStore store) {
    return RaftApplication.of(
        CODECS,
        store.factory(
            new DiskMachine<Ledger.Order, String, Long>() {
              @Override
              public Long apply(ApplyContext context, Ledger.Order order, DiskState state) {
                state.of(order.account()).put("fee", PlainCodecs.TEXT, "1");
                return new Ledger().apply(context, order, state);
              }

              @Override
              public Long query(String account, DiskState state) {
                return 0L;
              }
            }));
  }

  private void checkRestored(Path backup) throws IOException {
    try (TestCluster cluster = start(1)) {
      NodeId node = cluster.nodes().get(0);
      cluster.wipe(node);
      Restore.restore(backup, cluster.directory(node));
      cluster.start(node);
      RaftCluster operator = cluster.node(node).cluster();
      await()
          .atMost(Duration.ofSeconds(90))
          .untilAsserted(
              () -> {
                assertThat(cluster.await(operator.explain()).findings())
                    .noneMatch(each -> each.code().startsWith("messages-"));
                assertThat(balances(cluster).sum()).isEqualTo((long) ACCOUNTS * OPENING);
                assertThat(ArchiveWatch.get(cluster.system(node)).newestPoint()).isPresent();
              });
      assertThat(balances(cluster)).anyMatch(balance -> balance != OPENING);
      assertThat(cluster.await(operator.stalledPairs())).isEmpty();
      assertThat(open(cluster, 0)).as("the result for a retry").isEqualTo(OPENING);
    }
  }

  private static LongStream balances(TestCluster cluster) {
    var client = client(cluster);
    return IntStream.range(0, ACCOUNTS)
        .mapToLong(
            each -> cluster.await(client.read("a" + each, ReadLevel.LINEARIZABLE)).resultOrThrow());
  }
}
