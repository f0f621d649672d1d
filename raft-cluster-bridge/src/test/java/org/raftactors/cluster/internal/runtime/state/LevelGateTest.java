package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.format.FormatLevel;

class LevelGateTest {

  private static final int NEXT = FormatLevel.BASE + 1;
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");

  private final LevelGate gate = new LevelGate(N1);
  private ClusterMap map =
      ClusterMap.initial(
              new NodeRecord("c", 2, Map.of("n1", "s1", "n2", "s2"), ""),
              Roster.parse("k", List.of("n1@h1:1", "n2@h2:2")))
          .withVersion(1);

  private void raise(int level) {
    for (Optional<SystemCommand> next = gate.next(map, level);
        next.isPresent();
        next = gate.next(map, level)) {
      var decision = SystemMachine.decide(map, next.get());
      assertThat(decision.answer()).isInstanceOf(SystemAnswer.Done.class);
      map = decision.map();
    }
  }

  @Test
  void baseLevel_isReached_whileANodeIsSilentAndHasNoAddress() {
    map = map.with(map.nodes().get(1).at("", 0, 0));
    raise(FormatLevel.BASE);
    assertThat(map.isCurrent()).isTrue();
    assertThat(map.nodes().get(1).hasAddress()).isFalse();
  }

  @Test
  void nextLevel_isRefused_untilAllNodesAreKnownToReadIt() {
    gate.heard(N1, NEXT);
    raise(FormatLevel.BASE);
    raise(NEXT);
    assertThat(gate.refusal(map, NEXT).orElseThrow()).contains("node n2 is silent");

    gate.heard(N2, FormatLevel.BASE);
    raise(NEXT);
    assertThat(gate.refusal(map, NEXT).orElseThrow()).contains("node n2 reads up to 8");
    assertThat(map.level()).isEqualTo(FormatLevel.BASE);

    gate.heard(N2, NEXT);
    raise(NEXT);
    assertThat(map.level()).isEqualTo(NEXT);
  }

  @Test
  void nodeThatHasGoneBack_preventsTheNextLevel_whenTheMapStillHasIt() {
    gate.heard(N1, NEXT);
    map = map.with(map.nodes().get(1).at("h2", 2, NEXT));
    assertThat(gate.refusal(map, NEXT)).isEmpty();
    gate.heard(N2, FormatLevel.BASE);
    assertThat(gate.next(map, NEXT)).isEmpty();
  }

  @Test
  void nodeThatHasLeft_doesNotCount() {
    gate.heard(N1, NEXT);
    map = map.with(map.nodes().get(1).as(NodeStanding.GONE));
    raise(NEXT);
    assertThat(map.level()).isEqualTo(NEXT);
  }
}
