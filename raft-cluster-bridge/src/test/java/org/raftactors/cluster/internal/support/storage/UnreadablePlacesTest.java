package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.internal.operations.backup.NodeRestoration;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

/**
 * A place that cannot be read is never taken for an empty place. Permissions do not stop root, so a
 * link that points to itself stands for a directory without access.
 */
class UnreadablePlacesTest {

  private static final NodeSettings SETTINGS =
      NodeSettings.read(
          ConfigFactory.load(
              ConfigFactory.parseString(
                  "raft-actors.node { node-id = n1, initial-nodes = [\"n1@127.0.0.1:2551\"] }")));

  @TempDir Path directory;

  private Path block(String name) throws IOException {
    Path place = directory.resolve(name);
    Files.createDirectories(place.getParent());
    return Files.createSymbolicLink(place, place);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n1/snapshots", "n1-snapshots"})
  void node_refusesToBeginEmpty_ifItCannotLookForData(String name) throws IOException {
    Path place = block(name);
    assertThatThrownBy(() -> EmptyStart.check(SETTINGS, directory.resolve("n1")))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContainingAll("cannot tell", place.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1/restored", "n1-restored"})
  @SuppressWarnings("NullAway") // The refusal comes before an actor system is needed.
  void node_refusesToBeginEmpty_ifItCannotLookForABackup(String name) throws IOException {
    Path place = block(name);
    assertThatThrownBy(
            () -> NodeRestoration.find(null, SETTINGS, null, directory.resolve("n1"), () -> false))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContainingAll("cannot be read", place.toString());
  }

  @Test
  void pathBelowARegularFile_doesNotExist() throws IOException {
    assertThat(FileLookup.exists(Files.createFile(directory.resolve("file")).resolve("a/b")))
        .isFalse();
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void backupThatRootRestored_belongsToTheOwnerOfTheDirectory() throws IOException {
    Files.setAttribute(directory, "unix:uid", 65534);
    RestoreArea area = new NodeDirectory(directory).restored();
    NodeDirectory.create(area.directory());
    Files.createFile(area.file());
    area.giveToOwnerOf(directory);
    assertThat(Files.getAttribute(area.directory(), "unix:uid")).isEqualTo(65534);
    assertThat(Files.getAttribute(area.file(), "unix:uid")).isEqualTo(65534);
  }
}
