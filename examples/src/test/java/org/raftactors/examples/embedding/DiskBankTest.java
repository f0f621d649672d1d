package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.embedding.DiskBank.CODECS;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Committed;
import org.raftactors.LogEvent;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.DiskBank.Booking;
import org.raftactors.examples.embedding.DiskBank.Statement;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.StateStore;

/**
 * Takes a ledger on RocksDB through the life of a cluster. After each step, the rows must match the
 * answers that the clients got.
 */
@Tag("release")
@Tag("nodes")
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class DiskBankTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final List<String> ACCOUNTS = accountsOf(P1, 8);
  private static final String OTHER = accountsOf(P2, 1).get(0);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int RECEIPT_BYTES = 256 << 10;
  private static final long RECEIPTS = (long) ACCOUNTS.size() * RECEIPT_BYTES;

  private static final String FOR_A_BUSY_MACHINE =
      """
      raft-actors.node.client { deadline = 90s, exactly-once.deadline = 90s }
      raft-actors.partition { election-timeout-min = 2s, election-timeout-max = 4s }
      """;

  private final BankAudit audit = new BankAudit();
  private final Queue<Booking> streamed = new ConcurrentLinkedQueue<>();
  private final SharedKillSwitch streams = KillSwitches.shared("streams");
  private final CompletableFuture<Token> childStart = new CompletableFuture<>();
  private final Booking once = audit.booking(ACCOUNTS.get(0));
  private TestCluster cluster;
  private RaftClient<Booking, String, Statement> client;
  private RaftSession<Booking, Statement> session;
  private volatile boolean withPoints = true;

  @TempDir Path scratch;

  @Test
  void rows_matchTheAnswers_throughTheLifeOfACluster() throws IOException {
    try (TestCluster started =
        TestCluster.builderPerSystem(DiskBank::application)
            .settings(FOR_A_BUSY_MACHINE)
            .timeout(PATIENCE)
            .start()) {
      cluster = started;
      PekkoMembers.awaitAll(cluster);
      client = cluster.remote().mainClient(CODECS);
      session = client.renewingSession();
      follow(cluster.remote().mainStreams(CODECS).eventsFromStart(P1));
      follow(cluster.remote().mainStreams(CODECS).eventsFromStart(P2));
      cluster.await(partitions().balance(false));
      for (String account : ACCOUNTS) {
        book(audit.booking(account, account, RECEIPT_BYTES));
      }
      cluster.await(audit.note(client.proposeOnce(once, idOf(once)), once)).resultOrThrow();

      splitAndMerge();
      restart();
      loseTheMajority();
      move();
      eventually().untilAsserted(this::assertStreamed);
      streams.shutdown();
      sleepAndWake();
      session.close();
      Path backup = backUp();
      Booking late = audit.booking(ACCOUNTS.get(1));
      book(late);
      inspect();
      recover();
      audit.forbid(late);
      restore(backup);
    }
  }

  @Test
  void rowsOfARemovedApplication_giveTheirSpaceBack() {
    try (TestCluster started =
        TestCluster.builderPerSystem(DiskBank::application)
            .namedPerSystem(system -> withPoints ? List.of(points(system)) : List.of())
            .nodes(1)
            .timeout(PATIENCE)
            .start()) {
      cluster = started;
      NodeId node = cluster.nodes().get(0);
      useAClientOf(node);
      book(once);
      var points = points(cluster.system(node));
      for (String account : ACCOUNTS) {
        cluster.leaderOf(points, account);
        Booking large = new Booking(-1, account, account, 1, RECEIPT_BYTES);
        cluster.await(cluster.client(node, points).propose(large)).resultOrThrow();
      }
      withPoints = false;
      cluster.restart(node);
      cluster.awaitReady();
      assertThat(bytesOfRows(node)).isGreaterThan(RECEIPTS);

      change(partitions -> partitions.remove("raft-actors.app/points"));

      eventually().until(() -> bytesOfRows(node) < RECEIPTS / 4);
      useAClientOf(node);
      audit.check("the removal", this::read);
    }
  }

  /** Tickets and timers that were made before a split take effect once after the merge. */
  private void splitAndMerge() {
    List<Booking> prepared = ACCOUNTS.stream().map(audit::booking).toList();
    List<Ticket> tickets =
        prepared.stream()
            .map(each -> client.prepare(each.account(), each, Duration.ofMinutes(15)))
            .map(request -> cluster.await(request).resultOrThrow())
            .toList();
    underLoad("a split", () -> change(partitions -> partitions.split(P1)));
    PartitionId child = partitions().list().get(1).id();
    // A merge waits only for streams that are running, and the client must first know the child.
    eventually().until(() -> cluster.await(cluster.remote().partitions(PATIENCE)).size() == 3);
    follow(cluster.remote().mainStreams(CODECS).eventsAfter(cluster.await(childStart)));
    ACCOUNTS.forEach(account -> book(audit.booking(account)));
    eventually().untilAsserted(this::assertStreamed);
    underLoad("a merge", () -> change(partitions -> partitions.merge(P1, child)));
    tickets.forEach(ticket -> cluster.await(client.commit(ticket)).resultOrThrow());
    prepared.forEach(audit::require);

    Booking timed = audit.booking(OTHER);
    cluster.await(client.setTimer(OTHER, "interest", Instant.now(), timed)).resultOrThrow();
    eventually().until(() -> read(OTHER).bookings().contains(timed.id()));
    check("tickets and a timer");
  }

  private void restart() {
    NodeId leader = cluster.leaderOf(P1);
    underLoad(
        "a kill of the leader",
        () -> {
          cluster.kill(leader);
          cluster.start(leader);
          cluster.awaitReady();
        });
    cluster.nodes().forEach(cluster::stop); // A stop writes the rows to data files.
    cluster.nodes().forEach(cluster::start);
    cluster.awaitReady();
    check("a restart of all nodes");
  }

  /** These requests reach their deadlines, so that they are rejected or have unknown outcomes. */
  private void loseTheMajority() {
    cluster.cut(cluster.nodes().get(0));
    cluster.cut(cluster.nodes().get(1));
    Duration brief = Duration.ofSeconds(1);
    for (int round = 0; round < 2; round++) {
      List<CompletionStage<ProposalResult<Statement>>> requests = new ArrayList<>();
      for (String account : ACCOUNTS) {
        Booking plain = audit.booking(account);
        Booking inSession = audit.booking(account);
        requests.add(audit.note(client.propose(account, plain, brief), plain));
        requests.add(audit.note(session.propose(account, inSession, brief), inSession));
      }
      assertThat(requests.stream().map(cluster::await))
          .noneMatch(outcome -> outcome instanceof ProposalResult.Committed);
    }
    underLoad("the loss of the majority", cluster::heal);
  }

  private void move() {
    cluster.nodes().forEach(node -> eventually().until(() -> bytesOfRows(node) > RECEIPTS));
    List<NodeId> holders = replicate(2);
    NodeId from = holders.get(0);
    NodeId to = cluster.otherThan(holders.toArray(NodeId[]::new));
    eventually().until(() -> bytesOfRows(to) < RECEIPTS / 4);

    underLoad("a move", () -> change(partitions -> partitions.move(P1, from, to)));

    eventually().until(() -> bytesOfRows(from) < RECEIPTS / 4);
    replicate(3);
  }

  private List<NodeId> replicate(int count) {
    change(partitions -> partitions.replicate(P1, count));
    return eventually()
        .until(
            () ->
                partitions().get(P1).orElseThrow().replicas().stream()
                    .map(each -> each.node())
                    .toList(),
            holders -> holders.size() == count);
  }

  private void assertStreamed() {
    audit.check("the streams", this::read);
    assertThat(streamed).containsExactlyInAnyOrderElementsOf(audit.stored());
  }

  private void sleepAndWake() {
    eventually()
        .until(
            () ->
                cluster.nodes().stream()
                    .flatMap(node -> cluster.await(cluster.node(node).partitions()).stream())
                    .filter(status -> status.partition().equals(P1))
                    .allMatch(PartitionStatus::asleep));
    book(audit.booking(ACCOUNTS.get(2)));
    check("sleep");
  }

  private Path backUp() throws IOException {
    change(partitions -> partitions.split(P1));
    Path backup = scratch.resolve("backup");
    try (InputStream in = anyNode().backup(PATIENCE)) {
      Files.copy(in, backup);
    }
    return backup;
  }

  /** Only a partition's leader is sure to have all acknowledged bookings in its log. */
  private void inspect() throws IOException {
    List<String> accounts = Stream.concat(ACCOUNTS.stream(), Stream.of(OTHER)).toList();
    List<NodeId> leaders = accounts.stream().map(cluster::leaderOf).toList();
    cluster.nodes().forEach(cluster::kill);
    try (StateStore store = StateStore.temporary(scratch)) {
      audit.check(
          "inspection", account -> inspect(leaders.get(accounts.indexOf(account)), account, store));
    }
  }

  private Statement inspect(NodeId node, String account, StateStore store) {
    try (NodeData data = NodeData.open(cluster.directory(node))) {
      ReplicaData replica = data.replica(data.partitionOf(account));
      var factory = store.recording(new DiskBank());
      try (var state = replica.asOfUncommitted(replica.last().index(), CODECS.command(), factory)) {
        return state.query(account);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Two of three nodes together have every acknowledged booking. */
  private void recover() throws IOException {
    List<NodeId> survivors = cluster.nodes().subList(0, 2);
    ClusterRecovery first = ClusterRecovery.of(cluster.directory(survivors.get(0)));
    ClusterRecovery second = ClusterRecovery.of(cluster.directory(survivors.get(1)));
    var plan = ClusterRecovery.plan(List.of(first.collect(), second.collect()), Set.of());
    first.apply(plan);
    second.apply(plan);
    survivors.forEach(cluster::start);
    cluster.awaitReady();
    useAClientOf(survivors.get(0));
    check("a recovery");
  }

  private void restore(Path backup) throws IOException {
    for (NodeId node : cluster.nodes()) {
      cluster.wipe(node);
      Restore.restore(backup, cluster.directory(node));
    }
    cluster.nodes().forEach(cluster::start);
    cluster.awaitReady();
    useAClientOf(cluster.nodes().get(0));
    book(audit.booking(ACCOUNTS.get(1)));
    check("a restore");
  }

  /** Sends requests of every kind until the step has ended, and then checks the rows. */
  private void underLoad(String name, Runnable step) {
    AtomicBoolean ended = new AtomicBoolean();
    CompletionStage<?> load = rounds(ended);
    try {
      step.run();
    } finally {
      ended.set(true);
    }
    cluster.await(load);
    check(name);
  }

  private CompletionStage<Void> rounds(AtomicBoolean ended) {
    List<CompletionStage<?>> requests = new ArrayList<>();
    for (String account : ACCOUNTS) {
      Booking booking = audit.booking(account);
      requests.add(audit.note(session.propose(booking), booking));
    }
    Booking plain = audit.booking(OTHER);
    requests.add(audit.note(client.propose(plain), plain));
    String account = ACCOUNTS.get((int) (plain.id() % ACCOUNTS.size()));
    Booking[] pair = {audit.booking(account), audit.booking(account)};
    requests.add(audit.note(client.proposeAll(account, List.of(pair), idOf(pair[0])), pair));
    Booking stray = audit.booking(account, OTHER, 0);
    audit.forbid(stray);
    requests.add(client.propose(stray));
    return CompletableFuture.allOf(
            requests.stream()
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .thenComposeAsync(
            all -> ended.get() ? CompletableFuture.completedStage(null) : rounds(ended));
  }

  /** Retries the first request with its id, which must have no effect, and checks all accounts. */
  private void check(String step) {
    assertThat(cluster.await(client.proposeOnce(once, idOf(once))).resultOrThrow().bookings())
        .as(step)
        .containsExactly(once.id());
    audit.check(step, this::read);
  }

  private void follow(Source<LogEvent<Booking>, NotUsed> events) {
    var unused =
        events
            .via(streams.flow())
            .runForeach(
                event -> {
                  if (event instanceof Committed<Booking> entry) {
                    streamed.addAll(entry.commands());
                  } else if (event instanceof LogEvent.RangeChanged<Booking> changed) {
                    changed.change().childStart().ifPresent(childStart::complete);
                  }
                },
                cluster.remoteSystem());
  }

  private void book(Booking booking) {
    cluster.await(audit.note(client.proposeOnce(booking, idOf(booking)), booking)).resultOrThrow();
  }

  private Statement read(String account) {
    return cluster.await(client.read(account, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  private void useAClientOf(NodeId node) {
    client = cluster.client(node, DiskBank.application(cluster.system(node)));
  }

  /** Asks again while the cluster is busy with an earlier change. */
  private void change(Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    ClusterPartitions partitions = partitions();
    eventually()
        .until(
            () -> cluster.await(request.apply(partitions).thenCompose(partitions::whenDone)),
            end -> end instanceof PartitionChange.Done);
  }

  private ClusterPartitions partitions() {
    return anyNode().cluster().partitions();
  }

  private RaftNode anyNode() {
    return cluster.node(cluster.otherThan());
  }

  /** Measures the data files themselves, and not what the store reports. */
  private long bytesOfRows(NodeId node) {
    var files = cluster.directory(node).resolve("state/current").toFile().listFiles();
    return Stream.of(files)
        .filter(file -> file.getName().endsWith(".sst") || file.getName().endsWith(".blob"))
        .mapToLong(file -> file.length())
        .sum();
  }

  private static NamedApplication<Booking, String, Statement> points(ActorSystem<?> system) {
    return NamedApplication.of("points", 2, DiskBank.application(system));
  }

  private static RequestId idOf(Booking booking) {
    return RequestId.of("booking-" + booking.id(), "");
  }

  private static ConditionFactory eventually() {
    return await().atMost(PATIENCE).pollInSameThread();
  }

  private static List<String> accountsOf(PartitionId partition, int count) {
    KeySpace space = new KeySpace(2);
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "account-" + i)
        .filter(account -> space.initialPartition(space.position(account)).equals(partition))
        .limit(count)
        .toList();
  }
}
