package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;

/** Writes go on while nodes come and go. Only virtual time can bound their pauses. */
@Tag("long")
class WritesDuringMemberChangesTest {

  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  @Test
  void writes_pauseOnlyForAnElection_whileALostNodeIsReplaced() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.node(3).retire();
      Machine successor = cluster.site.addMachine();
      successor.settings().put("raft-actors.node.join", true);
      successor.settings().put("raft-actors.node.replaces", "n3");
      successor
          .settings()
          .put("raft-actors.node.initial-nodes", List.of(cluster.node(1).rosterEntry()));
      successor.start();

      writeUntilTheThirdNodeIsGone(cluster);

      cluster.node(2).retire();
      Clients.KEYS.forEach(key -> write(cluster, successor, key));
    }
  }

  @Test
  void writes_goOn_whileANodeLeaves() {
    try (SteeredCluster cluster = new SteeredCluster(4, Map.of()).start()) {
      cluster.ask(cluster.node(1), node -> node.cluster().replicate(3));
      ClusterChange leave =
          cluster.ask(cluster.node(1), node -> node.cluster().leave(new NodeId("n3")));
      assertThat(leave).isEqualTo(new ClusterChange.Accepted());

      writeUntilTheThirdNodeIsGone(cluster);
    }
  }

  private static void writeUntilTheThirdNodeIsGone(SteeredCluster cluster) {
    var state = cluster.node(1).process().state();
    for (int round = 0; state.map().nodes().get(2).standing() != NodeStanding.GONE; round++) {
      assertThat(round).as("the seconds until n3 is gone").isLessThan(120);
      Clients.KEYS.forEach(key -> write(cluster, cluster.node(1), key));
      cluster.pass(1);
      var nodes = cluster.ask(cluster.node(1), node -> node.cluster().nodes());
      assertThat(nodes)
          .filteredOn(each -> !each.node().equals(new NodeId("n3")))
          .isNotEmpty()
          .allSatisfy(running -> assertThat(running.silence()).isZero());
    }
  }

  /** Writes again after a failure, because a lost leader leaves an outcome unknown. */
  private static void write(SteeredCluster cluster, Machine through, String key) {
    var written =
        cluster
            .clients
            .write(through.process(), key)
            .thenCompose(
                done ->
                    done
                        ? CompletableFuture.completedFuture(true)
                        : cluster.clients.write(through.process(), key));
    cluster.world.runUntil(written::isDone, LONGEST_PAUSE);
    assertThat(written).as("a write of %s through %s", key, through).isCompletedWithValue(true);
  }
}
