package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;

/** Choice of the replica that goes while others are silent or damaged. */
class UnfitReplicasTest {

  private final Set<String> silent = new HashSet<>();
  private final Set<String> lost = new HashSet<>();
  private final Set<String> lostSystem = new HashSet<>();
  private final Set<String> suspected = new HashSet<>();
  private final TestMap map = new TestMap();

  private final Planner.Sight sight =
      new Planner.Sight() {
        @Override
        public boolean isPresent(NodeId node) {
          return !silent.contains(node.value());
        }

        @Override
        public boolean isLost(PartitionId partition, MappedReplica replica) {
          return (partition.equals(ClusterMap.SYSTEM) ? lostSystem : lost)
              .contains(replica.node().value());
        }

        @Override
        public boolean isSuspected(NodeId node) {
          return suspected.contains(node.value());
        }
      };

  /** One partition on so many nodes, whose members may change. */
  private void found(int nodes) {
    List<MappedNode> all = IntStream.rangeClosed(1, nodes).mapToObj(TestMap::node).toList();
    map.apply(new SystemCommand.Found(1, all));
    for (MappedNode node : all) {
      map.apply(new SystemCommand.PutNode(map.version(), node.at(node.host(), node.port(), 1)));
    }
    map.apply(new SystemCommand.RaiseLevel(map.version(), FormatLevel.BASE));
  }

  private void factor(int replicas) {
    map.apply(
        new SystemCommand.PutSetting(
            map.version(), ClusterMap.REPLICATION_FACTOR, String.valueOf(replicas)));
  }

  private Optional<SystemCommand.Assign> next() {
    return Planner.next(map.now(), sight)
        .filter(SystemCommand.Assign.class::isInstance)
        .map(SystemCommand.Assign.class::cast);
  }

  private String removed() {
    ReplicaId replica = next().flatMap(SystemCommand.Assign::remove).orElseThrow();
    return Objects.requireNonNull(map.partition(1).replica(replica)).node().value();
  }

  private String target() {
    return next().flatMap(SystemCommand.Assign::add).orElseThrow().node().value();
  }

  /** Takes away the replicas of partition 1 on the last two of five nodes. */
  private void threeReplicasOnFiveNodes() {
    found(5);
    factor(3);
    List<ReplicaId> first = List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));
    map.apply(new SystemCommand.Settled(map.version(), new PartitionId(1), 9, first, List.of(), 5));
  }

  @Test
  void suspectedNode_getsAReplica_ifNoOtherCan() {
    threeReplicasOnFiveNodes();
    lost.add("n1");
    assertThat(target()).isEqualTo("n4");
    suspected.add("n4");
    assertThat(target()).isEqualTo("n5");
    silent.add("n5");
    assertThat(target()).isEqualTo("n4");
  }

  @Test
  void damagedLearner_staysOnItsNode() {
    found(5);
    factor(3);
    List<ReplicaId> first = List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));
    map.apply(
        new SystemCommand.Settled(
            map.version(), new PartitionId(1), 9, first, List.of(new ReplicaId(4)), 5));
    lost.add("n4");
    assertThat(target()).isEqualTo("n4");
  }

  @Test
  void damagedSystemLearner_getsASuccessor() {
    found(6);
    lostSystem.add("n6");
    assertThat(next().orElseThrow().partition()).isEqualTo(ClusterMap.SYSTEM);
    assertThat(target()).isEqualTo("n6");
  }

  @Test
  void fewerReplicas_costTheSilentNodeItsOwn() {
    found(3);
    factor(2);
    for (String node : List.of("n1", "n2", "n3")) {
      silent.clear();
      silent.add(node);
      assertThat(removed()).isEqualTo(node);
    }
  }

  @Test
  void replicaWithoutSubstitute_doesNotKeepOthersFromBeingReplaced() {
    found(5);
    silent.add("n1"); // dead, and there is no other node
    lost.addAll(List.of("n1", "n3")); // on n3, only the replica is damaged

    assertThat(removed()).isEqualTo("n3");
  }

  @Test
  void damagedReplica_staysOnItsNode_whileTheOthersAreNoMajority() {
    found(2);
    lost.add("n2");

    assertThat(next()).isEmpty();
  }
}
