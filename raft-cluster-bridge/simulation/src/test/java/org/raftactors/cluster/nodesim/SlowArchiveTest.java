package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ArchivedCluster.SETTINGS;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage;

/** The log archive on nodes that take long to pause, as overloaded nodes do. */
@Tag("long")
class SlowArchiveTest {

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  private Duration delay = Duration.ofMillis(150);

  private ArchivedCluster start(Map<String, Object> settings) {
    var archived = new ArchivedCluster(scratch, settings);
    archived
        .cluster
        .site
        .network()
        .watch(
            (message, delivery) ->
                message instanceof ArchiveMessage.Pause && !delay.isZero()
                    ? to ->
                        archived.cluster.world.after(
                            delay, () -> to.process().execute(() -> delivery.accept(to)))
                    : delivery);
    archived.cluster.start();
    return archived;
  }

  private static List<String> warnings(ArchivedCluster archived) {
    return archived.cluster.world.trace().lines().stream()
        .filter(line -> line.contains("WARN ArchiveDuties"))
        .toList();
  }

  @Test
  void slowNodes_storePointsWithoutAWarning() throws IOException {
    try (var archived = start(Map.of(SETTINGS + "every", "10s"))) {
      archived.write("a");
      archived.cluster.pass(100);

      assertThat(archived.storedPoints()).isGreaterThanOrEqualTo(9);
      archived.assertLatest("a ");
      assertThat(warnings(archived)).isEmpty();
    }
  }

  @Test
  void everyNode_warnsWithTheCause_whenAMinuteHasNoPoint() {
    try (var archived = start(Map.of(SETTINGS + "max-pause-when-slow", "100ms"))) {
      archived.cluster.pass(45);
      assertThat(warnings(archived)).isEmpty();

      archived.cluster.pass(25);

      assertThat(archived.storedPoints()).isZero();
      assertThat(warnings(archived))
          .hasSize(3)
          .allMatch(
              line -> line.matches(".*no restore point since its start.*overloaded.*100 ms.*"));
      delay = Duration.ZERO;
      archived.awaitPoint();
    }
  }
}
