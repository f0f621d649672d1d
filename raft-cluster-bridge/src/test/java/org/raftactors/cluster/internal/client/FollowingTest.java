package org.raftactors.cluster.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.InternalRecipientRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.WrongGeneration;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.once.ExactlyOnceEnd;
import org.raftactors.cluster.internal.client.once.ExactlyOnceScope;
import org.raftactors.cluster.internal.client.once.ExactlyOnceSender;
import org.raftactors.cluster.internal.client.routing.Rejections;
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
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.util.KeySpace;

/** A client whose map changes, against scripted replicas. No pause of it ends by itself. */
class FollowingTest implements Routes {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final KeySpace KEYS = new KeySpace(1);
  private static final ReplicaId ONE = new ReplicaId(1);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration EVER = Duration.ofDays(100);
  private static final Token TOKEN = new Token(new PartitionId(1), 1, 1, 1);
  private static final long UPPER = -7;
  private static final MappedPartition WHOLE = range(1, 1, 0, -1);
  private static final MappedPartition PARENT = range(1, 2, 0, Long.MAX_VALUE);
  private static final MappedPartition CHILD = range(2, 2, Long.MIN_VALUE, -1);

  private final TestProbe<RaftPartition.Command> first = KIT.createTestProbe();
  private final TestProbe<RaftPartition.Command> second = KIT.createTestProbe();
  private volatile ClusterMap map =
      PlainMaps.of(0, 1, List.of(), PartitionTable.of(List.of(WHOLE)), 1);
  private ClientEngine client = client(EVER);
  private volatile boolean isFirstRemote;

  @AfterEach
  void close() {
    client.close();
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  @Test
  void proposals_keepTheirOrder_overASplitAndAMerge() {
    propose(1);
    ProposeBatch sent = next(first, ProposeBatch.class);
    assertThat(sent.generation()).isEqualTo(1);
    propose(2);
    publish(PARENT, CHILD);
    propose(3);
    answer(sent, Rejections.RESHAPING);

    sent = next(second, ProposeBatch.class);
    assertThat(numbers(sent)).containsExactly(1);
    assertThat(sent.generation()).isEqualTo(2);
    answer(sent, committed(new byte[0]));
    ProposeBatch rest = next(second, ProposeBatch.class);
    publish(range(1, 4, 0, -1));
    propose(4);
    tell(rest.replyTo(), new WrongGeneration(CHILD.id(), rest.id(), 2, 3, true));

    sent = next(first, ProposeBatch.class);
    assertThat(numbers(sent)).containsExactly(2);
    answer(sent, committed(new byte[0]));
    rest = next(first, ProposeBatch.class);
    assertThat(numbers(rest)).containsExactly(3, 4);
    assertThat(rest.generation()).isEqualTo(4);
  }

  @Test
  void silentOwner_holdsNoLaterProposalBackForLong() {
    client = client(Duration.ofMillis(10));
    var early = propose(1);
    ProposeBatch unanswered = next(first, ProposeBatch.class);
    publish(PARENT, CHILD);
    propose(2);

    assertThat(numbers(next(second, ProposeBatch.class))).containsExactly(2);
    answer(unanswered, committed(new byte[0]));
    assertThat(early).succeedsWithin(LONG).isInstanceOf(ProposalResult.Committed.class);
  }

  @Test
  void read_goesToTheNewOwnerWithItsToken() {
    ReadLevel level = ReadLevel.atLeast(TOKEN);
    var read = client.read(KEYS, UPPER, new byte[1], level, EVER.multipliedBy(2));
    next(first, Read.class); // never answered
    publish(PARENT, CHILD);

    Read again = next(second, Read.class);
    assertThat(again.generation()).isEqualTo(2);
    assertThat(again.level()).isEqualTo(level);
    tell(again.replyTo(), new WrongGeneration(CHILD.id(), 0, 2, 3, true));
    publish(range(1, 4, 0, -1));
    tell(next(first, Read.class).replyTo(), new ReadResult.Answered<>(new byte[0], TOKEN));
    assertThat(read).succeedsWithin(LONG).isInstanceOf(ReadResult.Answered.class);
  }

  @Test
  void readThatWaitsForItsLink_isNotSentToTheFormerOwner() {
    Duration day = Duration.ofDays(1);
    isFirstRemote = true;
    client =
        new ClientEngine(
            KIT.system(),
            new ClientSettings(day, 1_000, 1 << 20, day, day, day, day, day, Duration.ZERO, false),
            this,
            10_000);
    int firstBudget = 64;
    int reads = firstBudget + 10;
    for (int i = 0; i < reads; i++) {
      var unused = client.read(KEYS, UPPER, new byte[1], ReadLevel.LINEARIZABLE, day);
    }
    List<Read> sent = Stream.generate(() -> next(first, Read.class)).limit(firstBudget).toList();

    publish(PARENT, CHILD);
    for (int i = 0; i < reads; i++) {
      next(second, Read.class);
    }
    var unused = client.read(KEYS, 7, new byte[2], ReadLevel.LINEARIZABLE, day);
    sent.forEach(each -> tell(each.replyTo(), new WrongGeneration(WHOLE.id(), 0, 1, 2, false)));

    assertThat(next(first, Read.class).query().length()).isEqualTo(2);
  }

  @Test
  void requestsForARemovedPartition_reachNoOther() {
    MappedPartition named = partition(2, 1, Optional.empty(), Optional.of("jobs"));
    ExactlyOnceScope scope = new ExactlyOnceScope(named.id(), List.of());
    publish(WHOLE, named);
    var proposal = client.propose(named.id(), new byte[1], EVER);
    ProposeBatch sent = next(second, ProposeBatch.class);
    tell(sent.replyTo(), new WrongGeneration(named.id(), sent.id(), 1, 2, true));
    var read = client.read(named, new byte[1], ReadLevel.LINEARIZABLE, EVER);
    var inDoubt = sentInASession(scope, second);

    publish(WHOLE);

    assertThat(causeOf(proposal)).isEqualTo(RejectCause.PARTITION_REMOVED);
    assertThat(causeOf(read)).isEqualTo(RejectCause.PARTITION_REMOVED);
    assertThat(inDoubt)
        .succeedsWithin(LONG)
        .isEqualTo(
            new ExactlyOnceEnd.Unanswered(new ProposalResult.Unknown<>(UnknownReason.STOPPED)));
    assertThat(causeOf(client.propose(named.id(), new byte[1], EVER)))
        .isEqualTo(RejectCause.PARTITION_REMOVED);
  }

  private static RejectCause causeOf(CompletionStage<?> outcome) {
    assertThat(outcome).succeedsWithin(LONG).isInstanceOf(Rejection.class);
    return ((Rejection) outcome.toCompletableFuture().join()).cause();
  }

  @Test
  void readByPartitionId_isRejected_whenTheRangeChanges() {
    var read = client.read(WHOLE, new byte[1], ReadLevel.LINEARIZABLE, EVER);
    next(first, Read.class);
    publish(range(1, 3, 0, -1)); // a merge that was called off
    assertThat(next(first, Read.class).generation()).isEqualTo(3);

    publish(range(1, 4, 0, Long.MAX_VALUE), range(2, 4, Long.MIN_VALUE, -1));

    assertThat(causeOf(read)).isEqualTo(RejectCause.RANGE_CHANGED);
    assertThat(causeOf(client.read(WHOLE, new byte[1], ReadLevel.LINEARIZABLE, EVER)))
        .isEqualTo(RejectCause.RANGE_CHANGED);
  }

  @Test
  void requestsWithoutAGeneration_waitForTheNewMap() {
    Rejection forGood =
        ProposalResult.Rejected.of(RejectCause.GENERATION_REQUIRED, Duration.ofDays(1));
    var proposal = propose(1);
    ProposeBatch unfenced = next(first, ProposeBatch.class);
    publish(PARENT, CHILD);
    answer(unfenced, forGood.asProposalResult());

    answer(next(second, ProposeBatch.class), committed(new byte[0]));
    assertThat(proposal).succeedsWithin(LONG).isInstanceOf(ProposalResult.Committed.class);
  }

  @Test
  void partedBatchWithAnId_isDeniedOnlyByTheTable() {
    publish(PARENT, CHILD);
    ExactlyOnceSender sender = client.sender(false);

    var unknownToTheTable = partedBatch(sender);
    answer(next(second, ProposeExactlyOnce.class), Outcome.of(Outcome.Kind.ABSENT));
    assertThat(unknownToTheTable)
        .succeedsWithin(LONG)
        .isEqualTo(new ExactlyOnceEnd.Apart(CHILD.id(), PARENT.id()));

    var notLookedUp = partedBatch(sender);
    ProposalResult<byte[]> noSpace = Rejections.of(RejectCause.NO_SPACE);
    ProposeExactlyOnce question = next(second, ProposeExactlyOnce.class);
    question.replyTo().tell(new ExactlyOnceResult(question.id(), 0, List.of(noSpace)));
    assertThat(notLookedUp).succeedsWithin(LONG).isEqualTo(new ExactlyOnceEnd.Unanswered(noSpace));
  }

  @Test
  void partedBatchWithAnId_isNotDenied_atItsDeadlineOrAStop() {
    publish(PARENT, CHILD);
    ExactlyOnceSender sender = client.sender(false);
    var unused = partedBatch(sender);
    next(second, ProposeExactlyOnce.class); // never answered, so the next ones are never sent

    var late = partedBatch(sender, Duration.ofMillis(1));
    assertThat(late)
        .succeedsWithin(LONG)
        .isEqualTo(new ExactlyOnceEnd.Unanswered(Rejections.NO_ANSWER));
    var stopped = partedBatch(sender);
    client.close();
    assertThat(stopped)
        .succeedsWithin(LONG)
        .isEqualTo(new ExactlyOnceEnd.Unanswered(Rejections.NODE_STOPPED));
  }

  private CompletionStage<ExactlyOnceEnd> partedBatch(ExactlyOnceSender sender) {
    return partedBatch(sender, EVER);
  }

  private CompletionStage<ExactlyOnceEnd> partedBatch(ExactlyOnceSender sender, Duration within) {
    ExactlyOnceEntry entry =
        new ExactlyOnceEntry.Once(UPPER, new Id(1, 1), 0, 1000, Body.of(Command.of(new byte[1])));
    return client.submit(
        sender,
        new ExactlyOnceScope(null, List.of(lowerKey())),
        keys -> entry,
        1,
        within,
        end -> end);
  }

  private static String lowerKey() {
    return IntStream.range(0, 99)
        .mapToObj(i -> "k" + i)
        .filter(key -> KEYS.position(key) >= 0)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void partedBatch_failsOnlyIfItHasNoRecord() {
    var batch = sentInASession(new ExactlyOnceScope(null, List.of(lowerKey())), first);
    publish(PARENT, CHILD);

    ProposeExactlyOnce question = next(second, ProposeExactlyOnce.class);
    assertThat(ExactlyOnceEntry.decode(question.requests().get(0)))
        .isEqualTo(new ExactlyOnceEntry.Numbered(UPPER, new LaneId(1, 0), 1, 0, 0, Body.NONE));
    assertThat(question.generation()).isEqualTo(2);
    assertThat(batch).isNotDone();
    answer(question, Outcome.of(Outcome.Kind.NEVER));
    assertThat(batch)
        .succeedsWithin(LONG)
        .isEqualTo(new ExactlyOnceEnd.Apart(CHILD.id(), PARENT.id()));
  }

  private CompletionStage<ExactlyOnceEnd> sentInASession(
      ExactlyOnceScope scope, TestProbe<RaftPartition.Command> replica) {
    ExactlyOnceEntry entry = new ExactlyOnceEntry.Plain(UPPER, Body.of(Command.of(new byte[1])));
    var end = client.submit(client.sender(true), scope, keys -> entry, 1, EVER, it -> it);
    answer(next(replica, ProposeExactlyOnce.class), Outcome.of(Outcome.Kind.OPENED));
    next(replica, ProposeExactlyOnce.class);
    return end;
  }

  private static void answer(ProposeExactlyOnce request, Outcome outcome) {
    request
        .replyTo()
        .tell(new ExactlyOnceResult(request.id(), 0, List.of(committed(outcome.encode()))));
  }

  private static void answer(ProposeBatch request, ProposalResult<byte[]> result) {
    request.replyTo().tell(new BatchResults(request.id(), 0, List.of(result)));
  }

  private static List<Integer> numbers(ProposeBatch request) {
    return request.commands().stream().map(each -> (int) each.bytes()[0]).toList();
  }

  private static ProposalResult<byte[]> committed(byte[] result) {
    return new ProposalResult.Committed<>(result, TOKEN);
  }

  private static void tell(ActorRef<?> asker, Object answer) {
    asker.<Object>unsafeUpcast().tell(answer);
  }

  private static <M> M next(TestProbe<RaftPartition.Command> replica, Class<M> type) {
    Instant end = Instant.now().plus(LONG);
    return Stream.generate(() -> replica.receiveMessage(Duration.between(Instant.now(), end)))
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow();
  }

  private CompletionStage<ProposalResult<byte[]>> propose(int number) {
    return client.propose(KEYS, UPPER, new byte[] {(byte) number}, EVER);
  }

  private ClientEngine client(Duration suspectAfter) {
    return new ClientEngine(
        KIT.system(),
        new ClientSettings(
            EVER, 100, 1 << 20, EVER, EVER, EVER, suspectAfter, EVER, Duration.ZERO, false),
        this,
        10_000);
  }

  private void publish(MappedPartition... partitions) {
    map = PlainMaps.of(map.version() + 1, 1, List.of(), PartitionTable.of(List.of(partitions)), 2);
    client.mapChanged();
  }

  private static MappedPartition range(long id, long generation, long from, long to) {
    return partition(id, generation, Optional.of(new PositionRange(from, to)), Optional.empty());
  }

  private static MappedPartition partition(
      long id, long generation, Optional<PositionRange> range, Optional<String> name) {
    return new MappedPartition(
        new PartitionId(id),
        range,
        name,
        generation,
        new Genesis(List.of(ONE), List.of()),
        List.of(new MappedReplica(ONE, new NodeId("n1"), ReplicaRole.VOTER)),
        1);
  }

  @Override
  public ClusterMap map() {
    return map;
  }

  @Override
  public ReplicaId nearest(MappedPartition partition) {
    return ONE;
  }

  @Override
  public boolean isHere(MappedPartition partition) {
    return true;
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    ActorRef<RaftPartition.Command> actor = (partition.value() == 1 ? first : second).ref();
    return Optional.of(isFirstRemote && partition.value() == 1 ? remote(actor) : actor);
  }

  /** Returns a reference to a local actor whose path names another node. */
  @SuppressWarnings("unchecked") // The proxy has the types of its target.
  private static <M> ActorRef<M> remote(ActorRef<M> actor) {
    ActorPath path = ActorPaths.fromString("pekko://other@127.0.0.1:1/user/replica");
    return (ActorRef<M>)
        Proxy.newProxyInstance(
            ActorRef.class.getClassLoader(),
            new Class<?>[] {ActorRef.class, InternalRecipientRef.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "path" -> path;
                  case "equals" ->
                      arguments[0] instanceof ActorRef<?> ref && path.equals(ref.path());
                  default -> method.invoke(actor, arguments);
                });
  }
}
