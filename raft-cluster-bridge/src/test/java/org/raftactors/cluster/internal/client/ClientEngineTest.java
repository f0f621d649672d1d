package org.raftactors.cluster.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.once.ExactlyOnceEnd;
import org.raftactors.cluster.internal.client.once.ExactlyOnceScope;
import org.raftactors.cluster.internal.client.plain.Rounds;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PartitionTable;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.util.KeySpace;

/** The client against replicas that do what the test wants. */
@ParameterizedClass(name = "linger of {0} ms")
@ValueSource(ints = {0, 10})
class ClientEngineTest {

  private static final KeySpace KEYS = new KeySpace(1);

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final ReplicaId THREE = new ReplicaId(3);
  private static final Token TOKEN = new Token(new PartitionId(1), 1, 1, 1);
  private static final Duration LONG = Duration.ofSeconds(60);

  private final Map<ReplicaId, ActorRef<RaftPartition.Command>> replicas =
      new ConcurrentHashMap<>();
  private volatile ClusterMap map = map(0, partition(1, 0, -1, ONE, TWO));
  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicInteger batches = new AtomicInteger();

  /** The replicas that the client has looked up in order to send to them. */
  private final Queue<ReplicaId> addressed = new ConcurrentLinkedQueue<>();

  private final int lingerMillis;

  ClientEngineTest(int lingerMillis) {
    this.lingerMillis = lingerMillis;
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private static ClusterMap map(long version, MappedPartition... partitions) {
    PartitionTable table = PartitionTable.of(List.of(partitions));
    return PlainMaps.of(version, 1, List.of(), table, partitions.length);
  }

  private static MappedPartition partition(long id, long first, long last, ReplicaId... replicas) {
    return new MappedPartition(
        new PartitionId(id),
        Optional.of(new PositionRange(first, last)),
        Optional.empty(),
        1,
        new Genesis(List.of(replicas), List.of()),
        Stream.of(replicas)
            .map(each -> new MappedReplica(each, new NodeId("n" + each), ReplicaRole.VOTER))
            .toList(),
        replicas.length);
  }

  private void replica(ReplicaId id, Consumer<RaftPartition.Command> handler) {
    replicas.put(
        id,
        KIT.spawn(
            Behaviors.receive(RaftPartition.Command.class)
                .onAnyMessage(
                    message -> {
                      if (message instanceof ProposeBatch) { // A pause adds probes.
                        attempts.incrementAndGet();
                      }
                      handler.accept(message);
                      return Behaviors.same();
                    })
                .build()));
  }

  private ClientEngine client(int maxInFlight) {
    return client(maxInFlight, 100);
  }

  private ClientEngine client(int maxInFlight, int maxRequestBytes) {
    ClientSettings settings =
        new ClientSettings(
            Duration.ofSeconds(5),
            maxInFlight,
            1 << 20,
            Duration.ofMillis(100),
            Duration.ofMillis(1),
            Duration.ofMillis(20),
            Duration.ofSeconds(1),
            Duration.ofMillis(500),
            Duration.ofMillis(lingerMillis),
            true);
    Routes routes =
        new Routes() {
          @Override
          public ClusterMap map() {
            return map;
          }

          @Override
          public ReplicaId nearest(MappedPartition partition) {
            return partition.replicas().get(0).id();
          }

          @Override
          public boolean isHere(MappedPartition partition) {
            return true;
          }

          @Override
          public Optional<ActorRef<RaftPartition.Command>> replica(
              PartitionId partition, ReplicaId replica) {
            addressed.add(replica);
            return Optional.ofNullable(replicas.get(replica));
          }
        };
    return new ClientEngine(KIT.system(), settings, routes, maxRequestBytes);
  }

  private static void commit(RaftPartition.Command message) {
    if (!(message instanceof ProposeBatch batch)) {
      return; // On a slow machine, the client also probes the replica.
    }
    int half = batch.commands().size() / 2; // in parts, and the later one first
    batch.replyTo().tell(echo(batch, half, batch.commands().size()));
    if (half > 0) {
      batch.replyTo().tell(echo(batch, 0, half));
    }
  }

  @Test
  void failedDecoderAndCancelledStage_giveTheirRoomBack() {
    BlockingQueue<RaftPartition.Command> held = new LinkedBlockingQueue<>();
    replica(ONE, held::add);
    ClientEngine client = client(1);
    var broken = new IllegalStateException("unreadable");
    CompletionStage<Object> failing =
        client.propose(
            KEYS,
            0,
            bytes("x"),
            null,
            LONG,
            any -> {
              throw broken;
            });
    commit(await().atMost(LONG).until(held::poll, Objects::nonNull));
    Throwable failure = done(failing.handle((any, thrown) -> thrown));
    assertThat(failure).isInstanceOf(CompletionException.class).hasCause(broken);

    assertThat(client.propose(KEYS, 0, bytes("y"), LONG).toCompletableFuture().cancel(false))
        .isTrue();
    assertThat(client.refusalWhileFull(TOKEN.partition())).isPresent();
    commit(await().atMost(LONG).until(held::poll, Objects::nonNull));
    await().atMost(LONG).until(() -> client.refusalWhileFull(TOKEN.partition()).isEmpty());
  }

  private static boolean hasSeveral(RaftPartition.Command message) {
    return message instanceof ProposeBatch batch && batch.commands().size() > 1;
  }

  private static BatchResults echo(ProposeBatch batch, int from, int to) {
    List<ProposalResult<byte[]>> results =
        batch.commands().subList(from, to).stream()
            .<ProposalResult<byte[]>>map(
                command -> new ProposalResult.Committed<>(command.bytes(), TOKEN))
            .toList();
    return new BatchResults(batch.id(), from, results);
  }

  private static void reject(RaftPartition.Command message, Optional<ReplicaId> leader) {
    if (message instanceof ProposeBatch batch) {
      ProposalResult<byte[]> no =
          new ProposalResult.Rejected<>(RejectReason.NOT_LEADER, leader, Duration.ZERO);
      int size = batch.commands().size();
      batch.replyTo().tell(new BatchResults(batch.id(), 0, Collections.nCopies(size, no)));
    }
  }

  private static boolean awaitLatch(CountDownLatch latch) {
    try {
      return latch.await(60, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void proposalsBehindABusyRound_areAnswered_atTheirDeadlineOrAClose() {
    replica(ONE, message -> {});
    ClientEngine client = client(100);
    for (Duration deadline : List.of(Duration.ofMillis(50), Duration.ofHours(1))) {
      var answers =
          Stream.generate(() -> client.propose(KEYS, 0, new byte[1], deadline))
              .limit(3L * Rounds.BUSY)
              .toList();
      if (deadline.compareTo(LONG) > 0) {
        client.close();
      }
      assertThat(answers).allSatisfy(answer -> assertThat(answer).succeedsWithin(LONG));
    }
  }

  @Test
  void hint_leadsToTheLeader() {
    replica(ONE, message -> reject(message, Optional.of(TWO)));
    replica(TWO, ClientEngineTest::commit);
    ProposalResult<byte[]> result = done(client(10).propose(KEYS, 0, bytes("x"), LONG));
    assertThat(((ProposalResult.Committed<byte[]>) result).result()).isEqualTo(bytes("x"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void read_beginsAtTheLeaderThatAWriteHasFound_untilThatIsSilent(boolean hasId) {
    replica(ONE, ClientEngineTest::followTwo);
    replica(TWO, ClientEngineTest::commitOnly);
    ClientEngine client = client(10);
    assertThat(firstOfRead(client)).isEqualTo(ONE);

    if (hasId) {
      assertThat(done(writeWithId(client))).isInstanceOf(ExactlyOnceEnd.Answered.class);
    } else {
      assertThat(done(client.propose(KEYS, 0, bytes("x"), LONG)))
          .isInstanceOf(ProposalResult.Committed.class);
    }

    assertThat(firstOfRead(client)).isEqualTo(TWO);
    assertThat(firstOfRead(client)).as("the leader has left a read unanswered").isEqualTo(ONE);
  }

  private ReplicaId firstOfRead(ClientEngine client) {
    addressed.clear();
    var answer = client.read(map.partitions().at(0), bytes("q"), ReadLevel.LINEARIZABLE, LONG);
    assertThat(done(answer)).isInstanceOf(ReadResult.Answered.class);
    return addressed.remove();
  }

  private static CompletionStage<ExactlyOnceEnd> writeWithId(ClientEngine client) {

    var entry = new ExactlyOnceEntry.Once(0, new Id(1, 1), 0, 1, Body.of(Command.of(bytes("x"))));
    return client.submit(
        client.sender(false), ExactlyOnceScope.BY_KEY, keys -> entry, 1, LONG, end -> end);
  }

  @SuppressWarnings("unchecked") // the client asks for encoded results
  private static void followTwo(RaftPartition.Command message) {
    if (message instanceof Read read) {
      ((ActorRef<ReadResult<byte[]>>) read.replyTo())
          .tell(new ReadResult.Answered<>(bytes("seen"), TOKEN));
    } else if (message instanceof ProposeExactlyOnce batch) {
      ProposalResult<byte[]> no =
          new ProposalResult.Rejected<>(RejectReason.NOT_LEADER, Optional.of(TWO), Duration.ZERO);
      batch.replyTo().tell(new ExactlyOnceResult(batch.id(), 0, List.of(no)));
    } else {
      reject(message, Optional.of(TWO));
    }
  }

  /** Commits writes of both kinds, and answers no read. */
  private static void commitOnly(RaftPartition.Command message) {
    if (message instanceof ProposeExactlyOnce batch) {
      byte[] outcome = new Outcome(Outcome.Kind.RESULT, bytes("x"), 1, 1).encode();
      ProposalResult<byte[]> yes = new ProposalResult.Committed<>(outcome, TOKEN);
      batch.replyTo().tell(new ExactlyOnceResult(batch.id(), 0, List.of(yes)));
    } else {
      commit(message);
    }
  }

  @Test
  void proposalThatWaits_goesToTheNewPartitionOfItsKey() {
    replica(ONE, message -> reject(message, Optional.empty()));
    replica(THREE, ClientEngineTest::commit);
    ClientEngine client = client(10);
    CompletionStage<ProposalResult<byte[]>> lower = client.propose(KEYS, 7, bytes("l"), LONG);
    CompletionStage<ProposalResult<byte[]>> upper = client.propose(KEYS, -7, bytes("u"), LONG);
    await().atMost(LONG).until(() -> attempts.get() > 3);
    long middle = Long.MIN_VALUE;
    map = map(1, partition(1, 0, middle - 1, ONE, TWO), partition(2, middle, -1, THREE));
    assertThat(((ProposalResult.Committed<byte[]>) done(upper)).result()).isEqualTo(bytes("u"));
    assertThat(lower.toCompletableFuture()).isNotDone();
    replica(ONE, ClientEngineTest::commit);
    assertThat(((ProposalResult.Committed<byte[]>) done(lower)).result()).isEqualTo(bytes("l"));
  }

  @Test
  void proposal_isRejectedAtItsDeadline_withoutAnyReplica() {
    ProposalResult<byte[]> result =
        done(client(10).propose(KEYS, 0, bytes("x"), Duration.ofMillis(200)));
    assertThat(((ProposalResult.Rejected<byte[]>) result).reason())
        .isEqualTo(RejectReason.UNAVAILABLE);
  }

  @Test
  void proposal_isUnknownAtItsDeadlineAndSentOnce_withoutAnAnswer() {
    replica(ONE, message -> {});
    // A proposal is rejected if a pause lets its deadline pass before it is sent.
    ProposalResult<byte[]> result =
        Retry.repeat(
            () -> client(10).propose(KEYS, 0, bytes("x"), Duration.ofMillis(500)),
            ProposalResult.Rejected.class::isInstance);
    assertThat(result).isEqualTo(new ProposalResult.Unknown<byte[]>(UnknownReason.TIMED_OUT));
    await().atMost(LONG).until(() -> attempts.get() > 0);
    assertThat(attempts).hasValue(1);
  }

  @Test
  @Tag("long")
  void proposal_isRejectedWithTheLastReason_ifNobodyLeads() {
    replica(ONE, message -> reject(message, Optional.empty()));
    // A pause leaves time for fewer attempts, or lets the deadline pass during an attempt.
    ProposalResult<byte[]> result =
        Retry.repeat(
            () -> {
              attempts.set(0);
              return client(10).propose(KEYS, 0, bytes("x"), Duration.ofMillis(500));
            },
            outcome -> outcome instanceof ProposalResult.Unknown || attempts.get() <= 2);
    assertThat(((ProposalResult.Rejected<byte[]>) result).reason())
        .isEqualTo(RejectReason.NOT_LEADER);
    assertThat(attempts).hasValueGreaterThan(2);
  }

  @Test
  void surplusAndTooLargeProposals_areRejectedAtOnce() {
    replica(ONE, message -> {});
    ClientEngine client = client(1);
    ProposalResult<byte[]> large = done(client.propose(KEYS, 0, new byte[101], LONG));
    assertThat(((ProposalResult.Rejected<byte[]>) large).reason())
        .isEqualTo(RejectReason.TOO_LARGE);
    CompletionStage<ProposalResult<byte[]>> first = client.propose(KEYS, 0, bytes("x"), LONG);
    ProposalResult.Rejected<byte[]> second =
        (ProposalResult.Rejected<byte[]>) done(client.propose(KEYS, 0, bytes("y"), LONG));
    assertThat(second.reason()).isEqualTo(RejectReason.OVERLOADED);
    assertThat(second.retryAfter()).isPositive();
    // Reads have a share of their own, and the first one takes the reserve.
    var firstRead = client.read(map.partitions().at(0), bytes("x"), ReadLevel.LINEARIZABLE, LONG);
    assertThat(firstRead.toCompletableFuture()).isNotDone();
    ReadResult.Rejected<byte[]> read =
        (ReadResult.Rejected<byte[]>)
            done(client.read(map.partitions().at(0), bytes("y"), ReadLevel.LINEARIZABLE, LONG));
    assertThat(read.reason()).isEqualTo(RejectReason.OVERLOADED);
    client.close();
    assertThat(done(first)).isEqualTo(new ProposalResult.Unknown<byte[]>(UnknownReason.STOPPED));
    assertThat(done(client.propose(KEYS, 0, bytes("z"), LONG)))
        .isInstanceOf(ProposalResult.Rejected.class);
  }

  @Test
  @SuppressWarnings("unchecked") // the client asks for encoded results
  void read_isAnsweredByAnotherReplica_whenOneIsSilent() {
    replica(ONE, message -> {});
    replica(
        TWO,
        message ->
            ((ActorRef<ReadResult<byte[]>>) ((Read) message).replyTo())
                .tell(new ReadResult.Answered<>(bytes("seen"), TOKEN)));
    ReadResult<byte[]> result =
        done(client(10).read(map.partitions().at(0), bytes("q"), ReadLevel.LINEARIZABLE, LONG));
    assertThat(((ReadResult.Answered<byte[]>) result).result()).isEqualTo(bytes("seen"));
  }

  @Test
  void close_answersReadsThatWait() {
    replica(ONE, message -> {});
    ClientEngine client = client(10);
    CompletionStage<ReadResult<byte[]>> read =
        client.read(map.partitions().at(0), bytes("q"), ReadLevel.LINEARIZABLE, LONG);
    client.close();
    assertThat(done(read)).isInstanceOf(ReadResult.Rejected.class);
  }

  @Test
  void blockingCallback_doesNotHoldBackLaterAnswers() {
    CountDownLatch registered = new CountDownLatch(1);
    replica(
        ONE,
        message -> {
          awaitLatch(registered);
          commit(message);
        });
    ClientEngine client = client(10);
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    CompletableFuture<Boolean> released =
        client
            .propose(KEYS, 0, bytes("x"), LONG)
            .thenApply(
                result -> {
                  blocked.countDown();
                  return awaitLatch(release);
                })
            .toCompletableFuture();
    registered.countDown();
    assertThat(awaitLatch(blocked)).isTrue();
    assertThat(done(client.propose(KEYS, 0, bytes("y"), LONG)))
        .isInstanceOf(ProposalResult.Committed.class);
    release.countDown();
    assertThat(done(released)).isTrue();
  }

  /** Proposes the first one, and the others before that is handled. */
  private List<CompletionStage<ProposalResult<byte[]>>> proposeTogether(
      int count, Duration deadlineOfTheOthers, Consumer<RaftPartition.Command> handler) {
    CountDownLatch submitted = new CountDownLatch(1);
    replica(
        ONE,
        message -> {
          awaitLatch(submitted);
          if (hasSeveral(message)) {
            batches.incrementAndGet();
          }
          handler.accept(message);
        });
    ClientEngine client = client(1_000, 10_000);
    List<CompletionStage<ProposalResult<byte[]>>> answers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Duration deadline = i == 0 ? LONG : deadlineOfTheOthers;
      answers.add(client.propose(KEYS, 0, bytes("c" + i), deadline));
    }
    submitted.countDown();
    return answers;
  }

  @Test
  void followingProposals_leaveInOneMessageAndGetTheirOwnAnswers() {
    List<CompletionStage<ProposalResult<byte[]>>> answers =
        proposeTogether(500, LONG, ClientEngineTest::commit);
    for (int i = 0; i < 500; i++) {
      assertThat(((ProposalResult.Committed<byte[]>) done(answers.get(i))).result())
          .isEqualTo(bytes("c" + i));
    }
    // The last round may still linger when the first answer comes, and then leaves on its own.
    int late = lingerMillis > 0 ? 1 : 0;
    assertThat(batches)
        .as("one alone, and 5,000 bytes in each of the others")
        .hasValueBetween(4, 4 + late);
    assertThat(attempts).hasValueBetween(5, 5 + late);
  }

  @Test
  @Tag("long")
  void batchWithoutAnAnswer_isUnknownAtItsDeadline() {
    List<CompletionStage<ProposalResult<byte[]>>> answers =
        proposeTogether(
            3,
            Duration.ofSeconds(3),
            message -> {
              if (!hasSeveral(message)) {
                commit(message);
              }
            });
    assertThat(done(answers.get(0))).isInstanceOf(ProposalResult.Committed.class);
    ProposalResult<byte[]> unknown = new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT);
    assertThat(done(answers.get(1))).isEqualTo(unknown);
    assertThat(done(answers.get(2))).isEqualTo(unknown);
    assertThat(batches).hasValue(1);
  }

  @Test
  void concurrentCallers_getTheirOwnAnswers() {
    replica(ONE, ClientEngineTest::commit);
    ClientEngine client = client(100_000, 10_000);
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int t = 0; t < 4; t++) {
      int thread = t;
      threads.add(
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 2_000; i++) {
                  byte[] command = bytes(thread + "/" + i);
                  ProposalResult<byte[]> result = done(client.propose(KEYS, 0, command, LONG));
                  assertThat(((ProposalResult.Committed<byte[]>) result).result())
                      .isEqualTo(command);
                }
              }));
    }
    threads.forEach(Await::done);
  }
}
