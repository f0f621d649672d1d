package org.raftactors.cluster.scenarios.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.internal.commands.backup.BackupFile;

/** Release 0.3.0 refuses a backup whose header has a version above 3. */
@Tag("release")
@Tag("nodes")
class BackupLevelTest {

  private static final int VERSION_AT = 8;

  @TempDir Path directory;

  @Test
  void backup_keepsEarlierReleasesOut_whenTheLevelIsFive() throws IOException {
    try (RealCluster old = new RealCluster(directory, "old")) {
      var node = old.up("old").node();
      old.awaitReady();
      // An id would raise the level to 5 too early.
      old.putWithoutId("old", "key", "text");
      assertThat(done(old.get("old").client().requestLevel(4, LONG))).isTrue();
      assertThat(versionOf(node.backup(LONG), "before")).isEqualTo(1);

      InputStream begun = node.backup(LONG);
      assertThat(done(old.get("old").client().requestLevel(5, LONG))).isTrue();
      assertThatThrownBy(() -> versionOf(begun, "during"))
          .hasMessageContainingAll("level has risen from 4 to 5", "Take the backup again");

      assertThat(versionOf(node.backup(LONG), "after")).isEqualTo(4);
    }
    try (RealCluster restored = new RealCluster(directory, "new")) {
      Restore.restore(directory.resolve("after"), directory.resolve("new"));
      var node = restored.up("new").node();
      restored.awaitReady();

      assertThat(restored.read("new", "key", ReadLevel.LINEARIZABLE)).isEqualTo("text");
      assertThat(node.cluster().level()).isEqualTo(5);
      assertThat(versionOf(node.backup(LONG), "restored")).isEqualTo(4);
    }
  }

  @Test
  void backup_hasTheNewestLevel_fromTheFirstMomentOfANewCluster() throws Exception {
    try (RealCluster old = new RealCluster(directory, "old")) {
      var first =
          old.up("old", "raft-actors.node { begin-at-newest-level = on, hello-interval = 1s }");
      done(first.started());
      assertThat(versionOf(first.node().backup(LONG), "first")).isEqualTo(7);
    }
    try (RealCluster restored = new RealCluster(directory, "new")) {
      Restore.restore(directory.resolve("first"), directory.resolve("new"));
      var node = restored.up("new").node();
      restored.awaitReady();
      assertThat(node.cluster().level()).isEqualTo(8);
    }
  }

  @Test
  void backup_suitsRelease060_untilTheOperatorRaisesTheLevelToEight() throws IOException {
    try (RealCluster old = new RealCluster(directory, "old")) {
      var node = old.up("old").node();
      old.awaitReady();
      raise(node, 7);
      assertThat(versionOf(node.backup(LONG), "before")).isEqualTo(6);

      InputStream begun = node.backup(LONG);
      raise(node, 8);
      assertThatThrownBy(() -> versionOf(begun, "during"))
          .hasMessageContaining("level has risen from 7 to 8");
      assertThat(versionOf(node.backup(LONG), "after")).isEqualTo(7);
    }
  }

  private static void raise(RaftNode node, int level) {
    assertThat(done(node.cluster().raiseLevel(level))).isEqualTo(new ClusterChange.Accepted());
    await().atMost(LONG).until(() -> node.cluster().level() == level);
  }

  private int versionOf(InputStream backup, String name) throws IOException {
    try (backup) {
      BackupFile.write(backup, directory.resolve(name));
    }
    return Files.readAllBytes(directory.resolve(name))[VERSION_AT];
  }
}
