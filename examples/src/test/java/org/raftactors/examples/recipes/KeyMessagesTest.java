package org.raftactors.examples.recipes;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.raftactors.PlainCodecs.TEXT;
import static org.raftactors.examples.recipes.Notes.keysOf;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.backup.BackupContents;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.cluster.testkit.TestClusterBuilder;
import org.raftactors.examples.embedding.Counters;
import org.raftactors.examples.embedding.PekkoMembers;
import org.raftactors.examples.embedding.TicketOperators;
import org.raftactors.fixtures.BackupSource;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.snapshot.SnapshotStore;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** Messages between the keys of a state machine on disk, on real nodes. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("release")
@Tag("nodes")
class KeyMessagesTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final String A = keysOf(1, 2).get(0);
  private static final String A2 = keysOf(1, 2).get(1);
  private static final String B = keysOf(2, 2).get(0);
  private static final String B2 = keysOf(2, 2).get(1);
  private static final String PADDING = " " + "p".repeat(60_000);

  private TestCluster cluster;
  private RaftClient<String, String, String> client;
  private NodeId node;

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void start(int nodes) {
    start(TestCluster.builderPerSystem(Notes::application).nodes(nodes));
  }

  private void start(TestClusterBuilder builder) {
    cluster = builder.settings("raft-actors.node.partitions = 2").start();
    use(cluster.nodes().get(0));
  }

  private void use(NodeId running) {
    node = running;
    client = cluster.client(node, Notes.application(cluster.system(node)));
  }

  private RaftCluster operator() {
    return cluster.node(node).cluster();
  }

  private String run(String command) {
    return Retry.commit(id -> client.proposeOnce(command, RequestId.of(id, ""))).result();
  }

  private String notes(String key) {
    return Retry.read(() -> client.read(key, ReadLevel.LINEARIZABLE)).result();
  }

  private static void eventually(ThrowingRunnable check) {
    await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(check);
  }

  private void awaitNotes(String key, String expected) {
    eventually(() -> assertThat(notes(key)).isEqualTo(expected));
  }

  private List<String> findings() {
    return cluster.await(operator().explain()).findings().stream()
        .map(Finding::code)
        .filter(code -> code.startsWith("messages-"))
        .toList();
  }

  /** An election leaves even a command unknown that every leader would reject. */
  private RejectCause causeOfPlain(String command) {
    ProposalResult<String> outcome =
        Retry.repeat(() -> client.propose(command), ProposalResult.Unknown.class::isInstance);
    return causeOf(CompletableFuture.completedFuture(outcome));
  }

  private RejectCause causeOf(CompletionStage<? extends ProposalResult<?>> request) {
    ProposalResult<?> outcome = cluster.await(request);
    assertThat(outcome).isInstanceOf(Rejection.class);
    return ((Rejection) outcome).cause();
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

  @Test
  void rows_isRefused_withoutADiskMachine() throws Exception {
    cluster =
        TestCluster.builder(RaftApplication.of(Counters.CODECS, any -> new Counters()))
            .nodes(1)
            .start();
    node = cluster.nodes().get(0);

    assertThat(admin(1, "rows", A)).contains("only a DiskMachine has rows");
  }

  @Test
  void explain_showsOneFinding_whenSeveralReplicasFailAlike() throws Exception {
    start(3);
    eventually(
        () ->
            assertThat(admin(0, "explain", "--json"))
                .contains("\"ready\":true,\"appVersion\":\"0.0.0\"", "\"bytes\":"));

    eventually(
        () -> {
          // This command is never confirmed, and an election may drop any one attempt.
          var unused = client.propose(A + " put");
          assertThat(admin(0, "explain"))
              .contains("The same holds on n")
              .containsOnlyOnce("has stopped, and keeps");
        });
  }

  @Test
  void rows_showsAllPagesOfOneKey() throws Exception {
    start(1);
    assertThat(admin(0, "rows", B)).isEqualTo(B + " belongs to p2, and holds nothing.\n");

    // More than two pages of names have the same beginning, which is all that a token holds.
    List<String> names =
        IntStream.range(100, 550).mapToObj(i -> "n".repeat(i < 300 ? 1 : 300) + i).toList();
    List<String> commands = new ArrayList<>(List.of(A + " put a " + "v".repeat(70_000)));
    names.forEach(name -> commands.add(A + " put " + name + " 12345"));
    cluster.await(client.proposeAll(A, commands, RequestId.of("all", ""))).resultOrThrow();
    run(A + " send " + B + " touch " + A);
    run(A2 + " put neighbour 1");
    List<String> lines = admin(0, "rows", A).lines().toList();
    assertThat(lines).hasSize(454).startsWith(A + " belongs to p1.");
    assertThat(lines.get(1))
        .matches("message 1 to '%s' at \\S+Z = \"%1$s touch %2$s\".*".formatted(B, A));
    assertThat(lines.get(2)).endsWith("vv\"... (70000 bytes)");
    assertThat(lines.subList(3, 453))
        .isEqualTo(names.stream().map(name -> "row '" + name + "' = \"12345\"").toList());
    assertThat(admin(0, "rows", "--json", A)).hasLineCount(6);

    String odd = "a+b&c=%20#\u001b[2J";
    run(odd + " put \u001b]0;x <b>\u202e\n");
    assertThat(admin(0, "rows", odd))
        .contains("row $'\\x1b]0;x' = \"<b>\\u202e\\n\"")
        .doesNotContain("\u001b");
    for (String key : List.of("--help", "-h", "@ann", "a/b/../c", "${HOME}", "山田")) {
      run(key + " put Müller 12345");
      assertThat(admin(0, "rows", "--", key))
          .contains("row $'M\\xc3\\xbcller' ('Müller') = \"12345\"");
    }
    assertThat(admin(1, "rows", A, "--partition", "9")).contains("p9");

    admin(0, "create", "other", "--watch");
    assertThat(admin(0, "rows", A, "--partition", "3")).contains("p3, and holds nothing");
    admin(0, "split", "--key", A, "--watch");
    assertThat(admin(0, "rows", A)).hasLineCount(454).startsWith(A + " belongs to p4.");
  }

  @Test
  void refusedMessage_holdsItsPairBack_untilAnOperatorActs(@TempDir Path scratch) throws Exception {
    start(1);
    String touch = "touch " + A;
    List<String> commands = List.of("note 1", touch, "note 3", touch, "note 5");
    cluster
        .await(
            client.proposeAll(
                A,
                commands.stream().map(each -> A + " send " + B + " " + each).toList(),
                RequestId.of("all", "")))
        .resultOrThrow();
    run(A2 + " send " + B2 + " note other");

    awaitNotes(B2, A2 + ":other ");
    StalledPair second = new StalledPair(P1, A, B, true, 5, 1, 1, 2, Optional.of(B + " " + touch));
    eventually(() -> assertThat(cluster.await(operator().stalledPairs())).containsExactly(second));
    cluster.restart(node);
    use(node);
    eventually(() -> assertThat(findings()).contains("messages-stalled", "messages-waiting"));
    assertThat(admin(0, "stalled-pairs", "--audit"))
        .containsPattern("1 +%s +%s +refused +5 +1 +1 +2 +%s touch".formatted(A, B, B));

    assertThat(admin(0, "stalled-pairs", "--limit", "1", "--page", "ffffffff"))
        .contains("This page has 0 of 1 stalled or held pairs. It is the last page.");
    assertThat(admin(0, "stalled-pairs", "--json")).contains("\"total\":1,\"next\":null");

    assertThat(admin(1, "drop-message", "p1", "--from", A, "--to", B, "--number", "3"))
        .contains("not the next message");
    admin(0, "drop-message", "p1", "--from", A, "--to", B, "--number", "2");
    awaitNotes(B, A + ":1 " + A + ":3 ");
    assertThat(cluster.await(operator().dropMessage(second))).as("a retry").isFalse();
    eventually(
        () ->
            assertThat(cluster.await(operator().stalledPairs()))
                .map(StalledPair::next)
                .containsExactly(4L));
    run(B + " put tame yes");
    admin(0, "redeliver", "1", "--from", A, "--to", B);

    String all = "%s:1 %s:3 %s:%s %s:5 ".formatted(A, A, A, A, A);
    awaitNotes(B, all);
    eventually(() -> assertThat(findings()).isEmpty());
    assertThat(admin(0, "stalled-pairs", "--audit")).contains("No pair is stalled");
    assertThat(streamUpTo(B + " note 5"))
        .containsSubsequence(B + " note 1", B + " note 3", B + " " + touch, B + " note 5")
        .hasSize(6);
    cluster.stop(node);
    assertThat(inspected(B, scratch)).isEqualTo(all);
  }

  @Test
  void cycle_isNamedAndHeld_withoutLosingItsMessage() throws Exception {
    start(1);
    run(A + " return " + B);
    eventually(() -> assertThat(findings()).contains("messages-cycle"));
    assertThat(admin(0, "stalled-pairs")).containsPattern("1 +%s +%s +cycle".formatted(A, B));

    assertThat(admin(1, "hold-pair", "1", "--from", A, "--to", B2)).contains("never sent");
    admin(0, "hold-pair", "1", "--from", A, "--to", B);
    eventually(
        () ->
            assertThat(cluster.await(operator().heldPairs()).get(0).command())
                .contains(B + " return " + A));
    long held = cluster.await(operator().heldPairs()).get(0).next();
    cluster.restart(node);
    use(node);
    run(B + " put tame yes");
    admin(0, "redeliver-refused");
    assertThat(admin(0, "stalled-pairs"))
        .containsPattern("%s +%s +held +%d ".formatted(A, B, held));
    assertThat(notes(B)).isEmpty();

    admin(0, "redeliver", "1", "--from", A, "--to", B);
    awaitNotes(B, A + ":" + A + " ");
    eventually(() -> assertThat(findings()).isEmpty());
  }

  @Test
  void tokenOfAnUndoneWrite_isRefused_afterTheNewLogHasPassedIt(@TempDir Path scratch)
      throws IOException {
    start(1);
    run(A + " note kept");
    Path backup = scratch.resolve("backup");
    try (var bytes = cluster.node(node).backup(Duration.ofSeconds(60))) {
      BackupFile.write(bytes, backup);
    }
    List<Token> undone = new ArrayList<>();
    for (int term = 1; term <= 2; term++) {
      cluster.restart(node);
      use(node);
      var write =
          cluster.await(client.proposeOnce(A + " note undone", RequestId.of("t" + term, "")));
      undone.add(((ProposalResult.Committed<String>) write).token());
    }
    cluster.wipe(node);
    Restore.restore(backup, cluster.directory(node));
    cluster.start(node);
    use(node);
    for (int i = 0; i < undone.get(1).index(); i++) {
      run(A + " note new");
    }

    assertThat(undone)
        .allSatisfy(
            token ->
                assertThat(cluster.await(client.read(A, ReadLevel.atLeast(token))))
                    .isInstanceOfSatisfying(
                        Rejection.class,
                        no -> assertThat(no.cause()).isEqualTo(RejectCause.FOREIGN_TOKEN)));
  }

  private List<String> streamUpTo(String last) {
    var system = cluster.system(node);
    return cluster.await(
        cluster
            .node(node)
            .streams(Notes.application(system))
            .fromStart(P2)
            .mapConcat(Committed::commands)
            .takeWhile(command -> !command.equals(last), true)
            .runWith(Sink.seq(), system));
  }

  private String inspected(String key, Path scratch) throws IOException {
    try (NodeData data = NodeData.open(cluster.directory(node));
        StateStore store = StateStore.temporary(scratch)) {
      var replica = data.replica(data.partitionOf(key));
      var factory = store.recording(new Notes());
      try (var state =
          replica.asOfUncommitted(replica.last().index(), Notes.CODECS.command(), factory)) {
        return state.query(key);
      }
    }
  }

  @Test
  void messages_stayInTheirApplicationOrNamedPartition() {
    start(
        TestCluster.builderPerSystem(Notes::application)
            .namedPerSystem(
                system -> List.of(NamedApplication.of("more", 3, Notes.application(system))))
            .nodes(1));
    var more =
        cluster.client(
            node, NamedApplication.of("more", 3, Notes.application(cluster.system(node))));
    var partitions = operator().partitions();
    cluster.await(partitions.whenDone(cluster.await(partitions.create("named"))));
    var named = client.forPartition(partitions.named("named").orElseThrow().id());
    String far = keysOf(3, 3).get(0);
    String near = keysOf(1, 3).get(0);

    cluster
        .await(more.proposeOnce(near + " send " + far + " note more", RequestId.of("1", "")))
        .resultOrThrow();
    cluster
        .await(named.proposeOnce(A + " send " + B + " note named", RequestId.of("2", "")))
        .resultOrThrow();

    eventually(
        () -> {
          assertThat(cluster.await(more.read(far, ReadLevel.LINEARIZABLE)).resultOrThrow())
              .isEqualTo(near + ":more ");
          assertThat(cluster.await(named.read(B, ReadLevel.LINEARIZABLE)).resultOrThrow())
              .isEqualTo(A + ":named ");
        });
    assertThat(notes(far) + notes(B)).isEmpty();
    assertThat(cluster.await(operator().auditPairs())).isEmpty();
  }

  @Test
  void fullBacklog_rejectsOnlyCallersThatSendToTheMissingTarget(@TempDir Path scratch)
      throws IOException {
    start(3);
    NodeId away = keepOnOneOtherNode(P2);
    run(A + " send " + B + " note first");
    awaitNotes(B, A + ":first ");
    cluster.stop(away);
    for (int i = 0; i < 18; i++) {
      run(A + " send " + B + " note " + i + PADDING);
    }
    String more = A + " send " + B + " note more";
    Ticket ticket = cluster.await(client.prepare(A, more, Duration.ofHours(1))).resultOrThrow();
    var session = client.renewingSession();

    assertThat(causeOfPlain(more)).isEqualTo(RejectCause.MESSAGE_BACKLOG_FULL);
    assertThat(causeOf(client.proposeOnce(more, RequestId.of("id", ""))))
        .isEqualTo(RejectCause.MESSAGE_BACKLOG_FULL);
    assertThat(causeOf(session.propose(more))).isEqualTo(RejectCause.MESSAGE_BACKLOG_FULL);
    assertThat(causeOf(client.commit(ticket))).isEqualTo(RejectCause.MESSAGE_BACKLOG_FULL);
    assertThat(causeOfPlain(more + PADDING + PADDING)).isEqualTo(RejectCause.MESSAGE_TOO_LARGE);
    assertThat(cluster.await(session.propose(A + " note near")).resultOrThrow())
        .isEqualTo("sent 19");
    run(A + " send " + A2 + " note near");
    awaitNotes(A2, A + ":near ");
    run(A + " send " + A2 + " send " + B + " note forwarded");
    cluster
        .await(client.setTimer(A2, "t", Instant.EPOCH, A2 + " send " + B + " note timed"))
        .resultOrThrow();
    eventually(() -> assertThat(run(A2 + " put x y")).isEqualTo("sent 2"));
    eventually(() -> assertThat(findings()).contains("messages-waiting"));

    cluster.start(away);
    cluster.nodes().forEach(cluster::restart);
    use(node);

    eventually(() -> assertThat(notes(B)).contains(":17 ", ":forwarded ", ":timed "));
    eventually(() -> assertThat(findings()).isEmpty());
    assertThat(cluster.await(client.proposeOnce(more, RequestId.of("id", ""))).resultOrThrow())
        .isEqualTo("sent 22");
    assertThat(cluster.await(client.commit(ticket)).resultOrThrow())
        .isEqualTo(new TicketOutcome.Applied<>("sent 23"));
    String padded = IntStream.range(0, 18).mapToObj(i -> A + ":" + i + " ").collect(joining());
    eventually(
        () ->
            assertThat(notes(B).replaceAll(A2 + ":\\w+ ", ""))
                .isEqualTo(A + ":first " + padded + A + ":more " + A + ":more "));
    cluster
        .await(client.proposeOnce(A + " send " + A + " note self", RequestId.of("last", "")))
        .resultOrThrow();
    awaitNotes(A, "caller:near " + A + ":self ");
    cluster.stop(node);
    assertThat(inspected(A, scratch)).isEqualTo("caller:near " + A + ":self ");
  }

  @Test
  void messages_keepTheirOrder_throughSplitsMergesAndKills() {
    start(3);
    PekkoMembers.awaitAll(cluster);
    client = cluster.remote().mainClient(Notes.CODECS);
    List<String> keys = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();
    var session = client.renewingSession();
    var partitions = operator().partitions();
    List<Runnable> changes =
        List.of(
            () -> finish(partitions.split(P1)),
            () -> finish(partitions.split(P2)),
            () -> cluster.kill(cluster.otherThan(node)),
            () ->
                cluster.nodes().stream()
                    .filter(each -> !cluster.running().contains(each))
                    .forEach(cluster::start),
            () -> finish(partitions.merge(new PartitionId(3), P2)),
            () -> finish(partitions.merge(P1, P2)));
    int rounds = 0;
    for (Runnable change : changes) {
      List<CompletionStage<ProposalResult<String>>> sent = new ArrayList<>();
      for (int i = 0; i < 5; i++, rounds++) {
        for (String from : keys) {
          for (String to : keys) {
            // The key in between sends while the partitions change.
            String command = "%s send %s send %s note %d".formatted(from, from, to, rounds);
            sent.add(session.propose(from, command, Duration.ofSeconds(60)));
          }
        }
      }
      change.run();
      sent.forEach(each -> cluster.await(each).resultOrThrow());
    }

    int all = rounds;
    for (String to : keys) {
      eventually(() -> assertThat(notes(to).split(" ", -1)).hasSize(all * keys.size() + 1));
      List<String> notes = List.of(notes(to).split(" ", -1));
      for (String from : keys) {
        assertThat(notes.stream().filter(note -> note.startsWith(from + ":")))
            .isEqualTo(IntStream.range(0, all).mapToObj(i -> from + ":" + i).toList());
      }
    }
    eventually(() -> assertThat(findings()).isEmpty());
    assertThat(cluster.await(operator().auditPairs())).isEmpty();
  }

  /** Leaves a partition only on one node, which is not the node of the client. */
  private NodeId keepOnOneOtherNode(PartitionId partition) {
    var partitions = operator().partitions();
    cluster.await(partitions.replicate(partition, 1));
    eventually(() -> assertThat(holders(partition)).hasSize(1));
    NodeId holder = holders(partition).get(0);
    use(cluster.otherThan(holder));
    return holder;
  }

  private List<NodeId> holders(PartitionId partition) {
    return cluster.nodes().stream()
        .filter(each -> cluster.node(each).partition(partition).isPresent())
        .toList();
  }

  private void finish(CompletionStage<PartitionChange> change) {
    var done = operator().partitions().whenDone(cluster.await(change));
    assertThat(cluster.await(done)).isInstanceOf(PartitionChange.Done.class);
  }

  @Test
  void recordedKeys_takeNoWrite_untilTheirPairIsRepaired(@TempDir Path scratch) throws Exception {
    start(
        TestCluster.builderPerSystem(
                system ->
                    RaftApplication.of(Notes.CODECS, StateStore.get(system).recording(new Notes())))
            .nodes(1));
    cluster.await(client.proposeOnce(A + " put x y", RequestId.of("old", ""))).resultOrThrow();
    Path backup =
        unevenBackup(
            cluster,
            scratch,
            () -> {
              run(A + " send " + B + " note 1");
              awaitNotes(B, A + ":1 ");
            });
    cluster.wipe(node);
    Restore.restore(backup, cluster.directory(node));
    for (int start = 0; start < 2; start++) {
      cluster.start(node);
      use(node);
      assertThat(causeOfPlain(A + " note held")).isEqualTo(RejectCause.MESSAGES_DIFFER);
      cluster.stop(node);
    }
    cluster.start(node);
    use(node);

    cluster.await(client.proposeOnce(A + " put x y", RequestId.of("old", ""))).resultOrThrow();
    run(A2 + " send " + B + " note waits");
    eventually(
        () -> assertThat(cluster.await(operator().stalledPairs())).anyMatch(StalledPair::refused));
    assertThat(notes(B)).isEqualTo(A + ":1 ");

    admin(0, "redeliver", "1", "--from", A, "--to", B);
    eventually(() -> assertThat(findings()).doesNotContain("messages-differ"));
    run(A + " note free");
    admin(0, "redeliver-refused");
    awaitNotes(B, A + ":1 " + A2 + ":waits ");
  }

  @Test
  void hold_coversTimersAndUnnamedKeysButNoNewApplication(@TempDir Path scratch) throws Exception {
    var codecs = new Codecs<>(TEXT, TEXT, TEXT);
    var isRestored = new AtomicBoolean();
    Function<ActorSystem<?>, RaftApplication<String, String, String>> application =
        system ->
            RaftApplication.of(
                codecs, StateStore.get(system).recording(new Overdue(isRestored.get())));
    Function<ActorSystem<?>, NamedApplication<String, String, String>> more =
        system -> NamedApplication.of("more", 1, application.apply(system));
    start(
        TestCluster.builderPerSystem(application::apply)
            .namedPerSystem(system -> isRestored.get() ? List.of(more.apply(system)) : List.of())
            .nodes(1));
    Path backup =
        unevenBackup(
            cluster,
            scratch,
            () -> {
              run(A + " send " + B + " note 1");
              awaitNotes(B, A + ":1 ");
              cluster
                  .await(client.setTimer(B, "t", Instant.EPOCH, B + " note due"))
                  .resultOrThrow();
            });
    cluster.wipe(node);
    Restore.restore(backup, cluster.directory(node));
    isRestored.set(true);
    cluster.start(node);
    use(node);
    eventually(() -> assertThat(findings()).contains("messages-differ"));

    var main = cluster.client(node, application.apply(cluster.system(node)));
    var other = cluster.client(node, more.apply(cluster.system(node)));
    assertAll(
        () -> assertThat(notes(B)).isEqualTo(A + ":1 "),
        () ->
            assertThat(causeOf(main.propose(A, A + " note held")))
                .isEqualTo(RejectCause.MESSAGES_DIFFER),
        () ->
            cluster
                .await(other.proposeOnce(A, A + " note free", RequestId.of("1", "")))
                .resultOrThrow());
  }

  /** Keeps a timer pending until the restore, which then finds it overdue. */
  private record Overdue(boolean isRestored) implements DiskMachine<String, String, String> {

    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      if (command.endsWith(" due") && !isRestored) {
        throw new IllegalStateException("not yet");
      }
      return new Notes().apply(context, command, state);
    }

    @Override
    public String query(String key, DiskState state) {
      return new Notes().query(key, state);
    }
  }

  @Test
  void pairs_areReportedAndRepaired_afterAnUnevenBackup(@TempDir Path scratch) throws Exception {
    start(1);

    run(A + " send " + B + " note 1");
    run(B + " send " + A + " note 1");
    run(A2 + " send " + B2 + " note 1");
    awaitNotes(A, B + ":1 ");
    awaitNotes(B2, A2 + ":1 ");
    Path backup =
        unevenBackup(
            cluster,
            scratch,
            () -> {
              run(A + " send " + B + " note 2");
              run(B + " send " + A + " note 2");
              awaitNotes(B, A + ":1 " + A + ":2 ");
              awaitNotes(A, B + ":1 " + B + ":2 ");
              eventually(() -> assertThat(findings()).isEmpty());
            });
    cluster.wipe(node);
    Restore.restore(backup, cluster.directory(node));
    cluster.start(node);
    use(node);

    eventually(() -> assertThat(findings()).contains("messages-differ"));
    assertThat(cluster.await(operator().stalledPairs()))
        .containsExactly(
            new StalledPair(P1, A, B, false, 1, 1, 2, 2, Optional.empty()),
            new StalledPair(P2, B, A, false, 2, 2, 1, 3, Optional.empty()));
    assertThat(causeOfPlain(A + " note held")).isEqualTo(RejectCause.MESSAGES_DIFFER);
    assertThat(causeOf(client.proposeOnce(B + " note held", RequestId.of("held", ""))))
        .isEqualTo(RejectCause.MESSAGES_DIFFER);
    // Other keys go on. Without recording, their messages still reach a held key.
    run(A2 + " send " + A + " send " + B + " note new"); // It has the number 2 again.
    run(B2 + " send " + B + " send " + A + " note new");
    eventually(
        () ->
            assertThat(cluster.await(operator().stalledPairs()))
                .allMatch(it -> it.command().isPresent()));
    run(A2 + " send " + B2 + " note new");
    awaitNotes(B2, A2 + ":1 " + A2 + ":new ");
    eventually(() -> assertThat(findings()).contains("messages-stalled"));
    List<StalledPair> pairs = cluster.await(operator().stalledPairs());
    assertThat(pairs)
        .map(StalledPair::command)
        .containsExactly(Optional.of(B + " note new"), Optional.of(A + " note new"));

    String[] redeliver = {"redeliver", "1", "--from", A, "--to", B, "--reused", "--sent", "1"};
    assertThat(admin(1, redeliver)).contains("message 2 waits");
    assertThat(admin(1, Arrays.copyOf(redeliver, 6))).contains("message 2 waits");
    redeliver[8] = "2";
    admin(0, redeliver);
    cluster.await(operator().redeliver(pairs.get(1)));

    awaitNotes(B, A + ":1 " + A + ":2 " + A + ":new ");
    awaitNotes(A, B + ":1 " + B + ":new ");
    eventually(() -> assertThat(findings()).isEmpty());
    run(A + " note free");
  }

  /**
   * Makes a backup as release 0.8.0 could, in which only the first partition lacks some commands.
   */
  static Path unevenBackup(TestCluster cluster, Path scratch, Runnable commands)
      throws IOException {
    RaftNode node = cluster.node(cluster.nodes().get(0));
    SnapshotStore.Content first = snapshotsOf(node, scratch.resolve("earlier")).getFirst();
    commands.run();
    List<SnapshotStore.Content> all = snapshotsOf(node, scratch.resolve("later"));
    all.set(0, first);
    String clusterId = BackupFile.look(scratch.resolve("later")).clusterId();
    BackupSource source =
        new BackupSource() {
          @Override
          public String clusterId() {
            return clusterId;
          }

          @Override
          public List<PartitionId> partitions() {
            return IntStream.rangeClosed(1, all.size()).mapToObj(PartitionId::new).toList();
          }

          @Override
          public CompletionStage<SnapshotStore.Content> snapshot(PartitionId partition) {
            return CompletableFuture.completedStage(all.get((int) partition.value() - 1));
          }
        };
    Path file = scratch.resolve("backup");
    try (InputStream in = source.stream(System.currentTimeMillis())) {
      BackupFile.write(in, file);
    }
    return file;
  }

  private static List<SnapshotStore.Content> snapshotsOf(RaftNode node, Path file)
      throws IOException {
    try (InputStream in = node.backup(Duration.ofMinutes(2))) {
      List<BackupContents.Part> parts = BackupFile.write(in, file).parts();
      byte[] bytes = Files.readAllBytes(file);
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      List<SnapshotStore.Content> all = new ArrayList<>();
      int at = 0;
      for (BackupContents.Part part : parts) {
        at = text.indexOf("RaftSnap", at);
        all.add(new Bytes(ByteBuffer.wrap(bytes).slice(at, (int) part.sizeBytes())));
        at += (int) part.sizeBytes();
      }
      return all;
    }
  }

  private record Bytes(ByteBuffer bytes) implements SnapshotStore.Content {

    @Override
    public long size() {
      return bytes.limit();
    }

    @Override
    public int read(long position, ByteBuffer into) {
      int length = (int) Math.min(into.remaining(), size() - position);
      into.put(bytes.slice((int) position, length));
      return position == size() ? -1 : length;
    }

    @Override
    public void close() {}
  }
}
