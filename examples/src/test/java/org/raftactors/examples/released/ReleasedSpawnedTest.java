package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The data of replicas that a release has spawned without a node remains. Such replicas have no
 * level to raise. The releases 0.3.0 and 0.4.0 have not recorded their rows, so their logs hold
 * bare commands.
 */
@Tag("long")
class ReleasedSpawnedTest {

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void plainReplicas_continueWithTheDataOfARelease(String release) throws IOException {
    Zip.unpack(Files.newInputStream(file("replicas", release)), directory);

    try (PlainReplicas replicas = new PlainReplicas(directory)) {
      assertThat(replicas.take("meat")).isEqualTo(4);
      assertThat(replicas.take("cheese")).isEqualTo(2);
      assertThat(replicas.take("bread")).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void groups_continueWithTheDataOfARelease(String release) throws IOException {
    Zip.unpack(Files.newInputStream(file("groups", release)), directory);

    assertGroupsGoOn(release);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void group_rebuildsItsRowsFromTheSnapshotsAndLogsOfARelease(String release) throws IOException {
    Zip.unpack(Files.newInputStream(file("groups", release)), directory);
    Files.move(directory.resolve("store/state"), directory.resolve("unused"));

    assertGroupsGoOn(release);
  }

  private void assertGroupsGoOn(String release) throws IOException {
    try (SpawnedGroups groups = new SpawnedGroups(directory)) {
      long paid = groups.payments.assertHoldsRounds(2);
      assertThat(groups.payments.balance(HeapPayments.PAYER).inFlight()).isEqualTo(paid);
      assertThat(groups.takeOnce("in-the-snapshot")).isEqualTo(1);
      if (release.equals("0.3.0") || release.equals("0.4.0")) {
        // A bare command's result is in no log, and rows that have the command do not run it again.
        assertThat(groups.isApplied("in-the-log")).isTrue();
      } else {
        assertThat(groups.takeOnce("in-the-log")).isEqualTo(2);
      }
      assertThat(groups.takeOnce("new")).isEqualTo(3);
    }
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded(@TempDir Path ofGroups) throws IOException {
    String version = System.getProperty("released.write");
    PlainReplicas.record(directory);
    Zip.pack(directory, file("replicas", version));
    SpawnedGroups.record(ofGroups);
    Zip.pack(ofGroups, file("groups", version));
  }

  private static Path file(String kind, String release) {
    return Released.file(kind + "-" + release + ".zip");
  }
}
