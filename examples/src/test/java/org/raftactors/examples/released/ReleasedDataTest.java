package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.Restore;

/**
 * Data that a release has stored opens completely, and the node continues from it: the store with
 * the node's record, journals and high-water mark, the snapshots, and the backups.
 */
@Tag("long")
class ReleasedDataTest {

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_startsWithTheDataOfARelease(String release) throws Exception {
    Zip.unpack(open("data-" + release + ".zip"), directory);
    assertGoesOnAfter(directory, 3, 2, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void newCluster_startsWithTheBackupOfARelease(String release) throws Exception {
    Path backup = directory.resolve("backup");
    try (InputStream data = open("backup-" + release)) {
      Files.copy(data, backup);
    }
    Restore.restore(backup, TicketNode.store(directory));
    assertGoesOnAfter(directory, 2, 1, 1);
  }

  @Test
  void node_goesOn_afterAKillInTheMiddleOfTheRaise(@TempDir Path images) throws Exception {
    List<Path> all = crashImages("0.1.0", images);

    assertGoesOnAfter(all.get(all.size() / 2), 3, 2, 1);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_goesOn_afterAKillDuringTheRaise(String release, @TempDir Path images) throws Exception {
    for (Path image : crashImages(release, images)) {
      assertGoesOnAfter(image, 3, 2, 1);
    }
  }

  private List<Path> crashImages(String release, Path images) throws Exception {
    Zip.unpack(open("data-" + release + ".zip"), directory);
    return Raise.crashImages(directory, images, () -> new TicketNode(directory, Raise.WATCHED));
  }

  private static void assertGoesOnAfter(Path sample, long meat, long cheese, long bread)
      throws Exception {
    try (TicketNode node = new TicketNode(sample)) {
      assertThat(node.last("meat")).isEqualTo(meat);
      assertThat(node.last("cheese")).isEqualTo(cheese);
      assertThat(node.last("bread")).isEqualTo(bread);
      assertThat(node.take("meat")).isEqualTo(meat + 1);
      Raise.assertHappens(node);
    }
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    String version = System.getProperty("released.write");
    Path released = Path.of("src/test/resources/released");
    try (TicketNode node = new TicketNode(directory)) {
      for (String desk : new String[] {"meat", "cheese", "meat", "bread"}) {
        node.take(desk);
      }
      node.backUp(released.resolve("backup-" + version)); // which takes snapshots
      node.take("meat"); // stands behind them, in the log
      node.take("cheese");
    }
    Zip.pack(directory, released.resolve("data-" + version + ".zip"));
  }

  private static InputStream open(String file) {
    return Objects.requireNonNull(
        ReleasedDataTest.class.getResourceAsStream("/released/" + file), file);
  }
}
