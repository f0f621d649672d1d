package org.raftactors.journal.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.Restore;
import org.raftactors.journal.testing.JournalNodes;

/** A restored cluster has forgotten the leases that the old cluster granted after the backup. */
@Tag("release")
@Tag("nodes")
class RestoredLeaseTest {
  private static final String LEASES =
      """
      long-lease { heartbeat-timeout = 1h, heartbeat-interval = 1s, lease-operation-timeout = 1s }
      short-lease { heartbeat-timeout = 4s, heartbeat-interval = 1s, lease-operation-timeout = 1s }
      long-lease.lease-class = org.raftactors.journal.RaftLease
      short-lease.lease-class = org.raftactors.journal.RaftLease
      """;

  @Test
  void restoredCluster_grantsNoLease_forOneTimeout(@TempDir Path directory) throws IOException {
    try (JournalNodes nodes = JournalNodes.alone(1, LEASES)) {
      Path file = directory.resolve("backup");
      awaitGrant(lease(nodes, "short-lease"));
      try (InputStream backup = nodes.node(1).backup(JournalNodes.PATIENCE)) {
        Files.copy(backup, file);
      }
      awaitGrant(lease(nodes, "long-lease"));
      nodes.wipe(1);
      Restore.restore(file, nodes.directory(1));
      nodes.start(1, "raft-actors.node.bootstrap = on");
      nodes.awaitReady();
      JournalNodes.await(nodes.node(1).cluster().resume());

      awaitGrant(lease(nodes, "short-lease"));
      Lease forgotten = lease(nodes, "long-lease");
      Awaitility.await()
          .atMost(JournalNodes.PATIENCE)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> forgotten.acquire().toCompletableFuture().join())
                      .hasMessageContaining("the leases of the old cluster"));
      assertThat(forgotten.checkLease()).isFalse();
    }
  }

  private static Lease lease(JournalNodes nodes, String section) {
    return LeaseProvider.get(nodes.system(1)).getLease(section, section, "me");
  }

  private static void awaitGrant(Lease lease) {
    Awaitility.await()
        .atMost(JournalNodes.PATIENCE)
        .ignoreExceptions()
        .until(() -> lease.acquire().toCompletableFuture().join());
  }
}
