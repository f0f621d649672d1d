package org.raftactors.cluster.scenarios.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.internal.commands.backup.BackupFile;

/** The version in a backup's header keeps out the releases that cannot read its data. */
@Tag("release")
@Tag("nodes")
class BackupLevelTest {

  private static final int VERSION_AT = 8;

  @TempDir Path directory;

  @Test
  void backup_hasTheNewestLevel_fromTheFirstMomentOfANewCluster() throws Exception {
    try (RealCluster old = new RealCluster(directory, "old")) {
      var first = old.up("old", "raft-actors.node.hello-interval = 1s");
      done(first.started());
      assertThat(versionOf(first.node().backup(LONG), "first")).isEqualTo(8);
    }
    try (RealCluster restored = new RealCluster(directory, "new")) {
      Restore.restore(directory.resolve("first"), directory.resolve("new"));
      var node = restored.up("new").node();
      restored.awaitReady();
      assertThat(node.cluster().level()).isEqualTo(9);
    }
  }

  private int versionOf(InputStream backup, String name) throws IOException {
    try (backup) {
      BackupFile.write(backup, directory.resolve(name));
    }
    return Files.readAllBytes(directory.resolve(name))[VERSION_AT];
  }
}
