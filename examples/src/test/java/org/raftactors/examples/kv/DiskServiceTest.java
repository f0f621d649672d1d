package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.examples.kv.KvNodes.Run;
import org.raftactors.state.StateStore;

/** Every feature of a node works with a state machine on disk, and the cluster keeps its choice. */
@Tag("release")
@Tag("nodes")
class DiskServiceTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final String[] DISK = {"--state", "disk"};
  private static final String[] HEAP = {"--state", "heap"};
  private static final RequestId ID = RequestId.of("once", "");
  private static final int VALUE_BYTES = 64 << 10;
  private static final List<String> KEYS = IntStream.range(0, 64).mapToObj(i -> "k" + i).toList();

  @TempDir Path directory;

  @Test
  void rows_surviveRestartsSleepInspectionRestoreAndRecovery() throws Exception {
    Path backup = directory.resolve("backup");
    try (KvNodes nodes = new KvNodes(directory.resolve("first"))) {
      Run n1 = nodes.founder(1, 2, DISK);
      Run n2 = nodes.founder(2, 2, DISK);
      done(n1.started());
      done(n2.started());
      fill(n1);
      var session = n1.client().renewingSession();
      assertThat(done(session.propose("sum", add(1))).resultOrThrow()).isEqualTo(added(1, 1));
      assertThat(addOnce(n1)).isEqualTo(added(11, 2));
      done(n1.client().setTimer("sum", "later", Instant.now(), add(100))).resultOrThrow();
      assertThat(additionsInTheStream(n2, 3)).containsExactly(add(1), add(10), add(100));
      eventually().until(() -> isAsleep(n1));

      n2.stop();
      nodes.founder(2, 2, HEAP).assertRefused("created with \"disk\"");
      assertThat(get("sum", nodes.directory(2))).contains("\"value\":\"111\"", "\"version\":3");
      Run again = nodes.founder(2, 2);
      done(again.started());
      retryAddition(again, added(11, 2));
      assertThat(done(session.propose("sum", add(1))).resultOrThrow()).isEqualTo(added(112, 4));
      eventually().untilAsserted(() -> assertThat(digest(again, P1)).isEqualTo(digest(n1, P1)));
      change(n1, partitions -> partitions.split(P1));
      try (InputStream in = n1.node().backup(Duration.ofMinutes(2))) {
        Files.copy(in, backup);
      }
      n1.stop();
      again.stop();

      ClusterRecovery recovery = ClusterRecovery.of(nodes.directory(1));
      recovery.apply(ClusterRecovery.plan(List.of(recovery.collect()), Set.of()));
      nodes.founder(1, 2, HEAP).assertRefused("recovered-");
      Run survivor = nodes.founder(1, 2);
      assertWholeOnDisk(survivor);
      retryAddition(survivor, added(11, 2));
    }
    try (KvNodes nodes = new KvNodes(directory.resolve("restored"))) {
      Restore.restore(backup, nodes.directory(1));
      nodes.founder(1, 1, HEAP).assertRefused("the restored backup");
      assertWholeOnDisk(nodes.founder(1, 1));
    }
  }

  @Test
  void rows_followSplitsMovesAndMergesAndEndWithTheirReplica() throws Exception {
    try (KvNodes nodes = new KvNodes(directory)) {
      Run first = nodes.founder(1, 1, DISK);
      done(first.started());
      fill(first);
      assertThat(addOnce(first)).isEqualTo(added(10, 1));
      first.stop(); // The stop writes the rows to data files.
      Run n1 = nodes.founder(1, 1, DISK);
      done(n1.started());
      long full = (long) KEYS.size() * VALUE_BYTES;
      eventually().until(() -> diskBytes(n1) > full);
      KvResult.Digest before = digest(n1, P1);
      done(n1.node().cluster().partitions().balance(false));
      nodes.joiner(3, HEAP).assertRefused("it asks to join");
      assertThat(done(n1.node().cluster().nodes())).hasSize(1);
      Run n2 = nodes.joiner(2);
      done(n2.started());

      change(n1, partitions -> partitions.split(P1));
      PartitionId child = n1.node().cluster().partitions().list().get(1).id();
      assertFilled(n2);
      change(n1, partitions -> partitions.merge(P1, child));
      retryAddition(n2, added(10, 1));
      change(n1, partitions -> partitions.replicate(P1, 1));
      if (n1.node().cluster().partitions().list().get(0).replicas().stream()
          .anyMatch(replica -> replica.node().equals(n1.node().id()))) {
        change(n1, partitions -> partitions.move(P1, new NodeId("n1"), new NodeId("n2")));
      }

      assertFilled(n1);
      assertThat(digest(n2, P1)).isEqualTo(before);
      eventually().until(() -> diskBytes(n1) < full / 10);
    }
  }

  @Test
  void foundersThatDisagree_createNoClusterAndTheHeapRefusesDisk() throws Exception {
    try (KvNodes nodes = new KvNodes(directory)) {
      List<Run> both = List.of(nodes.founder(1, 2, DISK), nodes.founder(2, 2));
      List<CompletableFuture<?>> starts =
          List.of(
              both.get(0).started().toCompletableFuture(),
              both.get(1).started().toCompletableFuture());
      eventually().until(() -> starts.stream().anyMatch(CompletableFuture::isDone));
      both.get(starts.get(0).isDone() ? 0 : 1).assertRefused("No cluster was created");
      both.forEach(Run::stop);

      Run heap = nodes.founder(1, 1);
      assertThat(done(heap.started()).clusterId()).doesNotContain("disk");
      assertThat(addOnce(heap)).isEqualTo(added(10, 1));
      nodes.joiner(3, DISK).assertRefused("created with \"\"");
      heap.stop();
      nodes.founder(1, 1, DISK).assertRefused("created with \"\"");
      assertThat(nodes.directory(1).resolve("state")).doesNotExist();
    }
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofMinutes(2)).pollInSameThread();
  }

  private static KvCommand add(long by) {
    return new KvCommand.Add("sum", by);
  }

  private static KvResult added(long value, long version) {
    return new KvResult.Added(value, version);
  }

  private static KvResult addOnce(Run run) {
    return done(run.client().proposeOnce("sum", add(10), ID)).resultOrThrow();
  }

  /** A retry has no second effect, and gets the first result. */
  private static void retryAddition(Run run, KvResult first) {
    KvResult.Found before = read(run, "sum");
    assertThat(addOnce(run)).isEqualTo(first);
    assertThat(read(run, "sum")).isEqualTo(before);
  }

  private static ByteString valueOf(String key) {
    byte[] noise = new byte[VALUE_BYTES];
    new Random(key.hashCode()).nextBytes(noise);
    return ByteString.fromArrayUnsafe(noise);
  }

  private static void fill(Run run) {
    try (var session = run.client().renewingSession()) {
      KEYS.stream()
          .map(key -> session.propose(key, new KvCommand.Put(key, valueOf(key))))
          .toList()
          .forEach(write -> done(write).resultOrThrow());
    }
  }

  private static KvResult.Found read(Run run, String key) {
    return (KvResult.Found)
        done(run.client().read(key, new KvQuery.Get(key), ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  private static void assertFilled(Run run) {
    assertThat(KEYS)
        .allMatch(key -> read(run, key).value().asByteBuffer().equals(valueOf(key).asByteBuffer()));
  }

  private static void assertWholeOnDisk(Run run) {
    assertThat(done(run.started()).clusterId()).endsWith("--disk");
    assertFilled(run);
    assertThat(read(run, "sum").value().utf8String()).isEqualTo("112");
    assertThat(run.node().cluster().partitions().list()).hasSize(2);
    eventually().until(() -> diskBytes(run) > (long) KEYS.size() * VALUE_BYTES);
  }

  private static long diskBytes(Run run) {
    return StateStore.get(run.system()).statistics().diskBytes();
  }

  private static boolean isAsleep(Run run) {
    return done(run.node().partitions()).stream()
        .filter(status -> status.partition().equals(P1))
        .anyMatch(PartitionStatus::asleep);
  }

  private static KvResult.Digest digest(Run run, PartitionId partition) {
    var backend = new RaftBackend(run.system(), run.node(), run.client(), Duration.ofMinutes(1));
    return (KvResult.Digest)
        eventually()
            .ignoreExceptions()
            .until(() -> done(backend.digest(partition)).resultOrThrow(), any -> true);
  }

  private static List<KvCommand> additionsInTheStream(Run run, int count) {
    return done(
        run.node()
            .streams(KvMachines.application(run.system()))
            .eventsFromStart(P1)
            .filter(event -> event instanceof Committed)
            .mapConcat(event -> ((Committed<KvCommand>) event).commands())
            .filter(command -> command instanceof KvCommand.Add)
            .take(count)
            .runWith(Sink.seq(), run.system()));
  }

  /** Asks again while the cluster is busy with an earlier change. */
  private static void change(
      Run run, Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    ClusterPartitions partitions = run.node().cluster().partitions();
    eventually()
        .until(
            () -> done(request.apply(partitions).thenCompose(partitions::whenDone)),
            end -> end instanceof PartitionChange.Done);
  }

  private static String get(String key, Path node) throws InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    List<String> line = List.of("get", key, "--uncommitted", "--data-dir", node.toString());
    assertThat(KvAdmin.run("", line, out, out)).as("%s", bytes).isZero();
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
