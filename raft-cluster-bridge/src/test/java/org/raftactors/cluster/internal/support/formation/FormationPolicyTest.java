package org.raftactors.cluster.internal.support.formation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.formation.ClusterView.Standing;
import org.raftactors.cluster.internal.support.formation.FormationPolicy.Decision;

class FormationPolicyTest {

  private static final NodeId TWO = new NodeId("n2");
  private static final NodeId THREE = new NodeId("n3");
  private static final Decision STAY = new Decision.Stay();

  /** Of three nodes; a hello counts for 10, joining may take 100, a split 50. */
  private final FormationPolicy policy = new FormationPolicy(() -> 2, 10, 100, 50);

  private static ClusterView none(String incarnation, long leads) {
    return new ClusterView(Standing.NONE, incarnation, List.of(), leads);
  }

  private static ClusterView member(String incarnation, long leads, String... members) {
    return new ClusterView(Standing.MEMBER, incarnation, List.of(members), leads);
  }

  @Test
  void isolatedNode_formsNothing() {
    assertThat(policy.decide(none("1", 0), 1)).isEqualTo(STAY);
    assertThat(policy.decide(none("1", 7), 1)).isEqualTo(STAY);
    assertThat(policy.decide(none("1", 7), 100)).isEqualTo(STAY);
  }

  @Test
  void leader_formsTheCluster_onceAMajorityIsInNone() {
    policy.heard(TWO, none("2", 0), 1);
    assertThat(policy.decide(none("1", 0), 2)).isEqualTo(STAY);
    assertThat(policy.decide(none("1", 7), 2)).isEqualTo(STAY);
    assertThat(policy.decide(none("1", 7), 7)).isEqualTo(new Decision.Form());
  }

  /** An earlier leader may have formed one just before, and its hello be on the way. */
  @Test
  void newLeader_listensForAWhile() {
    policy.heard(TWO, none("2", 6), 1);
    assertThat(policy.decide(none("1", 7), 2)).isEqualTo(STAY);
    policy.heard(TWO, member("2", 0, "2"), 3);
    assertThat(policy.decide(none("1", 7), 7)).isEqualTo(new Decision.Join(TWO));
  }

  @Test
  void lostLeadership_isNotSteady() {
    policy.heard(TWO, none("2", 0), 1);
    assertThat(policy.decide(none("1", 7), 2)).isEqualTo(STAY);
    assertThat(policy.decide(none("1", 9), 7)).isEqualTo(STAY);
    policy.heard(TWO, none("2", 0), 11);
    assertThat(policy.decide(none("1", 9), 12)).isEqualTo(new Decision.Form());
  }

  @Test
  void oldHello_doesNotCount() {
    policy.heard(TWO, none("2", 0), 1);
    assertThat(policy.decide(none("1", 7), 2)).isEqualTo(STAY);
    assertThat(policy.decide(none("1", 7), 12)).isEqualTo(STAY);
  }

  @Test
  void node_joinsAnExistingClusterInsteadOfFormingOne() {
    policy.heard(TWO, none("2", 0), 1);
    policy.heard(THREE, member("3", 0, "3"), 1);
    assertThat(policy.decide(none("1", 7), 2)).isEqualTo(new Decision.Join(THREE));
  }

  @Test
  void nodeThatLeft_isNeitherJoinedNorCounted() {
    policy.heard(TWO, new ClusterView(Standing.LEFT, "2", List.of(), 0), 1);
    assertThat(policy.decide(none("1", 7), 2)).isEqualTo(STAY);
    assertThat(policy.decide(none("1", 7), 9)).isEqualTo(STAY);
    assertThat(policy.decide(new ClusterView(Standing.LEFT, "1", List.of(), 7), 2)).isEqualTo(STAY);
  }

  @Test
  void clusterOfTheLeader_isJoinedFirst() {
    policy.heard(TWO, member("2", 0, "2", "3"), 1);
    policy.heard(THREE, member("3", 7, "2", "3"), 1);
    assertThat(policy.decide(none("1", 0), 2)).isEqualTo(new Decision.Join(THREE));
    assertThat(policy.decide(none("1", 0), 3)).isEqualTo(STAY);
    policy.heard(TWO, member("2", 0, "2", "3"), 100);
    policy.heard(THREE, member("3", 7, "2", "3"), 100);
    assertThat(policy.decide(none("1", 0), 102)).isEqualTo(new Decision.Join(TWO));
    policy.heard(TWO, member("2", 0, "2", "3"), 202);
    policy.heard(THREE, member("3", 7, "2", "3"), 202);
    assertThat(policy.decide(none("1", 0), 202)).isEqualTo(new Decision.Join(THREE));
  }

  @Test
  void largerCluster_isJoined_whenTheLeaderIsInTheOtherCluster() {
    policy.heard(TWO, member("2", 7, "2"), 1);
    policy.heard(THREE, member("3", 0, "3", "4"), 1);
    policy.heard(new NodeId("n4"), member("4", 0, "3", "4"), 1);

    assertThat(policy.decide(none("1", 0), 2)).isEqualTo(new Decision.Join(THREE));
  }

  @Test
  void clusterWithoutTheLeader_givesWay_afterTheGrace() {
    policy.heard(TWO, member("2", 7, "2", "3"), 1);
    assertThat(policy.decide(member("1", 0, "1"), 1)).isEqualTo(STAY);
    policy.heard(TWO, member("2", 7, "2", "3"), 49);
    assertThat(policy.decide(member("1", 0, "1"), 50)).isEqualTo(STAY);
    assertThat(policy.decide(member("1", 0, "1"), 51)).isEqualTo(new Decision.Restart(TWO));
  }

  @Test
  void clusterOfAnOldLeader_givesWayToTheHigherTerm() {
    policy.heard(TWO, member("2", 7, "2", "3"), 1);
    policy.decide(member("1", 6, "1"), 1);
    policy.heard(TWO, member("2", 7, "2", "3"), 51);
    assertThat(policy.decide(member("1", 6, "1"), 51)).isEqualTo(new Decision.Restart(TWO));
    assertThat(policy.decide(member("1", 8, "1"), 51)).isEqualTo(STAY);
  }

  /** Lets a node decide after it has seen the same views for longer than the grace. */
  private static Decision afterTheGrace(int self, ClusterView... views) {
    FormationPolicy node = new FormationPolicy(() -> views.length / 2 + 1, 10, 100, 50);
    Decision decision = STAY;
    for (long now : List.of(1L, 60L)) {
      for (int other = 1; other <= views.length; other++) {
        if (other != self) {
          node.heard(new NodeId("n" + other), views[other - 1], now);
        }
      }
      decision = node.decide(views[self - 1], now);
    }
    return decision;
  }

  private static List<Integer> givingWay(ClusterView... views) {
    return IntStream.rangeClosed(1, views.length)
        .filter(self -> afterTheGrace(self, views) instanceof Decision.Restart)
        .boxed()
        .toList();
  }

  @Test
  void smallerCluster_givesWay_whenItHasTheLeader() {
    assertThat(givingWay(member("1", 0, "1", "2"), member("2", 0, "1", "2"), member("3", 7, "3")))
        .containsExactly(3);
  }

  @Test
  void nodes_giveWayOneAtATime() {
    assertThat(givingWay(member("1", 0, "1"), member("2", 7, "2"), member("3", 0, "3")))
        .containsExactly(1);
    assertThat(
            givingWay(
                member("1", 7, "1", "2"),
                member("2", 0, "1", "2"),
                member("3", 0, "3", "4"),
                member("4", 0, "3", "4")))
        .containsExactly(3);
  }

  @Test
  void node_isNeeded_untilTheOthersAreAMajority() {
    List<NodeId> holders = List.of(new NodeId("n1"), TWO, THREE);
    policy.heard(TWO, member("2", 7, "2", "3"), 1);
    policy.heard(new NodeId("n4"), none("4", 0), 1);
    policy.heard(THREE, new ClusterView(Standing.LEFT, "3", List.of(), 0), 1);
    assertThat(policy.hearsMajorityOf(holders)).isFalse();
    policy.heard(THREE, none("3", 0), 2);
    assertThat(policy.hearsMajorityOf(holders)).isTrue();
  }

  @Test
  void joinInProgress_isNotASplit() {
    policy.heard(TWO, member("2", 7, "2", "1"), 1);
    policy.decide(member("1", 0, "1"), 1);
    policy.heard(TWO, member("2", 7, "2", "1"), 60);
    assertThat(policy.decide(member("1", 0, "1"), 60)).isEqualTo(STAY);
  }

  /** The contact of node 3 has died before it told anybody, and the others ignore strangers. */
  @Test
  void memberThatNoOtherMemberLists_givesWay_afterTheTimeOfAJoin() {
    ClusterView stranded = member("1", 7, "1", "2", "3", "dead");
    List<Decision> decisions = new ArrayList<>();
    for (long now : List.of(1L, 60L, 101L)) {
      policy.heard(TWO, member("2", 0, "2", "3", "dead"), now);
      policy.heard(THREE, member("3", 0, "2", "3", "dead"), now);
      assertThat(policy.apart(stranded, now)).hasSize(now > 100 ? 2 : 0);
      decisions.add(policy.decide(stranded, now));
    }
    assertThat(decisions).containsExactly(STAY, STAY, new Decision.Restart(THREE));
  }

  @Test
  void node_isOutnumbered_ifItsUnheardMembersCannotMakeUpForIt() {
    assertThat(isOutnumberedByTwo(member("1", 7, "1"), 5)).isTrue();
    assertThat(isOutnumberedByTwo(member("1", 7, "1", "web-a", "web-b"), 3)).isTrue();
    assertThat(isOutnumberedByTwo(member("1", 0, "1", "4"), 4)).isFalse();
    assertThat(isOutnumberedByTwo(member("1", 0, "1", "4", "5"), 5)).isFalse();
  }

  private boolean isOutnumberedByTwo(ClusterView own, int nodes) {
    policy.heard(TWO, member("2", 0, "2", "3"), 1);
    policy.heard(THREE, member("3", 0, "2", "3"), 1);
    return policy.isOutnumbered(own, List.of(TWO, THREE), nodes);
  }

  @Test
  void membersThatDoNotKnowEachOther_areTogether_whenBothKnowAThird() {
    ClusterView own = member("1", 0, "1", "2");
    for (long now : List.of(1L, 200L)) {
      policy.heard(TWO, member("2", 0, "1", "2", "3"), now);
      policy.heard(THREE, member("3", 7, "2", "3"), now);
      assertThat(policy.apart(own, now)).isEmpty();
      assertThat(policy.decide(own, now)).isEqualTo(STAY);
    }
  }

  @Test
  void split_isForgotten_whenItHealsWithinTheGrace() {
    policy.heard(TWO, member("2", 7, "2"), 1);
    policy.decide(member("1", 0, "1"), 1);
    policy.heard(TWO, member("2", 7, "1", "2"), 5);
    policy.decide(member("1", 0, "1", "2"), 5);
    policy.heard(TWO, member("2", 7, "2"), 60);
    assertThat(policy.decide(member("1", 0, "1"), 60)).isEqualTo(STAY);
  }

  @Test
  void leaderInNoCluster_isNoReasonToGiveWay() {
    policy.heard(TWO, none("2", 7), 1);
    policy.decide(member("1", 0, "1"), 1);
    policy.heard(TWO, none("2", 7), 60);
    assertThat(policy.decide(member("1", 0, "1"), 60)).isEqualTo(STAY);
  }
}
