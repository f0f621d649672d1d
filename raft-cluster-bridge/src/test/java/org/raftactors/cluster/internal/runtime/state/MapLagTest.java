package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.raftactors.WrongGeneration;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.ReshapedMaps;

class MapLagTest {

  private final List<ClusterMap> maps = ReshapedMaps.draw(new Random(1), 1);
  private final ClusterMap map = maps.get(0);
  private final MappedNode other = map.nodes().get(0);
  private final MappedPartition partition = map.partitions().at(0);
  private final MapLag lag = new MapLag();

  private void refuse(long requested, long inForce) {
    lag.refused(new WrongGeneration(partition.id(), 0, requested, inForce, false));
  }

  private Optional<MappedNode> tick(ClusterMap own) {
    return lag.tick(own, any -> true);
  }

  @Test
  void refusal_asksANodeOfItsPartitionOnce_ifItNamesALaterGeneration() {
    refuse(1, 2);

    assertThat(tick(map)).contains(other);
    assertThat(tick(map)).isEmpty();
  }

  @Test
  void refusal_asksNobody_ifTheMapIsAsFarOrTheNodeIsSilent() {
    refuse(0, partition.generation());
    assertThat(tick(map)).isEmpty();

    refuse(3, 2);
    assertThat(tick(map)).isEmpty();

    refuse(1, 2);
    assertThat(lag.tick(map, any -> false)).isEmpty();
  }

  @Test
  void newerMapInAHello_isFetched_ifTheOwnOneDoesNotGetThereInTime() {
    lag.heard(other.id(), maps.get(2).version());

    for (int i = 0; i < MapLag.PATIENCE; i++) {
      assertThat(tick(maps.get(i < 3 ? 0 : 1))).isEmpty();
    }
    assertThat(tick(maps.get(1))).contains(other);
    assertThat(tick(maps.get(2))).isEmpty();
  }
}
