package org.raftactors.statements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.raftactors.Applied;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.fixtures.Retry;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.Postgres;
import org.raftactors.state.StateStore;
import org.raftactors.statements.Ledger.After;
import org.raftactors.statements.Ledger.Book;
import org.raftactors.statements.Ledger.Line;
import org.raftactors.statements.Ledger.Lines;

/** The recipe of src-docs/feeds.md. It is in this module, whose tests have PostgreSQL. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // The test starts the servers.
class StatementsTest {
  private static final List<String> ACCOUNTS = List.of("a", "b", "c", "d", "e", "f", "g", "h");
  private static final List<Integer> NODES = List.of(1, 2, 3);
  static final String TABLES =
      """
      CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT NULL);
      CREATE TABLE statements (account TEXT, name BYTEA, number BIGINT NOT NULL, cents BIGINT NOT NULL,
        balance BIGINT NOT NULL, PRIMARY KEY (account, name))
      """;
  private static final String TABLE =
      "SELECT concat_ws(' ', account, number, cents, balance) FROM statements WHERE number > 0";
  private static final String SHORT_LOGS =
      "raft-actors.partition { log-kept-entries = 1, log-kept-bytes = 1,"
          + " log-kept-for-followers-bytes = 1, log-kept-for-readers-bytes = 2MiB }";

  private final PGSimpleDataSource database = new PGSimpleDataSource();
  private final Map<Integer, RaftLeaders.Registration> runners = new TreeMap<>();

  /** The amounts that the clients know to be booked on each account. */
  private final Map<String, List<Long>> booked = new TreeMap<>();

  private final IdentityHashMap<ActorSystem<?>, RaftApplication<Book, After, Lines>> builds =
      new IdentityHashMap<>(); // Actor systems with the same name are equal.
  private Postgres postgres;
  private JournalNodes nodes;
  private long limit = 500;

  @AfterEach
  void stop() {
    Optional.ofNullable(nodes).ifPresent(JournalNodes::close);
    Optional.ofNullable(postgres).ifPresent(Postgres::close);
  }

  @Test
  void table_equalsTheRows_throughDeletionsKillsReshapingAGapAndARestore(@TempDir Path scratch)
      throws IOException {
    postgres = Postgres.start();
    database.setUrl(postgres.url("postgres"));
    sql(TABLES);
    nodes = JournalNodes.withMain(3, SHORT_LOGS + "\nraft-actors.node.partitions = 1", this::build);
    ACCOUNTS.forEach(account -> book(2, Collections.nCopies(130, deposit(account, 100, ""))));
    for (String kind : List.of("item ", "note ")) {
      book(2, IntStream.range(0, 1_500).mapToObj(i -> deposit(kind, 0, kind + i)).toList());
    }
    NODES.forEach(this::project);
    assertTableAgrees();
    sql("INSERT INTO statements VALUES ('until a rebuild', '', 0, 0, 0)");
    assertStreamHasOutcomes();

    payAround(2);
    nodes.kill(1);
    payAround(2);
    for (int i = 0; i < 3; i++) {
      book(2, List.of(deposit("a", 1, "")));
      List.of(2, 3).forEach(this::compact);
    }
    deleteLines();
    assertTableAgrees();

    limit = 100; // Each node gets this rule at its next start.
    startNode(1);
    payAround(1);
    nodes.kill(2);

    startNode(2);
    payAround(1);
    nodes.stop(3);
    startNode(3);
    assertThat(book(1, List.of(payment("a", 300, "b"))).result().get(0).all()).isEmpty();

    PartitionId whole = ownerOf("a");
    carryOut(() -> partitions().split(whole));
    List<PartitionId> halves = ACCOUNTS.stream().map(this::ownerOf).distinct().sorted().toList();
    payAround(1);
    carryOut(() -> partitions().merge(halves.get(0), halves.get(1)));
    payAround(1);
    assertTableAgrees();
    assertThat(sql("SELECT account FROM statements WHERE number = 0")).hasSize(1);

    runners.values().forEach(each -> await(each.stop()));
    loseTheLog();
    NODES.forEach(this::project);
    payAround(1);
    assertTableAgrees();
    assertThat(sql("SELECT account FROM statements WHERE number = 0")).isEmpty();

    rebuildWithASplitBetweenPages();
    restore(scratch.resolve("backup"));
    assertTableAgrees();

    List<String> before = sql(TABLE);
    NODES.forEach(nodes::wipe);
    found();
    patiently()
        .until(
            () ->
                await(nodes.node(1).cluster().explain()).findings().stream()
                    .anyMatch(each -> each.text().contains("offset belongs to another cluster")));
    assertThat(sql(TABLE)).isEqualTo(before);
  }

  private void deleteLines() {
    for (String memo : List.of("erase", "drop the first", "keep the first")) {
      String account = "closed: " + memo;
      book(2, Collections.nCopies(3, deposit(account, 300, "")));
      book(2, List.of(deposit(account, 0, memo), deposit(account, 5, "")));
      booked.remove(account);
    }
    String left =
        "SELECT balance FROM statements WHERE account LIKE 'closed%' ORDER BY account, name";
    patiently()
        .untilAsserted(
            () -> assertThat(sql(left)).containsExactly("600", "900", "905", "5", "300", "905"));

    List<String> unusual = List.of("nul\0", "nul\1\2");
    String count = "SELECT count(*) FROM statements WHERE account LIKE 'nul%'";
    unusual.forEach(account -> book(2, List.of(deposit(account, 1, ""))));
    patiently().until(() -> sql(count), List.of("2")::equals);
    unusual.forEach(account -> book(2, List.of(deposit(account, 0, "erase"))));
    unusual.forEach(booked::remove);
  }

  /** The table has a line that the restore undoes. */
  private void restore(Path file) throws IOException {
    try (InputStream backup = nodes.node(1).backup(JournalNodes.PATIENCE)) {
      Files.copy(backup, file);
    }
    book(1, List.of(deposit("undone", 1, "")));
    assertTableAgrees();
    booked.remove("undone");
    for (int node : NODES) {
      nodes.wipe(node);
      Restore.restore(file, nodes.directory(node));
    }
    found();
    RaftNode.get(nodes.system(1)).cluster().resume().toCompletableFuture().join();
  }

  private void found() {
    NODES.forEach(node -> nodes.start(node, "raft-actors.node.bootstrap = on"));
    NODES.forEach(this::project);
    nodes.awaitReady();
  }

  private void assertStreamHasOutcomes() {
    List<Book> cent = List.of(deposit("a", 1, ""));
    Token before = Retry.commit(unusedId -> propose(2, cent, "sent twice")).token();
    note("a", 1);
    // Neither this retry nor the overflow may appear.
    Retry.commit(unusedId -> propose(2, cent, "sent twice"));
    List<Book> overflow = List.of(deposit("a", Long.MAX_VALUE, ""));
    assertThat(
            Retry.repeat(
                () -> propose(2, overflow, "overflow"), ProposalResult.Unknown.class::isInstance))
        .isInstanceOf(ProposalResult.Rejected.class);
    List<Book> batch = List.of(payment("a", 501, "b"), payment("a", 7, "b"));
    var answer = book(2, batch);

    var streams =
        nodes.node(3).streams(build(nodes.system(3))).withOutcomes(Ledger.CODECS.result());
    List<Applied<Book, Lines>> seen =
        await(
            streams
                .after(before)
                .mapConcat(Committed::commands)
                .take(3)
                .runWith(Sink.seq(), nodes.system(3)));

    Book credit = deposit("b", 7, "");
    assertThat(seen).map(Applied::command).containsExactly(batch.get(0), batch.get(1), credit);
    assertThat(seen).map(each -> each.sender().orElse("")).containsExactly("", "", "a");
    assertThat(seen)
        .map(each -> each.result().orElseThrow().all())
        .containsExactly(
            List.of(),
            List.of(new Line("a", 132, -7, 12_994)),
            List.of(new Line("b", 131, 7, 13_007)));
    assertThat(seen.get(0).changes()).isEmpty();
    assertThat(seen.get(1).token()).isEqualTo(answer.token());
    assertThat(seen.get(1).sent()).containsExactly(Map.entry("b", credit));
  }

  /** Writes more than the replicas keep for a reader. */
  private void loseTheLog() {
    long missed = book(1, List.of(deposit("a", 1, ""))).token().index();
    patiently()
        .until(
            () -> {
              book(1, List.of(deposit("a", 1, "x".repeat(600_000))));
              return Math.min(compact(1), Math.min(compact(2), compact(3))) > missed;
            });
  }

  /** In a rebuild by queries, the later pages of the parent lack the keys of its child. */
  private void rebuildWithASplitBetweenPages() {
    List<Line> lines = new CopyOnWriteArrayList<>();
    var rebuild =
        new RaftProjection.Rebuild<Connection, Lines>() {
          @Override
          public void clear(Connection sql) {
            lines.clear();
          }

          @Override
          public void load(Connection sql, Lines page) {
            lines.addAll(page.all());
          }
        };
    AtomicBoolean split = new AtomicBoolean();
    var runner =
        RaftProjection.ofOutcomes(
                "queried", client(1), OffsetStore.jdbc(database, "offsets"), (sql, entries) -> {})
            .withRebuild(
                new After(Optional.empty()),
                page -> {
                  if (!split.getAndSet(true)) {
                    carryOut(() -> partitions().split(ownerOf("a")));
                  }
                  return page.next();
                },
                rebuild)
            .start(nodes.system(1));
    patiently().untilAsserted(() -> assertThat(Set.copyOf(lines)).isEqualTo(Set.copyOf(lines(1))));
    await(runner.stop());
  }

  private List<Line> lines(int node) {
    RaftClient<Book, After, Lines> client = client(node);
    ActorSystem<?> system = nodes.system(node);
    // #listing
    CompletionStage<List<Line>> lines =
        client.rows("line/").map(row -> row.value(Line.class)).runWith(Sink.seq(), system);
    // #listing
    return await(lines);
  }

  private void assertTableAgrees() {
    List<String> expected = new ArrayList<>();
    booked.forEach(
        (account, amounts) -> {
          long balance = amounts.stream().mapToLong(cents -> cents).sum();
          expected.add(account + " " + amounts.size() + " " + balance + " " + balance);
        });
    String totals =
        """
        SELECT concat_ws(' ', account, count(*), sum(cents), (array_agg(balance ORDER BY number DESC))[1])
        FROM statements WHERE number > 0 AND account NOT LIKE 'closed%' GROUP BY account ORDER BY account
        """;
    patiently().untilAsserted(() -> assertThat(sql(totals)).isEqualTo(expected));
    List<String> rows =
        lines(2).stream()
            .map(it -> it.account() + " " + it.number() + " " + it.cents() + " " + it.balance())
            .sorted()
            .toList();
    patiently()
        .untilAsserted(() -> assertThat(sql(TABLE).stream().sorted().toList()).isEqualTo(rows));
  }

  private void payAround(int node) {
    for (int i = 0; i < ACCOUNTS.size(); i++) {
      String from = ACCOUNTS.get(i);
      String to = ACCOUNTS.get((i + 3) % ACCOUNTS.size());
      book(node, List.of(payment(from, 1 + i, to), payment(from, 300 + i, to)));
    }
  }

  private ProposalResult.Committed<List<Lines>> book(int node, List<Book> batch) {
    var done = Retry.commit(id -> propose(node, batch, id));
    for (int i = 0; i < batch.size(); i++) {
      Book each = batch.get(i);
      if (!done.result().get(i).all().isEmpty()) {
        note(each.account(), each.cents());
        each.payee().ifPresent(payee -> note(payee, -each.cents()));
      }
    }
    return done;
  }

  private CompletionStage<ProposalResult<List<Lines>>> propose(
      int node, List<Book> batch, String id) {
    return client(node)
        .proposeAll(batch.get(0).account(), batch, RequestId.forCommand(id), JournalNodes.PATIENCE);
  }

  private void note(String account, long cents) {
    booked.computeIfAbsent(account, any -> new ArrayList<>()).add(cents);
  }

  private static Book deposit(String account, long cents, String memo) {
    return new Book(account, cents, Optional.empty(), memo);
  }

  private static Book payment(String from, long cents, String to) {
    return new Book(from, -cents, Optional.of(to), "");
  }

  /** Takes a snapshot, and returns the index up to which the log is gone. */
  private long compact(int node) {
    PartitionId id = nodes.node(node).partitionFor("a");
    await(nodes.node(node).takeSnapshot(id, JournalNodes.PATIENCE));
    return await(nodes.node(node).partitions()).stream()
        .filter(each -> each.partition().equals(id))
        .mapToLong(each -> each.snapshots().baseIndex())
        .sum();
  }

  /** A change is refused while the cluster has not yet seen that a node is back. */
  private void carryOut(Supplier<CompletionStage<PartitionChange>> change) {
    patiently()
        .until(
            () -> await(partitions().whenDone(await(change.get()))),
            PartitionChange.Done.class::isInstance);
  }

  private void startNode(int node) {
    nodes.start(node);
    project(node);
    nodes.awaitReady();
  }

  private void project(int number) {
    RaftNode node = nodes.node(number);
    RaftClient<Book, After, Lines> client = client(number);
    // #run
    var offsets = OffsetStore.jdbc(database, "offsets");
    var running =
        RaftProjection.ofRows("statements", client, offsets, "line/", new Statements()).runOn(node);
    // #run
    runners.put(number, running);
  }

  private RaftApplication<Book, After, Lines> build(ActorSystem<?> system) {
    return builds.computeIfAbsent(
        system,
        any ->
            RaftApplication.of(Ledger.CODECS, StateStore.get(system).recording(new Ledger(limit))));
  }

  private RaftClient<Book, After, Lines> client(int node) {
    return nodes.node(node).client(build(nodes.system(node)));
  }

  private ClusterPartitions partitions() {
    return nodes.node(1).cluster().partitions();
  }

  private PartitionId ownerOf(String account) {
    return nodes.node(1).partitionFor(account);
  }

  private List<String> sql(String text) {
    return postgres.sql("postgres", text);
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().atMost(JournalNodes.PATIENCE).pollInSameThread();
  }
}
