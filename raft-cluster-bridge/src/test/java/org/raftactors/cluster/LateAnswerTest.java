package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.FileTrees.copy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Remoting takes up to five seconds to reconnect to a node that was away for a while. Until then a
 * node with an older copy of its disk is told nothing, and must not run its replicas.
 */
@Tag("long")
class LateAnswerTest {

  /** As shipped. */
  private static final String[] CONFIG = {
    "raft-actors.node.partitions = 1",
    "raft-actors.node.hello-interval = 500ms",
    "pekko.remote.artery.advanced.outbound-restart-backoff = 1s"
  };

  @TempDir Path directory;

  @Test
  void replicasOfAnOlderCopy_neverRun_whenTheOthersAreHeardLate() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      List.of("n1", "n2", "n3").forEach(id -> cluster.up(id, CONFIG));
      cluster.awaitReady();
      cluster.down("n2");
      copy(directory.resolve("n2"), directory.resolve("night"));
      cluster.up("n2", CONFIG);
      cluster.awaitReady();
      cluster.down("n1");
      // Without n1, n3 can start only after it has heard and stored the latest start of n2.
      cluster.down("n3");
      cluster.up("n3", CONFIG);
      cluster.awaitReady();
      cluster.down("n2");
      cluster.down("n3");
      cluster.up("n3", CONFIG);
      for (int i = 0; i < 6; i++) {
        cluster.wipe("n2");
        copy(directory.resolve("night"), directory.resolve("n2"));
        // n3 goes on trying to reach n2, less and less often.
        TimeUnit.MILLISECONDS.sleep((i == 0 ? 12_000 : 5_000) + 700 * i);
        RealCluster.Running older = cluster.up("n2", CONFIG);
        assertThat(older.started().toCompletableFuture())
            .failsWithin(RealCluster.LONG)
            .withThrowableThat()
            .withMessageContaining("has forgotten");
        cluster.down("n2");
      }
    }
  }
}
