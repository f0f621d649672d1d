package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ArchivedCluster.SETTINGS;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Guests;
import org.raftactors.cluster.nodesim.schedule.Shape;

/** The restore points that operators and stopping nodes ask for. */
@Tag("long")
class DemandedPointsTest {

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  private ArchivedCluster start(Map<String, Object> settings) {
    ArchivedCluster archived = new ArchivedCluster(scratch, settings);
    archived.cluster.start();
    archived.write("a");
    archived.demandPoint(false);
    return archived;
  }

  private ArchivedCluster startWithAnUnarchivedWrite() {
    ArchivedCluster archived = start(Map.of(SETTINGS + "every", "30s"));
    archived.write("b");
    return archived;
  }

  private static void stop(ArchivedCluster archived, List<Machine> machines) {
    machines.forEach(Machine::stop);
    archived.cluster.until(
        "the stop", () -> machines.stream().allMatch(it -> it.process() == null));
  }

  @Test
  void demandedPoint_hasAllEarlierWrites() throws IOException {
    try (var archived = startWithAnUnarchivedWrite()) {
      Instant before = archived.archiver().process().process().now();

      assertThat(archived.demandPoint(false)).isBetween(before, before.plusSeconds(3));
      archived.assertLatest("a b ");
      assertThat(archived.store.named(".base.")).isEmpty();
    }
  }

  @Test
  void demandedBases_replaceAllEarlierObjects_whenTheArchiverIsLost() throws IOException {
    try (var archived = startWithAnUnarchivedWrite()) {
      archived.demandPoint(true);
      List<String> old = List.copyOf(archived.store.objects.keySet());
      archived.cluster.world.after(Duration.ofMillis(1_500), archived.archiver()::kill);

      archived.demandPoint(true);

      old.forEach(archived.store.objects::remove);
      archived.assertLatest("a b ");
    }
  }

  @Test
  void stopOfAllNodes_storesALastPoint() throws IOException {
    try (var archived = startWithAnUnarchivedWrite()) {
      stop(archived, archived.cluster.site.machines());

      archived.assertLatest("a b ");
      assertThat(archived.logged("WARN PointRequest")).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void stopInTurn_storesALastPoint(boolean isFirstTheArchiver, boolean isSecondTheArchiver)
      throws IOException {
    try (var archived = startWithAnUnarchivedWrite()) {
      stop(
          archived,
          List.of(isFirstTheArchiver ? archived.archiver() : archived.otherThanTheArchiver()));
      archived.assertLatest("a b ");
      archived.write("c");
      stop(
          archived,
          List.of(isSecondTheArchiver ? archived.archiver() : archived.otherThanTheArchiver()));
      stop(archived, archived.cluster.site.serving());

      archived.assertLatest("a b c ");
      assertThat(archived.logged("WARN PointRequest")).isEmpty();
    }
  }

  @Test
  void stop_endsWithAWarning_whenTheStoreIsAway() {
    try (var archived = startWithAnUnarchivedWrite()) {
      archived.store.isAway = true;
      stop(archived, archived.cluster.site.machines());

      assertThat(archived.logged("WARN PointRequest"))
          .hasSize(3)
          .allMatch(it -> it.contains("the bucket is away"));
    }
  }

  /** A guest's shutdown waits for the last point less long than {@code stop} does. */
  @Test
  void stop_completes_whenTheShutdownEndsTheNodeFirst() {
    try (var archived = start(Guests.of(new Shape(3, 0, 0, Map.of()), false).settings())) {
      List<Machine> machines = archived.cluster.site.machines();
      stop(archived, machines.subList(1, 2));
      stop(archived, machines.subList(2, 3));
      NodeProcess last = machines.get(0).process();

      var stopped = archived.cluster.call(last, () -> last.node().stop().toCompletableFuture());
      stop(archived, machines.subList(0, 1));

      assertThat(stopped).isCompleted();
    }
  }
}
