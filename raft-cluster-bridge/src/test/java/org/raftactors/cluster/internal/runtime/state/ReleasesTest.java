package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.format.Feature;

/** In a new cluster, n2 has not written its level into the map. */
class ReleasesTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");

  private final Releases releases = new Releases(N1, () -> 0);
  private final ClusterMap map =
      ClusterMap.initial(
          new NodeRecord("c", 1, Map.of("n1", "s1", "n2", "s2"), ""),
          Roster.parse("nodes", List.of("n1@a:1", "n2@b:1")));

  private void hearN2(boolean firstRelease) {
    StoreNews news =
        new StoreNews("", List.of(), 0, Optional.empty(), Optional.empty(), Optional.empty(), 0, 0);
    releases.heard(
        N2,
        new NodeCommand.Hello(
            NodeCommand.VERSION,
            "n1",
            1,
            1,
            false,
            new Greeting("n2", "s2", List.of(), 1, Optional.empty(), true, true, ""),
            new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0),
            Optional.of(news).filter(any -> !firstRelease)));
  }

  @Test
  void heardLevel_isWritten_whenTheNodeIsSilent() {
    hearN2(false);
    MappedNode n2 = Objects.requireNonNull(map.node(N2));

    assertThat(releases.introductionOfSilent(map, any -> true)).isEmpty();
    assertThat(releases.introductionOfSilent(map, N1::equals))
        .contains(
            new SystemCommand.PutNode(
                map.version(), n2.at("b", 1, Feature.MEMBER_CHANGES.level())));
  }

  @Test
  void heardLevel_isWritten_whenAPresentNodeKeepsFailingToWriteIt() {
    hearN2(false);
    MappedNode n1 = Objects.requireNonNull(map.node(N1));
    ClusterMap onlyN1 =
        Planner.after(map, new SystemCommand.PutNode(map.version(), n1.at("a", 1, 1)));
    for (int round = 0; round < 4; round++) {
      assertThat(releases.introductionOfSilent(onlyN1, any -> true)).isEmpty();
      releases.roundHasPassed(onlyN1);
    }

    assertThat(releases.introductionOfSilent(onlyN1, any -> true)).isPresent();
  }

  @Test
  void nodeThatWasNeverHeard_isNamedWithTheRemedy() {
    assertThat(releases.introductionOfSilent(map, N1::equals)).isEmpty();
    assertThat(releases.missingLevels(map).orElseThrow()).contains("[n2]", "start them");
  }

  @Test
  void leavingNode_getsTheLevelForItsLeave_ifItWasUpgraded() {
    MappedNode n2 = Objects.requireNonNull(map.node(N2)).as(NodeStanding.LEAVING);
    ClusterMap withoutLevels =
        Planner.after(map, new SystemCommand.PutNode(map.version(), n2, Optional.of(1)));
    MappedNode n1 = Objects.requireNonNull(map.node(N1)).at("a", 1, 1);
    ClusterMap leaving =
        Planner.after(withoutLevels, new SystemCommand.PutNode(withoutLevels.version(), n1));
    assertThat(releases.objectionToLeave(map, N2)).isPresent();
    assertThat(releases.introductionOfSilent(leaving, N1::equals)).isEmpty();

    releases.wereUpgraded(List.of("n2"));

    assertThat(releases.objectionToLeave(map, N2)).isEmpty();
    assertThat(releases.introductionOfSilent(withoutLevels, N1::equals)).isEmpty();

    assertThat(releases.introductionOfSilent(leaving, N1::equals))
        .contains(
            new SystemCommand.PutNode(
                leaving.version(), n2.at("b", 1, Feature.MEMBER_CHANGES.level())));
    hearN2(true);
    assertThat(releases.introductionOfSilent(leaving, N1::equals)).isEmpty();
  }

  @Test
  void firstRelease_keepsLevelZero() {
    hearN2(true);

    assertThat(releases.introductionOfSilent(map, N1::equals)).isEmpty();
    assertThat(releases.missingLevels(map)).isEmpty();
  }
}
