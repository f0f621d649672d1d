package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartitionTest;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** A majority consists of the voters of the log, and not of the voters that the map wants. */
class ConnectedMajorityTest {

  private static final NodeId SELF = new NodeId("n1");
  private static final PartitionId FIRST = new PartitionId(1);

  private static PartitionStatus leaderOf(long... voters) {
    ReplicaId self = new ReplicaId(1);
    return new PartitionStatus(
        FIRST,
        self,
        PartitionStatus.State.RUNNING,
        "",
        Role.LEADER,
        1,
        Optional.of(self),
        true,
        9,
        9,
        9,
        9,
        PartitionStatus.Snapshots.UNKNOWN,
        LongStream.of(voters).mapToObj(ReplicaId::new).toList(),
        List.of(),
        true,
        List.of(),
        0,
        Optional.empty(),
        false,
        0,
        false);
  }

  @Test
  void leavingVoter_counts_untilTheLogHasLetItGo() {
    NodeState state =
        new NodeState(
            NodeSettings.read(NodeConfigs.of("n1", List.of("n1@h1:1"), Path.of("unused"))),
            ProcessEnvironment.real());
    ClusterMap three = SystemPartitionTest.initial().withVersion(1);
    var leave =
        new SystemCommand.Assign(
            three.version(), FIRST, Optional.empty(), Optional.of(new ReplicaId(3)));
    state.follow(Planner.after(three, leave));
    assertThat(state.map().partitions().moving()).hasSize(1);
    for (int i = 0; i <= Presence.MISSED_HELLOS; i++) {
      state.presence().tick();
      state.presence().heard(new NodeId("n3"), List.of());
    }

    assertThat(state.hasConnectedMajority(leaderOf(1, 2, 3), SELF)).isTrue();
    assertThat(state.hasConnectedMajority(leaderOf(1, 2), SELF)).isFalse();
  }
}
