package org.raftactors.cluster.internal.operations.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartitionTest;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Readiness of a node that expects a replica which the planner, by its own view, never gives. */
class ExpectedReplicasTest {

  private final NodeState state =
      new NodeState(
          NodeSettings.read(NodeConfigs.of("n1", List.of("n1@h1:1"), Path.of("unused"))),
          ProcessEnvironment.real());

  private Optional<SystemCommand> ownReplica(ClusterMap map) {
    var added = new SystemCommand.NewReplica(state.presence().self(), ReplicaRole.VOTER);
    return Optional.of(
        new SystemCommand.Assign(
            map.version(), new PartitionId(1), Optional.of(added), Optional.empty()));
  }

  private List<String> problemsAfter(int intervals, long mapVersion) {
    state.follow(SystemPartitionTest.initial().withVersion(mapVersion));
    for (int i = 0; i < intervals; i++) {
      state.arrivals().tick(state.map());
    }
    return Health.byTheMap(state, this::ownReplica, false);
  }

  @Test
  void node_waits_whenANewMapComesAfterALongRest() {
    state.follow(SystemPartitionTest.initial().withVersion(2));
    IntStream.range(0, 100).forEach(i -> state.arrivals().tick(state.map()));

    assertThat(problemsAfter(0, 3)).isNotEmpty();
  }

  @Test
  void node_becomesReady_whenTheMapStaysAsItIs() {
    assertThat(problemsAfter(50, 2))
        .containsExactly("the node is about to take over more replicas");
    assertThat(problemsAfter(50, 3)).as("the planner is at work").isNotEmpty();

    assertThat(problemsAfter(20, 3)).isEmpty();
    assertThat(problemsAfter(1, 4)).as("a ready node stays ready").isEmpty();
  }
}
