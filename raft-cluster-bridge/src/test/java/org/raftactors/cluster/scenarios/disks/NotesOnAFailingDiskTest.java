package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.persistence.rocksdb.internal.FailingDisk;

/** A disk that fails for a while: replicas come back by themselves, and so do a node's notes. */
@Tag("release")
@Tag("nodes")
class NotesOnAFailingDiskTest {

  private static final String ONE = "raft-actors.node.partitions = 1";

  @TempDir Path directory;

  @Test
  void node_continuesAndWritesAgain_whenItsNotesCannotBeWritten() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      List.of("n1", "n2", "n3").forEach(id -> cluster.up(id, ONE));
      cluster.awaitReady();
      FailingDisk disk = FailingDisk.untilRefused(cluster.get("n1").system(), "NodeNotes", 2);
      cluster.down("n3");
      cluster.up("n3", ONE); // a new start, which n1 writes down at once
      await().atMost(LONG).until(() -> disk.isWell() || !done(cluster.get("n1").node().live()));
      cluster.awaitReady();
      assertThat(disk.isWell()).isTrue();
      cluster.put("n1", "account", "200");
    }
  }
}
