package org.raftactors.cluster.nodesim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.internal.operations.purge.NodePurge;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.cluster.nodesim.store.StoreContents;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.FollowedPage;
import org.raftactors.internal.commands.stream.LogFeed;

/**
 * Purges simulated nodes. Their ledger deletes nothing, so the judge demands more than a purge
 * promises: no event and no snapshot from before the purge is left.
 */
@Tag("long")
class PurgeScenariosTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final Duration GRACE = Duration.ofMillis(300);

  private CountingCluster cluster;
  private int written;
  private boolean deletesWork;
  private int stepsUntilCrash = -1;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void purge_canBeRunAgain_afterACrashAtEachStep(boolean onDisk) {
    start(3, onDisk ? Map.of(StateDisk.SETTING, true) : Map.of());
    Machine node = cluster.site.machines().get(2);
    node.device().onDurable(batch -> countStep(node));
    node.disk()
        .intercept(
            (operation, path) -> {
              if (operation != Operation.READ && path.contains("/snapshots/")) {
                countStep(node);
              }
            });
    int crashes = 0;
    while (true) {
      List<String> old = addOldData(node);
      stepsUntilCrash = crashes;
      NodePurge cutShort = begin(node);
      cluster.world.runUntil(() -> hasEnded(cutShort) || !node.isUp(), Duration.ofMinutes(1));
      if (node.isUp()) {
        break;
      }
      crashes++;
      restart(node);

      assertThat(purge(node)).as("left after crash %d", crashes).isEmpty();
      assertPurged(node, old);
      assertAllWritesAreAt(node);
    }
    assertThat(crashes).isGreaterThan(8);
  }

  @Test
  void purge_reachesBusySleepingDeferredAndNamedReplicas() {
    start(
        3,
        Map.of(
            "raft-actors.node.partitions",
            12,
            "raft-actors.node.eager-partitions",
            0,
            "raft-actors.node.background-starts-per-second",
            1,
            SecondLedger.SETTING,
            true));
    cluster.await(
        in(
            cluster.first().process(),
            () -> cluster.first().process().client("m0").propose("m0", "m0 old")),
        20);
    List<String> old = addOldData(cluster.site.machines().get(2));
    cluster.site.machines().forEach(Machine::kill);
    cluster.site.machines().forEach(Machine::start);
    cluster.world.runUntil(() -> cluster.site.serving().size() == 3, Duration.ofMinutes(1));
    var state = cluster.first().process().state();
    assertThat(state.partitions().keySet()).anyMatch(state.deferred()::isWaiting);
    assertThat(purge(cluster.first())).isEmpty();
    cluster.pass(10);
    assertThat(purge(cluster.site.machines().get(1))).isEmpty();
    cluster.world.every(Duration.ofMillis(70), () -> propose("new").isDone());

    assertThat(purge(cluster.site.machines().get(2))).isEmpty();

    cluster.site.machines().forEach(each -> assertPurged(each, old));
  }

  @Test
  void olderSnapshots_stay_ifTheNewSnapshotCannotBeReadBack() {
    start(1, Map.of());
    List<String> old = addOldData(cluster.first());
    cluster
        .first()
        .disk()
        .intercept(
            (operation, path) -> {
              if (operation == Operation.MOVE && path.contains("/snapshots/")) {
                cluster.world.after(0, () -> damageSnapshotsBut(old));
              }
            });

    assertThat(purge(cluster.first()))
        .singleElement()
        .asString()
        .contains("taking a snapshot of p1");
    assertThat(snapshots(cluster.first())).contains(old.get(old.size() - 1));
  }

  @Test
  void purge_namesAReaderThatHoldsTheLogAndAMissingMajority() {
    start(3, Map.of());
    addOldData(cluster.first());
    var process = cluster.first().process();
    process.process().execute(() -> process.node().partition(P1).orElseThrow().tell(hold()));

    assertThat(purge(cluster.first())).singleElement().asString().contains("p1", "holds the log");

    cluster.site.machines().subList(1, 3).forEach(Machine::kill);
    assertThat(purge(cluster.first())).singleElement().asString().contains("cluster map");
  }

  @Test
  void purge_fails_ifAPartitionIsSplitMeanwhile() {
    start(1, Map.of());
    addOldData(cluster.first());
    var node = cluster.first().process();
    NodePurge purge =
        cluster.await(in(node, () -> completedStage(node.node().purge(Duration.ofSeconds(20)))), 5);
    cluster.pass(1);
    var unused = in(node, () -> node.node().cluster().partitions().split(P1));

    cluster.world.runUntil(() -> hasEnded(purge), Duration.ofMinutes(5));

    assertThat(purge.status().left()).anyMatch(text -> text.contains("has run during the purge"));
    assertThat(purge(cluster.first())).isEmpty();
  }

  @Test
  void purge_namesTheLogsOfARecovery_untilTheyAreCleaned() throws IOException {
    start(1, Map.of());
    Machine node = cluster.first();
    List<String> old = addOldData(node);
    cluster.pass(20);
    node.kill();
    new Recovering(cluster.site, List.of(node), cluster.world.random("recovery")).recover();
    restart(node);

    assertThat(purge(node)).singleElement().asString().contains("recover clean");

    node.kill();
    assertThat(Recovering.clean(node, cluster.world.random("cleaning"))).isTrue();
    restart(node);
    assertThat(purge(node)).isEmpty();
    assertPurged(node, old);
  }

  @Test
  void purge_namesTheStagedCopyOfAMerge_untilItCanBeDeleted() {
    start(1, Map.of("raft-actors.node.partitions", 2));
    Machine node = cluster.first();
    addOldDataWithoutDeletesOf(node, "/staged-");
    var at = node.process();
    cluster.await(in(at, () -> at.node().cluster().partitions().merge(P1, new PartitionId(2))), 30);
    cluster.pass(30);

    assertThat(purge(node)).singleElement().asString().contains("the files in", "/staged-");

    assertPurgedOnceDeletesWork(node);
  }

  @Test
  void purge_namesAnUnreadableLogEnd_untilItCanBeDeleted() {
    start(1, Map.of());
    Machine node = cluster.first();
    addOldDataWithoutDeletesOf(node, ".log.unreadable");
    assertThat(node.cutPower(LastBatch.UNREADABLE)).isNotEmpty();
    restart(node);

    assertThat(purge(node)).singleElement().asString().contains("an unreadable end of a log");

    assertPurgedOnceDeletesWork(node);
  }

  private void addOldDataWithoutDeletesOf(Machine node, String part) {
    node.disk()
        .intercept(
            (operation, path) -> {
              if (!deletesWork && operation == Operation.DELETE && path.contains(part)) {
                throw new IOException("the file cannot be deleted");
              }
            });
    assertThat(cluster.await(propose("old"), 30)).isInstanceOf(ProposalResult.Committed.class);
  }

  private void assertPurgedOnceDeletesWork(Machine node) {
    deletesWork = true;
    node.kill();
    restart(node);
    assertThat(purge(node)).isEmpty();
  }

  private void start(int nodes, Map<String, Object> further) {
    Map<String, Object> settings = new HashMap<>(further);
    settings.putIfAbsent("raft-actors.node.partitions", 1);
    settings.put("raft-actors.sleep.after", "2s");
    cluster = new CountingCluster(nodes, settings);
  }

  /** Kills and power cuts take turns. */
  private void countStep(Machine node) {
    if (stepsUntilCrash-- == 0) {
      cluster.world.after(0, written % 4 == 0 ? node::kill : () -> node.cutPower(LastBatch.ABSENT));
    }
  }

  /** Puts a value into a snapshot and another into the log, and gives the node's snapshots. */
  private List<String> addOldData(Machine node) {
    assertThat(cluster.await(propose("old"), 30)).isInstanceOf(ProposalResult.Committed.class);
    cluster.world.runFor(Duration.ofMillis(300));
    cluster.await(
        in(node.process(), () -> node.process().node().takeSnapshot(P1, Duration.ofSeconds(5))),
        10);
    assertThat(cluster.await(propose("old"), 30)).isInstanceOf(ProposalResult.Committed.class);
    cluster.world.runFor(Duration.ofMillis(300));
    assertThat(events(node)).contains(" old");
    return snapshots(node);
  }

  private CompletableFuture<ProposalResult<String>> propose(String word) {
    var at = cluster.first().process();
    String command = "k " + word + written++;
    return in(at, () -> at.client().propose("k", command));
  }

  private FollowLog hold() {
    var nobody = cluster.first().process().system().<FollowedPage>ignoreRef();
    return new FollowLog(
        "slow", 1, FollowLog.Kind.HOLD, Optional.of(LogFeed.start(P1)), nobody, false, 600_000);
  }

  private void restart(Machine node) {
    node.start();
    assertThat(
            cluster.world.runUntil(
                () -> cluster.site.serving().contains(node), Duration.ofMinutes(1)))
        .isTrue();
  }

  private NodePurge begin(Machine node) {
    var at = node.process();
    return cluster.await(in(at, () -> completedStage(at.node().purge(GRACE))), 5);
  }

  private static boolean hasEnded(NodePurge purge) {
    return purge.status().step().isEmpty();
  }

  private List<String> purge(Machine node) {
    NodePurge purge = begin(node);
    assertThat(cluster.world.runUntil(() -> hasEnded(purge), Duration.ofMinutes(5))).isTrue();
    return purge.status().left();
  }

  /** Judges what is durable, by a power cut. */
  private void assertPurged(Machine node, List<String> oldSnapshots) {
    node.cutPower(LastBatch.ABSENT);
    assertThat(events(node)).doesNotContain(" old");
    assertThat(snapshots(node)).isNotEmpty().doesNotContainAnyElementsOf(oldSnapshots);
    restart(node);
  }

  /** A stale read is served by the node's own replica. */
  private void assertAllWritesAreAt(Machine node) {
    cluster.pass(1);
    var at = node.process();
    var level = ReadLevel.stale(Duration.ofMinutes(1));
    String value =
        cluster.await(in(at, () -> at.client().read("k", "k", level)), 30).resultOrThrow();
    assertThat(value.split(" ", -1)).hasSize(written + 1);
  }

  private String events(Machine node) {
    StoreContents store =
        cluster
            .site
            .stores()
            .lastBatch(node.disk().path(NodeConfiguration.DIRECTORY))
            .orElseThrow()
            .contents();
    List<String> all = new ArrayList<>();
    for (String id : store.persistenceIds()) {
      store
          .events(id)
          .forEach(event -> all.add(new String(event.serialized().bytes(), ISO_8859_1)));
    }
    return String.join("", all);
  }

  /** Lists the snapshots and drafts, except those of the system partition. */
  private static List<String> snapshots(Machine node) {
    return node.disk().files(NodeConfiguration.DIRECTORY + "/snapshots").stream()
        .filter(file -> !file.matches(".*/c-[^/]*/0/.*"))
        .toList();
  }

  private void damageSnapshotsBut(List<String> old) {
    for (String file : snapshots(cluster.first())) {
      if (file.endsWith(".snapshot") && !old.contains(file)) {
        byte[] bytes = cluster.first().disk().read(file);
        bytes[new String(bytes, ISO_8859_1).toLowerCase(Locale.ROOT).indexOf("old")] = 'O';
        try {
          Files.write(cluster.first().disk().path(file), bytes);
        } catch (IOException e) {
          throw new AssertionError(e);
        }
      }
    }
  }
}
