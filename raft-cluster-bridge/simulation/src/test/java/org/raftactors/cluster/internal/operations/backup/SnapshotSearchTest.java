package org.raftactors.cluster.internal.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.process.MachineClock;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.support.process.ProcessEnvironment;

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

  @Test
  void search_endsAfterAMinute_whileAllReplicasAreStalled() {
    assertThat(secondsUntilFailure()).isEqualTo(60);
  }

  /** Runs a search with a timeout of ten minutes in virtual time. Every attempt is refused. */
  private static long secondsUntilFailure() {
    try (World world = new World(1)) {
      MachineClock clock = new MachineClock(world, 0);
      SimulatedProcess process =
          new SimulatedProcess(
              world, "n1", clock, new SimulatedDisk("n1", clock::millis).newProcess());
      long began = process.nanoTime();
      LongSupplier seconds = () -> Duration.ofNanos(process.nanoTime() - began).toSeconds();
      SnapshotSearch search =
          new SnapshotSearch(
              process,
              new PartitionId(1),
              Duration.ofMinutes(10),
              () -> List.of(N1),
              node ->
                  CompletableFuture.failedStage(new IOException(BackupFailure.STALLED.marker())),
              () -> false,
              process);

      var result = search.next().toCompletableFuture();
      world.runUntil(result::isDone, Duration.ofHours(1));

      assertThat(result).isCompletedExceptionally();
      return seconds.getAsLong();
    }
  }
}
