package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

/** The operator has restored a backup into a directory that is close to that of the store. */
class MisplacedBackupTest {

  @TempDir Path directory;

  private void restoreInto(String name) throws IOException {
    RestoreArea area = new NodeDirectory(directory.resolve(name)).restored();
    Files.createDirectories(area.directory());
    Files.createFile(area.file());
  }

  private void start(String store, String bootstrap) {
    String text =
        "raft-actors.node { node-id = n1, initial-nodes = [\"n1@127.0.0.1:2551\"], bootstrap = %s }"
            .formatted(bootstrap);
    EmptyStart.check(
        NodeSettings.read(ConfigFactory.load(ConfigFactory.parseString(text))),
        directory.resolve(store));
  }

  @ParameterizedTest
  @CsvSource({"n1, n1/journal, on", "n1/journal, n1, on", "n1, n1/journal, off"})
  void backupInTheParentOrAChild_isRefused_withBothPaths(
      String restored, String store, String bootstrap) throws IOException {
    restoreInto(restored);

    assertThatThrownBy(() -> start(store, bootstrap))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContainingAll(
            "restored into " + directory.resolve(restored) + ".",
            "--data-dir " + directory.resolve(store) + ",");
  }

  @Test
  void node_starts_onceItHasItsOwnBackup() throws IOException {
    restoreInto("n1");
    restoreInto("n1/journal");

    assertThatCode(() -> start("n1/journal", "on")).doesNotThrowAnyException();
  }

  @Test
  void backupOfAnotherNode_isIgnored() throws IOException {
    restoreInto("n2");

    assertThatCode(() -> start("n1", "on")).doesNotThrowAnyException();
  }
}
