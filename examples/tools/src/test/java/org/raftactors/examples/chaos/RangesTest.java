package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.testkit.internal.linearizability.RegisterInput;
import org.raftactors.testkit.internal.linearizability.RegisterOutput;

class RangesTest {

  private final Ranges ranges = new Ranges(3);

  private static Ranges.Partition partition(int id, long generation, long first, long last) {
    return new Ranges.Partition(id, generation, first, last, List.of(), "");
  }

  private List<String> judge(Placed... placed) {
    Findings findings = new Findings();
    ranges.judge(List.of(placed), findings);
    return findings.violations();
  }

  @ParameterizedTest
  @CsvSource({"11, -1", "9, -1", "10, -2"})
  void judge_findsGapsAndOverlaps(long first, long last) {
    ranges.saw(List.of(partition(1, 2, 0, 9), partition(2, 2, first, last)));
    assertThat(judge()).singleElement().asString().contains("a gap or an overlap");
  }

  @Test
  void judge_findsAnAnswerForAForeignKey() {
    ranges.saw(List.of(partition(1, 2, 0, 9), partition(2, 2, 10, -1)));
    assertThat(judge(writtenIn(2))).isEmpty();
    assertThat(judge(writtenIn(1))).singleElement().asString().contains("outside its range");
  }

  private static Placed writtenIn(int partition) {
    return new Placed(
        new RegisterInput.Put("a", "1"),
        new RegisterOutput.Written(),
        Level.LINEARIZABLE,
        new Placed.Place(partition, 1, 5, 0, 2),
        0,
        1);
  }

  @Test
  void splitsAndMerges_areCountedOnce() {
    Ranges counting = new Ranges(1);
    List<Ranges.Partition> split = List.of(partition(1, 2, 0, 9), partition(2, 2, 10, -1));
    counting.saw(split);
    assertThat(counting.merges()).isZero();
    counting.saw(List.of(partition(1, 4, 0, -1)));
    counting.saw(split);
    assertThat(counting.splits()).isOne();
    assertThat(counting.merges()).isOne();
  }

  @Test
  void oldMap_neitherEndsNorRevivesAPartition() {
    List<Ranges.Partition> split = List.of(partition(1, 2, 0, 9), partition(2, 2, 10, -1));
    ranges.saw(split);
    ranges.saw(List.of(partition(1, 1, 0, -1)));
    assertThat(ranges.partitions()).containsExactly(1, 2);
    ranges.saw(List.of(partition(1, 4, 0, -1)));
    ranges.saw(split);
    assertThat(ranges.partitions()).containsExactly(1);
  }
}
