package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;

/** Two of five nodes stop at about the same time, which must cost only one change of leader. */
@Tag("long")
class OverlappingStopsTest {

  private final SteeredCluster cluster = new SteeredCluster(5, Map.of());

  @BeforeEach
  void letTheFirstNodeLead() {
    cluster.start();
    for (PartitionId each : SteeredCluster.PARTITIONS) {
      cluster.transfer(1, each.value(), "n1");
    }
    cluster.writing(true);
    cluster.pass(3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void stoppingLeader_passesOverAVoter_whileThatVoterStops(int other) {
    var expected = cluster.terms().stream().map(term -> term + 1).toList();

    stopTheLeaderAfter(cluster.node(other));

    assertThat(cluster.terms()).isEqualTo(expected);
  }

  @Test
  void stoppingLeader_passesOverALaggingVoter_whileAnotherVoterStops() {
    var delay =
        new Network.Fault(
            Set.of("n1"),
            Set.of("n3"),
            EnumSet.allOf(Network.Port.class),
            0,
            Duration.ofMillis(150).toNanos());
    cluster.site.network().add(delay);
    var writer = cluster.node(4).process();
    cluster.world.every(
        Duration.ofMillis(100),
        () ->
            Clients.KEYS.forEach(
                key -> {
                  var unused = cluster.clients.write(writer, key);
                }));
    cluster.pass(2);

    stopTheLeaderAfter(cluster.node(2));

    assertThat(cluster.leaders()).isSubsetOf("n4", "n5");
  }

  /** The replicas of the slow node still run when the leader hands over. */
  private void stopTheLeaderAfter(Machine slow) {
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
    cluster.pass(8);
  }
}
