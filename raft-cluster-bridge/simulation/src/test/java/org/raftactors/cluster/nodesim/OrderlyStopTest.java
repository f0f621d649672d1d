package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;

/** A caller without a replica of the partition must send no write to a node that has stopped. */
@Tag("long")
class OrderlyStopTest {

  private static final String PHASES = "pekko.coordinated-shutdown.phases.";

  /**
   * A slow leave of the Pekko cluster would give the probes and hellos time to tell of the stop.
   */
  private final CountingCluster cluster =
      new CountingCluster(
          4,
          Map.of(
              "raft-actors.node.partitions",
              1,
              PHASES + "cluster-leave.timeout",
              "10ms",
              PHASES + "cluster-exiting.timeout",
              "10ms"));

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void clientWithoutAReplica_losesNoWrite_afterAnOrderlyStop() {
    Caller client = cluster.remote();

    restartEachNode(() -> List.of(client));
  }

  @Test
  void otherNodes_loseNoWrite_afterAnOrderlyStop() {
    var first = cluster.first().process();
    cluster.await(
        CountingCluster.in(
            first, () -> first.node().cluster().partitions().replicate(new PartitionId(1), 3)),
        60);

    restartEachNode(() -> cluster.site.serving().stream().<Caller>map(Machine::process).toList());
  }

  /** The rounds put the stops at different moments between two probes or hellos. */
  private void restartEachNode(Supplier<List<Caller>> callers) {
    for (int round = 0; round < 5; round++) {
      for (Machine machine : cluster.site.machines()) {
        cluster.world.runFor(Duration.ofMillis(20_000 + 230L * round));
        restartAndWrite(machine, callers);
      }
    }
  }

  private void restartAndWrite(Machine machine, Supplier<List<Caller>> callers) {
    machine.stop();
    assertThat(cluster.world.runUntil(() -> machine.process() == null, Duration.ofMinutes(1)))
        .isTrue();
    cluster.world.runFor(Duration.ofMillis(10)); // The node's last messages arrive.

    for (Caller at : callers.get()) {
      assertThat(
              cluster.await(CountingCluster.in(at, () -> at.client("k").propose("k", "k x")), 60))
          .as("a write after the stop of %s", machine)
          .isInstanceOf(ProposalResult.Committed.class);
    }
    machine.start();
  }
}
