package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.recipes.Notes.keysOf;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.ReadLevel;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.internal.operations.archive.Verification;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.TicketOperators;
import org.raftactors.internal.actor.machine.applying.PathChoice;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.simulation.SimulatedStore;

/** Keys that end, and messages that are older than a forgotten pair, on a real node. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("release")
@Tag("nodes")
class ForgottenPairsTest {

  private static final List<String> SENDERS = keysOf(1, 2);
  private static final String STOCK = keysOf(2, 2).get(0);
  private static final String CLOSED = keysOf(2, 2).get(1);

  @TempDir Path scratch;
  private TestCluster cluster;
  private NodeId node;
  private RaftClient<String, String, String> client;

  /** A command is a key, a verb and perhaps a target. A query gives a key's count. */
  private static final class Orders implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", -1);
      Rows rows = state.of(words[0]);
      switch (words[1]) {
        case "order" -> {
          rows.put("count", Integer.class, 0);
          rows.send(words[2] + " count");
          rows.schedule("expiry", context.timestamp().plusMillis(50), words[0] + " delete");
        }
        case "pay" -> rows.send(words[2] + " count");
        case "open" -> rows.put("count", Integer.class, 0);
        case "count" ->
            rows.put("count", Integer.class, rows.get("count", Integer.class).orElseThrow() + 1);
        default -> rows.deleteRange(RowRange.all());
      }
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("count", Integer.class).map(String::valueOf).orElse("");
    }
  }

  private static RaftApplication<String, String, String> application(ActorSystem<?> system) {
    PathChoice.get(system).set(() -> false); // Only letters leave marks.
    return RaftApplication.of(Notes.CODECS, StateStore.get(system).recording(new Orders()));
  }

  private void start(String settings) {
    cluster =
        TestCluster.builderPerSystem(ForgottenPairsTest::application)
            .nodes(1)
            .settings(
                "raft-actors { node.partitions = 2, background-work.forget-pairs-after = 100ms, "
                    + settings
                    + " }")
            .start();
    node = cluster.nodes().get(0);
    client = cluster.client(node, application(cluster.system(node)));
    run(STOCK + " open");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** A request id would leave a row. A sole voter needs none, since it keeps its leadership. */
  private void run(String command) {
    cluster
        .await(client.propose(command.split(" ", 2)[0], command, Duration.ofSeconds(60)))
        .resultOrThrow();
  }

  private static void eventually(ThrowingRunnable check) {
    await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(check);
  }

  private void awaitCount(String key, String count) {
    eventually(
        () ->
            assertThat(cluster.await(client.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow())
                .isEqualTo(count));
  }

  private String admin(int status, String... arguments) throws InterruptedException {
    var server = cluster.await(TicketOperators.serve(cluster.system(node), 0));
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    String address = "http://127.0.0.1:" + server.localAddress().getPort();
    int exit = new AdminTool("admin", "NODES", address).run(List.of(arguments), out, out);
    String text = bytes.toString(StandardCharsets.UTF_8);
    assertThat(exit).as(text).isEqualTo(status);
    return text;
  }

  private Path backUp() throws IOException {
    try (InputStream in = cluster.node(node).backup(Duration.ofMinutes(1))) {
      return Files.write(scratch.resolve("backup"), in.readAllBytes());
    }
  }

  private long bytesOfState() throws IOException {
    AtomicLong bytes = new AtomicLong();
    BackupFile.read(backUp(), (header, state) -> bytes.addAndGet(state.readAllBytes().length));
    return bytes.get();
  }

  @Test
  void deletedOrders_leaveNothing() throws Exception {
    start("");
    long withTwoFloors = bytesOfState() + 2 * Long.BYTES;
    List<String> orders = SENDERS.subList(0, 10);
    orders.forEach(order -> run(order + " order " + STOCK));
    awaitCount(orders.get(9), "");

    eventually(() -> assertThat(bytesOfState()).isEqualTo(withTwoFloors));
    assertThat(admin(0, "rows", orders.get(0))).contains("holds nothing");
    orders.forEach(order -> run(order + " order " + STOCK));
    awaitCount(STOCK, "20");
    eventually(() -> assertThat(bytesOfState()).isEqualTo(withTwoFloors));
  }

  @Test
  void oldMessages_waitForTheOperator_afterAnUnevenRestore() throws Exception {
    start(
        "log-archive { every = 1s, directory = \"%s\" }"
            .formatted(Files.createDirectory(scratch.resolve("archive"))));
    String first = SENDERS.get(0);
    String second = SENDERS.get(1);
    assertThat(BackupFile.look(restorePoint(true)).isEven()).isFalse();
    refuseUntilTooOld(first);
    restore(restorePoint(false));
    assertThat(admin(0, "old-messages")).isEqualTo("No message is too old.\n");
    admin(0, "redeliver-refused");
    awaitCount(CLOSED, "1");

    // A backup takes longer than this test's quiet time, so it must not meet a half-forgotten pair.
    run(CLOSED + " delete");
    eventually(() -> assertThat(admin(0, "rows", CLOSED)).contains("holds nothing"));
    String third = SENDERS.get(2);
    refuseUntilTooOld(second, third, third);
    restore(KeyMessagesTest.unevenBackup(cluster, scratch, () -> {}));
    eventually(
        () ->
            assertThat(admin(0, "old-messages").lines().filter(line -> line.contains("too-old")))
                .hasSize(2));
    assertThat(admin(0, "redeliver-refused")).contains(": 0.");
    assertThat(admin(1, "redeliver", "1", "--from", second, "--to", CLOSED)).contains("so old");

    String outdated = codeOfOldMessages();
    admin(0, "drop-message", "1", "--from", third, "--to", CLOSED, "--number", "1");
    eventually(() -> assertThat(admin(0, "stalled-pairs")).contains("numbers-differ"));
    awaitCount(CLOSED, "0");
    assertThat(admin(1, "old-messages", "--deliver", outdated)).contains("has changed");
    assertThat(admin(0, "old-messages", "--deliver", codeOfOldMessages())).contains(": 1.");
    awaitCount(CLOSED, "1");
    admin(0, "redeliver", "1", "--from", third, "--to", CLOSED, "--reused");
    awaitCount(CLOSED, "2");
    assertThat(cluster.await(cluster.node(node).cluster().auditPairs())).isEmpty();
  }

  private String codeOfOldMessages() throws InterruptedException {
    return admin(0, "old-messages").replaceFirst("(?s).* ", "").strip();
  }

  /** Lets a key refuse payments until its partition has forgotten a later payment. */
  private void refuseUntilTooOld(String... payers) {
    run(CLOSED + " delete");
    List.of(payers).forEach(payer -> run(payer + " pay " + CLOSED));
    RaftCluster operator = cluster.node(node).cluster();
    eventually(
        () ->
            assertThat(cluster.await(operator.stalledPairs()))
                .map(StalledPair::from)
                .containsOnly(payers));
    run(STOCK + " open");
    run(SENDERS.get(9) + " pay " + STOCK);
    awaitCount(STOCK, "1");
    run(STOCK + " delete");
    eventually(() -> assertThat(admin(0, "rows", STOCK)).contains("holds nothing"));
    eventually(
        () ->
            assertThat(Monitor.get(cluster.system(node)).total(Counter.FORGOTTEN_PAIRS))
                .isPositive());
    run(CLOSED + " open");
  }

  private Path restorePoint(boolean uneven) throws IOException {
    PointRequest request = PointRequest.of(cluster.system(node), false).orElseThrow();
    eventually(() -> assertThat(request.poll()).isPresent());
    String id = cluster.node(node).cluster().id().orElseThrow();
    var rows = new SimulatedStore.Recording<>(new Orders()).apply(1).start(() -> 0);
    var means =
        new LogArchive.Means(name -> Optional.of(RaftApplication.of(Notes.CODECS, rows)), scratch);
    Path file = scratch.resolve(id + uneven);
    LogArchive.in(BackupStore.inDirectory(scratch.resolve("archive")), id::equals, progress -> {})
        .values()
        .iterator()
        .next()
        .restore(Optional.empty(), uneven, means, file, new Verification(false));
    return file;
  }

  private void restore(Path backup) throws IOException {
    cluster.wipe(node);
    Restore.restore(backup, cluster.directory(node));
    cluster.start(node);
    client = cluster.client(node, application(cluster.system(node)));
    eventually(
        () ->
            assertThat(cluster.await(cluster.node(node).cluster().resume()))
                .isInstanceOf(ClusterChange.Accepted.class));
    eventually(() -> assertThat(PointRequest.of(cluster.system(node), false)).isPresent());
  }
}
