package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.chaos.Ranges.Partition;

class ChoicesTest {

  private static final Set<Integer> ALL = Set.of(1, 2, 3, 4);

  private static final List<Partition> MAP =
      List.of(
          new Partition(1, 1, 0, 9, List.of("n1", "n2"), ""),
          new Partition(2, 1, 10, 99, List.of("n1", "n2"), ""),
          new Partition(3, 1, 100, 999, List.of("n1", "n3"), ""),
          new Partition(4, 1, 1_000, 1_999, List.of("n1", "n2"), "a plan"),
          new Partition(5, 1, 2_000, 2_999, List.of("n1", "n2"), "a plan"),
          new Partition(6, 1, 3_000, 3_999, List.of("n1", "n2"), "a plan"),
          new Partition(7, 1, 4_000, -1, List.of("n1", "n2"), "a plan"));

  @Test
  void partition_isLeftAlone_whileItHasAPlan() {
    Choices choices = new Choices(MAP, Map.of("n1", ALL, "n2", ALL, "n3", ALL), Set.of());
    assertThat(choices.splits())
        .map(Choices.Choice::request)
        .containsExactly("split?partition=3", "split?partition=2");
    assertThat(choices.merges())
        .map(Choices.Choice::request)
        .containsExactly("merge?partition=1&with=2", "merge?partition=2&with=3");
    assertThat(choices.moves())
        .map(Choices.Choice::request)
        .hasSize(6)
        .noneMatch(move -> move.contains("partition=4"));
  }

  @Test
  void partition_isMovedFirst_whenANodeOfItIsSilent() {
    Choices choices = new Choices(MAP, Map.of("n1", ALL, "n2", ALL), Set.of());
    assertThat(choices.splits()).map(Choices.Choice::request).containsExactly("split?partition=2");
    assertThat(choices.merges())
        .map(Choices.Choice::request)
        .containsExactly("merge?partition=1&with=2");
    assertThat(choices.moves())
        .map(Choices.Choice::request)
        .containsExactly("move?partition=3&from=n3&to=n2");
  }

  @Test
  void partition_isLeftAlone_whileARequestForItIsUnderWay() {
    Choices choices = new Choices(MAP, Map.of("n1", ALL, "n2", ALL, "n3", ALL), Set.of(2));
    assertThat(choices.merges()).isEmpty();
    assertThat(choices.moves()).isNotEmpty().noneMatch(move -> move.partitions().contains(2));
  }
}
