package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.StoppedStore;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.core.membership.ReplicaId;

/**
 * Replicas whose journals are damaged, that of the system partition among them, in a cluster
 * without a node to spare.
 */
@Tag("release")
@Tag("nodes")
class RepairedReplicaTest {

  private static final String SOON = "raft-actors.node.repair-after = 3s";

  @TempDir private Path directory;

  @Test
  void damagedReplica_getsASuccessor_onItsNode() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      List.of("n1", "n2", "n3").forEach(id -> cluster.up(id, SOON));
      cluster.awaitReady();
      // This write has no id, so that the repair begins at the lowest level.
      long index = cluster.putWithoutId("n1", "key0", "text0").token().index();
      PartitionId partition = cluster.get("n1").node().partitionFor("key0");
      await()
          .atMost(LONG)
          .until(
              () -> cluster.status("n3", partition),
              status -> status.appliedIndex() >= index && status.durableIndex() >= index);
      accepted(() -> cluster.get("n3").node().cluster().data().put("a", "in p0"));
      cluster.awaitIntroduced();
      cluster.down("n3");
      try (StoppedStore store = new StoppedStore(directory.resolve("n3"))) {
        store.damage("key0=text0");
        store.damage("in p0");
      }

      done(cluster.up("n3", SOON).started());
      done(cluster.get("n3").node().scrub());
      await()
          .atMost(LONG)
          .untilAsserted(
              () -> {
                MappedPartition system = mapOf(cluster.get("n3").node()).system();
                assertThat(system.replica(new ReplicaId(3))).isNull();
                assertThat(system.move()).isEmpty();
              });

      await()
          .atMost(LONG)
          .ignoreExceptions() // between the two replicas, there is none
          .untilAsserted(
              () -> {
                PartitionStatus there = cluster.status("n3", partition);
                // A successor that was planned while the node had no map may have been given up.
                assertThat(there.replica()).isGreaterThan(new ReplicaId(3));
                assertThat(there.state()).isEqualTo(State.RUNNING);
                assertThat(there.voters())
                    .containsExactly(new ReplicaId(1), new ReplicaId(2), there.replica());
              });
      cluster.awaitReady();
      cluster.down("n1"); // now the successor is needed
      cluster.put("n2", "key1", "text1");
      assertThat(cluster.read("n3", "key0", ReadLevel.LINEARIZABLE)).isEqualTo("text0");
      assertThat(done(cluster.get("n3").node().cluster().data().get("a"))).contains("in p0");
    }
  }
}
