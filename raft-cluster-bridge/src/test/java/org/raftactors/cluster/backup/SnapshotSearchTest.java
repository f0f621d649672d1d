package org.raftactors.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.process.ProcessEnvironment;

class SnapshotSearchTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");

  @Test
  void search_endsAfterFewAttempts_ifNoNodeHasRoom() {
    List<NodeId> asked = new CopyOnWriteArrayList<>();
    SnapshotSearch search =
        new SnapshotSearch(
            ProcessEnvironment.real(),
            new PartitionId(1),
            Duration.ofHours(1),
            true,
            () -> List.of(N1, N2),
            node -> {
              asked.add(node);
              return CompletableFuture.failedStage(
                  new IllegalStateException(
                      node.equals(N1)
                          ? "FAILED: no room, raft-actors.partition.snapshot-min-free-disk = 9"
                          : "FAILED: No space left on device"));
            },
            () -> false,
            Runnable::run);

    assertThat(search.next().toCompletableFuture())
        .failsWithin(Duration.ofMinutes(2))
        .withThrowableThat()
        .withMessageContainingAll("n1: FAILED: no room", "n2: FAILED: No space");
    assertThat(asked).containsExactly(N1, N1, N2, N1, N2, N2);
  }
}
