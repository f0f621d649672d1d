package org.raftactors.cluster.internal.operations.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartitionTest;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Readiness of a node that has restarted, and holds nothing but the system partition. */
class ReplayedMapTest {
  private static final ReplicaId R1 = new ReplicaId(1);
  private static final ActorTestKit kit = ActorTestKit.create();

  private final NodeState state =
      new NodeState(
          NodeSettings.read(NodeConfigs.of("n1", List.of("n1@h1:1"), Path.of("unused"))),
          ProcessEnvironment.real());
  private volatile PartitionStatus status = status(State.RESTORING, false, 0, false);

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  private static PartitionStatus status(State state, boolean led, long applied, boolean caughtUp) {
    return new PartitionStatus(
        ClusterMap.SYSTEM,
        R1,
        state,
        "",
        Role.FOLLOWER,
        1,
        Optional.of(new ReplicaId(2)).filter(any -> led),
        led,
        9,
        applied,
        9,
        9,
        PartitionStatus.Snapshots.UNKNOWN,
        List.of(R1),
        List.of(),
        caughtUp,
        List.of(),
        0,
        Optional.empty(),
        false,
        0,
        false);
  }

  /** The node goes by its initial map, and knows the level from its notes. */
  private void restart() {
    ClusterMap initial = SystemPartitionTest.initial();
    state.follow(Whereabouts.of(initial.withLevel(FormatLevel.BASE).withVersion(2)));
    state.follow(initial);
    Behavior<RaftPartition.Command> replica =
        Behaviors.receiveMessage(
            message -> {
              ((Describe) message).replyTo().tell(status);
              return Behaviors.same();
            });
    state.show(Map.of(ClusterMap.SYSTEM, new NodeState.Replica(R1, kit.spawn(replica))));
  }

  private boolean isReadyWith(PartitionStatus next) {
    status = next;
    return done(ReplicaStatuses.forHealth(kit.system(), state, LONG)).stream()
        .allMatch(each -> Health.problem(each).isEmpty());
  }

  @Test
  void node_isNotReady_untilItsMapHasCaughtUp() {
    restart();
    assertThat(isReadyWith(status(State.RESTORING, false, 0, false))).isFalse();
    assertThat(isReadyWith(status(State.RUNNING, false, 5, false))).isFalse();
    assertThat(isReadyWith(status(State.RUNNING, true, 9, false))).isFalse();
    assertThat(isReadyWith(status(State.RUNNING, true, 9, true))).isTrue();
    assertThat(isReadyWith(status(State.RUNNING, false, 5, false))).as("later").isTrue();
  }

  @Test
  void node_isReady_withoutALeaderOfTheSystemPartition() {
    restart();
    assertThat(isReadyWith(status(State.RUNNING, false, 9, false))).isTrue();
    assertThat(isReadyWith(status(State.RUNNING, true, 9, false))).as("led again").isFalse();
  }

  @Test
  void node_isNotReady_whileItsSystemPartitionHasFailed() {
    restart();
    assertThat(isReadyWith(status(State.FAILED, false, 9, false))).isFalse();
  }
}
