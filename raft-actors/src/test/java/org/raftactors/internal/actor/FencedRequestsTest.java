package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.Committed;
import org.raftactors.KeyRange;
import org.raftactors.LogEvent;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.RaftStreams;
import org.raftactors.RangeChange;
import org.raftactors.RangeChangedException;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.StateMachine;
import org.raftactors.Token;
import org.raftactors.WrongGeneration;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.requests.Reshape;
import org.raftactors.internal.support.requests.ReshapeResult;

/** Requests and readers of a real replica whose key range changes. */
class FencedRequestsTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final PartitionId P1 = new PartitionId(1);
  private static final ReplicaId R1 = new ReplicaId(1);
  private static final Span MOVED = new Span(1, 10, -1);
  private static final Attachment SPLIT =
      new Attachment.Split(1, 2, new Span(1, 0, 9), MOVED, List.of(R1), List.of());
  private static final Attachment SEAL = new Attachment.Seal(2, 3);
  private static final Payload COMMAND = Payload.of("a".getBytes(StandardCharsets.UTF_8));
  private static final Id ID = new Id(1, 1);
  private static final long HOUR = ExactlyOnceClient.HOUR;

  private volatile @Nullable Gate splits;

  /** Keeps all that it has: only the fence is of interest here. */
  private final class Divisible extends Ledger {
    @Override
    public boolean isDivisible() {
      return true;
    }

    @Override
    public Ledger split(KeyRange moving) {
      Gate.pass(splits);
      return new Divisible();
    }

    @Override
    public void merge(StateMachine<String, String, String> other) {}
  }

  private interface Request extends Function<ActorRef<Object>, RaftPartition.Command> {}

  private final TestPartition partition =
      new TestPartition(kit, 1, "raft-actors.partition.lease-reads = on", () -> new Divisible());

  @BeforeEach
  void start() {
    partition.start(R1);
    partition.awaitLeader();
  }

  @AfterEach
  void stop() {
    partition.stopAll();
  }

  private TestProbe<Object> send(Request request) {
    TestProbe<Object> probe = kit.createTestProbe();
    partition.ref(R1).tell(request.apply(probe.ref()));
    return probe;
  }

  private static Object answer(TestProbe<Object> probe) {
    Object answer = probe.receiveMessage(TestPartition.CEILING);
    if (answer instanceof BatchResults batch) {
      return batch.results().get(0);
    }
    return answer instanceof ExactlyOnceResult hosted ? hosted.results().get(0) : answer;
  }

  /** Repeats a request while it is rejected, as a stalled thread may cause that at any time. */
  private Object ask(Request request) {
    return Awaitility.await()
        .atMost(TestPartition.CEILING)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> answer(send(request)), answer -> !isRejected(answer));
  }

  private static boolean isRejected(Object answer) {
    return answer instanceof ProposalResult.Rejected || answer instanceof ReadResult.Rejected;
  }

  private static boolean isRejectedForGood(Object answer) {
    assertThat(answer).isInstanceOf(Rejection.class);
    Rejection rejection = (Rejection) answer;
    return rejection.cause().equals(RejectCause.GENERATION_REQUIRED)
        && rejection.retryAfter().toHours() >= 1;
  }

  private static Request change(long expected, @Nullable Attachment attachment) {
    return to -> new Reshape(expected, expected + 1, Optional.ofNullable(attachment), to.narrow());
  }

  private void reshape(long expected, @Nullable Attachment attachment) {
    ReshapeResult decided = new ReshapeResult.Decided(expected + 1, SEAL.equals(attachment));
    TestPartition.await(() -> ask(change(expected, attachment)).equals(decided));
  }

  private static Request plain(long generation) {
    return to -> new Propose(COMMAND, false, to).fenced(generation, to);
  }

  private static Request hosted(ExactlyOnceEntry entry, long generation) {
    return to ->
        new ProposeExactlyOnce(0, List.of(Payload.of(entry.encode())), to.narrow())
            .fenced(generation, to);
  }

  private static List<Request> allKinds(long generation, Token own) {
    List<Request> all = new ArrayList<>();
    all.add(plain(generation));
    all.add(to -> new ProposeBatch(0, List.of(COMMAND), to.narrow()).fenced(generation, to));
    all.add(hosted(new ExactlyOnceEntry.Plain(5, ExactlyOnceClient.body("a")), generation));
    for (ReadLevel level :
        List.of(
            ReadLevel.LINEARIZABLE,
            ReadLevel.LEASE,
            ReadLevel.stale(Duration.ofHours(1)),
            ReadLevel.atLeast(own),
            ReadLevel.atLeast(new Token(new PartitionId(7), 1, 99, 99)))) {
      all.add(to -> new Read(COMMAND, level, false, to).fenced(generation, to));
    }
    return all;
  }

  private Token served(Request request) {
    Object answer = ask(request);
    return answer instanceof ReadResult.Answered<?> read
        ? read.token()
        : ((ProposalResult.Committed<?>) answer).token();
  }

  @Test
  @DisplayName("109: every kind of request is served in its own generation only")
  void requests_areServedInTheirGenerationOnly() {
    Token before = served(plain(1));
    reshape(1, SPLIT);

    for (long other : new long[] {1, 3}) {
      assertThat(allKinds(other, before))
          .map(this::ask)
          .containsOnly(new WrongGeneration(P1, 0, other, 2, false));
    }
    for (Request unfenced : allKinds(0, before)) {
      TestPartition.await(() -> isRejectedForGood(answer(send(unfenced))));
    }
    assertThat(partition.ledger(R1).applied()).hasSize(1);
    assertThat(((WrongGeneration) ask(plain(1))).isBehind()).isFalse();
    assertThat(((WrongGeneration) ask(plain(3))).isBehind()).isTrue();
    assertThat(allKinds(2, before)).map(request -> served(request).generation()).containsOnly(2L);
    assertThat(ask(to -> new ProposeBatch(7, List.of(COMMAND, COMMAND), to.narrow(), 1)))
        .isEqualTo(new WrongGeneration(P1, 7, 1, 2, false));
  }

  @Test
  void sealedPartition_servesNobody_afterARestart() {
    Token before = served(plain(1));
    reshape(1, SEAL);
    TestPartition.await(() -> partition.describe(R1).snapshotGeneration() == 2);
    partition.stop(R1);
    // Without leases, which forbid the shortened first election of a test.
    partition.reconfigure("");
    start();

    assertThat(partition.describe(R1).generation()).isEqualTo(2);
    assertThat(partition.describe(R1).sealed()).isTrue();
    assertThat(allKinds(2, before))
        .map(this::ask)
        .containsOnly(new WrongGeneration(P1, 0, 2, 2, true));
    reshape(2, null);
    assertThat(allKinds(3, before)).map(request -> served(request).generation()).containsOnly(3L);
  }

  @Test
  void fence_isNotNamed_beforeItIsCommitted() {
    long end = served(plain(1)).index();
    partition.store(R1).hold();
    TestPartition.await(
        () ->
            ask(change(1, SPLIT)) instanceof ReshapeResult.InProgress
                && partition.describe(R1).lastIndex() > end);

    assertThat(answer(send(plain(1)))).isInstanceOf(ProposalResult.Rejected.class);
    assertThat(partition.describe(R1).generation()).isEqualTo(1);
    partition.store(R1).release();
  }

  @Test
  void commitOfATicket_isRefused_whenASplitOvertakesIt() {
    served(hosted(new ExactlyOnceEntry.Prepare(7, ID, HOUR, HOUR, ExactlyOnceClient.body("t")), 1));
    Gate gate = new Gate();
    splits = gate;
    reshape(1, SPLIT);
    gate.awaitEntered();
    TestProbe<Object> commit = send(hosted(new ExactlyOnceEntry.Decide(7, ID, true, Body.NONE), 2));
    reshape(
        2,
        new Attachment.Split(2, 3, new Span(1, 0, 4), new Span(1, 5, 9), List.of(R1), List.of()));
    gate.open();

    assertThat(answer(commit)).isInstanceOf(ProposalResult.Rejected.class);
  }

  @Test
  void timersAndTickets_work_afterASplit() {
    served(
        hosted(
            new ExactlyOnceEntry.Prepare(5, ID, HOUR, HOUR, ExactlyOnceClient.body("ticket")), 1));
    reshape(1, SPLIT);
    served(hosted(new ExactlyOnceEntry.Decide(5, ID, true, Body.NONE), 2));
    served(
        hosted(
            new ExactlyOnceEntry.SetTimer(6, ID, ID, HOUR, 0, 1, ExactlyOnceClient.body("timer")),
            2));

    TestPartition.await(() -> partition.ledger(R1).applied().size() == 2);
    assertThat(partition.ledger(R1).applied()).containsExactly("ticket", "timer");
  }

  /** Writes a command, a seal that is given up, a command, a split, and a command. */
  private List<Token> history() {
    Token first = served(plain(1));
    reshape(1, SEAL);
    reshape(2, null);
    Token second = served(plain(3));
    reshape(3, SPLIT);
    return List.of(first, second, served(plain(4)));
  }

  @Test
  void streams_failAtASplitOrTellIt() {
    List<Token> written = history();
    RaftStreams<String> streams =
        RaftStreams.of(PlainCodecs.TEXT, id -> List.of(partition.ref(R1)));

    List<Token> seen = new ArrayList<>();
    assertThatThrownBy(
            () ->
                Await.done(
                    streams
                        .fromStart(P1)
                        .take(3)
                        .runForeach(each -> seen.add(each.token()), kit.system())))
        .rootCause()
        .isInstanceOf(RangeChangedException.class)
        .hasMessageStartingWith("p1 has given keys to p2");
    assertThat(seen).isEqualTo(written.subList(0, 2));

    List<LogEvent<String>> events =
        Await.done(streams.eventsFromStart(P1).take(5).runWith(Sink.seq(), kit.system()));
    assertThat(events)
        .filteredOn(Committed.class::isInstance)
        .map(LogEvent::token)
        .isEqualTo(written);
    RangeChange split = ((LogEvent.RangeChanged<String>) events.get(3)).change();
    assertThat(split.keys()).hasValue(KeyRange.of(MOVED));
    assertThat(split.childStart()).hasValue(new Token(new PartitionId(2), 4, 1, 1));
    assertThat(Await.done(streams.after(split.token()).runWith(Sink.head(), kit.system())))
        .isEqualTo(events.get(4));
  }
}
