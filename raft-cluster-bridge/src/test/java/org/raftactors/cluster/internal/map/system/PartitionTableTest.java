package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;

class PartitionTableTest {

  private static final long MIDDLE = Long.MIN_VALUE;

  private static MappedPartition of(long id, long first, long last) {
    return partition(id, Optional.of(new PositionRange(first, last)));
  }

  private static MappedPartition partition(long id, Optional<PositionRange> range) {
    Optional<String> name = range.isPresent() ? Optional.empty() : Optional.of("name" + id);
    Genesis nobody = new Genesis(List.of(), List.of());
    return new MappedPartition(new PartitionId(id), range, name, 1, nobody, List.of(), 0);
  }

  @Test
  void ranges_areFound_inAnyOrderOfIds() {
    MappedPartition upper = of(1, MIDDLE, -1);
    MappedPartition lowest = of(9, 0, 99);
    MappedPartition lower = of(4, 100, MIDDLE - 1);
    MappedPartition named = partition(5, Optional.empty());

    PartitionTable table = PartitionTable.of(List.of(lowest, upper, named, lower));

    assertThat(table.all()).containsExactly(upper, lower, named, lowest);
    assertThat(table.at(0)).isSameAs(lowest);
    assertThat(table.at(99)).isSameAs(lowest);
    assertThat(table.at(100)).isSameAs(lower);
    assertThat(table.at(MIDDLE - 1)).isSameAs(lower);
    assertThat(table.at(MIDDLE)).isSameAs(upper);
    assertThat(table.at(-1)).isSameAs(upper);
    assertThat(table.get(named.id())).isSameAs(named);
    assertThat(table.without(named.id()).named("name5")).isEmpty();
    assertThat(table.with(List.of(partition(2, Optional.empty()))).named("name5")).contains(named);
    MappedPartition changed = partition(5, Optional.empty());
    assertThat(table.with(changed).named("name5")).containsSame(changed);
  }

  @Test
  void ranges_areRefused_ifTheyLeaveAGapOrOverlap() {
    assertRefused("no partition holds position 0000000000000000");
    assertRefused("no partition holds position 8000000000000000", of(1, 0, MIDDLE - 1));
    assertRefused("p2 holds", of(1, 0, 9), of(2, 11, -1));
    assertRefused("p2 holds", of(1, 0, 9), of(2, 9, -1));
    assertRefused("p1 holds", of(1, 1, -1));
    assertRefused("p2 holds", of(1, 0, -1), of(2, 0, -1));
    assertRefused("p1 occurs twice", of(1, 0, 9), of(1, 10, -1));
  }

  private static void assertRefused(String reason, MappedPartition... partitions) {
    assertThatThrownBy(() -> PartitionTable.of(List.of(partitions)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void emptyRange_isRefused() {
    assertThatThrownBy(() -> new PositionRange(-1, 0))
        .hasMessage(
            "a range must not end at 0000000000000000, before its first position ffffffffffffffff");
  }
}
