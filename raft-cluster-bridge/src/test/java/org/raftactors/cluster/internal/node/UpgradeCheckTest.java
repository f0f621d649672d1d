package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Hello;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.JoinAnswer;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.JoinRequest;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Upgrading;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.Roster;

class UpgradeCheckTest {

  private static final NodeRecord CLUSTER =
      new NodeRecord("c", 1, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), "");
  private static final ClusterMap MAP =
      ClusterMap.initial(CLUSTER, Roster.parse("k", List.of("n1@h1:1", "n2@h2:1", "n3@h3:1")))
          .withLevel(6)
          .withVersion(5);

  private final UpgradeCheck check = checkOf(MAP);

  private static UpgradeCheck checkOf(ClusterMap map) {
    return new UpgradeCheck(new NodeId("n1"), CLUSTER, Optional.of(Whereabouts.of(map)));
  }

  private static Upgrading waiting(String node, long map) {
    return new Upgrading("c", node, "", map, false);
  }

  private static Hello helloOfN2(Optional<NodeRecord> record, int level, long map, boolean raises) {
    return new Hello(
        1,
        "n1",
        1,
        1,
        false,
        new Greeting("n2", "s2", List.of(), 1, record, true, true, ""),
        new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0),
        Optional.empty(),
        Optional.empty(),
        Optional.of(map),
        level,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        raises);
  }

  private static JoinAnswer answerWithLevel(int level) {
    var known = Optional.of(Whereabouts.of(MAP.withLevel(level)));
    return new JoinAnswer(
        1, "n2", "n1", "s1", Optional.of(CLUSTER), known, false, false, "", Optional.empty());
  }

  @Test
  void node_passesAtOnce_ifItsNotesHaveTheLevel() {
    assertThat(checkOf(MAP.withLevel(8)).hasPassed()).isTrue();
    assertThat(checkOf(MAP.withLevel(7)).hasPassed()).isFalse();
  }

  @Test
  void node_waitsForEveryMember() {
    check.heard(waiting("n2", 5));
    check.heard(new Upgrading("another cluster", "n3", "", 5, true));
    assertThat(check.waitsFor()).contains("It waits for [n3]");
    check.heard(waiting("n3", 4));
    assertThat(check.hasPassed()).isTrue();
  }

  @Test
  void nodeWithoutNotes_waitsForTheFounders() {
    var first = new UpgradeCheck(new NodeId("n1"), CLUSTER, Optional.empty());
    assertThat(first.waitsFor()).contains("It waits for [n2, n3]");
  }

  @Test
  void nodeWithAnOlderMap_waitsUntilAnotherNodeHasPassed() {
    check.heard(waiting("n2", 9));
    check.heard(waiting("n3", 5));
    assertThat(check.waitsFor()).contains("node n2 has a newer map");
    check.heard(new Upgrading("c", "n2", "", 0, true));
    assertThat(check.hasPassed()).isTrue();
  }

  @Test
  void members_doNotCount_ifTheyHaveLeftOrAreBeingReplaced() {
    var later = checkOf(MAP.with(MAP.nodes().get(1).as(NodeStanding.GONE)));
    later.heard(helloOfN2(Optional.of(CLUSTER), 3, 1, false));
    later.heard(
        new JoinRequest(1, "n4", "s4", "h", 1, 8, "n3", Optional.empty(), Optional.empty()));
    assertThat(later.hasPassed()).isTrue();
  }

  @Test
  void memberThatHasNotFinishedItsJoin_isNotAwaited() {
    var joining = new MappedNode(new NodeId("n4"), "s4", "h", 1, "", 8, true, NodeStanding.JOINING);
    var later = checkOf(MAP.with(joining));
    later.heard(waiting("n2", 5));
    later.heard(waiting("n3", 5));
    assertThat(later.waitsFor()).contains("It waits for [n4]");
    later.heard(new JoinRequest(1, "n4", "s4", "h", 1, 8, "", Optional.empty(), Optional.empty()));
    assertThat(later.hasPassed()).isTrue();
  }

  @Test
  void founderWithoutARecord_countsAsUpgraded() {
    check.heard(helloOfN2(Optional.empty(), 8, 0, true));
    assertThat(check.waitsFor()).contains("It waits for [n3]");
  }

  @Test
  void node_refusesBesideAnEarlierRelease_withTheSteps() {
    check.heard(helloOfN2(Optional.of(CLUSTER), 7, 9, false));
    assertThat(check.refusal().orElseThrow())
        .contains("node n2 runs a release before 0.8.0", "stop all nodes", "raise-level 8");

    var beside = checkOf(MAP);
    beside.heard(helloOfN2(Optional.of(CLUSTER), 8, 5, false));
    beside.heard(new Upgrading("c", "n3", "", 0, true));
    assertThat(beside.refusal().orElseThrow()).contains("knows only level 6");
    assertThat(beside.hasPassed()).isFalse();
  }

  @Test
  void earlierReleaseOfAnotherCluster_isIgnored() {
    var other = new NodeRecord("d", 1, CLUSTER.stores(), "");
    assertThat(check.heard(helloOfN2(Optional.of(other), 3, 1, false))).isFalse();
    assertThat(check.refusal()).isEmpty();
  }

  @Test
  void lastReleaseWithANewerMap_isAskedWhetherTheLevelHasRisen() {
    assertThat(check.heard(helloOfN2(Optional.of(CLUSTER), 8, 6, false))).isTrue();
    check.heard(answerWithLevel(8));
    assertThat(check.hasPassed()).isTrue();

    var other = checkOf(MAP);
    other.heard(answerWithLevel(7));
    assertThat(other.refusal().orElseThrow()).contains("knows only level 7");
  }
}
