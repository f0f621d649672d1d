package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.KindStatus;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** Calls together with streams, backups, the archive and purges. */
@Tag("release")
@Tag("nodes")
class StoredCallsTest {

  private static final Duration CEILING = Duration.ofMinutes(1);
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.split(" ", 2)[0], key -> key);

  /** A command is a key, a verb and a text. A key keeps the texts that it has got. */
  private static final class Caller implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", 3);
      String key = words[0];
      Rows rows = state.of(key);
      if (command.endsWith(" got poison")) {
        throw new IllegalStateException("this outcome always fails");
      }
      switch (words[1]) {
        case "call" -> {
          rows.put("called", TEXT, "yes");
          return rows.call(words[2]);
        }
        case "try" -> {
          var deadline = context.timestamp().plusMillis(Long.parseLong(words[2]));
          return rows.call("tried", deadline, key + " got late");
        }
        case "flood" -> IntStream.range(0, 1_000).forEach(i -> rows.call(words[2]));
        case "ask" -> rows.send(key + " call " + words[2]);
        case "cancel" -> rows.cancel(words[2]);
        case "erase" -> rows.deleteRange(RowRange.all());
        default -> rows.put("got", TEXT, query(key, state) + words[2]);
      }
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("got", TEXT).orElse("");
    }
  }

  private final AtomicBoolean providerIsUp = new AtomicBoolean();
  private final Map<String, String> requestsById = new ConcurrentHashMap<>();
  @TempDir private Path directory = Path.of("");

  @AfterEach
  void restoreBounds() {
    StepBound.lowerAll(null);
  }

  private String provide(Calls.Attempt call, String request) throws IOException {
    if (!providerIsUp.get()) {
      throw new IOException("the provider is down");
    }
    requestsById.put(call.id(), request);
    return call.key() + " got " + request;
  }

  private RaftApplication<String, String, String> application(ActorSystem<?> system) {
    Calls<String> calls = Calls.of(String.class).on("text", String.class, this::provide);
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Caller(), calls));
  }

  private TestCluster start(String settings) {
    return TestCluster.builderPerSystem(this::application)
        .nodes(1)
        .settings("raft-actors.node { partitions = 1, client.deadline = 60s }\n" + settings)
        .start();
  }

  private RaftClient<String, String, String> client(TestCluster cluster) {
    NodeId node = cluster.nodes().get(0);
    return cluster.client(node, application(cluster.system(node)));
  }

  @Test
  void fullBacklog_rejectsCallersAtOnce_afterARestart() {
    StepBound.lowerAll(bound -> bound.name().startsWith("pending calls") ? 2 : bound.usual());
    try (TestCluster cluster = start("")) {
      run(client(cluster), "a call 1");
      run(client(cluster), "b call 2");
      cluster.restart(cluster.nodes().get(0));
      cluster.awaitReady();
      var client = client(cluster);
      run(client, "c ask 3");

      assertRejected(client.propose("d call 4"), RejectCause.CALL_BACKLOG_FULL, "million");
      assertRejected(once(client, "d call 4"), RejectCause.CALL_BACKLOG_FULL, "million");

      providerIsUp.set(true);
      awaitGot(client, Map.of("a", "1", "b", "2", "c", "3", "d", ""));
      run(client, "d call 4");
    }
  }

  @Test
  void keyThatRefusesManyOutcomes_stopsNoOtherKey() {
    providerIsUp.set(true);
    try (TestCluster cluster = start("")) {
      var client = client(cluster);
      var operator = cluster.node(cluster.nodes().get(0)).cluster();
      run(client, "bad flood poison");
      await().atMost(CEILING).until(() -> done(operator.stalledPairs()).size() == 1);

      run(client, "good call 1");

      awaitGot(client, Map.of("good", "1"));
      assertThat(requestsById).hasSizeLessThan(1_000);
    }
  }

  @Test
  void stream_showsTheRowsOfACallingCommandAndItsOutcome() {
    providerIsUp.set(true);
    try (TestCluster cluster = start("")) {
      NodeId node = cluster.nodes().get(0);
      var first = (ProposalResult.Committed<String>) done(once(client(cluster), "a got 0"));
      run(client(cluster), "a call 1");

      var streams = cluster.node(node).streams(application(cluster.system(node)));
      var commands = streams.withOutcomes(TEXT).after(first.token()).mapConcat(it -> it.commands());
      var seen = done(commands.take(2).runWith(Sink.seq(), cluster.system(node)));

      assertThat(seen)
          .map(it -> it.command() + "/" + it.sender().orElse("") + "/" + it.changes().get(0).name())
          .containsExactly("a call 1//called", "a got 1/a/got");
    }
  }

  @Test
  void pendingCalls_keepTheirIdsAndDeadlines_inABackupAndTheArchive() throws Exception {
    Path archive = Files.createDirectory(directory.resolve("archive"));
    String settings = "raft-actors.log-archive { max-pause = 500ms, directory = \"%s\" }";
    try (TestCluster cluster = start(settings.formatted(archive))) {
      NodeId node = cluster.nodes().get(0);
      var client = client(cluster);
      providerIsUp.set(true);
      run(client, "ended call before");
      awaitGot(client, Map.of("ended", "before"));
      providerIsUp.set(false);
      var pending =
          Map.of(run(client, "a call plain"), "plain", run(client, "b try 3600000"), "tried");
      run(client, "c cancel " + run(client, "c call cancelled"));
      run(client, "d try 1");
      try (var bytes = cluster.node(node).backup(CEILING)) {
        BackupFile.write(bytes, directory.resolve("backup"));
      }
      PointRequest point = PointRequest.of(cluster.system(node), false).orElseThrow();
      await().atMost(CEILING).until(() -> point.poll().isPresent());
      cluster.wipe(node);
      onArchive(archive, "check");
      onArchive(archive, "restore --at latest --out " + directory.resolve("point"));

      providerIsUp.set(true);
      for (String file : List.of("backup", "point")) {
        requestsById.clear();
        Restore.restore(directory.resolve(file), cluster.directory(node));
        cluster.start(node);
        cluster.awaitReady();
        awaitGot(client(cluster), Map.of("d", "late"));
        await().atMost(CEILING).until(() -> heldCalls(cluster.system(node)) == pending.size());
        assertThat(requestsById).as(file).isEmpty();
        assertThat(cluster.node(node).cluster().level()).as(file).isEqualTo(FormatLevel.NEWEST);
        assertThat(isAccepted(cluster.node(node).cluster().resume())).isTrue();

        awaitGot(client(cluster), Map.of("a", "plain", "b", "tried", "c", "", "ended", "before"));
        assertThat(requestsById).as(file).isEqualTo(pending);
        cluster.wipe(node);
      }
    }
  }

  private static long heldCalls(ActorSystem<?> system) {
    return Attempts.get(system).status().stream()
        .flatMap(kind -> kind.waiting().stream())
        .filter(waiting -> waiting.cause() == KindStatus.Cause.HELD)
        .mapToLong(KindStatus.Waiting::count)
        .sum();
  }

  private static void onArchive(Path archive, String command) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    List<String> line = List.of(("log-archive " + command + " --from " + archive).split(" ", -1));
    assertThat(new AdminTool("admin", "NODES", "").run(line, out, out)).as("%s", bytes).isZero();
  }

  @Test
  void purge_removesARequest_onceItsCallHasEnded() throws IOException {
    String secret = "q8Zt3kVw71Lm0XbR";
    try (TestCluster cluster = start("")) {
      var client = client(cluster);
      String id = run(client, "a call " + secret);
      run(client, "a erase all");
      assertThat(filesAfterAPurge(cluster, secret)).isNotEmpty();

      run(client, "a cancel " + id);

      assertThat(filesAfterAPurge(cluster, secret)).isEmpty();
    }
  }

  private static List<Path> filesAfterAPurge(TestCluster cluster, String text) throws IOException {
    NodeId node = cluster.nodes().get(0);
    var purge = cluster.node(node).purge(Duration.ZERO);
    await().atMost(CEILING).until(() -> purge.status().step().isEmpty());
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(cluster.directory(node))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try {
          found.addAll(
              Files.readString(file, ISO_8859_1).contains(text) ? List.of(file) : List.of());
        } catch (NoSuchFileException e) {
          // The node goes on working.
        }
      }
    }
    return found;
  }

  @Test
  void group_makesCalls_withOneOfThreeMembersMissing() {
    var settings =
        Map.of(
            "raft-actors.persistence.rocksdb.store.directory",
            directory.toString(),
            "raft-actors.node.client.deadline",
            "60s");
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "group", ConfigFactory.load(ConfigFactory.parseMap(settings)));
    try {
      var group = RaftGroup.of(system, "callers", 3, application(system));
      system.systemActorOf(group.replica(1), "one", Props.empty());
      system.systemActorOf(group.replica(2), "two", Props.empty());
      run(group.client(), "a try 50");
      run(group.client(), "b call 1");
      awaitGot(group.client(), Map.of("a", "late"));

      providerIsUp.set(true);

      awaitGot(group.client(), Map.of("a", "late", "b", "1"));
    } finally {
      system.terminate();
      done(system.getWhenTerminated());
    }
  }

  private static boolean isAccepted(CompletionStage<ClusterChange> change) {
    return done(change) instanceof ClusterChange.Accepted;
  }

  private static void assertRejected(
      CompletionStage<ProposalResult<String>> request, RejectCause cause, String detail) {
    assertThat((Object) done(request))
        .isInstanceOfSatisfying(
            Rejection.class,
            no -> {
              assertThat(no.cause()).isEqualTo(cause);
              assertThat(no.detail()).contains(detail);
            });
  }

  private static void awaitGot(RaftClient<String, String, String> client, Map<String, String> got) {
    for (String key : got.keySet()) {
      await()
          .atMost(CEILING)
          .untilAsserted(
              () ->
                  assertThat(done(client.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow())
                      .as(key)
                      .isEqualTo(Objects.requireNonNull(got.get(key))));
    }
  }

  private static String run(RaftClient<String, String, String> client, String command) {
    return done(once(client, command)).resultOrThrow();
  }

  private static CompletionStage<ProposalResult<String>> once(
      RaftClient<String, String, String> client, String command) {
    return client.proposeOnce(command, RequestId.of(command, ""));
  }

  /** Ends before the client's deadline, so a rejection that is retried fails its test. */
  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(50, TimeUnit.SECONDS).join();
  }
}
