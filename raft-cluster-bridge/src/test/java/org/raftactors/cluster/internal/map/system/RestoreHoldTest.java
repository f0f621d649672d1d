package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;

class RestoreHoldTest {
  private static final String UUID = "3f2b8c1e-7a44-4d09-9c55-0e6d1b2a7f31";
  private static final ClusterMap MAP =
      RecoveredMap.assumed(new NodeRecord(UUID, 1, Map.of("n1", "s1"), ""));

  private static RestoreHold resumed(RestoreHold hold, long millis) {
    var put = (SystemCommand.PutSetting) hold.resumption(millis).orElseThrow();
    return new RestoreHold(
        hold.cluster(), SettingRules.put(hold.map(), put.key(), put.value()).map());
  }

  @ParameterizedTest
  @ValueSource(strings = {UUID, UUID + "--kv", "recovered-0123456789abcdef"})
  void clusterThatAnEarlierReleaseHasMade_holdsOnlyItsCalls(String id) {
    RestoreHold hold = new RestoreHold(id, MAP);

    assertThat(hold.holdsWork()).isFalse();
    assertThat(hold.mayHaveBegunAfter(0)).isFalse();
    assertThat(hold.holdsCalls()).isTrue();
    assertThat(resumed(hold, 5).holdsCalls()).isFalse();
  }

  @Test
  void ids_haveTheFormsThatEarlierReleasesRead() {
    String even = RestoreHold.idOfRestored(NodeRecord.idOfRestored(UUID, true));

    assertThat(even).isEqualTo("3f2b8c1e-7a44-8d09-fc55-0e6d1b2a7f31");
    assertThat(RestoreHold.digitsOfRecovered(-1)).isEqualTo("00000000ffffffff");
  }

  @Test
  void resumption_countsOnlyInItsOwnClusterAndBoundsItsBeginning() {
    RestoreHold held = new RestoreHold(RestoreHold.idOfRestored(UUID) + "--kv", MAP);
    RestoreHold resumed = resumed(held, 1_000);
    var recovered =
        new RestoreHold("recovered-" + RestoreHold.digitsOfRecovered(-1), resumed.map());

    assertThat(held.holdsWork()).isTrue();
    assertThat(held.mayHaveBegunAfter(Long.MAX_VALUE)).isTrue();
    assertThat(resumed.holdsWork()).isFalse();
    assertThat(resumed.resumption(2_000)).isEmpty();
    assertThat(resumed.mayHaveBegunAfter(999)).isTrue();
    assertThat(resumed.mayHaveBegunAfter(1_000)).isFalse();
    assertThat(recovered.holdsWork()).isTrue();
  }
}
