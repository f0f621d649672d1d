package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.recipes.Ledger;
import org.raftactors.examples.recipes.Ledger.Order;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** An archive of recorded entries is restored without any code of its applications. */
@Tag("release")
@Tag("nodes")
class RecordedArchiveTest {

  private static final Duration CEILING = Duration.ofMinutes(1);
  private static final AdminTool STOCK = new AdminTool("admin", "NODES", "");
  private static final Codecs<Order, String, Long> CODECS =
      new Codecs<>(CborCodec.of(Order.class), PlainCodecs.TEXT, CborCodec.of(Long.class))
          .withKeys(Order::account, account -> account);

  private static final class Broken implements DiskMachine<Object, Object, Object>, Codec<Object> {
    @Override
    public Object apply(ApplyContext context, Object command, DiskState state) {
      throw new IllegalStateException("apply");
    }

    @Override
    public Object query(Object query, DiskState state) {
      throw new IllegalStateException("query");
    }

    @Override
    public byte[] encode(Object value) {
      throw new IllegalStateException("encode");
    }

    @Override
    public Object decode(byte[] bytes, int offset, int length) {
      throw new IllegalStateException("decode");
    }
  }

  @TempDir private Path directory = Path.of("");

  private static RaftApplication<Order, String, Long> ledger(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Ledger()));
  }

  private static NamedApplication<Order, String, Long> named(ActorSystem<?> system) {
    return NamedApplication.of("second", 3, ledger(system));
  }

  @Test
  void recordedArchive_isRestoredWithItsRowsAndIds_withoutItsProgram() throws Exception {
    Path archive = Files.createDirectory(directory.resolve("archive"));
    Path backup = directory.resolve("backup");
    try (TestCluster cluster =
        TestCluster.builderPerSystem(RecordedArchiveTest::ledger)
            .namedPerSystem(system -> List.of(named(system)))
            .nodes(1)
            .settings(
                "raft-actors { node.partitions = 2, log-archive { max-pause = 500ms, directory = \"%s\" } }"
                    .formatted(archive))
            .start()) {
      NodeId node = cluster.nodes().get(0);
      ActorSystem<?> first = cluster.system(node);
      pay(cluster, cluster.client(node, ledger(first)));
      storePoint(first);
      assertThat(run(STOCK, 1, "check")).contains("'second'", "neither a base nor a record");
      pay(cluster, cluster.client(node, named(first)));
      storePoint(first);
      assertThat(WriteAlarms.get(first).isFirstBareCommand()).as("no warning so far").isTrue();
      var purge = cluster.node(node).purge(Duration.ZERO);
      await().atMost(CEILING).until(() -> purge.status().step().isEmpty());
      assertThat(purge.status().idRowsMillis()).isBetween(1L, Duration.ofHours(25).toMillis());
      cluster.wipe(node);

      assertThat(run(STOCK, 0, "check")).contains("restored and verified");
      checkWithBrokenCode();
      run(STOCK, 0, "restore --at latest --out " + backup);

      Restore.restore(backup, cluster.directory(node));
      cluster.start(node);
      pay(cluster, cluster.client(node, ledger(cluster.system(node))), false);
      pay(cluster, cluster.client(node, named(cluster.system(node))), false);
    }
  }

  private void checkWithBrokenCode() throws InterruptedException {
    try (StateStore rows = StateStore.temporary(directory)) {
      Broken code = new Broken();
      var broken = RaftApplication.of(new Codecs<>(code, code, code), rows.recording(code));
      var tool = STOCK.withApplications(broken, List.of(NamedApplication.of("second", 3, broken)));
      assertThat(run(tool, 0, "check")).contains("restored and verified");
    }
  }

  private static void pay(TestCluster cluster, RaftClient<Order, String, Long> client) {
    pay(cluster, client, true);
  }

  /** Without the deposits, only a restored state gives these answers. */
  private static void pay(
      TestCluster cluster, RaftClient<Order, String, Long> client, boolean deposits) {
    cluster.awaitReady();
    for (String account : deposits ? List.of("a", "b") : List.<String>of()) {
      assertThat(
              cluster
                  .await(client.propose(new Order(account, 100, Optional.empty())))
                  .resultOrThrow())
          .isEqualTo(100);
    }
    var payment = client.proposeOnce(new Order("a", 30, Optional.of("b")), RequestId.of("1", ""));
    assertThat(cluster.await(payment).resultOrThrow()).isEqualTo(70);
    await()
        .atMost(CEILING)
        .until(
            () -> cluster.await(client.read("b", ReadLevel.LINEARIZABLE)).resultOrThrow() == 130);
  }

  private static void storePoint(ActorSystem<?> system) {
    PointRequest request = PointRequest.of(system, false).orElseThrow();
    await().atMost(CEILING).until(() -> request.poll().isPresent());
  }

  private String run(AdminTool tool, int status, String command) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    String line = "log-archive " + command + " --from " + directory.resolve("archive");
    assertThat(tool.run(List.of(line.split(" ", -1)), out, out)).as("%s", bytes).isEqualTo(status);
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
