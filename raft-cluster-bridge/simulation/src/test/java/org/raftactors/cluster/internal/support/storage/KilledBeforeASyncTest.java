package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.raftactors.fixtures.files.KillThenPowerCut;
import org.raftactors.snapshot.LocalSnapshotStore;

/** Directories that a killed process has created become durable when the next process uses them. */
class KilledBeforeASyncTest {

  private static final String DIRECTORY = "snapshots/c-a/1/2";

  @Test
  void directoryOfSnapshots_survivesAPowerCut_afterARestart() throws IOException {
    KillThenPowerCut.atEverySync(
        KilledBeforeASyncTest::open,
        root -> {
          open(root);
          return after -> assertThat(Files.isDirectory(after.resolve(DIRECTORY))).isTrue();
        });
  }

  @Test
  void directoryOfANode_survivesAPowerCut_afterARestart() throws IOException {
    KillThenPowerCut.atEverySync(
        root -> NodeDirectory.create(root.resolve(DIRECTORY)),
        root -> {
          NodeDirectory.create(root.resolve(DIRECTORY));
          return after -> assertThat(Files.isDirectory(after.resolve(DIRECTORY))).isTrue();
        });
  }

  private static void open(Path root) throws IOException {
    LocalSnapshotStore.in(root.resolve(DIRECTORY), 0).close();
  }
}
