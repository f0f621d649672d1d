package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;

/** States that a node logs at their beginning stay in {@code explain} until they end. */
@Tag("long")
class LastingProblemsScenariosTest {

  private static final String AHEAD = "log-time-ahead";

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void logTime_isReportedWhilePartitionsSleep_untilTheClocksHaveCaughtUp(int nodes) {
    try (var cluster = new SteeredCluster(nodes, Map.of())) {
      runOnceAhead(cluster, Duration.ofSeconds(60));
      long first = leadOfTheLog(cluster);
      assertThat(first).isBetween(50_000L, 60_000L);

      cluster.pass(300);
      assertThat(leadOfTheLog(cluster)).isBetween(first - 32_000, first - 28_000);
      assertThat(cluster.findings(AHEAD))
          .flatExtracting(Finding::partitions)
          .containsAll(SteeredCluster.PARTITIONS);
      write(cluster, 3);
      assertThat(leadOfTheLog(cluster)).isBetween(first - 33_000, first - 28_000);

      cluster.pass(240);
      assertThat(cluster.explain().findings()).isEmpty();
    }
  }

  @Test
  void logTime_isNoLongerReported_whenASlowClockIsSetRight() {
    try (var cluster = new SteeredCluster(1, Map.of())) {
      runOnceAhead(cluster, Duration.ofDays(1));
      assertThat(cluster.findings(AHEAD))
          .singleElement()
          .extracting(Finding::text)
          .asString()
          .contains("24 h ahead of the clocks", "catch up in about 10 days");

      cluster.node(1).clock().jump(Duration.ofDays(1));

      assertThat(cluster.findings(AHEAD)).isEmpty();
    }
  }

  @Test
  void oneWrongClockOfThree_isNotTakenForALogTimeThatIsAhead() {
    try (var cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.node(2).clock().jump(Duration.ofDays(-1));
      write(cluster, 15);

      assertThat(cluster.leaders()).contains("n2");
      assertThat(cluster.explain().findings())
          .extracting(Finding::code)
          .containsOnly("clock-offset");
    }
  }

  private static void runOnceAhead(SteeredCluster cluster, Duration lead) {
    List<Machine> all = cluster.site.machines();
    all.forEach(each -> each.clock().jump(lead));
    write(cluster.start(), 5);
    all.forEach(Machine::kill);
    all.forEach(each -> each.clock().jump(lead.negated()));
    cluster.start();
  }

  private static long leadOfTheLog(SteeredCluster cluster) {
    return cluster.findings(AHEAD).get(0).figures().getOrDefault("aheadMillis", 0L);
  }

  private static void write(SteeredCluster cluster, int seconds) {
    cluster.writing(true);
    cluster.pass(seconds);
    cluster.writing(false);
    cluster.pass(1);
  }

  @Test
  void oldSnapshots_areReported_untilTheyAreDeleted() {
    var settings = Map.<String, Object>of("raft-actors.partition.snapshot-after-entries", 3);
    try (var cluster = new SteeredCluster(1, settings).start()) {
      refuseDeletions(cluster.node(1));
      write(cluster, 30);
      assertThat(cluster.findings("cleanup-fails"))
          .extracting(Finding::text)
          .anyMatch(
              text -> text.matches("n1 has failed to delete old snapshots of p1.*read-only."));

      cluster.node(1).disk().intercept((operation, path) -> {});
      write(cluster, 30);

      assertThat(cluster.explain().findings()).isEmpty();
    }
  }

  @Test
  void dataOfAFormerReplica_isReported_untilItIsDeleted() {
    var settings = Map.<String, Object>of("raft-actors.partition.snapshot-after-entries", 3);
    try (var cluster = new SteeredCluster(3, settings).start()) {
      write(cluster, 10);
      cluster.site.machines().forEach(LastingProblemsScenariosTest::refuseDeletions);
      cluster.ask(cluster.node(1), node -> node.cluster().replicate(1));
      cluster.pass(30);
      assertThat(cluster.findings("cleanup-fails"))
          .anyMatch(each -> each.text().contains("the data of its former replica of p"));

      cluster.site.machines().forEach(each -> each.disk().intercept((operation, path) -> {}));
      cluster.pass(90);

      assertThat(cluster.findings("cleanup-fails"))
          .noneMatch(each -> each.text().contains("former replica"));
    }
  }

  private static void refuseDeletions(Machine machine) {
    machine
        .disk()
        .intercept(
            (operation, path) -> {
              if (operation == Operation.DELETE && path.endsWith(".snapshot")) {
                throw new IOException("read-only");
              }
            });
  }

  @ParameterizedTest
  @CsvSource({
    "pekko.remote.artery.advanced.compression.manifests.max, 256, should be off",
    "raft-actors.persistence.rocksdb.store.max-queued-bytes, 1MiB, should be at least twice",
    "raft-actors.tails.memory, 900GiB, the library may fill"
  })
  void warningAboutASetting_isAlsoAFinding(String path, String value, String words) {
    try (var cluster = new SteeredCluster(1, Map.of(path, value)).start()) {
      assertThat(cluster.warnings(words)).isOne();
      assertThat(cluster.findings("setting-doubtful")).singleElement().asString().contains(words);
    }
  }
}
