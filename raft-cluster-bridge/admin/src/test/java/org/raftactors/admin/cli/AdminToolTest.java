package org.raftactors.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotResult;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.admin.internal.http.FakeNode;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.BackupSource;
import org.raftactors.snapshot.SnapshotStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Command lines against a node that is as the test wants it. */
class AdminToolTest {

  /** Of partitions without snapshots, as many as wanted. */
  private record Source(List<PartitionId> partitions) implements BackupSource {
    @Override
    public String clusterId() {
      return "the-cluster";
    }

    @Override
    public CompletionStage<SnapshotStore.Content> snapshot(PartitionId partition) {
      return CompletableFuture.failedStage(new IOException("it knows no leader"));
    }
  }

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "admin");
  private final FakeNode fake = new FakeNode();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private String node = "";
  private String nodes = "";

  @TempDir Path directory;

  @BeforeEach
  void bind() throws Exception {
    node = fake.serve(system);
    nodes = node;
  }

  @AfterEach
  void stop() throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }

  private int admin(String... arguments) throws Exception {
    out.reset();
    err.reset();
    return new AdminTool("raft-admin", "RAFT_NODES", nodes)
        .run(
            List.of(arguments),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8);
  }

  @Test
  void doubtfulPlace_getsAWarning() throws Exception {
    admin("verify", directory + "/${STAGE}.backup");
    assertThat(err()).contains("${STAGE}.backup' has a variable");
  }

  @Test
  void node_isReached_withItsAddressInCapitals() throws Exception {
    int usual = admin("status");
    String printed = out();
    assertThat(admin("status", "--nodes", node.replace("http", "HTTP"))).isEqualTo(usual);
    assertThat(out()).isNotEmpty().isEqualTo(printed);
  }

  @Test
  void node_isReached_withoutAScheme() throws Exception {
    assertThat(admin("nodes", "--nodes", node.replace("http://", " "))).as(err()).isZero();
  }

  @Test
  void missingScheme_neverExposesAToken() {
    var token = new ClientCredentials(Map.of("RAFT_TOKEN", "t"));
    assertThat(token.withScheme("n1:1")).isEqualTo("https://n1:1");
    assertThat(token.withScheme("[::1]:1/admin")).isEqualTo("http://[::1]:1/admin");
    assertThat(new ClientCredentials(Map.of("RAFT_CA", "ca.pem")).withScheme("localhost:1"))
        .isEqualTo("https://localhost:1");
  }

  @Test
  void badLines_areRefused() throws Exception {
    assertThat(admin("--help")).isZero();
    assertThat(out()).startsWith("Usage: raft-admin COMMAND").contains("  status ");
    assertThat(admin()).isEqualTo(2);
    assertThat(admin("reset")).isEqualTo(2);
    assertThat(err()).contains("'reset' is not a command");
    assertThat(admin("backup")).isEqualTo(2);
    assertThat(err()).contains("--out is missing");
    assertThat(admin("backup", "--out", "x", "--fast", "1")).isEqualTo(2);
    assertThat(err()).contains("'--fast' is not an argument of backup");
    assertThat(admin("backup", "--out")).isEqualTo(2);
    assertThat(admin("backup", "--out", "x", "--out", "y")).isEqualTo(2);
    assertThat(admin("backup", "--out", "x", "--nodes", "n1")).isEqualTo(2);
    assertThat(err()).contains("--nodes has 'n1', but a node is written http://HOST:PORT");
    assertThat(admin("backup", "--out", "x", "--nodes", "http://kv_1:80")).isEqualTo(2);
    assertThat(err()).contains("http://kv_1:80", "no underscores");
    assertThat(admin("verify")).isEqualTo(2);
    assertThat(admin("verify", " ")).isEqualTo(2);
    assertThat(admin("restore", "--from", "x")).isEqualTo(2);
    assertThat(admin("snapshot", "--partition", "one")).isEqualTo(2);
  }

  @Test
  void routesBelowAPath_areReached_whenTheAddressHasThatPath() throws Exception {
    String server = fake.serveBelow(system, "admin");
    fake.nextBackup = new Source(List.of()).stream(1);
    String file = directory.resolve("b").toString();

    assertThat(admin("backup", "--out", file, "--nodes", server + "/admin/")).as(err()).isZero();
    assertThat(admin("nodes", "--nodes", server + "/admin")).as(err()).isZero();
    assertThat(admin("nodes", "--nodes", server)).isNotZero();
    assertThat(err()).contains("the path of its routes");
    assertThat(admin("nodes", "--nodes", server + "/admin?x=1")).isEqualTo(2);
    assertThat(err()).contains("http://HOST:PORT/PATH");
  }

  @Test
  void backup_isWrittenVerifiedAndRestoredOnce() throws Exception {
    fake.nextBackup = new Source(List.of()).stream(1);
    String file = directory.resolve("b").toString();
    assertThat(admin("backup", "--out", file)).as(err()).isZero();
    assertThat(out()).contains("of cluster the-cluster");
    assertThat(admin("verify", file)).isZero();
    assertThat(out()).contains("whole and undamaged", "format level below 5, uneven");

    fake.nextBackup = new Source(List.of()).stream(1);
    assertThat(admin("backup", "--out", file)).isEqualTo(1);
    assertThat(err()).contains(file, "never written over");

    String dataDir = directory.resolve("n1").toString();
    assertThat(admin("restore", "--from", file, "--data-dir", dataDir)).as(err()).isZero();
    assertThat(Path.of(dataDir, "restored", "backup")).exists();
    Files.createFile(Path.of(dataDir).resolve("000001.sst"));
    assertThat(admin("restore", "--from", file, "--data-dir", dataDir)).isEqualTo(1);
    assertThat(err()).contains(dataDir, "empty directories only");

    assertThat(admin("verify", directory.resolve("none").toString())).isEqualTo(1);
    assertThat(err()).contains("none: there is no such file");
  }

  @Test
  void backup_namesTheNodeAndLeavesNoFile_whenItIsGivenUp() throws Exception {
    Path file = directory.resolve("b");
    assertThat(admin("backup", "--out", file.toString())).isEqualTo(1);
    assertThat(err()).contains(node, "503", "has not started");
    fake.nextBackup = new Source(List.of(new PartitionId(1))).stream(1);
    assertThat(admin("backup", "--out", file.toString())).isEqualTo(1);
    assertThat(err()).contains(node, "given up: p1: it knows no leader", "no node");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void snapshot_isTakenAtEachNode() throws Exception {
    assertThat(admin("snapshot", "--partition", "1")).as(err()).isZero();
    assertThat(out()).contains(node, "\"taken\":true", "\"index\":7");
    fake.nextSnapshot =
        CompletableFuture.completedFuture(
            new SnapshotResult.NotTaken(SnapshotResult.Reason.FAILED, "the disk is full"));
    assertThat(admin("snapshot", "--partition", "1")).isEqualTo(1);
    assertThat(err()).contains(node, "the disk is full");
    fake.partitionIds = List.of(new PartitionId(1), FakeNode.ELSEWHERE);
    assertThat(admin("snapshot", "--partition", "2")).isEqualTo(1);
    assertThat(out()).contains("node n1 has no replica of p2");
    assertThat(err()).isEqualTo("raft-admin: none of the nodes has a replica of partition 2\n");
  }

  @Test
  void status_showsThePartitionsOfEveryNodeAndNamesTheUnreachable() throws Exception {
    assertThat(admin("status")).as(err()).isZero();
    assertThat(out())
        .isEqualTo(
            """
            n1 at %s
              partition 1: leader    term 5, leader n1, commit 7, applied 6, last 9,\
             voters ["n1","n2","n3"]
            """
                .formatted(node));
    nodes = nobody() + " , " + node + "/";
    assertThat(admin("status")).isEqualTo(1);
    assertThat(out()).contains("partition 1: leader");
    assertThat(err()).containsOnlyOnce("cannot be reached");
  }

  @Test
  void nodes_areShownInColumns() throws Exception {
    fake.nodes =
        List.of(
            FakeNode.up("n1"),
            FakeNode.silent("n2"),
            FakeNode.gone("n3"),
            FakeNode.leaving("n10", 12),
            FakeNode.gone("n11"));
    assertThat(admin("nodes")).as(err()).isZero();
    assertThat(out().replaceAll("since [-0-9]+T[:0-9]+Z", "since TIME"))
        .isEqualTo(
            """
            NODE  ADDRESS         STATE    LEVEL  REPLICAS  LEADERS  CAUGHT UP  BEHIND
            n1    10.0.0.1:2551   up           1         4        2          4       0
            n2    10.0.0.2:2551   up           1         4        ?          ?       ?  unreachable since TIME
            n10   10.0.0.10:2551  leaving      1        12        0         12       0
            gone for good: n3, n11
            level of the cluster: 1
            """);
    for (List<String> line :
        List.of(List.of("nodes", "--json"), List.of("--json", "--nodes", node, "nodes"))) {
      assertThat(admin(line.toArray(String[]::new))).as(err()).isZero();
      assertThat(out())
          .startsWith("{\"node\":\"n1\",\"level\":1,\"nodes\":[{\"id\":\"n1\",")
          .endsWith("]}\n");
    }
  }

  @Test
  void changes_areAskedOfTheFirstNodeThatCanTell() throws Exception {
    nodes = nobody() + "," + node;
    assertThat(admin("drain", "n2")).isZero();
    assertThat(out()).isEqualTo("n2 gives its leaderships to other nodes\n");
    assertThat(err()).containsOnlyOnce("cannot be reached");
    nodes = node;
    assertThat(admin("undrain", "n2", "--json")).isZero();
    assertThat(out()).isEqualTo("{\"node\":\"n2\",\"accepted\":true}\n");
    assertThat(admin("stay", "--nodes", node, "n2")).isZero();
    assertThat(admin("replicate", "5")).isZero();
    assertThat(admin("resume")).isZero();
    assertThat(fake.changes)
        .containsExactly("drain n2", "undrain n2", "stay n2", "replicate 5", "resume");
  }

  @Test
  void leave_endsWhenTheNodeHasLeft() throws Exception {
    fake.nodes = List.of(FakeNode.up("n1"), FakeNode.gone("n2"));
    assertThat(admin("leave", "--nodes", node, "n2", "--force")).as(err()).isZero();
    assertThat(out()).isEqualTo("n2 is to leave\nn2 has left: its data is not needed any more\n");
    assertThat(fake.changes).containsExactly("leave n2 anyway");
  }

  @Test
  void refusal_isFinal_unlessItIsThatOfOneNode() throws Exception {
    nodes = node + "," + node;
    fake.nextChange = new ClusterChange.Refused(ClusterChange.Reason.NEEDED, "too few others");
    assertThat(admin("leave", "n2")).isEqualTo(1);
    assertThat(err()).isEqualTo("raft-admin: " + node + ": too few others\n");
    assertThat(admin("leave", "n2", "--json")).isEqualTo(1);
    assertThat(out()).contains("\"reason\":\"needed\"");
    fake.nextChange = new ClusterChange.Unknown("no answer in time");
    assertThat(admin("leave", "n2")).isEqualTo(1);
    assertThat(err())
        .startsWith(("raft-admin: " + node + ": no answer in time\n").repeat(2))
        .containsOnlyOnce("the change may have been made");
    fake.nextChange = new ClusterChange.Refused(ClusterChange.Reason.OTHER, "not started");
    assertThat(admin("leave", "n2")).isEqualTo(1);
    assertThat(err()).isEqualTo(("raft-admin: " + node + ": not started\n").repeat(2));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "leave | leave needs the id of one node",
        "leave --force | leave needs the id of one node",
        "leave n2 n3 | leave takes the id of one node, but there are 'n2' and 'n3'",
        "leave n2,n3 | 'n2,n3' is no node id",
        "drain http://10.0.0.1:8081 | 'http://10.0.0.1:8081' is no node id",
        "drain n2 --force | '--force' is not an argument of drain",
        "stay n2 --node x | '--node' is not an argument of stay",
        "nodes n2 | 'n2' is not an argument of nodes",
        "nodes --nodes | --nodes needs a value",
        "--json | '--json' is not a command",
        "replicate three | FACTOR is 'three', but must be a number"
      })
  void badLineAboutNodes_isRefused(String line, String message) throws Exception {
    assertThat(admin(line.split(" ", -1))).isEqualTo(2);
    assertThat(err()).contains(message, "--help");
    assertThat(fake.changes).isEmpty();
  }

  @Test
  void nodeWithoutTheRoutes_isNamed() throws Exception {
    assertThat(admin("nodes", "--nodes", node + "x")).isEqualTo(2);
    nodes = nobody();
    assertThat(admin("nodes")).isEqualTo(1);
    assertThat(err()).isEqualTo("raft-admin: " + nodes + ": cannot be reached\n");
  }

  /** An address at which nothing listens. */
  private static String nobody() {
    return "http://127.0.0.1:" + FreePorts.one();
  }

  @Test
  void tool_asksNobody_withoutNodes() throws Exception {
    nodes = "";
    assertThat(admin("status")).isEqualTo(2);
    assertThat(err()).contains("--nodes is missing, and RAFT_NODES names none");
    assertThat(admin("status", "--nodes", node)).isZero();
  }
}
