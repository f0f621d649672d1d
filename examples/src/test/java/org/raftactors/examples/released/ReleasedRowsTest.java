package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.Restore;
import org.raftactors.state.StateStore;

/** The rows and request ids of a release's state on disk remain. */
@Tag("long")
class ReleasedRowsTest {

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @CsvSource({
    "0.3.0, false",
    "0.3.0, true",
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
  void node_startsWithTheDataOfARelease(String release, boolean rebuildsRows) throws Exception {
    Zip.unpack(Files.newInputStream(Released.file("rows-data-" + release + ".zip")), directory);
    if (rebuildsRows) {
      Files.move(TicketNode.store(directory).resolve("state"), directory.resolve("unused"));
    }
    assertGoesOn(directory);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_goesOn_afterAKillDuringTheRaise(String release, @TempDir Path images) throws Exception {
    Zip.unpack(Files.newInputStream(Released.file("rows-data-" + release + ".zip")), directory);

    for (Path image : Raise.crashImages(directory, images, () -> start(directory, Raise.WATCHED))) {
      assertGoesOn(image);
    }
  }

  private static void assertGoesOn(Path sample) throws Exception {
    try (TicketNode node = start(sample, "")) {
      node.takeOnce("meat", "in-the-snapshot");
      node.takeOnce("meat", "in-the-log");
      assertThat(node.last("cheese")).isEqualTo(2);
      assertThat(node.take("meat")).isEqualTo(3);
      Raise.assertHappens(node);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void newCluster_startsWithTheBackupOfARelease(String release) throws Exception {
    Restore.restore(Released.file("rows-backup-" + release), TicketNode.store(directory));
    try (TicketNode node = start(directory, "")) {
      node.takeOnce("meat", "in-the-snapshot");
      assertThat(node.last("cheese")).isEqualTo(1);
      assertThat(node.take("meat")).isEqualTo(2);
      Raise.assertHappens(node);
    }
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    String version = System.getProperty("released.write");
    try (TicketNode node = start(directory, "")) {
      node.take("cheese");
      node.takeOnce("meat", "in-the-snapshot");
      node.backUp(Released.file("rows-backup-" + version));
      node.take("cheese");
      node.takeOnce("meat", "in-the-log");
    }
    Zip.pack(directory, Released.file("rows-data-" + version + ".zip"));
  }

  private static TicketNode start(Path sample, String settings) throws Exception {
    return new TicketNode(
        sample, settings, system -> StateStore.get(system).recording(new Desks()));
  }
}
