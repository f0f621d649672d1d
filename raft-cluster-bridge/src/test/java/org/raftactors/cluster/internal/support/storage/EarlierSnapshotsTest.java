package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 0.1 kept snapshots at the configured path of the store with an ending behind it. */
class EarlierSnapshotsTest {

  @TempDir Path root;

  private void assertFound(Path working, String configured) throws Exception {
    Files.createDirectories(working);
    Path made = working.resolve(Path.of(configured).normalize() + "-snapshots").normalize();
    Files.createDirectories(made);
    NodeDirectory node = new NodeDirectory(working.resolve(configured));
    assertThat(node.earlierSnapshots(working)).as(configured).isEqualTo(made);
    Files.delete(made);
  }

  @Test
  void earlierSnapshots_areFound_howeverTheStoreWasConfigured() throws Exception {
    Path working = root.resolve("service/bin");
    for (String each :
        new String[] {"data", "./data/", "../data", ".", "..", "../..", "../bin/.."}) {
      assertFound(working, each);
    }
  }
}
