package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;

class ChangeCostTest {
  private static final PartitionId P1 = new PartitionId(1);

  private final TestMap map = new TestMap();
  private final List<Integer> sizes = new ArrayList<>();

  private long log(LongFunction<SystemCommand> change) {
    SystemCommand command = change.apply(map.version());
    sizes.add(SystemMachine.CODECS.command().encode(command).length);
    return ((SystemAnswer.Done) map.apply(command)).id();
  }

  /** Lists the bytes of each entry that founds a map, splits, merges and begins a move. */
  private List<Integer> entriesWith(int partitions) {
    log(version -> new SystemCommand.Found(partitions, List.of(TestMap.node(1), TestMap.node(2))));
    for (int number = 1; number <= 2; number++) {
      MappedNode node = TestMap.node(number, NodeStanding.UP, FormatLevel.BASE);
      log(version -> new SystemCommand.PutNode(version, node));
    }
    log(version -> new SystemCommand.RaiseLevel(version, FormatLevel.BASE));
    long split = log(version -> new SystemCommand.PlanSplit(version, P1, 7, "hot"));
    Stream.of(Phase.SWITCHED, Phase.DONE).forEach(phase -> log(Plans.command(split, phase)));
    PartitionId child = map.now().partitions().at(7).id();
    long merge = log(version -> new SystemCommand.PlanMerge(version, P1, child, "cold"));
    Stream.of(Phase.DECIDED, Phase.SWITCHED, Phase.DONE)
        .forEach(phase -> log(Plans.command(merge, phase)));
    log(
        version ->
            new SystemCommand.Assign(version, P1, Optional.empty(), Optional.of(new ReplicaId(2))));
    return sizes;
  }

  /** Both numbers of partitions take two bytes. */
  @Test
  @DisplayName("S-21: a change of the map costs its own size")
  void entries_areAsLarge_inASmallAndALargeMap() {
    assertThat(entriesWith(10_000)).isEqualTo(new ChangeCostTest().entriesWith(256));
  }
}
