package org.raftactors.cluster.internal.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReshapedMaps;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.core.membership.Fence;

class CoverageTest {

  @Test
  void backup_holdsEachKeyOnce_whileRangesChangeAndTheMapLags() {
    int superseded = 0;
    for (int seed = 0; seed < Integer.getInteger("backup.seeds", 100); seed++) {
      Random random = new Random(seed);
      List<ClusterMap> maps = ReshapedMaps.draw(random, 12);
      Coverage coverage = new Coverage(maps.get(0));
      Map<PartitionId, PositionRange> copied = new HashMap<>();
      int known = 0;
      int now = 0;
      for (var next = coverage.next(maps.get(0));
          next.isPresent();
          next = coverage.next(maps.get(known))) {
        now = Math.min(maps.size() - 1, now + random.nextInt(12));
        MappedPartition real = maps.get(now).partition(next.get().id());
        if (real != null
            && coverage.accept(next.get(), new Fence(real.generation(), real.isRetired()))) {
          superseded += copied.put(real.id(), real.range().orElseThrow()) == null ? 0 : 1;
        }
        known += random.nextInt(now - known + 1);
      }
      for (BackupLayout.Member each : coverage.layout(maps.get(known)).members()) {
        assertThat(copied)
            .as("seed %d", seed)
            .containsEntry(each.partition(), new PositionRange(each.first(), each.last()));
      }
    }
    assertThat(superseded).isPositive();
  }
}
