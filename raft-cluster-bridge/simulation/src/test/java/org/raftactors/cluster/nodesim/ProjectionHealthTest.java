package org.raftactors.cluster.nodesim;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.Applied;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.ProjectionGapException;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ProjectionDelays;

/** A projection that is stuck, dead or in the wrong cluster says so. */
@Tag("long")
class ProjectionHealthTest
    implements OffsetStore<List<String>>, RaftProjection.Rebuild<List<String>, String> {
  private List<String> lines = List.of();
  private String offset = "";
  private String poison = "";

  private RaftProjection<String, String, String, List<String>> projection(Caller at) {
    return RaftProjection.of(
        "copy",
        at.client("k0"),
        this,
        (copy, entries) -> {
          entries.forEach(entry -> copy.addAll(entry.commands()));
          if (copy.contains(poison)) {
            throw new IOException("secret");
          }
        });
  }

  private RaftProjection.Running startWithRebuild(ApplicationCluster cluster, Caller at) {
    var runner =
        cluster.call(at, () -> projection(at).withRebuild(Ledger.ALL, this).start(at.system()));
    cluster.pass(10);
    return runner;
  }

  private static ApplicationCluster resumed(ApplicationCluster cluster) {
    cluster.start().ask(node -> node.cluster().resume());
    return cluster;
  }

  private static List<String> findings(ApplicationCluster cluster) {
    return cluster.ask(node -> node.cluster().explain()).findings().stream()
        .filter(each -> each.code().equals("projection-behind"))
        .map(Finding::text)
        .toList();
  }

  private static long delayAt(Caller at) {
    return ProjectionDelays.get(at.system()).all().get(0).millis();
  }

  @Test
  void projectionOfRows_delaysNoMerge_whileItWaitsForRecording() {
    Map<String, Object> settings =
        Map.of(StateDisk.SETTING, true, "raft-actors.node.partitions", 2);
    try (var cluster = new ApplicationCluster(1, settings).start()) {
      Caller at = cluster.any();
      var rows = RaftProjection.ofRows("rows", at.client("k0"), this, "", new RowCalls());
      var runner = cluster.call(at, () -> rows.start(at.system()));
      cluster.pass(5);

      cluster.ask(
          node -> node.cluster().partitions().merge(new PartitionId(1), new PartitionId(2)));
      cluster.pass(30);

      assertThat(runner.lastFailure().orElseThrow()).hasMessageContaining("StateStore.recording");
      assertThat(lines).isEmpty();
      assertThat(at.partitions())
          .filteredOn(each -> each.range().isPresent())
          .singleElement()
          .matches(each -> each.plan().isEmpty());
    }
  }

  private static final class RowCalls implements RaftProjection.RowHandler<List<String>> {
    @Override
    public void put(List<String> calls, KeyedRow row) {
      calls.add("put");
    }

    @Override
    public void delete(List<String> calls, String key, byte[] name) {
      calls.add("delete");
    }

    @Override
    public void deleteRange(List<String> calls, String key, byte[] from, byte[] to) {
      calls.add("deleteRange");
    }

    @Override
    public void clear(List<String> calls) {
      calls.add("clear");
    }
  }

  @Test
  void stuckRunnerOfAClient_isReportedByTheNodes_withTheEntryThatFails() {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      Caller remote = cluster.remote(cluster.node(1));
      List.of("a", "b", "c", "d").forEach(each -> cluster.write(remote, List.of("k0"), each));
      poison = "k0 e";
      var bad = cluster.ask(any -> cluster.any().client().propose("k0", poison));
      cluster.write(remote, List.of("k0"), "f");
      cluster.call(remote, () -> projection(remote).start(remote.system()));
      cluster.pass(45);
      assertThat(lines).hasSize(4);
      assertThat(delayAt(cluster.any())).isBetween(40_000L, 50_000L);
      assertThat(findings(cluster))
          .singleElement()
          .asString()
          .contains(
              "'copy'",
              "10.0.1.1",
              "IOException",
              ((ProposalResult.Committed<?>) bad).token().asText())
          .doesNotContain("secret", "k0");

      poison = "";
      cluster.pass(60);
      assertThat(lines).hasSize(6);
      assertThat(delayAt(cluster.any())).isZero();
      assertThat(findings(cluster)).isEmpty();

      cluster.node(1).kill();
      cluster.pass(120);
      assertThat(delayAt(remote)).isGreaterThan(60_000);
    }
  }

  @Test
  void gap_staysVisible_whileLeaderWorkRestartsTheRunner() {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      var at = cluster.any();
      offset = "v1 4 1.1.99.1";
      var runner = cluster.call(at, () -> projection(at).start(at.system()));
      cluster.pass(5);
      assertThat(runner.lastFailure()).containsInstanceOf(ProjectionGapException.class);

      var work =
          cluster.call(at, () -> at.node().leaders().run("copy", any -> projection(at).behavior()));
      cluster.pass(70);
      assertThat(delayAt(at)).isGreaterThan(70_000);
      assertThat(findings(cluster)).singleElement().asString().contains("has ended", "withRebuild");

      offset = "";
      cluster.pass(20);
      assertThat(findings(cluster)).isEmpty();
      cluster.ask(any -> work.stop());
      cluster.pass(1);
      assertThat(ProjectionDelays.get(at.system()).all()).isEmpty();
    }
  }

  @Test
  void failedRunner_isForgotten_whenItsWorkLeavesTheNodeBeforeARestart() {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      var at = cluster.any();
      var reports = ProjectionDelays.get(at.system());
      offset = "v1 4 1.1.99.1";
      var work = cluster.call(at, () -> projection(at).runOn(at.node()));
      cluster.world.runUntil(
          () -> reports.all().stream().anyMatch(ProjectionDelays.Report::ended),
          Duration.ofMinutes(1));
      cluster.ask(any -> work.stop());
      assertThat(reports.all()).hasSize(1);

      cluster.pass(190);

      assertThat(reports.all()).isEmpty();
    }
  }

  @Test
  void deadRunner_staysVisible_whileOthersOfItsNameAreHealthy() {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      var at = cluster.any();
      var shared = cluster.call(at, () -> projection(at));
      cluster.call(at, () -> shared.withRebuild(Ledger.ALL, this).start(at.system()));
      cluster.pass(10);
      String healthy = offset;
      offset = "v1 4 1.1.99.1";
      cluster.call(at, () -> shared.start(at.system()));
      cluster.pass(5);
      offset = healthy;
      new ProjectionHealthTest().startWithRebuild(cluster, cluster.remote(cluster.node(1)));
      cluster.pass(200);

      assertThat(delayAt(at)).isGreaterThan(200_000);
      assertThat(findings(cluster)).singleElement().asString().contains("has ended");
    }
  }

  @Test
  void secondProjectionOfAName_isRefused_untilTheFirstIsStopped() {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      var at = cluster.any();
      Runnable start = () -> projection(at).start(at.system());
      Runnable runOn = () -> projection(at).runOn(at.node());
      var runner = cluster.call(at, () -> projection(at).start(at.system()));
      assertThat(refusalOf(cluster, start)).contains("\"copy\"", "its own name");
      assertThat(refusalOf(cluster, runOn)).contains("\"copy\"", "its own name");

      cluster.ask(any -> runner.stop());
      var work = cluster.call(at, () -> projection(at).runOn(at.node()));
      assertThat(refusalOf(cluster, start)).contains("its own name");

      cluster.ask(any -> work.stop());
      assertThat(refusalOf(cluster, start)).isEmpty();
    }
  }

  private static String refusalOf(ApplicationCluster cluster, Runnable registration) {
    return cluster.call(
        cluster.any(),
        () -> {
          try {
            registration.run();
            return "";
          } catch (IllegalArgumentException e) {
            return e.getMessage();
          }
        });
  }

  @Test
  void consumer_isReported_whileItKeepsFailingAtOnePosition() {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      for (long position : List.of(1L, 2L, 2L)) {
        assertThat(findings(cluster)).isEmpty();
        Monitor.consumerFailed(cluster.any().system(), "carts", position, "it fails");
        cluster.pass(35);
      }
      assertThat(findings(cluster)).singleElement().asString().contains("consumer of carts");

      cluster.pass(150);
      assertThat(findings(cluster)).isEmpty();
    }
  }

  @Test
  void finding_namesTheKeyAtWhichAHandlerFails() {
    try (var node = new RecordingNode()) {
      node.propose("ann", "add").resultOrThrow();
      RaftProjection.Handler<List<String>, Applied<String, String>> failing =
          (copy, entries) -> {
            throw new IOException("secret");
          };
      node.ask(
          client ->
              completedStage(
                  RaftProjection.ofOutcomes("copy", client, this, failing)
                      .start(node.machine.process().system())));
      node.cluster.pass(45);

      assertThat(node.cluster.findings("projection-behind"))
          .singleElement()
          .asString()
          .contains("for the key 'ann'")
          .doesNotContain("secret");
    }
  }

  @Test
  void projection_isRebuiltOnlyByRestoresAndRecoveriesOfItsCluster() throws IOException {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      cluster.write(cluster.any(), List.of("k0"), "a");
      byte[] backup = cluster.backup();
      startWithRebuild(cluster, cluster.any());
      for (int attempt = 0; attempt < 2; attempt++) {
        cluster.write(cluster.any(), List.of("k0"), "undone");
        cluster.until("the command", () -> lines.contains("k0 undone"));
        ApplicationScenariosTest.replaceByRestored(cluster, backup, 1);
        startWithRebuild(cluster, resumed(cluster).any());
        assertThat(lines).containsExactly("k0=a ");
      }
      cluster.write(cluster.any(), List.of("k0"), "b");
      Machine survivor = cluster.site.serving().get(0);
      ApplicationScenariosTest.recover(cluster, survivor);
      startWithRebuild(cluster, resumed(cluster).remote(survivor));
      assertThat(lines).containsExactly("k0=a b ");
    }
    String before = offset;
    try (var other = new ApplicationCluster(1, Map.of()).start()) {
      assertThat(startWithRebuild(other, other.any()).whenEnded()).isCompletedExceptionally();
      assertThat(findings(other)).singleElement().asString().contains("another cluster");
      assertThat(lines).containsExactly("k0=a b ");
      assertThat(offset).isEqualTo(before);
    }
  }

  @Override
  public void clear(List<String> copy) {
    copy.clear();
  }

  @Override
  public void load(List<String> copy, String state) {
    copy.addAll(state.lines().toList());
  }

  @Override
  public String load(String projection) {
    return offset;
  }

  @Override
  public boolean commit(String projection, String expected, String next, Work<List<String>> work)
      throws Exception {
    if (!offset.equals(expected)) {
      return false;
    }
    List<String> copy = new ArrayList<>(lines);
    work.run(copy);
    lines = copy;
    offset = next;
    return true;
  }
}
