package org.raftactors.examples.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.raftactors.state.StateStore;

/**
 * The log segments, waiting messages and log archive of a release remain. In the recorded data, the
 * letter a was delivered, b was refused, and c and d wait behind b. The backup, the snapshots and
 * an early restore point lack d.
 */
@Tag("long")
class ReleasedArchiveTest {

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @CsvSource({
    "0.4.0, false",
    "0.4.0, true",
    "0.5.0, false",
    "0.5.0, true",
    "0.6.0, false",
    "0.6.0, true",
    "0.7.0, false",
    "0.7.0, true",
    "0.8.0, false",
    "0.8.0, true"
  })
  void node_deliversTheWaitingMessagesOfARelease(String release, boolean rebuildsRows)
      throws Exception {
    unpack(release);
    assertThat(directory.resolve("n1")).isDirectoryContaining("glob:**.segment");
    if (rebuildsRows) {
      Files.move(directory.resolve("n1/state"), directory.resolve("unused"));
    }
    try (LetterNode node = new LetterNode(directory.resolve("n1"), "")) {
      assertDelivers(node, "abcd");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void newCluster_deliversTheWaitingMessagesInTheBackupOfARelease(String release) throws Exception {
    unpack(release);
    try (LetterNode node = restored(directory.resolve("backup"))) {
      assertDelivers(node, "abc");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0.4.0, true, abc",
    "0.4.0, false, abcd",
    "0.5.0, true, abc",
    "0.5.0, false, abcd",
    "0.6.0, true, abc",
    "0.6.0, false, abcd",
    "0.7.0, true, abc",
    "0.7.0, false, abcd",
    "0.8.0, true, abc",
    "0.8.0, false, abcd"
  })
  void newCluster_continuesFromARestorePointOfARelease(
      String release, boolean early, String letters) throws Exception {
    unpack(release);
    onArchive("check");
    try (LetterNode node =
        restored(point(early ? Files.readString(directory.resolve("early")) : "latest"))) {
      assertDelivers(node, letters);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_continuesTheArchiveOfARelease_acrossARiseOfTheLevel(String release) throws Exception {
    unpack(release);
    try (LetterNode node = new LetterNode(directory.resolve("n1"), archive())) {
      node.send("e");
      awaitPoint();
      Raise.assertHappens(node);
      node.send("f");
      awaitPoint();
    }
    onArchive("check");
    try (LetterNode node = restored(point("latest"))) {
      assertDelivers(node, "abcdef");
    }
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_deliversTheWaitingMessages_afterAKillDuringTheRaise(
      String release, @TempDir Path images) throws Exception {
    unpack(release);

    for (Path image :
        Raise.crashImages(
            directory, images, () -> new LetterNode(directory.resolve("n1"), "", Raise.WATCHED))) {
      try (LetterNode node = new LetterNode(image.resolve("n1"), "")) {
        assertDelivers(node, "abcd");
      }
    }
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    Files.createDirectory(Path.of(archive()));
    try (LetterNode node =
        new LetterNode(directory.resolve("n1"), archive(), "log-archive.base-every = 1s")) {
      node.send("a");
      node.awaitLetters("a");
      awaitPoint();
      node.setOpen(false);
      node.send("b");
      node.send("c");
      node.awaitStalledPair();
      node.backUp(directory.resolve("backup"));
      awaitPoint();
      LetterNode.PATIENTLY.untilAsserted(
          () -> assertThat(Path.of(archive())).isDirectoryContaining("glob:**.base.*"));
      awaitPoint();
    }
    try (LetterNode node = new LetterNode(directory.resolve("n1"), archive())) {
      awaitPoint();
      Files.writeString(directory.resolve("early"), Instant.now().toString());
      awaitPoint();
      node.send("d");
      awaitPoint();
    }
    Zip.pack(directory, file(System.getProperty("released.write")));
  }

  private static void assertDelivers(LetterNode node, String letters) {
    var pair = node.awaitStalledPair();
    assertThat(pair.sent()).isEqualTo(letters.length());
    node.awaitLetters("a");
    node.setOpen(true);
    node.redeliver(pair);
    node.send("z");
    node.awaitLetters(letters + "z");
    Raise.assertHappens(node);
  }

  /** Waits for a restore point with all writes so far. */
  private void awaitPoint() {
    Instant now = Instant.now();
    LetterNode.PATIENTLY.untilAsserted(
        () -> assertThat(Released.endsOfPeriods(onArchive("status"))).anyMatch(now::isBefore));
  }

  private Path point(String at) throws Exception {
    Path file = directory.resolve("point");
    onArchive("restore", "--at", at, "--out", file.toString());
    return file;
  }

  private LetterNode restored(Path backup) throws Exception {
    Restore.restore(backup, directory.resolve("restored"));
    return new LetterNode(directory.resolve("restored"), "");
  }

  private String onArchive(String... command) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("log-archive"));
    arguments.addAll(List.of(command));
    arguments.addAll(List.of("--from", archive()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    try (StateStore rows = StateStore.temporary(directory)) {
      AdminTool tool =
          new AdminTool("admin", "NODES", "")
              .withApplications(LetterNode.application(rows), List.of());
      assertThat(tool.run(arguments, out, out)).as(() -> bytes.toString(UTF_8)).isZero();
    }
    return bytes.toString(UTF_8);
  }

  private String archive() {
    return directory.resolve("archive").toString();
  }

  private void unpack(String release) throws Exception {
    Zip.unpack(Files.newInputStream(file(release)), directory);
  }

  private static Path file(String release) {
    return Released.file("letters-" + release + ".zip");
  }
}
