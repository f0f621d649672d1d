package org.raftactors.cluster.internal.operations.moves;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartitionTest;
import org.raftactors.cluster.internal.runtime.state.Connections;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The planner is asked again when anything that it goes by has changed. */
class NextChangeTest {

  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId SECOND = new NodeId("n2");
  private static final NodeId THIRD = new NodeId("n3");

  private final NodeState state =
      new NodeState(
          NodeSettings.read(NodeConfigs.of("n1", List.of("n1@h1:1"), Path.of("unused"))),
          ProcessEnvironment.real());
  private final Presence presence = state.presence();

  @Test
  void leave_goesOn_whenTheTwoOtherNodesAreConnectedAgain() {
    ClusterMap map = SystemPartitionTest.initial().withLevel(FormatLevel.BASE);
    map =
        Planner.after(
            map, new SystemCommand.PutSetting(map.version(), ClusterMap.REPLICATION_FACTOR, "2"));
    var leaving = requireNonNull(map.node(SELF)).as(NodeStanding.LEAVING);
    state.follow(Planner.after(map, new SystemCommand.PutNode(map.version(), leaving)));
    NextChange next =
        new NextChange(presence, Duration.ofMinutes(5), true, ProcessEnvironment.real());
    hear(List.of("n1"), List.of("n1"));
    while (next.of(state.map(), Reports.NONE).isPresent()) {
      state.follow(Planner.after(state.map(), next.of(state.map(), Reports.NONE).orElseThrow()));
    }
    assertThat(state.map().system().move()).isEmpty();

    hear(List.of("n1", "n3"), List.of("n1", "n2"));

    assertThat(next.of(state.map(), Reports.NONE)).isPresent();
  }

  private void hear(List<String> goodOfSecond, List<String> goodOfThird) {
    hear(SECOND, goodOfSecond);
    hear(THIRD, goodOfThird);
    presence.connections().tick(List.of(SECOND, THIRD));
  }

  private void hear(NodeId node, List<String> connected) {
    presence.heard(node, List.of());
    var signal =
        new Connections.Signal(1, 0, Optional.empty(), true, connected, Optional.empty(), false);
    presence.connections().heard(node, Optional.of(signal));
  }
}
