package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.recipes.Notes.keysOf;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReplicaSpec;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.examples.embedding.SharingMachine;
import org.raftactors.examples.embedding.TicketOperators;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.store.UnrecordedRows;

/** Bad messages, full backlogs and an operator's slips, on a real node. */
@SuppressWarnings("NullAway.Init") // Set before each test.
@Tag("release")
@Tag("nodes")
class KeyMessageAccidentsTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final String A = keysOf(1, 2).get(0);
  private static final String A2 = keysOf(1, 2).get(1);
  private static final String B = keysOf(2, 2).get(0);
  private static final String B2 = keysOf(2, 2).get(1);

  private record Output(int status, String text) {}

  private final Queue<String> applied = new ConcurrentLinkedQueue<>();
  private TestCluster cluster;
  private RaftClient<String, String, String> client;
  private NodeId node;
  private int requests;

  private final class Watched implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      applied.add(command);
      return new Notes().apply(context, command, state);
    }

    @Override
    public String query(String key, DiskState state) {
      return new Notes().query(key, state);
    }
  }

  private RaftApplication<String, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(
        Notes.CODECS, UnrecordedRows.factory(system, new SharingMachine<>(new Watched())));
  }

  @BeforeEach
  void start() {
    cluster =
        TestCluster.builderPerSystem(this::application)
            .nodes(1)
            .settings("raft-actors.node.partitions = 2")
            .start();
    node = cluster.nodes().get(0);
    connect();
  }

  private void connect() {
    client = cluster.client(node, application(cluster.system(node)));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftCluster operator() {
    return cluster.node(node).cluster();
  }

  private ProposalResult<String> propose(String command) {
    return cluster.await(client.proposeOnce(command, RequestId.of("" + ++requests, "")));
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

  private void stall(String from, String to, String foreign) {
    propose(from + " send " + to + " touch " + foreign).resultOrThrow();
    eventually(() -> assertThat(stalledPairs()).hasSize(1));
  }

  private Output admin(String... arguments) throws InterruptedException {
    var server = cluster.await(TicketOperators.serve(cluster.system(node), 0));
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    String address = "http://127.0.0.1:" + server.localAddress().getPort();
    int status = new AdminTool("admin", "NODES", address).run(List.of(arguments), out, out);
    return new Output(status, bytes.toString(StandardCharsets.UTF_8));
  }

  @Test
  void redeliver_isRefused_forAPairThatNeverSent() throws InterruptedException {
    stall(A, B, A);

    Output swapped = admin("redeliver", "1", "--from", B, "--to", A);

    assertThat(stalledPairs()).hasSize(1);
    assertThat(swapped.status()).as(swapped.text()).isNotZero();
  }

  @Test
  void drop_isFinishedByItsRetry_afterItsFirstStep() throws InterruptedException {
    stall(A, B, A);
    takeFirstStepOfDrop();
    assertThat(stalledPairs()).singleElement().matches(pair -> pair.command().isEmpty());

    Output retry = admin("drop-message", "1", "--from", A, "--to", B, "--number", "1");
    Output again = admin("drop-message", "1", "--from", A, "--to", B, "--number", "1");
    assertThat(stalledPairs()).isEmpty();
    propose(A + " send " + B + " note next").resultOrThrow();

    eventually(() -> assertThat(notes(B)).as("message 1 is dropped").isEqualTo(A + ":next "));
    assertThat(List.of(retry, again)).allMatch(output -> output.text().contains("1 is dropped"));
  }

  /** Leaves what remains if the operator's node stops between the two entries of a drop. */
  private void takeFirstStepOfDrop() {
    ReplicaId any = new ReplicaId(1);
    var spec = new ReplicaSpec(operator().id().orElseThrow(), P1, any, List.of(any));
    Carrier carrier = Objects.requireNonNull(Posts.get(cluster.system(node)).carrierOf(spec));
    Letter mark = Letter.none(A, B);
    Letter next =
        cluster.await(carrier.read(A, new Packet(Packet.Kind.NEXT, List.of(mark)))).get(0);
    Body reset = Body.carrying(Packet.Kind.RESET, List.of(mark, next.dropped()));
    assertThat(cluster.await(carrier.propose(B, reset))).isEqualTo(Post.DONE);
  }

  @Test
  void stalledPairs_namesThePartitionThatIsDown() throws InterruptedException {
    stall(A, A2, B);
    String throwing = B2 + " put valueIsMissing";
    propose(A + " send " + throwing).resultOrThrow();
    eventually(() -> assertThat(applied).contains(throwing));

    Output list = admin("stalled-pairs");

    assertThat(list.text()).contains("p2 does not answer");
  }

  @Test
  void redeliverRefused_letsAllRefusedPairsGoOn() throws InterruptedException {
    stall(A, B, A);
    propose(A2 + " send " + B + " touch " + A).resultOrThrow();
    eventually(() -> assertThat(stalledPairs()).hasSize(2));
    propose(B + " put tame yes").resultOrThrow();

    assertThat(admin("redeliver-refused").text()).contains("Pairs that go on: 2.");

    eventually(() -> assertThat(Posts.get(cluster.system(node)).backlog().messages()).isZero());
  }

  @Test
  void message_stalls_ifItsKeyIsNotItsTarget() {
    propose(A + " address " + A2 + " " + A + " note misplaced").resultOrThrow();

    eventually(() -> assertThat(stalledPairs()).map(StalledPair::to).containsExactly(A2));
    assertThat(notes(A)).isEmpty();
  }

  @Test
  void healthyMessage_isNotUndoneForEachRefusedMessageAfterIt() {
    List<String> commands =
        keysOf(2, 2).stream()
            .limit(51)
            .map(to -> A + " send " + to + (to.equals(B) ? " note healthy" : " touch " + A))
            .toList();

    cluster.await(client.proposeAll(A, commands, RequestId.of("all", ""))).resultOrThrow();

    eventually(() -> assertThat(notes(B)).isEqualTo(A + ":healthy "));
    assertThat(applied.stream().filter((B + " note healthy")::equals).count()).isLessThan(5);
  }
}
