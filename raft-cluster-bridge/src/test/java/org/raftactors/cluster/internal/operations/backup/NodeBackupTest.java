package org.raftactors.cluster.internal.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.support.settings.Roster;

/** Choice of the nodes that a backup has its snapshots from. */
class NodeBackupTest {

  /** It would not answer, and the own replica is never asked again meanwhile. */
  @Test
  void nodeOfTheFirstRelease_isNotAsked() {
    NodeRecord record = new NodeRecord("c", 1, Map.of("n1", "s1", "n2", "s2"), "");
    Roster roster = Roster.parse("initial-nodes", List.of("n1@h1:1", "n2@h2:1"));
    ClusterMap map = ClusterMap.initial(record, roster);
    NodeId self = new NodeId("n2");
    NodeBackup.Cluster cluster =
        new NodeBackup.Cluster(
            self,
            "c",
            () -> map,
            node -> true,
            node -> {
              throw new AssertionError(node);
            });
    assertThat(cluster.holders(new PartitionId(1))).containsExactly(self);
  }
}
