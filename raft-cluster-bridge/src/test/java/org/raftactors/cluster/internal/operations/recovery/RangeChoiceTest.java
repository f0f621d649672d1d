package org.raftactors.cluster.internal.operations.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PartitionTable;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.map.system.ReshapedMaps;
import org.raftactors.internal.core.log.LogPosition;

class RangeChoiceTest {

  private static final NodeId NODE = new NodeId("n1");
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final PositionRange LOW = new PositionRange(0, 9);
  private static final PositionRange HIGH = new PositionRange(10, -1);
  private static final ClusterMap ONE =
      RecoveredMap.assumed(new NodeRecord("c", 1, Map.of("n1", "s1"), ""));

  private final Map<PartitionId, SurvivingLog> logs = new HashMap<>();

  private void survives(
      PartitionId id,
      long generation,
      boolean sealed,
      PositionRange range,
      HeldKeys.Split... splits) {
    HeldKeys keys = new HeldKeys(generation, sealed, generation, List.of(range), List.of(splits));
    logs.put(
        id,
        new SurvivingLog("c", id.value(), 1, 1, new LogPosition(5, 1), 0, 5, List.of(), "", keys));
  }

  /** A table cannot be made of ranges that do not tile the key space. */
  private PartitionTable recovered(ClusterMap map) {
    RangeChoice choice = new RangeChoice(map, logs, List.of("c"));
    SortedMap<PartitionId, RecoveredMap.Founding> founders = new TreeMap<>();
    choice.partitions().forEach(id -> founders.put(id, choice.founding(id, NODE)));
    return RecoveredMap.of(map, map.nodes(), founders, choice.lastPartition()).partitions();
  }

  @Test
  void split_isUndone_unlessItsChildHasSurvived() {
    survives(P1, 2, false, LOW, new HeldKeys.Split(2, 2, HIGH));
    assertThat(recovered(ONE).all()).extracting(MappedPartition::id).containsExactly(P1);
    survives(P2, 2, false, HIGH);
    assertThat(recovered(ONE).at(10).id()).isEqualTo(P2);
  }

  @Test
  void earlierSplits_areUndone_asFarAsNoLaterLogHoldsTheirKeys() {
    HeldKeys.Split first = new HeldKeys.Split(2, 2, new PositionRange(20, -1));
    HeldKeys.Split second = new HeldKeys.Split(3, 3, new PositionRange(10, 19));
    survives(P1, 3, false, LOW, first, second);
    assertThat(recovered(ONE).all()).extracting(MappedPartition::id).containsExactly(P1);

    PartitionId grandchild = new PartitionId(4);
    survives(grandchild, 3, false, new PositionRange(30, -1));

    assertThat(recovered(ONE).at(29).id()).isEqualTo(P1);
    assertThat(recovered(ONE).at(30).id()).isEqualTo(grandchild);
  }

  @Test
  void sealedParent_takesTheKeysOfItsChildBack() {
    survives(P1, 3, true, LOW, new HeldKeys.Split(2, 2, HIGH));

    assertThat(recovered(ONE).all()).extracting(MappedPartition::id).containsExactly(P1);
  }

  @Test
  void child_countsAsLost_onceItIsKnownToHaveServed() {
    survives(P1, 2, false, LOW, new HeldKeys.Split(2, 2, HIGH));
    RangeChoice unknown = new RangeChoice(ONE, logs, List.of("c"));
    assertThat(unknown.lostChildren(P1, Set.of())).isEmpty();
    assertThat(unknown.lostChildren(P1, Set.of(P2))).containsExactly(P2);

    assertThat(new RangeChoice(split(), logs, List.of("c")).lostChildren(P1, Set.of()))
        .containsExactly(P2);
  }

  @Test
  void oldLogOfAChild_keepsItsKeys_despiteAnUnfinishedCopyOfItsParent() {
    survives(P2, 2, false, HIGH);
    logs.put(
        P1,
        new SurvivingLog(
            "d", 1, 2, 1, new LogPosition(2, 1), 0, 2, List.of(), "", HeldKeys.INITIAL));

    assertThat(new RangeChoice(split(), logs, List.of("c", "d")).founding(P2, NODE).range())
        .contains(HIGH);
  }

  /** The map after a closed split of p1. */
  private static ClusterMap split() {
    SortedMap<PartitionId, RecoveredMap.Founding> both = new TreeMap<>();
    both.put(P1, new RecoveredMap.Founding(NODE, Optional.of(LOW), 2));
    both.put(P2, new RecoveredMap.Founding(NODE, Optional.of(HIGH), 2));
    return RecoveredMap.of(ONE, ONE.nodes(), both, 2);
  }

  @Test
  void sealedSource_isReopened_unlessItWasAbsorbed() {
    survives(P1, 2, false, LOW);
    survives(P2, 3, true, HIGH);
    assertThat(recovered(ONE).at(10))
        .matches(owner -> owner.id().equals(P2) && owner.generation() > 3);
    survives(P1, 4, false, RangeChoice.ALL);
    assertThat(recovered(ONE).all()).extracting(MappedPartition::id).containsExactly(P1);
  }

  @Test
  void key_goesToItsLatestLogOrToAnEmptyPartition_whenLogsAndMapEndAnywhere() {
    for (int seed = 0; seed < Integer.getInteger("recovery.seeds", 100); seed++) {
      Random random = new Random(seed);
      List<ClusterMap> maps = ReshapedMaps.draw(random, 8);
      logs.clear();
      for (int i = random.nextInt(12); i > 0; i--) {
        MappedPartition then =
            maps.get(random.nextInt(maps.size())).partitions().at(random.nextLong());
        survives(then.id(), then.generation(), false, then.range().orElseThrow());
      }
      ClusterMap map = maps.get(random.nextInt(maps.size()));
      PartitionTable table = recovered(map);
      assertThat(table.at(0).id()).isEqualTo(P1);
      for (long position : random.longs(20).toArray()) {
        MappedPartition owner = table.at(position);
        assertThat(owner.generation())
            .as("seed %d", seed)
            .isGreaterThanOrEqualTo(map.partitions().at(position).generation());
        if (logs.containsKey(owner.id())) {
          assertThat(
                  logs.values().stream()
                      .filter(log -> log.keys().ranges().get(0).contains(position))
                      .max(Comparator.comparingLong(log -> log.keys().generation()))
                      .map(SurvivingLog::partition))
              .as("seed %d", seed)
              .contains(owner.id().value());
        }
      }
    }
  }
}
