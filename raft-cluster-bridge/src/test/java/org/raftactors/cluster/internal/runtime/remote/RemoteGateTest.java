package org.raftactors.cluster.internal.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Permission;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.format.Feature;

class RemoteGateTest {
  private ClusterMap map =
      ClusterMap.initial(
          new NodeRecord("c", 1, Map.of("n1", ""), ""), Roster.parse("nodes", List.of("n1@a:1")));
  private long now;
  private int questions;
  private final RemoteGate gate = new RemoteGate(true, () -> map, () -> now, owners -> questions++);

  @Test
  void waitingRequests_shareTheQuestionsAndLearnOfARefusalUntilItExpires() {
    assertThat(gate.ask()).isEmpty();
    assertThat(gate.ask()).isEmpty();
    assertThat(questions).isOne();
    gate.answered(new Permission(true, false, Optional.of("upgrade n2")));
    assertThat(gate.ask()).contains("upgrade n2");
    now += RemoteGate.VALID;
    assertThat(gate.ask()).isEmpty();
    assertThat(questions).isEqualTo(2);
  }

  @Test
  void requests_goWithoutOwners_whileANodeSaysSo() {
    gate.answered(new Permission(true, true, Optional.empty()));
    assertThat(gate.isOpen()).as("the client's own map must have the level").isFalse();
    map = map.withLevel(Feature.HOSTED_ENTRIES.level());
    now += RemoteGate.VALID / 2;
    assertThat(gate.isOpen()).isTrue();
    assertThat(gate.admitsOwners()).isFalse();
    assertThat(questions).as("the answer is renewed in time").isOne();
    now += RemoteGate.VALID / 2;
    assertThat(gate.isOpen()).isFalse();
    map = map.withLevel(Feature.KEY_OWNERS.level());
    assertThat(gate.isOpen()).isTrue();
    assertThat(gate.admitsOwners()).isTrue();
  }
}
