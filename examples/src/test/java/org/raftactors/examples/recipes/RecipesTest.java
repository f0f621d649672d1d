package org.raftactors.examples.recipes;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.ReadLevel.LINEARIZABLE;
import static org.raftactors.examples.recipes.Faults.eventually;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.DeskReport;
import org.raftactors.examples.embedding.PekkoMembers;
import org.raftactors.examples.embedding.Tickets;
import org.raftactors.examples.recipes.Catalog.Change;
import org.raftactors.examples.recipes.Catalog.Edit;
import org.raftactors.examples.recipes.Catalog.Item;
import org.raftactors.examples.recipes.Catalog.Listing;
import org.raftactors.examples.recipes.Configuration.Document;
import org.sqlite.SQLiteDataSource;

/** The recipes that need no splits, side by side on one cluster. Most tests kill a leader. */
@Tag("release")
@Tag("nodes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecipesTest {
  private static final NodeId CALLER = new NodeId("n1");
  private static final RaftApplication<Tickets.Take, Tickets.Last, Long> TICKETS =
      RaftApplication.of(Tickets.CODECS, partition -> new Tickets());
  private static final NamedApplication<Transfers.Command, Transfers.Query, Transfers.Result>
      LEDGER = NamedApplication.of("ledger", 2, Transfers.APPLICATION);

  private final SQLiteDataSource database = new SQLiteDataSource();
  private final List<String> effects = new CopyOnWriteArrayList<>();
  private volatile CompletableFuture<?> answers = new CompletableFuture<>();
  private TestCluster cluster;
  private Faults faults;

  @BeforeAll
  void start(@TempDir Path directory) throws SQLException {
    database.setUrl("jdbc:sqlite:" + directory.resolve("report.db") + "?busy_timeout=60000");
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE report AS SELECT 'meat' AS desk, 0 AS taken");
      statement.execute(
          "CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT NULL)");
    }
    cluster =
        TestCluster.builder(TICKETS)
            .namedPerSystem(
                system ->
                    List.of(
                        Configuration.application(system),
                        jobs(system),
                        orders(system),
                        Chores.application(system),
                        catalog(system),
                        LEDGER))
            .settings(Faults.PATIENT_CLIENTS)
            .settings("raft-actors.node.partitions = 1")
            .timeout(Faults.LONG)
            .start();
    PekkoMembers.awaitAll(cluster);
    faults = new Faults(cluster, this::runWorkers);
  }

  private static NamedApplication<Change, Listing, Catalog.Result> catalog(ActorSystem<?> system) {
    return NamedApplication.of("catalog", 2, Catalog.application(system));
  }

  private NamedApplication<Jobs.Command, String, Jobs.Job> jobs(ActorSystem<?> system) {
    return Jobs.application(
        system, (id, payload) -> effect(id, system).toCompletableFuture().get());
  }

  private NamedApplication<Orders.Command, String, Orders.Order> orders(ActorSystem<?> system) {
    return Orders.application(
        system,
        new Orders.Warehouse() {
          @Override
          public CompletionStage<?> ship(String order) {
            return effect("ship " + order, system);
          }

          @Override
          public CompletionStage<?> cancel(String order) {
            return effect("cancel " + order, system);
          }
        });
  }

  private void runWorkers(RaftNode node) {
    ActorSystem<?> system = cluster.system(node.id());
    var chores = Chores.application(system);
    new DeskReport(node, TICKETS, database, "meat").runAtLeader("report");
    Chores.worker(node.client(chores), id -> effect(id, system)).run(node, "chores", chores);
    Transfers.RELAY.run(node, "relay", LEDGER);
  }

  /** An effect happens at once, but its node learns of that only through {@code answers}. */
  private CompletionStage<String> effect(String what, ActorSystem<?> system) {
    NodeId node = RaftNode.get(system).id();
    effects.add(what);
    if (what.equals("poison")) {
      return failedStage(new IllegalStateException("this job always fails"));
    }
    return answers.thenApply(answer -> "done at " + node);
  }

  /** Loses the answers to all effects so far, and answers later effects at once. */
  private void loseAnswers() {
    CompletableFuture<?> lost = answers;
    answers = completedFuture("done");
    lost.completeExceptionally(new IllegalStateException("the answer was lost"));
  }

  @BeforeEach
  void restartKilled() {
    answers = new CompletableFuture<>();
    effects.clear();
    faults.restartKilled();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void transfers_crossThePartitionsOfANamedApplication() {
    RaftNode node = cluster.node(CALLER);
    var client = node.client(LEDGER);
    var session = client.renewingSession();
    List<String> accounts = List.of("a", "b", "c", "d", "e", "f");
    for (String account : accounts) {
      cluster.await(session.propose(new Transfers.Open(account, 10))).resultOrThrow();
    }
    var partitions = node.cluster().partitions();
    assertThat(
            accounts.stream()
                .map(one -> partitions.ownerOf(LEDGER, one).orElseThrow().id())
                .distinct())
        .hasSize(2);

    for (String account : accounts.subList(1, accounts.size())) {
      cluster.await(session.propose(new Transfers.Send(account, "a", 3))).resultOrThrow();
    }

    for (String account : accounts) {
      Transfers.Query query = new Transfers.BalanceOf(account);
      Transfers.Balance settled = new Transfers.Balance(account.equals("a") ? 25 : 7, 0);
      eventually()
          .until(
              () -> cluster.await(client.read(query, ReadLevel.LINEARIZABLE)).resultOrThrow(),
              settled::equals);
    }
  }

  @Test
  void projection_countsEachTicketOnce_despiteAKilledLeader() {
    var session = cluster.client(CALLER, TICKETS).renewingSession();
    Tickets.Take take = new Tickets.Take("meat");
    NodeId leader = faults.leaderAwayFrom(cluster.node(CALLER).partitionFor("meat"), CALLER);
    cluster.await(session.propose("meat", take));
    eventually().until(() -> counted() == 1);

    var inFlight = IntStream.range(0, 48).mapToObj(i -> session.propose("meat", take)).toList();
    cluster.kill(leader);
    inFlight.forEach(cluster::await);

    assertThat(cluster.await(session.propose("meat", take)).resultOrThrow()).isEqualTo(50);
    assertThat(eventually().until(this::counted, taken -> taken >= 50)).isEqualTo(50);
  }

  private long counted() throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT taken FROM report")) {
      assertThat(rows.next()).isTrue();
      return rows.getLong(1);
    }
  }

  @Test
  void configuration_losesNoUpdate_despiteRivalsAndAKilledLeader() {
    var client = cluster.client(CALLER, Configuration.application(callerSystem()));
    NodeId leader = leaderOf(Configuration.application(callerSystem()), "flags");
    CompletionStage<List<Document>> seen =
        Configuration.watch(client, "flags", Duration.ofMillis(100))
            .takeWhile(document -> document.version() < 11, true)
            .runWith(Sink.seq(), cluster.system(CALLER));
    var updates =
        IntStream.range(0, 10)
            .mapToObj(i -> Configuration.update(client, "flags", text -> text + i))
            .toList();
    cluster.await(updates.get(0).applyToEither(updates.get(9), first -> first));

    cluster.kill(leader);
    updates.forEach(cluster::await);
    Document last = cluster.await(Configuration.update(client, "flags", text -> text + "!"));

    assertThat(last.text().split("")).containsExactlyInAnyOrder("0123456789!".split(""));
    assertThat(cluster.await(seen))
        .endsWith(last)
        .extracting(Document::version)
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void job_getsOneResult_afterItsNodeWasKilled() {
    var session = cluster.client(CALLER, jobs(callerSystem())).renewingSession();
    NodeId leader = leaderOf(jobs(callerSystem()), "mail");
    Jobs.Submit mail = new Jobs.Submit("mail", "hello", 3600);
    cluster.await(session.propose(mail)).resultOrThrow();
    eventually().until(() -> effects.contains("mail"));

    cluster.kill(leader);
    loseAnswers();
    cluster.await(session.propose(new Jobs.Submit("poison", "", 1))).resultOrThrow();

    Jobs.Job done = await(jobs(callerSystem()), "mail", job -> job.stage() == Jobs.Stage.DONE);
    assertThat(effects).filteredOn("mail"::equals).hasSizeGreaterThan(1);
    assertThat(done.result()).startsWith("done at").doesNotEndWith(leader.toString());
    assertThat(cluster.await(session.propose(mail)).resultOrThrow()).isEqualTo(done);
    await(jobs(callerSystem()), "poison", job -> job.stage() == Jobs.Stage.GIVEN_UP);
  }

  @Test
  void orders_areShippedOrCancelled_afterTheirLeaderWasKilled() {
    var orders = orders(callerSystem());
    var session = cluster.client(CALLER, orders).renewingSession();
    NodeId leader = leaderOf(orders, "paid");
    cluster.await(session.propose(new Orders.Place("paid", 3600))).resultOrThrow();
    cluster.await(session.propose(new Orders.Pay("paid"))).resultOrThrow();
    cluster.await(session.propose(new Orders.Place("unpaid", 2))).resultOrThrow();
    eventually().until(() -> effects.contains("ship paid"));

    cluster.kill(leader);
    loseAnswers();

    await(orders, "paid", order -> order.stage() == Orders.Stage.SHIPPED);
    await(orders, "unpaid", order -> order.stage() == Orders.Stage.CANCELLED);
    assertThat(effects).contains("cancel unpaid").doesNotContain("cancel paid", "ship unpaid");
    assertThat(effects).filteredOn("ship paid"::equals).hasSizeGreaterThan(1);
  }

  @Test
  void keyWorker_handlesATaskAgain_afterItsLeaderWasKilled() {
    var chores = Chores.application(callerSystem());
    var session = cluster.client(CALLER, chores).renewingSession();
    String key = Chores.GROUPS.keyOf("sweep");
    NodeId leader = leaderOf(chores, key);
    cluster.await(session.propose(new Chores.Mark("sweep", true))).resultOrThrow();
    eventually().until(() -> effects.contains("sweep"));

    cluster.kill(leader);
    loseAnswers();

    await(chores, key, open -> open.ids().isEmpty());
    assertThat(effects).filteredOn("sweep"::equals).hasSizeGreaterThan(1);

    cluster.await(session.propose(new Chores.Mark("poison", true))).resultOrThrow();
    eventually().until(() -> effects.stream().filter("poison"::equals).count() > 1);
    cluster.await(session.propose(new Chores.Mark("poison", false))).resultOrThrow();
  }

  private <C, R> R await(NamedApplication<C, String, R> application, String key, Predicate<R> end) {
    var client = cluster.client(CALLER, application);
    return eventually()
        .until(() -> cluster.await(client.read(key, LINEARIZABLE)).resultOrThrow(), end);
  }

  @Test
  void catalog_renamesOnce_despiteAKilledLeader() {
    var client = cluster.client(CALLER, catalog(callerSystem()));
    NodeId leader = leaderOf(catalog(callerSystem()), "acme");
    for (String tenant : List.of("acme", "globex")) {
      Change create = new Change(tenant, List.of(new Edit("/draft", 0, Optional.of("blob-1"))));
      cluster.await(client.proposeOnce(create, RequestId.of("create", ""))).resultOrThrow();
    }

    Change rename =
        new Change(
            "acme",
            List.of(
                new Edit("/draft", 1, Optional.empty()), // if it still has version 1
                new Edit("/final", 0, Optional.of("blob-1")))); // if it does not exist
    var renamed = client.proposeOnce(rename, RequestId.of("rename-17", "/draft to /final"));
    cluster.kill(leader);

    assertThat(cluster.await(renamed).resultOrThrow().changed()).isTrue();
    var retried = client.proposeOnce(rename, RequestId.of("rename-17", "/draft to /final"));
    assertThat(cluster.await(retried).resultOrThrow())
        .isEqualTo(new Catalog.Result(true, 2, List.of()));
    assertThat(
            cluster
                .await(client.read(new Listing("acme", "", 9), LINEARIZABLE))
                .resultOrThrow()
                .items())
        .containsExactly(new Item("/final", 2, "blob-1"));
    assertThat(
            cluster
                .await(client.read(new Listing("globex", "", 9), LINEARIZABLE))
                .resultOrThrow()
                .items())
        .containsExactly(new Item("/draft", 1, "blob-1"));
  }

  private ActorSystem<?> callerSystem() {
    return cluster.system(CALLER);
  }

  /** Returns the leader of a key, which is not the node of the test's clients. */
  private NodeId leaderOf(NamedApplication<?, ?, ?> application, String key) {
    PartitionId partition =
        eventually()
            .until(
                () -> cluster.node(CALLER).cluster().partitions().ownerOf(application, key),
                Optional::isPresent)
            .get()
            .id();
    return faults.leaderAwayFrom(partition, CALLER);
  }
}
