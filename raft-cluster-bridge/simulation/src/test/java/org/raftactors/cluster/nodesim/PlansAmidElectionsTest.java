package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;

/** A plan keeps its partition busy, so it must end even if no controller works on it for long. */
@Tag("long")
class PlansAmidElectionsTest {

  @Test
  void undecidedSplit_isGivenUp_whileTheLeaderOfTheMapKeepsChanging() {
    try (var cluster = new SteeredCluster(3, Map.of()).start()) {
      PartitionChange split =
          cluster.ask(cluster.node(1), at -> at.cluster().partitions().split(new PartitionId(1)));
      assertThat(split).isInstanceOf(PartitionChange.Begun.class);
      cluster.node(3).kill();

      for (int turn = 0; turn < 8; turn++) {
        NodeId drained = new NodeId("n" + (1 + turn % 2));
        cluster.ask(cluster.node(1), at -> at.cluster().drain(drained));
        cluster.pass(10);
        cluster.ask(cluster.node(1), at -> at.cluster().undrain(drained));
      }

      assertThat(cluster.node(1).process().state().map().ended())
          .singleElement()
          .matches(plan -> plan.failure().isPresent());
    }
  }
}
