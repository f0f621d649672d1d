package org.raftactors.examples.recipes;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.TicketOperators;
import org.raftactors.internal.support.util.Hashes;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.store.UnrecordedRows;

/** An operator follows requests, through a node that has no replica of the main application. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
@Tag("nodes")
class OperatedHistoryTest {

  private static final Duration CEILING = Duration.ofSeconds(60);

  /** A command is a key and a verb, with a blank between them. */
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.split(" ", 3)[0], key -> key);

  record Charge(String key, boolean works) {}

  private static final class Orders implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", 3);
      String key = words[0];
      Rows rows = state.of(key);
      Instant now = context.timestamp();
      rows.put("status", TEXT, words[1]);
      switch (words[1]) {
        case "order" -> {
          rows.call(new Charge(key, true));
          rows.call(new Charge(key, false), now.plusMillis(300), key + " late");
          rows.cancel(rows.call(new Charge(key, false)));
          rows.schedule("reminder", now, key + " remind");
          rows.send("stock reserve");
          rows.delete("draft");
        }
        case "send" -> rows.send(words[2]);
        case "throw" -> throw new IllegalStateException("secret");
        default -> {}
      }
      return "did " + words[1];
    }

    @Override
    public String query(String query, DiskState state) {
      return query;
    }
  }

  private TestCluster cluster;
  private NodeId holder;
  private RaftClient<String, String, String> client;
  private int port;

  private static RaftApplication<String, String, String> application(ActorSystem<?> system) {
    Calls<String> calls =
        Calls.of(String.class)
            .on(
                "charge",
                Charge.class,
                (attempt, charge) -> {
                  if (!charge.works()) {
                    throw new IOException("down");
                  }
                  return charge.key() + " paid";
                });
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Orders(), calls));
  }

  private static NamedApplication<String, String, String> audit(ActorSystem<?> system) {
    return NamedApplication.of(
        "audit", 1, RaftApplication.of(CODECS, UnrecordedRows.factory(system, new Orders())));
  }

  @BeforeAll
  void start() {
    cluster =
        TestCluster.builderPerSystem(OperatedHistoryTest::application)
            .namedPerSystem(system -> List.of(audit(system)))
            .nodes(2)
            .settings("raft-actors.node.partitions = 1")
            .settings("raft-actors.partition { log-kept-entries = 1, snapshots-kept = 1 }")
            .start();
    ClusterPartitions all = cluster.node(cluster.nodes().get(0)).cluster().partitions();
    cluster.await(all.whenDone(cluster.await(all.replicate(all.ownerOf("ann").id(), 1))));
    holder = cluster.leaderOf("ann");
    NodeId other = cluster.otherThan(holder);
    client = cluster.client(other, application(cluster.system(other)));
    port = cluster.await(TicketOperators.serve(cluster.system(other), 0)).localAddress().getPort();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void order_showsItsEffectsAndWhatFollowed() {
    propose("ann order", "order-17");
    propose("ann order", "order-17");

    String text =
        await()
            .atMost(CEILING)
            .until(
                () -> admin("history", "ann"),
                it ->
                    List.of("did paid", "did late", "did remind").stream().allMatch(it::contains));
    assertThat(text.lines()).filteredOn(line -> line.contains("ann order")).hasSize(1);
    assertThat(text)
        .containsSubsequence(
            "from 'ann': applied",
            "request with id-hash " + hash("order-17") + ": applied",
            "  command = \"ann order\"",
            "  result = \"did order\"",
            "  row 'status' = \"order\"",
            "  call charge '",
            "  deadline '",
            "  cancelled '",
            "  scheduled 'reminder' at ",
            "  message to 'stock' = \"stock reserve\"",
            "  row-deleted 'draft'\n",
            "This is the history of ann in p")
        .contains("if the call had already ended\n  command = \"ann paid\"")
        .doesNotContain("did reserve");
    await().atMost(CEILING).until(() -> admin("history", "stock").contains("from 'ann': applied"));
    assertThat(admin("history", "ann", "--id", "order-17"))
        .containsSubsequence(
            "a retry", "did order", ": applied", "logs name it as id-hash " + hash("order-17"))
        .doesNotContain("did paid");
    assertThat(admin("history", "ann", "--id", hash("order-17"))).contains("did order");
    assertThat(admin("history", "ann", "--id", "order-18")).startsWith("Nothing was found");
  }

  @Test
  void failedCommands_areShownAndNamed() {
    propose("bob throw", "a");
    propose("bob throw", "a");
    cluster.await(client.propose("bob throw plainly"));
    cluster.await(
        client.proposeAll("bob", List.of("bob fine", "bob throw too"), RequestId.forCommand("b")));

    assertThat(admin("history", "bob"))
        .containsSubsequence(
            "bob throw too",
            "undone",
            "bob fine",
            "request: failed as command-failed with java.lang.IllegalStateException",
            hash("a") + ": failed 2 times")
        .doesNotContain("secret", "status");
    assertThat(admin("explain").replaceAll("\\s+", " "))
        .contains("The latest has the key 'bob'", "`history 'bob' --partition ");
  }

  @Test
  void droppedMessage_isShownAtItsTarget() {
    propose("gil send hal throw", "g");
    await().atMost(CEILING).until(() -> admin("stalled-pairs").contains("hal throw"));
    String partition = "" + partitions().ownerOf("gil").id().value();

    admin("drop-message", partition, "--from", "gil", "--to", "hal", "--number", "1");

    assertThat(admin("history", "hal"))
        .containsSubsequence(
            "message 1 from 'gil': dropped by an operator", "message 1 from 'gil': failed");
  }

  @Test
  void periodOfAQuietPartition_reachesToTheQuestion() {
    var named = audit(cluster.system(holder));
    cluster.await(cluster.client(holder, named).propose("ida audit")).resultOrThrow();
    String partition = "" + partitions().ownerOf(named, "ida").orElseThrow().id();
    admin("history", "ida", "--partition", partition);
    Instant asked = Instant.ofEpochMilli(System.currentTimeMillis());

    await()
        .atMost(CEILING)
        .untilAsserted(
            () -> {
              String text = admin("history", "ida", "--partition", partition);
              assertThat(Instant.parse(text.replaceAll("(?s).*Z to (\\S+Z)\\..*", "$1")))
                  .isAfterOrEqualTo(asked);
            });
  }

  @Test
  void failures_areShown_afterARestart() {
    for (int i = 0; i < 70; i++) {
      propose("fay throw " + i, "id" + i);
    }
    cluster.stop(holder);
    assertThat(admin("history", "fay")).contains("its replica on " + holder + " does not answer");
    cluster.start(holder);
    cluster.awaitReady();

    assertThat(admin("history", "fay", "--all").lines())
        .filteredOn(line -> line.contains(": failed as"))
        .hasSize(70);
  }

  @Test
  void longHistory_comesInPages() {
    List<String> commands = IntStream.range(0, 70).mapToObj(i -> "cid step" + i).toList();
    cluster.await(client.proposeAll("cid", commands, RequestId.forCommand("c"))).resultOrThrow();
    for (int i = 0; i < 8; i++) {
      propose("cid large " + "x".repeat(i % 2 == 0 ? 60_000 : 600_000), "large" + i);
    }

    String first = admin("history", "cid");
    assertThat(first).contains("(600010 bytes)").doesNotContain("step");
    String token = first.replaceAll("(?s).*--page (\\S+),.*", "$1");
    assertThat(admin("history", "cid", "--page", token, "--all")).contains("did step0\"");
    assertThat(admin("history", "cid", "--all").lines())
        .filteredOn(line -> line.startsWith("  result"))
        .hasSize(78);
    assertThat(admin("history", "cid", "--page", "1.x")).contains("must be an answer's 'next'");
  }

  @Test
  void namedApplication_hasItsOwnHistory_untilItsLogIsCompacted() {
    var named = audit(cluster.system(holder));
    var auditor = cluster.client(holder, named);
    for (int i = 0; i < 2; i++) {
      cluster.await(auditor.proposeOnce("dan audit", RequestId.forCommand("d"))).resultOrThrow();
    }
    propose("dan main", "d");
    PartitionId partition = partitions().ownerOf(named, "dan").orElseThrow().id();

    assertThat(admin("history", "dan", "--partition", "" + partition))
        .containsOnlyOnce("dan audit")
        .doesNotContain("main");
    assertThat(admin("history", "dan")).contains("dan main").doesNotContain("audit");

    cluster.await(auditor.propose("other audit")).resultOrThrow();
    for (NodeId node : cluster.nodes()) {
      cluster.await(cluster.node(node).takeSnapshot(partition, CEILING));
    }
    await()
        .atMost(CEILING)
        .untilAsserted(
            () ->
                assertThat(admin("history", "dan", "--partition", "" + partition))
                    .startsWith("Nothing was found")
                    .contains("after a snapshot"));
  }

  @Test
  void splitAndMerge_areNamedAsTheEndOfTheHistory() {
    propose("eve first", "1");
    PartitionId parent = partitions().ownerOf("eve").id();
    finish(partitions().splitAt("eve"));
    propose("eve second", "2");
    assertThat(admin("history", "eve"))
        .contains("second", "a split has moved the key")
        .doesNotContain("first");

    String stayed =
        IntStream.range(0, 100_000)
            .mapToObj(i -> "key" + i)
            .filter(key -> partitions().ownerOf(key).id().equals(parent))
            .findFirst()
            .orElseThrow();
    PartitionId child = partitions().ownerOf("eve").id();
    assertThat(admin("history", stayed, "--page", child.value() + ".2"))
        .contains("is a page of " + child + ", but the key is in " + parent);
    assertThat(admin("history", "eve", "--page", parent.value() + ".2")).doesNotContain("page of");

    finish(partitions().merge(parent, partitions().ownerOf("eve").id()));
    propose("eve third", "3");
    assertThat(admin("history", "eve"))
        .contains("third", "a merge has moved the key")
        .doesNotContain("first", "second");
  }

  private ClusterPartitions partitions() {
    return cluster.node(cluster.otherThan(holder)).cluster().partitions();
  }

  private void finish(CompletionStage<PartitionChange> change) {
    cluster.await(partitions().whenDone(cluster.await(change)));
  }

  private ProposalResult<String> propose(String command, String id) {
    return cluster.await(client.proposeOnce(command, RequestId.forCommand(id)));
  }

  /** Computes the hash as the manual does. */
  private static String hash(String id) {
    return HexFormat.of().formatHex(Hashes.sha256().digest(id.getBytes(UTF_16BE)), 0, 8);
  }

  private String admin(String... arguments) {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    try {
      new AdminTool("admin", "NODES", "http://127.0.0.1:" + port).run(List.of(arguments), out, out);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return bytes.toString(UTF_8);
  }
}
