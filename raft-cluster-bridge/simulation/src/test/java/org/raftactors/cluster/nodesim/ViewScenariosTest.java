package org.raftactors.cluster.nodesim;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.nodesim.ViewCluster.BY_NUMBER;
import static org.raftactors.cluster.nodesim.ViewCluster.termsOf;
import static org.raftactors.cluster.nodesim.ViewCluster.textOf;
import static org.raftactors.cluster.nodesim.ViewCluster.view;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.Rejection;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.state.MachineTestKit;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.Term;
import org.raftactors.state.ViewPage;

/** Views across deployments, restores, failing functions and purges. */
@Tag("long")
class ViewScenariosTest {
  private static final String FOUR = "k0 k1 k2 k3";
  private static final RaftView<String> REVERSED =
      view("numbers", value -> List.of(Term.of(-ViewCluster.numbersOf(value).getFirst())));

  @Test
  void pages_equalThoseOfTheKit_whileNodesAreKilled() {
    try (var cluster = new ViewCluster(1, 3, BY_NUMBER).start()) {
      var kit = MachineTestKit.of(ViewCluster.CODECS, new ViewCluster.Shelf());
      for (int i = 0; i < 8; i++) {
        cluster.write("k" + i + " version 1");
        kit.run("k" + i + " version 1");
      }
      int pages = 0;
      for (Search search : List.of(Search.all().from(-1), Search.all().before(2).descending())) {
        for (String token = ""; token != null; pages++) {
          Search next = search.limit(6).page(token);
          Machine killed = cluster.node(1 + pages % 3);
          killed.kill();
          assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).startsWith("k");
          ViewPage<String> page = cluster.find(cluster.any(), BY_NUMBER, next).resultOrThrow();
          assertThat(page).isEqualTo(kit.find(BY_NUMBER, next));
          token = page.next().orElse(null);
          cluster.start();
        }
      }
      assertThat(pages).isGreaterThan(3);
    }
  }

  @Test
  void clusterAndBackups_goOn_whenTheFirstViewIsRolledBack() {
    try (var cluster = new ViewCluster(1, 3).start()) {
      cluster.fill(4);
      cluster.deploy(cluster.node(2), BY_NUMBER);
      assertThat(cluster.firstAnswer(cluster.node(2), BY_NUMBER)).isEqualTo(FOUR);
      assertThat(cluster.backup()).isNotEmpty();
      assertThatThrownBy(() -> cluster.ask(cluster.any(), node -> node.views().drop("numbers")))
          .hasMessageContaining("a node runs the view");

      cluster.deploy(cluster.node(2));
      cluster.write("k0 erase");
      cluster.pass(15);

      assertThat(cluster.backup()).isNotEmpty();
      assertThat(cluster.findings()).isEmpty();
      assertThat(cluster.summary("numbers").state()).isEqualTo("unused");
      assertThat(cluster.outcome(cluster.any(), BY_NUMBER)).isEqualTo("view-behind");

      cluster.deploy(cluster.node(3), BY_NUMBER);
      assertThat(cluster.firstAnswer(cluster.node(1), BY_NUMBER)).isEqualTo("k1 k2 k3");
      cluster.deploy(cluster.node(3));
      cluster.ask(cluster.any(), node -> node.views().drop("numbers"));
      var left = cluster.ask(cluster.any(), node -> node.views().list());
      assertThat(left).isEmpty();
    }
  }

  @Test
  void view_followsMessagesAndScheduledCommands() {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      cluster.fill(1);
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo("k0");
      for (int i = 1; i < 7; i++) {
        cluster.write("hub send k%s put r/0 v %s".formatted(i, i));
      }
      cluster.write("k7 later k7 put r/0 v 7");
      cluster.write("k1 later k1 send k2 send k0 erase");
      cluster.pass(3);

      assertThat(cluster.outcome(cluster.any(), BY_NUMBER)).isEqualTo("k1 k2 k3 k4 k5 k6 k7");
    }
  }

  @Test
  void process_comparesItsFunctionAgain_afterThePartitionOfTheViewsWasRemoved() {
    var narrow = view("numbers", value -> termsOf(value.equals("v 3") ? "v" : value));
    try (var cluster = new ViewCluster(1, 3).start()) {
      cluster.fill(4);
      cluster.deploy(cluster.node(2), BY_NUMBER);
      assertThat(cluster.firstAnswer(cluster.node(1), BY_NUMBER)).isEqualTo(FOUR);
      cluster.deploy(cluster.node(2));
      cluster.pass(3);
      cluster.ask(
          cluster.any(), node -> node.cluster().partitions().remove("raft-actors.app/raft-views"));
      cluster.until(
          "the partition is removed",
          () -> cluster.any().process().state().map().partitions().applications().isEmpty());

      cluster.deploy(cluster.node(2), narrow);

      assertThat(cluster.firstAnswer(cluster.node(2), narrow)).isEqualTo("k0 k1 k2");
      assertThat(cluster.outcome(cluster.node(1), BY_NUMBER)).isEqualTo("view-changed");
    }
  }

  @Test
  void searchAfterAWrite_waitsForNoHeartbeat() {
    try (var cluster = new ViewCluster(1, 3, BY_NUMBER).start()) {
      cluster.fill(4);
      for (Machine at : cluster.site.serving()) {
        assertThat(cluster.firstAnswer(at, BY_NUMBER)).isEqualTo(FOUR);
        for (int i = 0; i < 4; i++) {
          cluster.write("k%s put r/0 v %s".formatted(i, i));
          var found = cluster.send(at, client -> client.find(BY_NUMBER, Search.all()));
          cluster.world.runFor(Duration.ofMillis(50));
          assertThat(found).as("search %s on %s", i, at).isDone();
          assertThat(textOf(found.join())).isEqualTo(FOUR);
        }
      }
    }
  }

  @Test
  void deletedRows_leaveTheView_ifTheirPageWasCutShort() {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER)) {
      cluster.bound("bytes of a view's write", 1).start();
      for (int i = 0; i < 30; i++) {
        cluster.write("k0 put r/%s v 1".formatted(i));
      }
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).startsWith("k0");
      cluster.ask(cluster.any(), node -> node.views().rebuild("numbers"));
      while (cluster.summary("numbers").rows() < 3) {
        cluster.world.runFor(Duration.ofMillis(2));
      }
      cluster.node(1).kill();
      cluster.deployEverywhere();
      assertThat(cluster.summary("numbers").rows()).isBetween(3L, 29L);

      cluster.write("k0 erase");
      cluster.deployEverywhere(BY_NUMBER);

      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEmpty();
    }
  }

  @Test
  void view_storesNothing_untilTheLevelIsRaised() {
    try (var cluster = new ViewCluster(1, 2, BY_NUMBER)) {
      LowLevel.found(cluster.site);
      cluster.start().fill(4);
      cluster.pass(5);

      var result = cluster.find(cluster.any(), BY_NUMBER, Search.all());
      assertThat(((Rejection) result).detail()).contains("raise-level 9");
      assertThat(cluster.any().process().state().map().partitions().applications()).isEmpty();

      cluster.ask(cluster.any(), node -> node.cluster().raiseLevel(FormatLevel.NEWEST));
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);
    }
  }

  @Test
  void restoredView_rejectsSearches_untilItIsRebuilt() throws IOException {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      Machine fresh = restoreFourKeys(cluster);
      cluster.write("k1 erase");

      assertThat(cluster.outcome(fresh, BY_NUMBER)).isEqualTo("view-building");
      assertThat(cluster.summary("numbers").state()).isEqualTo("building");
      cluster.ask(fresh, node -> node.cluster().resume());
      var stale = cluster.send(fresh, client -> client.findStale(BY_NUMBER, Search.all()));

      assertThat(cluster.firstAnswer(fresh, BY_NUMBER)).isEqualTo("k0 k2 k3");
      assertThat(textOf(cluster.answer(stale))).isIn("k0 k2 k3", "view-building");
    }
  }

  private static Machine restoreFourKeys(ViewCluster cluster) throws IOException {
    cluster.fill(4);
    assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);
    byte[] backup = cluster.backup();
    cluster.node(1).retire();
    Machine fresh = cluster.site.addMachine();
    fresh.settings().put("raft-actors.node.initial-nodes", List.of(fresh.rosterEntry()));
    Restoring.atOnce(fresh, backup);
    cluster.start();
    return fresh;
  }

  @Test
  void recoveredView_isRebuilt_afterTheLossOfAMajority() throws IOException {
    try (var cluster = new ViewCluster(1, 2, BY_NUMBER).start()) {
      cluster.fill(4);
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);
      cluster.node(1).kill();
      cluster.node(2).retire();
      new Recovering(cluster.site, List.of(cluster.node(1)), cluster.world.random("operator"))
          .recover();
      cluster.start().write("k1 erase");

      cluster.ask(cluster.any(), node -> node.cluster().resume());

      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo("k0 k2 k3");
    }
  }

  @Test
  void changedFunction_isRebuiltOnce_whenItsLastPredecessorHasGone() {
    try (var cluster = new ViewCluster(1, 3, BY_NUMBER).start()) {
      cluster.fill(4);
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);
      for (int number = 1; number < 3; number++) {
        cluster.deploy(cluster.node(number), REVERSED);
        for (int i = 0; i < 15; i++, cluster.pass(1)) {
          assertThat(cluster.outcome(cluster.node(number), REVERSED)).isEqualTo("view-changed");
          assertThat(cluster.outcome(cluster.node(3), BY_NUMBER)).isEqualTo(FOUR);
        }
      }

      cluster.deploy(cluster.node(3), REVERSED);
      assertThat(cluster.firstAnswer(cluster.node(3), REVERSED)).isEqualTo("k3 k2 k1 k0");

      cluster.deploy(cluster.node(1), BY_NUMBER);
      for (int i = 0; i < 15; i++, cluster.pass(1)) {
        assertThat(cluster.outcome(cluster.node(1), BY_NUMBER)).isEqualTo("view-changed");
        assertThat(cluster.outcome(cluster.node(2), REVERSED)).isEqualTo("k3 k2 k1 k0");
      }
    }
  }

  /** The later nodes see no difference, so they go on with the view instead of rebuilding it. */
  @Test
  void changedFunction_servesOnEveryNode_whenTheRowThatDifferedHasGone() {
    var narrow = view("numbers", value -> termsOf(value.equals("v 3") ? "v" : value));
    try (var cluster = new ViewCluster(1, 3, BY_NUMBER).start()) {
      cluster.fill(4);
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);
      cluster.deploy(cluster.node(1), narrow);
      assertThat(cluster.outcome(cluster.node(1), narrow)).isEqualTo("view-changed");

      cluster.write("k3 erase");
      assertThat(cluster.firstAnswer(cluster.node(3), BY_NUMBER)).isEqualTo("k0 k1 k2");
      cluster.deploy(cluster.node(2), narrow);
      cluster.deploy(cluster.node(3), narrow);

      for (Machine at : cluster.site.serving()) {
        assertThat(cluster.firstAnswer(at, narrow)).isEqualTo("k0 k1 k2");
      }
    }
  }

  @Test
  void changedFunction_staysRejected_whileItsPredecessorWritesOtherTerms() {
    var wider = view("numbers", value -> termsOf(value.equals("v") ? "v 9" : value));
    try (var cluster = new ViewCluster(1, 2, BY_NUMBER)) {
      cluster.bound("rows that a page scans", 4).start();
      for (int i = 10; i < 90; i++) {
        cluster.write("k0 put r/%s %s".formatted(i, i == 10 || i == 89 ? "v" : "w"));
      }
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEmpty();
      cluster.deploy(cluster.node(1), wider);
      assertThat(cluster.outcome(cluster.node(1), wider)).isEqualTo("view-changed");

      cluster.write("k0 put r/10 w");
      assertStaysChanged(cluster, wider);
      cluster.write("k0 erase");
      assertThat(cluster.firstAnswer(cluster.node(1), wider)).isEmpty();

      cluster.write("k0 put r/0 v");
      cluster.pass(20);
      cluster.write("k0 erase");
      assertStaysChanged(cluster, wider);
    }
  }

  private static void assertStaysChanged(ViewCluster cluster, RaftView<String> view) {
    for (int i = 0; i < 20; i++, cluster.pass(1)) {
      assertThat(cluster.outcome(cluster.node(1), view)).isEqualTo("view-changed");
    }
  }

  /** The stored rows agree with the new function, so only the source rows can show the change. */
  @ParameterizedTest
  @ValueSource(strings = {"function", "prefix"})
  void widerView_givesNoIncompleteAnswer_whenItsStoredRowsAgree(String change) {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      cluster.fill(2);
      cluster.write(change.equals("prefix") ? "k2 put r2 v 9" : "k2 put r/0 v");
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo("k0 k1");
      var wider =
          change.equals("prefix")
              ? new RaftView<>("numbers", "r", BY_NUMBER.codec(), BY_NUMBER.terms())
              : view("numbers", value -> termsOf(value.equals("v") ? "v 9" : value));

      cluster.deployEverywhere(wider);

      assertThat(cluster.firstAnswer(cluster.any(), wider)).isEqualTo("k0 k1 k2");
    }
  }

  @Test
  void rareDifference_isFound_afterTheFirstSample() {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER)) {
      cluster.bound("rows that a page scans", 4).start();
      for (int i = 10; i < 50; i++) {
        cluster.write("k0 put r/%s v%s".formatted(i, i));
      }
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEmpty();
      var wider = view("numbers", value -> termsOf(value.equals("v49") ? "v 9" : value));

      cluster.deployEverywhere(wider);
      cluster.pass(30);

      assertThat(cluster.outcome(cluster.any(), wider)).isEqualTo("k0");
    }
  }

  @Test
  void remoteClient_searches_ifItHasTheFunctionOfTheView() {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      cluster.fill(4);
      var settings =
          Map.<String, Object>of("raft-actors.remote.nodes", List.of(cluster.any().rosterEntry()));
      var remote = new RemoteProcess(cluster.site.network(), "client", "10.0.1.1", settings);
      cluster.until("the client runs", remote::isUp);
      List<String> outcomes = new ArrayList<>();

      for (RaftView<String> view : List.of(BY_NUMBER, REVERSED, BY_NUMBER)) {
        var found =
            ApplicationCluster.send(remote, () -> remote.client("k").find(view, Search.of(1)));
        outcomes.add(textOf(cluster.answer(found)));
      }

      assertThat(outcomes).containsExactly("k1", "view-changed", "k1");
    }
  }

  @Test
  void throwingFunction_stopsOnlyItsView_untilItIsCorrected() {
    var fussy = view("fussy", value -> value.contains("13") ? null : termsOf(value));
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER, fussy).start()) {
      cluster.fill(2);
      assertThat(cluster.firstAnswer(cluster.any(), fussy)).isEqualTo("k0 k1");
      cluster.write("unlucky put r/0 v 13");
      cluster.write("k0 erase");

      assertThat(cluster.outcome(cluster.any(), fussy)).isEqualTo("view-stopped");
      assertThat(cluster.outcome(cluster.any(), BY_NUMBER)).isEqualTo("k1 unlucky");
      assertThat(cluster.findings()).singleElement().asString().contains("view.fussy", "unlucky");
      assertThat(cluster.summary("fussy").rows()).isEqualTo(2);

      assertThat(purge(cluster)).isEmpty();
      assertThat(cluster.summary("fussy").rows()).isLessThan(2);

      var lenient = view("fussy", ViewCluster::termsOf);
      cluster.deployEverywhere(BY_NUMBER, lenient);
      assertThat(cluster.firstAnswer(cluster.any(), lenient)).isEqualTo("k1 unlucky");
      assertThat(cluster.findings()).isEmpty();
    }
  }

  @Test
  void purge_emptiesAView_ifNobodyRunsIt() {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      cluster.fill(4);
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);
      cluster.deployEverywhere();
      cluster.write("k0 erase");

      assertThat(purge(cluster)).isEmpty();

      assertThat(cluster.summary("numbers").rows()).isZero();
    }
  }

  @Test
  void purge_emptiesAView_beforeARestoredClusterIsResumed() throws IOException {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      Machine fresh = restoreFourKeys(cluster);
      cluster.write("k1 erase");

      assertThat(purge(cluster)).isEmpty();

      assertThat(cluster.summary("numbers").rows()).isZero();
      cluster.ask(fresh, node -> node.cluster().resume());
      assertThat(cluster.firstAnswer(fresh, BY_NUMBER)).isEqualTo("k0 k2 k3");
    }
  }

  /** These rows and deletions are near the bounds of one command. */
  @Test
  void view_followsLargeRowsAndLargeDeletions() {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      String numbers = IntStream.range(0, 200).mapToObj(i -> " " + i).collect(joining());
      for (int i = 0; i < 8; i++) {
        cluster.write("k0 put r/%s %s 1".formatted(i, "v".repeat(400_000)));
        cluster.write("k0 put r/%s%s v%s".formatted(i, "n".repeat(1_500), numbers));
      }
      cluster.write("k1 put r/0 v 0");
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).startsWith("k0");

      cluster.write("k0 erase");

      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo("k1");
    }
  }

  /** A batch has all that the runner has buffered, and the function sees only its last value. */
  @Test
  void laggingView_buffersLittleOfTheLog() {
    List<Integer> indexed = new ArrayList<>();
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER).start()) {
      cluster.fill(1);
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo("k0");
      cluster.deployEverywhere();
      for (int i = 1; i <= 30; i++) {
        cluster.write("k0 put r/0 %s %s".formatted("v".repeat(100_000), i));
      }
      var slow =
          view(
              "numbers",
              value -> {
                var process = cluster.node(1).process().process();
                process.join(process.timer(Duration.ofSeconds(1).toNanos()));
                indexed.addAll(ViewCluster.numbersOf(value));
                return termsOf(value);
              });

      cluster.deployEverywhere(slow);

      cluster.until("the last write is indexed", () -> indexed.contains(30));
      List<Integer> ends = indexed.stream().distinct().toList();
      assertThat(IntStream.range(1, ends.size()).map(i -> ends.get(i) - ends.get(i - 1)))
          .isNotEmpty()
          .allMatch(writes -> writes < 10);
    }
  }

  @Test
  void largeView_isRefused_whileWritesGoOn() {
    try (var cluster = new ViewCluster(1, 1, BY_NUMBER)) {
      cluster.bound("bytes of a view", 400).start().fill(4);
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);

      cluster.write("k4 put r/0 v 1 2 3 4 5 6");
      cluster.pass(2);
      cluster.write("k4 erase");

      assertThat(cluster.outcome(cluster.any(), BY_NUMBER)).isEqualTo("view-too-large");
      assertThat(cluster.findings()).singleElement().asString().contains("512 MiB");
      assertThat(purge(cluster)).isEmpty();
      assertThat(cluster.firstAnswer(cluster.any(), BY_NUMBER)).isEqualTo(FOUR);
    }
  }

  private static List<String> purge(ViewCluster cluster) {
    var at = cluster.any().process();
    var purge =
        cluster.answer(at.process().callBlocking(() -> at.node().purge(Duration.ofSeconds(10))));
    cluster.until("the end of the purge", () -> purge.status().step().isEmpty());
    return purge.status().left();
  }

  @Test
  void projection_isNotCaughtUp_untilTheDatabaseHasTheWrites() {
    try (var cluster = new ViewCluster(1, 1).start()) {
      cluster.fill(4);
      var database = new Database(cluster);
      Machine at = cluster.any();
      var projection =
          cluster.answer(
              cluster.send(
                  at,
                  client ->
                      CompletableFuture.completedStage(
                          RaftProjection.ofRows("rows", client, database, "r/", database))));
      Duration within = Duration.ofSeconds(10);
      var early = cluster.ask(at, node -> projection.whenCaughtUp(within));
      assertThat(((Rejection) early).cause().code()).isEqualTo("wait-expired");
      cluster.answer(
          at.process().process().callBlocking(() -> projection.runOn(at.process().node())));

      for (int rows = 4; rows < 8; cluster.write("k" + rows++ + " put r/0 v")) {
        cluster.ask(at, node -> projection.whenCaughtUp(within)).resultOrThrow();
        assertThat(database.rows).hasValue(rows);
      }
      var wider =
          cluster.send(
              at,
              client ->
                  RaftProjection.ofRows("rows", client, database, "", database)
                      .whenCaughtUp(within));
      assertThat(cluster.answer(wider)).as("with another prefix").isInstanceOf(Rejection.class);
    }
  }

  /** Counts rows, and takes a second for each commit. */
  private static final class Database
      implements OffsetStore<AtomicInteger>, RaftProjection.RowHandler<AtomicInteger> {
    final AtomicInteger rows = new AtomicInteger();
    private final ViewCluster cluster;
    private String offset = "";

    Database(ViewCluster cluster) {
      this.cluster = cluster;
    }

    @Override
    public String load(String projection) {
      return offset;
    }

    @Override
    public boolean commit(String projection, String expected, String next, Work<AtomicInteger> work)
        throws Exception {
      cluster.any().process().process().sleep(Duration.ofSeconds(1));
      work.run(rows);
      offset = next;
      return true;
    }

    @Override
    public void put(AtomicInteger count, KeyedRow row) {
      count.incrementAndGet();
    }

    @Override
    public void delete(AtomicInteger count, String key, byte[] name) {
      count.decrementAndGet();
    }

    @Override
    public void deleteRange(AtomicInteger count, String key, byte[] from, byte[] to) {
      throw new AssertionError("the test deletes no range");
    }

    @Override
    public void clear(AtomicInteger count) {
      count.set(0);
    }
  }
}
