package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.recipes.Notes.keysOf;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.ReplicaContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.cluster.testkit.TestClusterBuilder;
import org.raftactors.cluster.work.Outbox;
import org.raftactors.cluster.work.OutboxPacket;
import org.raftactors.cluster.work.OutboxRelay;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.store.UnrecordedRows;

/** Promises about messages between keys, where the messages meet other features of a node. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("release")
@Tag("nodes")
class KeyMessagePromisesTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final String A = keysOf(1, 2).get(0);
  private static final String B = keysOf(2, 2).get(0);

  private TestCluster cluster;
  private RaftClient<String, String, String> client;
  private int requests;

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void start(TestClusterBuilder builder) {
    cluster = builder.nodes(1).settings("raft-actors.node.partitions = 2").start();
    client = cluster.client(cluster.nodes().get(0), Notes.application(system()));
  }

  private ActorSystem<?> system() {
    return cluster.system(cluster.nodes().get(0));
  }

  private RaftCluster operator() {
    return cluster.node(cluster.nodes().get(0)).cluster();
  }

  private String run(String command) {
    return cluster
        .await(client.proposeOnce(command, RequestId.of("" + ++requests, "")))
        .resultOrThrow();
  }

  private String notes(String key) {
    return cluster.await(client.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  private static void eventually(ThrowingRunnable check) {
    await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(check);
  }

  private List<StalledPair> stalledPairs() {
    return cluster.await(operator().stalledPairs());
  }

  private void stallFromAToB() {
    run(A + " send " + B + " touch " + A);
    eventually(() -> assertThat(stalledPairs()).hasSize(1));
  }

  private void fillBacklogFromAToB() {
    stallFromAToB();
    for (int i = 0; i < 2; i++) {
      run(A + " send " + B + " note " + "p".repeat(60_000));
    }
  }

  @Test
  void stalledPair_letsOtherPairsGoOn_whenItsMessagesPileUp() {
    start(TestCluster.builderPerSystem(Notes::application));
    fillBacklogFromAToB();
    KeySpace keys = new KeySpace(2);
    String neighbour =
        IntStream.range(0, 10_000)
            .mapToObj(i -> "other" + i)
            .filter(key -> keys.position(key) >>> 58 == keys.position(B) >>> 58)
            .findFirst()
            .orElseThrow();

    assertThat(
            cluster.await(client.propose(keysOf(1, 2).get(1) + " send " + neighbour + " note 1")))
        .isInstanceOf(ProposalResult.Committed.class);
  }

  @Test
  void session_goesOnAfterEachDeclinedCommand_whenAllAreInFlight() {
    // With the usual deadline, a client on a busy machine would shed the last commands.
    start(
        TestCluster.builderPerSystem(Notes::application)
            .settings("raft-actors.node.client.exactly-once.deadline = 1h"));
    fillBacklogFromAToB();
    var session = client.renewingSession();

    var stages =
        IntStream.range(0, 400)
            .mapToObj(i -> session.propose(A + (i % 2 == 0 ? " send " + B : "") + " note " + i))
            .toList();

    for (int i = 0; i < stages.size(); i++) {
      assertThat(cluster.await(stages.get(i)))
          .as("command %d", i)
          .isInstanceOf(i % 2 == 0 ? Rejection.class : ProposalResult.Committed.class);
    }
    assertThat(notes(A).split(" ", -1)).hasSize(201);
    assertThat(((Rejection) cluster.await(stages.get(0))).cause())
        .isEqualTo(RejectCause.MESSAGE_BACKLOG_FULL);
    var last = (ProposalResult.Committed<String>) cluster.await(stages.get(399));
    assertThat(last.token().index()).as("log entries").isLessThan(4_000);
  }

  @Test
  void streamOfTheSender_hasNoElementWithoutCommands() {
    start(TestCluster.builderPerSystem(Notes::application));
    run(A + " send " + B + " note 1");
    eventually(() -> assertThat(notes(B)).isEqualTo(A + ":1 "));
    eventually(() -> assertThat(Posts.get(system()).backlog().messages()).isZero());
    String last = A + " note last";
    run(last);

    List<List<String>> elements =
        cluster.await(
            cluster
                .node(cluster.nodes().get(0))
                .streams(Notes.application(system()))
                .fromStart(P1)
                .map(Committed::commands)
                .takeWhile(commands -> !commands.contains(last), true)
                .runWith(Sink.seq(), system()));

    assertThat(elements).containsExactly(List.of(A + " send " + B + " note 1"), List.of(last));
  }

  @Test
  void partitions_sleep_whenMessagesAreDeliveredOrStalled() {
    start(
        TestCluster.builderPerSystem(Notes::application).settings("raft-actors.sleep.after = 1s"));
    run(B + " send " + A + " note 1");
    stallFromAToB();
    eventually(() -> assertThat(notes(A)).isEqualTo(B + ":1 "));

    eventually(
        () ->
            assertThat(Monitor.get(system()).replicas())
                .filteredOn(each -> each.status().partition().value() > 0)
                .hasSize(2)
                .allMatch(each -> each.status().asleep()));
  }

  @Test
  void audit_works_whenEntriesAreSmall() {
    start(
        TestCluster.builderPerSystem(Notes::application)
            .settings("raft-actors.partition.max-entry-bytes = 16 KiB"));
    List<String> targets = IntStream.range(0, 900).mapToObj(i -> "account-" + i).toList();
    for (int i = 0; i < targets.size(); i += 100) {
      List<String> commands =
          targets.subList(i, i + 100).stream().map(to -> A + " send " + to + " note 1").toList();
      cluster.await(client.proposeAll(A, commands, RequestId.of("all" + i, ""))).resultOrThrow();
    }
    eventually(() -> assertThat(notes("account-899")).isEqualTo(A + ":1 "));

    assertThat(cluster.await(operator().auditPairs())).isEmpty();
  }

  @Test
  void timer_maySendAtFullBacklog_whenSomeWrapperDelegatesItsContext() {
    start(
        TestCluster.builderPerSystem(
            system ->
                RaftApplication.of(
                    Notes.CODECS, new Wrapping(UnrecordedRows.factory(system, new Notes())))));
    fillBacklogFromAToB();

    String timed = A + " send " + B + " note timed";
    cluster.await(client.setTimer(A, "first", Instant.EPOCH, timed)).resultOrThrow();
    cluster
        .await(client.setTimer(A, "second", Instant.ofEpochSecond(1), A + " note fired"))
        .resultOrThrow();
    eventually(() -> assertThat(notes(A)).contains("fired"));

    assertThat(run(A + " put x y")).isEqualTo("sent 4");
  }

  /** Delegates every method of the state machine, and every method of each command's context. */
  private record Wrapping(StateMachineFactory<String, String, String> factory)
      implements StateMachineFactory<String, String, String> {
    @Override
    public StateMachine<String, String, String> create(PartitionId partition) {
      return factory.create(partition);
    }

    @Override
    @SuppressWarnings("unchecked")
    public StateMachine<String, String, String> create(ReplicaContext replica) {
      return delegating(StateMachine.class, factory.create(replica));
    }

    private static <T> T delegating(Class<T> type, Object real) {
      InvocationHandler handler = (proxy, method, arguments) -> call(real, method, arguments);
      return type.cast(
          Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object call(Object real, Method method, Object[] arguments) throws Throwable {
      if (method.getName().equals("apply")) {
        arguments[0] = delegating(ApplyContext.class, arguments[0]);
      }
      try {
        return method.invoke(real, arguments);
      } catch (InvocationTargetException e) {
        throw Objects.requireNonNull(e.getCause());
      }
    }
  }

  /** A packet is the number of its outbox and its bytes. "spoil N" makes a pair of N misfit. */
  private static final class TwoOutboxes implements StateMachine<String, String, String> {
    private final List<Outbox<String, String>> outboxes = List.of(outbox(), outbox());

    private static Outbox<String, String> outbox() {
      return Outbox.of(PlainCodecs.TEXT, PlainCodecs.TEXT, (at, m) -> "", (at, m, result) -> {});
    }

    static OutboxRelay<String, String, String> relay(int outbox) {
      return OutboxRelay.of(p -> text(outbox, p), p -> text(outbox, p), TwoOutboxes::packet);
    }

    private static String text(int outbox, OutboxPacket packet) {
      return outbox + HexFormat.of().formatHex(packet.bytes());
    }

    private static OutboxPacket packet(String text) {
      return new OutboxPacket(HexFormat.of().parseHex(text.substring(1)));
    }

    @Override
    public String apply(ApplyContext context, String command) {
      if (command.startsWith("spoil ")) {
        outboxes.get(command.charAt(6) - '0').resetReceived(B, "from" + command.charAt(6), 7);
        return "";
      }
      return text(0, outboxes.get(command.charAt(0) - '0').apply(context, packet(command)));
    }

    @Override
    public String query(String query) {
      return text(0, outboxes.get(query.charAt(0) - '0').query(packet(query)));
    }

    @Override
    public SnapshotView snapshot() {
      return outboxes.get(0).snapshot().andThen(outboxes.get(1).snapshot());
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      outboxes.get(0).restore(in.state());
      outboxes.get(1).restore(in.state());
    }
  }

  @Test
  void audit_coversEachOutboxWhoseRelayRuns() {
    RaftApplication<String, String, String> application =
        RaftApplication.of(
            new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
            partition -> new TwoOutboxes());
    cluster = TestCluster.builder(application).nodes(1).start();
    var node = cluster.nodes().get(0);
    client = cluster.client(node, application);
    for (int outbox = 0; outbox < 2; outbox++) {
      TwoOutboxes.relay(outbox).run(cluster.node(node), "relay" + outbox, application);
      cluster.await(client.propose(B, "spoil " + outbox)).resultOrThrow();
    }

    assertThat(cluster.await(operator().auditPairs()))
        .map(StalledPair::from)
        .containsExactlyInAnyOrder("from0", "from1");
  }
}
