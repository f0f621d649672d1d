package org.raftactors.cluster.scenarios.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;
import static org.raftactors.fixtures.FileTrees.copy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.internal.operations.recovery.SurvivorReport;

/** Each node is stopped, copied and started, one after the other. Then all disks are lost. */
@Tag("release")
@Tag("nodes")
class RollingCopiesTest {

  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final PartitionId P1 = new PartitionId(1);
  private static final String ONE = "raft-actors.node.partitions = 1";

  @TempDir Path directory;

  @Test
  void copiesOfAllDisks_becomeACluster_byARecovery() throws Exception {
    Path night = Files.createDirectories(directory.resolve("night"));
    RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3");
    try (cluster) {
      IDS.forEach(id -> cluster.up(id, ONE));
      for (String id : IDS) {
        cluster.awaitReady();
        cluster.put(id, "before-" + id, "100");
        assertThat(cluster.read(id, "before-" + id, ReadLevel.LINEARIZABLE)).isEqualTo("100");
        await().atMost(LONG).until(() -> cluster.status(id, P1), RollingCopiesTest::isDurable);
        cluster.down(id);
        copy(directory.resolve(id), night.resolve(id));
        if (!id.equals("n3")) {
          cluster.up(id, ONE);
        }
      }
    }
    try (RealCluster unsaid = new RealCluster(night, cluster.roster)) {
      IDS.forEach(id -> unsaid.up(id, ONE));
      await().atMost(LONG).until(() -> !done(unsaid.get("n1").node().live()));
    }

    recover(night);

    try (RealCluster restored = new RealCluster(night, cluster.roster)) {
      IDS.forEach(id -> restored.up(id, ONE));
      restored.awaitReady();
      for (String id : IDS) {
        assertThat(restored.read(id, "before-" + id, ReadLevel.LINEARIZABLE)).isEqualTo("100");
      }
      await()
          .atMost(LONG)
          .until(
              () -> mapOf(restored.get("n1").node()).partitions().at(0),
              partition -> partition.replicas().size() == 3 && partition.move().isEmpty());
    }
  }

  private static boolean isDurable(PartitionStatus status) {
    return status.durableIndex() >= status.commitIndex();
  }

  private static void recover(Path copies) throws IOException {
    List<SurvivorReport> reports = new ArrayList<>();
    for (String id : IDS) {
      reports.add(ClusterRecovery.of(copies.resolve(id)).collect());
    }
    RecoveryPlan plan = ClusterRecovery.plan(reports, Set.of());
    assertThat(plan.lost()).isEmpty();
    for (String id : IDS) {
      assertThat(ClusterRecovery.of(copies.resolve(id)).apply(plan)).isTrue();
    }
  }
}
