package org.raftactors.cluster.scenarios.losses;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.ManualControl.answered;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.ManualControl;
import org.raftactors.cluster.fixtures.RealCluster;

/** An operator's mistakes while one of three nodes is gone for good. */
@Tag("release")
@Tag("nodes")
class MistakesAfterALossTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  @Test
  void mistakes_areRefusedOrHaveAWayOut(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      List.of("n1", "n2", "n3")
          .forEach(id -> cluster.up(id, "raft-actors.reshaping.give-up-after = 1h"));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      RaftCluster asked = cluster.get("n1").node().cluster();
      ClusterPartitions partitions = asked.partitions();
      done(partitions.balance(false));
      PartitionId moving = createOnN2(partitions, "moving");
      PartitionId kept = createOnN2(partitions, "kept");
      ManualControl control = new ManualControl(cluster);
      control.suspendControllers();
      granted(() -> partitions.move(moving, N2, N1));

      cluster.down("n2");
      control.resumeControllers();
      soon("n2 is silent").until(() -> asked.silence().getOrDefault(N2, ZERO).toSeconds() >= 1);

      assertThat(done(asked.leaveAnyway(N3)).toString()).contains("NEEDED", "[n2]");
      assertThat(asked.replicationFactor()).isEqualTo(3);
      assertThat(done(partitions.move(kept, N2, N1)).toString()).contains("without a majority");
      done(partitions.cancel(granted(() -> partitions.remove("kept")).plan().id()));
      soon("the remedy")
          .untilAsserted(
              () ->
                  assertThat(done(asked.explain()).findings())
                      .filteredOn(each -> each.code().matches("move-waits|reshape-waits"))
                      .hasSize(2)
                      .allMatch(each -> each.remedy().matches(".*`remove (moving|kept)`.*")));

      assertThat(done(partitions.remove("moving"))).isEqualTo(new PartitionChange.Done(moving));
      assertThat(done(partitions.remove("kept"))).isEqualTo(new PartitionChange.Done(kept));
    }
  }

  private static PartitionId createOnN2(ClusterPartitions partitions, String name) {
    PartitionId id =
        ((PartitionChange.Done) answered(() -> partitions.create(name, 1))).partition();
    NodeId first = partitions.get(id).orElseThrow().replicas().get(0).node();
    if (!first.equals(N2)) {
      done(partitions.whenDone(granted(() -> partitions.move(id, first, N2))));
    }
    return id;
  }
}
