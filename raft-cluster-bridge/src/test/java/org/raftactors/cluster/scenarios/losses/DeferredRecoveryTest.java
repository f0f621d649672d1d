package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.commands.backup.BackupFile;

/** A restored replica that has not been started has a snapshot, and no journal. */
@Tag("release")
@Tag("nodes")
class DeferredRecoveryTest {
  private static final String PARTITIONS = "raft-actors.node.partitions = 16";
  private static final String DEFERRED =
      "raft-actors.node { eager-partitions = 0, background-starts-per-second = 1 }";
  private static final PartitionId LAST = new PartitionId(16);

  @TempDir private Path directory;

  @Test
  void recovery_keepsRestoredPartitions_whenTheyWereNeverStarted() throws Exception {
    Path backup = directory.resolve("b.backup");
    String key;
    try (RealCluster old = new RealCluster(directory, "n1")) {
      RaftNode node = old.up("n1", PARTITIONS).node();
      old.awaitReady();
      key =
          IntStream.iterate(0, i -> i + 1)
              .mapToObj(i -> "key" + i)
              .filter(each -> node.partitionFor(each).equals(LAST))
              .findFirst()
              .orElseThrow();
      old.put("n1", key, "kept");
      try (InputStream stream = node.backup(LONG)) {
        BackupFile.write(stream, backup);
      }
    }
    Path elsewhere = directory.resolve("elsewhere");
    Restore.restore(backup, elsewhere.resolve("n1"));
    try (RealCluster restored = new RealCluster(elsewhere, "n1")) {
      restored.up("n1", PARTITIONS, DEFERRED);
      restored.awaitReady();
      restored.down("n1");

      try (NodeData data = NodeData.open(elsewhere.resolve("n1"))) {
        assertThat(data.verify()).isEmpty();
        ReplicaData last = data.replica(LAST);
        try (var state = last.asOf(last.commitIndex(), PlainCodecs.TEXT, id -> new Register())) {
          assertThat(state.query(key)).isEqualTo("kept");
        }
      }

      ClusterRecovery survivor = ClusterRecovery.of(elsewhere.resolve("n1"));
      RecoveryPlan plan = ClusterRecovery.plan(List.of(survivor.collect()), Set.of());
      assertThat(plan.unaccepted()).isEmpty();
      survivor.apply(plan);

      restored.up("n1", PARTITIONS, DEFERRED);
      restored.awaitReady();
      assertThat(restored.read("n1", key, ReadLevel.LINEARIZABLE)).isEqualTo("kept");
    }
  }
}
