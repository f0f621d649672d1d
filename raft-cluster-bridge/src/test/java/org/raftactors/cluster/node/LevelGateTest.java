package org.raftactors.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.bootstrap.Greeting;
import org.raftactors.cluster.bootstrap.NodeRecord;
import org.raftactors.cluster.bootstrap.RestoredAt;
import org.raftactors.cluster.formation.ClusterView;
import org.raftactors.cluster.settings.Roster;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.Planner;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.cluster.system.Whereabouts;

class LevelGateTest {
  private final Releases releases = new Releases(new NodeId("n1"));
  private final LevelGate gate = releases.gate();
  private ClusterMap map =
      ClusterMap.initial(
          new NodeRecord("c", 2, Map.of("n1", "s1", "n2", "s2"), ""),
          Roster.parse("k", List.of("n1@h1:1", "n2@h2:2")));

  private void helloOfTheFirstRelease() {
    Greeting greeting = new Greeting("n2", "s2", List.of(), 2, Optional.empty(), true, true, "");
    ClusterView view = new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0);
    releases.heard(new NodeId("n2"), new NodeCommand.Hello(1, "n1", 1, 1, false, greeting, view));
  }

  private void introduce() {
    MappedNode node = Objects.requireNonNull(map.named("n2")).at("h2", 2, ClusterMap.HOSTED_LEVEL);
    map = Planner.after(map, new SystemCommand.PutNode(map.version(), node));
  }

  private int raise() {
    for (int step = 0; step < 5; step++) {
      gate.next(map).ifPresent(command -> map = Planner.after(map, command));
    }
    return map.level();
  }

  @Test
  void silentNode_holdsUpNothing_ifItsLevelIsKnown() {
    introduce();
    assertThat(gate.refusal(map, true)).isEmpty();
    assertThat(raise()).isEqualTo(ClusterMap.HOSTED_LEVEL);
  }

  @Test
  void silentNode_isAwaitedAndThenNamed_ifItsLevelIsUnknown() {
    assertThat(raise()).isZero();
    assertThat(gate.refusal(map, false)).isEmpty();
    assertThat(gate.refusal(map, true).orElseThrow()).contains("node n2 is silent");
  }

  @Test
  void downgradedNode_isNamed_despiteItsLevelInTheMap() {
    introduce();
    helloOfTheFirstRelease();
    assertThat(raise()).isZero();
    assertThat(gate.refusal(map, false).orElseThrow()).contains("node n2 reads up to 0");
  }

  @Test
  void level_isKeptInTheNotesOfANode() {
    ClusterMap initial = map;
    introduce();
    raise();
    Whereabouts kept = Whereabouts.of(map);
    assertThat(initial.with(kept).level()).isEqualTo(ClusterMap.HOSTED_LEVEL);
    assertThat(kept.saysAsMuchAs(new Whereabouts(1, kept.nodes(), kept.system(), kept.holders())))
        .isFalse();
  }

  @Test
  void restoredHostedState_keepsOlderNodesOut_beforeTheLevelIsRaised() {
    gate.restored(Map.of(1L, new RestoredAt(7, 2)));
    assertThat(gate.keepsOut("n3", ClusterMap.MEMBERS_LEVEL)).isEmpty();

    gate.restored(Map.of(1L, new RestoredAt(7, 2), 2L, new RestoredAt(7, 2, true)));

    assertThat(gate.keepsOut("n3", ClusterMap.MEMBERS_LEVEL).orElseThrow())
        .contains("node n3 reads up to 1");
    assertThat(gate.keepsOut("n3", ClusterMap.HOSTED_LEVEL)).isEmpty();
  }
}
