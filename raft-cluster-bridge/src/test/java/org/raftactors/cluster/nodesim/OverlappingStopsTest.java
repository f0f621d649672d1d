package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.Machine;

/** Two of five nodes stop at about the same time, which must cost only one change of leader. */
@Tag("long")
class OverlappingStopsTest {

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void stoppingLeader_passesOverAVoter_whileThatVoterStops(int other) {
    try (SteeredCluster cluster = new SteeredCluster(5, Map.of()).start()) {
      for (PartitionId each : SteeredCluster.PARTITIONS) {
        cluster.transfer(1, each.value(), "n1");
      }
      cluster.writing(true);
      cluster.pass(3);
      var expected = cluster.terms().stream().map(term -> term + 1).toList();
      Machine slow = cluster.node(other);
      var process = slow.process();
      CoordinatedShutdown.get(process.system())
          .addTask(
              CoordinatedShutdown.PhaseServiceRequestsDone(),
              "last-requests",
              () ->
                  process
                      .process()
                      .timer(Duration.ofSeconds(2).toNanos())
                      .thenApply(over -> Done.done()));

      slow.stop();
      cluster.world.runFor(Duration.ofMillis(100));
      cluster.node(1).stop();
      cluster.pass(20);

      assertThat(cluster.terms()).isEqualTo(expected);
    }
  }
}
