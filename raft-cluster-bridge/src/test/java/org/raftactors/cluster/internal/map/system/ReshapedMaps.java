package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.raftactors.internal.support.format.FormatLevel;

/** Random histories of splits and merges. */
public final class ReshapedMaps {

  private ReshapedMaps() {}

  /** Returns all maps of a cluster in order, those with open plans among them. */
  public static List<ClusterMap> draw(Random random, int plans) {
    TestMap map = new TestMap();
    map.apply(
        new SystemCommand.Found(3, List.of(TestMap.node(1, NodeStanding.UP, FormatLevel.BASE))));
    map.apply(new SystemCommand.RaiseLevel(map.version(), FormatLevel.BASE));
    for (int plan = 1; plan <= plans; plan++) {
      MappedPartition one = map.now().partitions().at(random.nextLong());
      PositionRange range = one.range().orElseThrow();
      if (range.last() == -1 || random.nextBoolean()) {
        map.apply(new SystemCommand.PlanSplit(map.version(), one.id(), range.middle(), ""));
      } else {
        map.apply(
            new SystemCommand.PlanMerge(
                map.version(), one.id(), map.now().partitions().at(range.last() + 1).id(), ""));
        map.apply(new SystemCommand.DecideMerge(map.version(), plan, new SealedState(plan, 0)));
      }
      map.apply(new SystemCommand.SwitchPlan(map.version(), plan));
      map.apply(new SystemCommand.FinishPlan(map.version(), plan));
    }
    assertThat(map.now().ended()).hasSize(plans);
    return map.published;
  }
}
