package org.raftactors.examples.recipes;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotResult;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.RocksDbLogs;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.applying.PathChoice;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/** Recording together with the older features, on one shared node and without a node. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
class RecordingTogetherTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final PartitionId P1 = new PartitionId(1);
  private static final ReplicaId ONLY = new ReplicaId(1);
  private static final Tally TALLY = new Tally();

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static NodeId node;
  private static RaftApplication<String, String, String> application;
  private static ActorSystem<?> withoutNode;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.builderPerSystem(
                system -> {
                  PathChoice.get(system).set(() -> false); // These tests are about deliveries.
                  return TALLY.application(system);
                })
            .namedPerSystem(system -> List.of(named(system)))
            .nodes(1)
            .settings("raft-actors.node { partitions = 1, client.deadline = 60s }")
            .start();
    node = cluster.nodes().get(0);
    application = TALLY.application(system());
    withoutNode = systemWithoutNode("first");
  }

  @AfterEach
  void noForecastWasWrong() {
    assertThat(alarms().voidEntries()).isZero();
  }

  @AfterAll
  static void stop() {
    terminate(withoutNode);
    cluster.close();
  }

  @Test
  void failedCommand_isUndoneAndLeftOutOfStreams() {
    var first = (ProposalResult.Committed<String>) done(client().propose("plain add"));

    assertFails(client().propose("plain risk"));
    assertFails(client().proposeAll("plain", List.of("plain add", "plain risk"), id("batch")));

    assertThat(result(client().propose("plain fill 1"))).isEqualTo("2");
    var stream = cluster.node(node).streams(application).after(first.token());
    assertThat(done(stream.runWith(Sink.head(), system())).commands())
        .containsExactly("plain fill 1");
  }

  @Test
  void stream_hasTheResultOfEachCommandAndTheSenderOfEachMessage() {
    var first = (ProposalResult.Committed<String>) done(client().propose("source add"));
    List<String> batch = List.of("source add", "source send target add");
    result(client().proposeAll("source", batch, id("outcomes")));

    var feed = cluster.node(node).streams(application).withOutcomes(TEXT).after(first.token());
    var seen =
        done(feed.mapConcat(entry -> entry.commands()).take(3).runWith(Sink.seq(), system()));

    assertThat(seen)
        .map(each -> each.command())
        .containsExactly(batch.get(0), batch.get(1), "target add");
    assertThat(seen).map(each -> each.result().orElseThrow()).containsExactly("2", "3", "1");
    assertThat(seen).map(each -> each.sender().orElse("")).containsExactly("", "", "source");
  }

  @Test
  void failedCommand_leavesItsIdFree() {
    assertFails(client().proposeOnce("free risk", id("free")));
    TALLY.fixed.add("free");
    assertThat(result(client().proposeOnce("free risk", id("free")))).isEqualTo("1");
    TALLY.fixed.remove("free");
    assertThat(result(client().proposeOnce("free risk", id("free")))).isEqualTo("1");
  }

  @Test
  void session_goesOn_afterAFailedCommand() {
    try (var session = client().renewingSession()) {
      var before = session.propose("session add");
      var failing = session.propose("session risk");
      var after = session.propose("session add");

      assertFails(failing);
      assertThat(List.of(result(before), result(after))).containsExactly("1", "2");
    }
  }

  @Test
  void ticket_staysOpen_whenItsCommandFails() {
    var ticket = result(client().prepare("ticket", "ticket risk", Duration.ofHours(1)));

    assertFails(client().commit(ticket));
    TALLY.fixed.add("ticket");

    assertThat(result(client().commit(ticket))).isEqualTo(new TicketOutcome.Applied<>("1"));
  }

  @Test
  void failedMessage_stallsOnlyItsPair() {
    result(client().propose("sender send stalling risk"));
    result(client().propose("sender send healthy add"));
    awaitCount("healthy", 1);
    eventually(() -> assertThat(done(operator().stalledPairs())).hasSize(1));
    StalledPair pair = done(operator().stalledPairs()).get(0);
    assertThat(count("stalling")).isEqualTo("0");

    TALLY.fixed.add("stalling");
    done(operator().redeliver(pair));

    awaitCount("stalling", 1);
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void messages_raiseNoAlarm_whenTheyExceedARecordOnlyTogether() {
    long before = alarms().failedCommands();

    result(client().proposeAll("many", nCopies(5, "many send wide fill 900000"), id("many")));

    awaitCount("wide", 5);
    assertThat(alarms().failedCommands()).isEqualTo(before);
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void timer_raisesTheAlarm_whenItsMessageIsTooLarge() {
    long before = alarms().failedCommands();

    result(client().setTimer("loud", "due", Instant.EPOCH, "loud send to " + "x".repeat(70_000)));

    eventually(() -> assertThat(alarms().failedCommands()).isGreaterThan(before));
    assertThat(result(client().cancelTimer("loud", "due"))).as("it was pending").isTrue();
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void record_holdsUpToFourMebibytes() {
    var first = (ProposalResult.Committed<String>) done(client().propose("large add"));
    int fitting = (4 << 20) - 100;

    assertFails(client().propose("large fill " + (4 << 20)), "OutcomeTooLargeException");
    assertThat(result(client().propose("large fill " + fitting))).isEqualTo("2");

    var feed = cluster.node(node).streams(application).withOutcomes(TEXT).after(first.token());
    var changes = done(feed.runWith(Sink.head(), system())).commands().get(0).changes();
    assertThat(changes.get(1).value(TEXT).map(String::length)).contains(fitting);
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void retries_runNoCode_afterASplitARestartAMergeAndARestore() throws IOException {
    payOrRetry();
    result(client().setTimer("timer", "due", Instant.EPOCH, "timer risk"));
    eventually(() -> assertThat(TALLY.calls).contains("timer risk"));

    List<PartitionId> before = cluster.node(node).partitionIds();
    finish(operator().partitions().split(P1));
    payOrRetry();

    assertThat(count("timer")).isEqualTo("0");
    cluster.stop(node);
    TALLY.fixed.add("timer");
    cluster.start(node);
    cluster.awaitReady(node);
    awaitCount("timer", 1);
    payOrRetry();

    var child = cluster.node(node).partitionIds().stream().filter(id -> !before.contains(id));
    finish(operator().partitions().merge(child.findFirst().orElseThrow(), P1));
    payOrRetry();

    Path backup = directory.resolve("backup");
    try (var bytes = cluster.node(node).backup(PATIENCE)) {
      BackupFile.write(bytes, backup);
    }
    cluster.wipe(node);
    Restore.restore(backup, cluster.directory(node));
    cluster.start(node);
    cluster.awaitReady(node);
    TALLY.calls.clear();
    payOrRetry();
    assertThat(TALLY.calls).isEmpty();
    assertThat(count("timer")).isEqualTo("1");
  }

  /** Sends the same requests each time, through a flow and to the named application. */
  private static void payOrRetry() {
    var flow = RaftFlow.of(client()).<String>commandsWithIds((command, same) -> id(command));
    var results =
        Source.from(IntStream.range(0, 16).mapToObj(i -> "payer" + i + " add").toList())
            .asSourceWithContext(command -> command)
            .via(flow)
            .asSource()
            .map(answer -> answer.first().result())
            .runWith(Sink.seq(), system());
    assertThat(done(results)).isEqualTo(nCopies(16, "1"));
    var other = cluster.client(node, named(system()));
    assertThat(result(other.proposeOnce("payer0 add", id("named")))).isEqualTo("1");
  }

  @Test
  void group_recordsFailuresAndIds() {
    var group = RaftGroup.of(withoutNode, "group", 3, TALLY.application(withoutNode));
    IntStream.rangeClosed(1, 3).forEach(number -> spawn(withoutNode, group.replica(number)));

    assertThat(result(group.client().proposeOnce("group add", id("one")))).isEqualTo("1");
    eventually(() -> assertFails(group.client().propose("group risk")));

    assertThat(result(group.client().proposeOnce("group add", id("one")))).isEqualTo("1");
    assertThat(result(group.client().proposeOnce("group add", id("two")))).isEqualTo("2");
  }

  @Test
  @Tag("long")
  void leader_refusesARecordFromAClient() {
    var replica = spawn(withoutNode, "forged", LogPosition.ZERO);
    var verdict = new Verdict.Done(List.of(new Verdict.Run(TEXT.encode("99"), new byte[0])));
    Payload forged = new Recorded(verdict, 0, 0, 0, 0).around(payment());

    eventually(
        () ->
            assertThat(send(withoutNode, replica, forged))
                .isInstanceOfSatisfying(
                    Rejection.class,
                    no -> assertThat(no.cause()).isEqualTo(RejectCause.REQUEST_MALFORMED)));

    assertThat(pay(withoutNode, replica).result()).asString().isEqualTo("1");
  }

  @Test
  void replica_doesNotStart_whenAWrapperHidesItsContext() {
    var failure = new CompletableFuture<String>();
    var inner = TALLY.application(withoutNode).factory();
    var wrapper =
        new StateMachineFactory<String, String, String>() {
          @Override
          public StateMachine<String, String, String> create(PartitionId partition) {
            return inner.create(partition);
          }

          @Override
          public StateMachine<String, String, String> create(ReplicaContext replica) {
            try {
              return inner.create(ReplicaContext.of(replica.spec(), replica.keySpace()));
            } catch (IllegalArgumentException e) {
              failure.complete(e.toString());
              throw e;
            }
          }
        };

    var replica =
        spawn(withoutNode, "wrapped", LogPosition.ZERO, RaftApplication.of(Notes.CODECS, wrapper));

    assertThat(done(failure)).contains("must pass the context on unchanged");
    stopReplica(replica);
  }

  @Test
  @Tag("long")
  void spawnedReplica_keepsTheIdsOfItsFirstSnapshot_overARestart() {
    var original = spawn(withoutNode, "moved", LogPosition.ZERO);
    pay(withoutNode, original);
    SnapshotResult snapshot = done(ask(withoutNode, original, TakeSnapshot::upToDate));
    var taken = ((SnapshotResult.Taken) snapshot).snapshot();
    LogPosition beginning = new LogPosition(taken.index(), taken.term());
    stopReplica(original);

    ActorSystem<?> other = systemWithoutNode("second");
    try {
      var founder = spawn(other, "moved", beginning);
      eventually(
          () -> {
            CompletionStage<ReadResult<String>> read =
                ask(
                    other,
                    founder,
                    replyTo -> Read.of(TEXT, "spawned", ReadLevel.LINEARIZABLE, replyTo));
            assertThat(done(read)).isInstanceOf(ReadResult.Answered.class);
          });
      stopReplica(founder);

      assertThat(pay(other, spawn(other, "moved", beginning)).result()).asString().isEqualTo("1");
    } finally {
      terminate(other);
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void round_endsAtTheBoundOnUncommittedBytes() {
    AtomicInteger unapplied = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    // A leader encodes a result for its record, and decodes it when that record is applied.
    var results =
        new Codec<String>() {
          @Override
          public byte[] encode(String value) {
            most.accumulateAndGet(unapplied.incrementAndGet(), Math::max);
            return TEXT.encode(value);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            unapplied.decrementAndGet();
            return TEXT.decode(bytes, offset, length);
          }
        };
    var factory = TALLY.application(withoutNode).factory();
    var watched = RaftApplication.of(new Codecs<>(TEXT, TEXT, results), factory);
    var replica = spawn(withoutNode, "bounded", LogPosition.ZERO, watched);
    pay(withoutNode, replica);
    unapplied.set(0);
    List<CompletionStage<ProposalResult<String>>> answers = new ArrayList<>();

    for (int i = 0; i < 30; i++) {
      answers.add(
          ask(withoutNode, replica, replyTo -> Propose.of(TEXT, "bounded fill 40000", replyTo)));
    }

    answers.forEach(RecordingTogetherTest::done);
    assertThat(most).hasValueBetween(1, 2);
  }

  private static ActorSystem<?> systemWithoutNode(String store) {
    return ActorSystem.create(
        Behaviors.empty(),
        store,
        ConfigFactory.load(
            ConfigFactory.parseMap(
                Map.of(
                    "raft-actors.persistence.rocksdb.store.directory",
                        "" + directory.resolve(store),
                    "raft-actors.partition.snapshot-directory", "" + directory.resolve("snapshots"),
                    "raft-actors.partition.max-write-bytes", "64 KiB",
                    "raft-actors.partition.max-uncommitted-bytes", "64 KiB",
                    "raft-actors.node.client.deadline", "60s"))));
  }

  private static void terminate(ActorSystem<?> system) {
    system.terminate();
    done(system.getWhenTerminated());
  }

  private static void stopReplica(ActorRef<?> replica) {
    done(Patterns.gracefulStop(Adapter.toClassic(replica), PATIENCE, PoisonPill.getInstance()));
  }

  private static <T> CompletionStage<T> ask(
      ActorSystem<?> system,
      ActorRef<RaftPartition.Command> replica,
      Function<ActorRef<T>, RaftPartition.Command> request) {
    return AskPattern.ask(replica, request, PATIENCE, system.scheduler());
  }

  private static <T> ActorRef<T> spawn(ActorSystem<?> system, Behavior<T> replica) {
    return system.systemActorOf(replica, "replica-" + UUID.randomUUID(), Props.empty());
  }

  private static ActorRef<RaftPartition.Command> spawn(
      ActorSystem<?> system, String name, LogPosition beginning) {
    return spawn(system, name, beginning, TALLY.application(system));
  }

  private static ActorRef<RaftPartition.Command> spawn(
      ActorSystem<?> system,
      String name,
      LogPosition beginning,
      RaftApplication<String, String, String> application) {
    return spawn(
        system,
        RaftPartition.create(
            RocksDbLogs.settings(system),
            new ReplicaSpec(name, P1, ONLY, List.of(ONLY), beginning),
            application.codecs(),
            application.factory(),
            RocksDbLogs.logStore(system),
            Map.of()));
  }

  private static Payload payment() {
    byte[] bytes = TEXT.encode("spawned add");
    Body body = Body.of(new Command("", bytes, 0, bytes.length));
    return Payload.of(new ExactlyOnceEntry.Once(0, new Id(1, 1), 0, 3_600_000, body).encode());
  }

  private static Outcome pay(ActorSystem<?> system, ActorRef<RaftPartition.Command> replica) {
    return Outcome.decode(
        await()
            .atMost(PATIENCE)
            .until(
                () -> send(system, replica, payment()), ProposalResult.Committed.class::isInstance)
            .resultOrThrow());
  }

  private static ProposalResult<byte[]> send(
      ActorSystem<?> system, ActorRef<RaftPartition.Command> replica, Payload request) {
    CompletionStage<ExactlyOnceResult> answer =
        ask(system, replica, replyTo -> new ProposeExactlyOnce(1, List.of(request), replyTo));
    return done(answer).results().get(0);
  }

  private static void assertFails(CompletionStage<?> request) {
    assertFails(request, "java.lang.ArithmeticException");
  }

  private static void assertFails(CompletionStage<?> request, String exception) {
    assertThat((Object) done(request))
        .isInstanceOfSatisfying(
            Rejection.class,
            rejection -> {
              assertThat(rejection.cause()).isEqualTo(RejectCause.COMMAND_FAILED);
              assertThat(rejection.detail()).contains(exception).doesNotContain("private data");
            });
  }

  private static void finish(CompletionStage<PartitionChange> change) {
    assertThat(done(operator().partitions().whenDone(done(change))))
        .isInstanceOf(PartitionChange.Done.class);
  }

  private static void awaitCount(String key, int expected) {
    eventually(() -> assertThat(count(key)).isEqualTo(String.valueOf(expected)));
  }

  private static String count(String key) {
    return done(client().read(key, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  private static void eventually(ThrowingRunnable check) {
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).untilAsserted(check);
  }

  private static <T> T result(CompletionStage<ProposalResult<T>> request) {
    return done(request).resultOrThrow();
  }

  private static <T> T done(CompletionStage<T> stage) {
    return cluster.await(stage);
  }

  private static RequestId id(String text) {
    return RequestId.of(text, "");
  }

  private static NamedApplication<String, String, String> named(ActorSystem<?> system) {
    return NamedApplication.of("other", 1, TALLY.application(system));
  }

  private static RaftClient<String, String, String> client() {
    return cluster.client(node, application);
  }

  private static ActorSystem<Void> system() {
    return cluster.system(node);
  }

  private static RaftCluster operator() {
    return cluster.node(node).cluster();
  }

  private static WriteAlarms alarms() {
    return WriteAlarms.get(system());
  }
}
