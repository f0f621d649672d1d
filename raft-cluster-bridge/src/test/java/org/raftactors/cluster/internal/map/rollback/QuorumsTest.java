package org.raftactors.cluster.internal.map.rollback;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.support.settings.Roster;

/** A majority of the voters can start, whatever other nodes the cluster has. */
class QuorumsTest {

  private static final NodeId N4 = new NodeId("n4");
  private static final ClusterMap THREE =
      ClusterMap.initial(
          new NodeRecord("c", 1, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), ""),
          Roster.parse("nodes", List.of("n1@a:1", "n2@b:1", "n3@c:1")));

  private static ClusterMap withReplicaOnN4(ReplicaRole role) {
    List<MappedNode> nodes = new ArrayList<>(THREE.nodes());
    nodes.add(new MappedNode(N4, "s4", "d", 1, "", 1, true, NodeStanding.UP));
    ClusterMap four = PlainMaps.of(5, 1, nodes, THREE.partitions(), THREE.lastPartition());
    ClusterMap moving =
        Planner.after(
            four,
            new SystemCommand.Assign(
                four.version(),
                new PartitionId(1),
                Optional.of(new SystemCommand.NewReplica(N4, role)),
                Optional.empty()));
    assertThat(moving.partitions().at(0).replicaOn(N4)).isNotNull();
    return moving;
  }

  @Test
  void twoOfThreeVoters_areAMajority_whileANodeWithoutAVoteIsDown() {
    for (ReplicaRole role : List.of(ReplicaRole.LEARNER, ReplicaRole.VOTER)) {
      Quorums quorums = Quorums.of("n1", Whereabouts.of(withReplicaOnN4(role)));

      assertThat(quorums.isMajority(Set.of("n2"))).as("n4 is to be a %s", role).isTrue();
      assertThat(quorums.isMajority(Set.of("n4"))).isFalse();
      assertThat(quorums.isMajority(Set.of())).isFalse();
    }
  }

  @Test
  void nodeInAMove_isListenedTo() {
    Quorums quorums = Quorums.of("n1", Whereabouts.of(withReplicaOnN4(ReplicaRole.VOTER)));

    assertThat(quorums.awaited()).containsExactly("n2", "n3", "n4");
  }

  @Test
  void leavingVoter_helpsToAMajority_whileItAnswers() {
    MappedNode third = requireNonNull(THREE.node(new NodeId("n3")));
    ClusterMap leaving =
        Planner.after(
            THREE, new SystemCommand.PutNode(0, third.as(NodeStanding.LEAVING), Optional.of(2)));
    Quorums quorums = Quorums.of("n1", Whereabouts.of(leaving));

    assertThat(quorums.isMajority(Set.of("n3"))).isTrue();
    assertThat(quorums.isMajority(Set.of())).isFalse();
  }

  @Test
  void leavingVoter_helpsToAMajorityOfTheVoters_whileMostNodesAreDown() {
    List<MappedNode> nodes = new ArrayList<>();
    for (int number = 1; number <= 6; number++) {
      NodeStanding standing = number == 2 ? NodeStanding.LEAVING : NodeStanding.UP;
      nodes.add(
          new MappedNode(new NodeId("n" + number), "s" + number, "a", 1, "", 1, true, standing));
    }
    List<NodeId> staying = List.of(new NodeId("n1"), new NodeId("n3"), N4, new NodeId("n5"));
    Quorums quorums =
        Quorums.of(
            "n1",
            new Whereabouts(
                1, nodes, THREE.system(), staying, 1, Optional.empty(), Optional.empty()));

    assertThat(quorums.isMajority(Set.of("n2", "n3"))).isTrue();
    assertThat(quorums.isMajority(Set.of("n2", "n6"))).isFalse();
  }

  @Test
  void onlyVoter_listensToTheOtherNodes_withoutNeedingThem() {
    Quorums quorums =
        Quorums.of(
            "n1",
            new Whereabouts(
                1,
                THREE.nodes(),
                THREE.system(),
                List.of(new NodeId("n1")),
                0,
                Optional.empty(),
                Optional.empty()));

    assertThat(quorums.awaited()).containsExactly("n2", "n3");
    assertThat(quorums.isMajority(Set.of())).isTrue();
  }

  @Test
  void leavingNodes_neverLowerTheNumberOfAnswersThatAreNeeded() {
    for (int voters = 2; voters <= 6; voters++) {
      for (int leaving = 1; leaving <= 3; leaving++) {
        List<MappedNode> nodes = new ArrayList<>();
        for (int number = 1; number <= voters + leaving; number++) {
          NodeStanding standing = number <= voters ? NodeStanding.UP : NodeStanding.LEAVING;
          nodes.add(
              new MappedNode(
                  new NodeId("n" + number), "s" + number, "a", 1, "", 1, true, standing));
        }
        List<NodeId> holders = nodes.stream().limit(voters).map(MappedNode::id).toList();
        Quorums quorums =
            Quorums.of(
                "n1",
                new Whereabouts(
                    1, nodes, THREE.system(), holders, 1, Optional.empty(), Optional.empty()));

        for (int answers = 0; answers < 1 << (nodes.size() - 1); answers++) {
          Set<String> answered = new HashSet<>();
          BitSet.valueOf(new long[] {answers}).stream().forEach(i -> answered.add("n" + (i + 2)));
          if (answered.size() < voters / 2) {
            assertThat(quorums.isMajority(answered)).as("%s of %s", answered, nodes).isFalse();
          }
        }
      }
    }
  }

  @Test
  void founders_areTheMajorityThatTheFirstMapWouldDemand() {
    List<String> founders = List.of("n1", "n2", "n3");
    Quorums listed = Quorums.of("n1", List.of("n1", "n2", "n3", "n4", "n5"));
    Quorums withoutAMap = listed.or(Quorums.of("n1", founders));
    Quorums withTheFirstMap = Quorums.of("n1", Whereabouts.of(THREE));

    for (Set<String> answered : List.of(Set.<String>of(), Set.of("n2"), Set.of("n4"))) {
      assertThat(withoutAMap.isMajority(answered)).isEqualTo(withTheFirstMap.isMajority(answered));
    }
    assertThat(withoutAMap.awaited()).containsExactly("n2", "n3", "n4", "n5");
  }
}
