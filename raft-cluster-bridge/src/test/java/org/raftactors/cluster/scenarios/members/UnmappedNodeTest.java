package org.raftactors.cluster.scenarios.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.fixtures.RealCluster;

/** The settings of a node that joins say nothing about the partitions of its cluster. */
class UnmappedNodeTest {

  @Test
  void joiningNode_listsNoPartitions_untilItKnowsItsCluster(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      ClusterPartitions partitions = cluster.join("n2", "", "n1").node().cluster().partitions();

      assertThat(partitions.list()).isEmpty();
      assertThat(partitions.get(new PartitionId(1))).isEmpty();
    }
  }
}
