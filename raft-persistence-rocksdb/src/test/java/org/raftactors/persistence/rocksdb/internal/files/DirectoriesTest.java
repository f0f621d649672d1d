package org.raftactors.persistence.rocksdb.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoriesTest {

  @TempDir Path root;

  /** The JVM itself tells which files it has synced. */
  @Test
  void nameOfEachNewDirectory_isSynced() throws Exception {
    Path dump = root.resolve("syncs.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
      recording.start();
      Directories.create(root.resolve("a/b"));
      recording.stop();
      recording.dump(dump);
    }
    List<String> synced =
        RecordingFile.readAllEvents(dump).stream().map(each -> each.getString("path")).toList();
    assertThat(synced).containsSubsequence(root.toString(), root.resolve("a").toString());
  }
}
