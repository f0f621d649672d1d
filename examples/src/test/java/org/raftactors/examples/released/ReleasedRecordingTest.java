package org.raftactors.examples.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.released.LetterNode.PATIENTLY;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.Restore;
import org.raftactors.examples.released.Purses.Balance;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * The recorded entries, ids in rows, pairs, scheduled commands and projection offsets of a release
 * remain. The data has four payments. The first was credited, and the other credits became due
 * after the node had stopped. The backup, the snapshots and the projection have only two payments.
 */
@Tag("long")
class ReleasedRecordingTest {

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @CsvSource({
    "0.5.0, false",
    "0.5.0, true",
    "0.6.0, false",
    "0.6.0, true",
    "0.7.0, false",
    "0.7.0, true",
    "0.8.0, false",
    "0.8.0, true"
  })
  void nodeAndProjection_continueWithTheDataOfARelease(String release, boolean rebuildsRows)
      throws Exception {
    unpack(release);
    if (rebuildsRows) {
      Files.move(directory.resolve("store/state"), directory.resolve("unused"));
    }
    assertContinuesWithItsProjection(directory);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void nodeAndProjection_continue_afterAKillDuringTheRaise(String release, @TempDir Path images)
      throws Exception {
    unpack(release);

    for (Path image :
        Raise.crashImages(
            directory, images, () -> start(directory, "raft-actors." + Raise.WATCHED))) {
      assertContinuesWithItsProjection(image);
    }
  }

  private static void assertContinuesWithItsProjection(Path sample) throws IOException {
    try (PurseNode node = start(sample, "")) {
      assertThat(node.changes.count()).isEqualTo(5);
      node.countChanges();
      assertContinuesAfter(4, node);
      PATIENTLY.untilAsserted(() -> assertThat(node.changes.count()).isEqualTo(15));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0.5.0, backup, 2",
    "0.5.0, point, 4",
    "0.6.0, backup, 2",
    "0.6.0, point, 4",
    "0.7.0, backup, 2",
    "0.7.0, point, 4",
    "0.8.0, backup, 2",
    "0.8.0, point, 4"
  })
  void newCluster_continuesFromABackupOrRestorePointOfARelease(
      String release, String source, int payments) throws Exception {
    unpack(release);
    Path backup = directory.resolve(source);
    if (source.equals("point")) {
      onArchive("restore", "--at", "latest", "--out", backup.toString());
    }
    Restore.restore(backup, directory.resolve("restored/store"));
    try (PurseNode node = start(directory.resolve("restored"), "")) {
      assertContinuesAfter(payments, node);
    }
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    String archiving =
        "raft-actors.log-archive { every = 1s, directory = \"%s\" }"
            .formatted(Files.createDirectory(directory.resolve("archive")));
    try (PurseNode node = start(directory, archiving)) {
      node.countChanges();
      payUpTo(2, node);
      PATIENTLY.until(() -> node.changes.count() == 5);
      try (InputStream backup = node.node.backup(Duration.ofSeconds(60))) {
        BackupFile.write(backup, directory.resolve("backup"));
      }
      awaitPoint();
    }
    try (PurseNode node = start(directory, archiving)) {
      payUpTo(4, node);
      PATIENTLY.until(node::payee, new Balance(1, 4)::equals);
      awaitPoint();
    }
    Zip.pack(directory, file(System.getProperty("released.write")));
  }

  private static void payUpTo(int last, PurseNode node) {
    for (int number = 1; number <= last; number++) {
      assertThat(node.pay(number, Duration.ofHours(number - 1))).isEqualTo(number);
    }
  }

  private static void assertContinuesAfter(int payments, PurseNode node) {
    payUpTo(payments, node);
    int next = payments + 1;
    assertThat(node.pay(next, Duration.ZERO)).isEqualTo(next);
    PATIENTLY.untilAsserted(() -> assertThat(node.payee()).isEqualTo(new Balance(next, next)));
    Raise.assertHappens(node);
  }

  private void awaitPoint() {
    Instant now = Instant.now();
    PATIENTLY.untilAsserted(
        () -> assertThat(Released.endsOfPeriods(onArchive("status"))).anyMatch(now::isBefore));
  }

  private String onArchive(String... command) throws InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("log-archive"));
    arguments.addAll(List.of(command));
    arguments.addAll(List.of("--from", directory.resolve("archive").toString()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    assertThat(new AdminTool("admin", "NODES", "").run(arguments, out, out))
        .as(() -> bytes.toString(UTF_8))
        .isZero();
    return bytes.toString(UTF_8);
  }

  private static PurseNode start(Path directory, String settings) throws IOException {
    return new PurseNode(directory, 1, FreePorts.find(1), settings);
  }

  private void unpack(String release) throws IOException {
    Zip.unpack(Files.newInputStream(file(release)), directory);
  }

  private static Path file(String release) {
    return Released.file("purses-" + release + ".zip");
  }
}
