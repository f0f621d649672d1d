package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MeasureTest {

  private static final long MIB = 1 << 20;

  private static Findings judge(Measure measure, boolean isFullRun, LongUnaryOperator sample) {
    Findings findings = new Findings();
    measure.judge("n3", LongStream.range(0, 120).map(sample).boxed().toList(), isFullRun, findings);
    return findings;
  }

  @Test
  void everyMeasure_fails_whenItGrowsSteadily() {
    for (Measure measure : Measure.values()) {
      assertThat(judge(measure, true, i -> (20 + i) * MIB).violations())
          .as(measure.label())
          .singleElement()
          .asString()
          .startsWith("n3 does not level off");
    }
  }

  @Test
  void everyMeasure_passes_despiteAWarmUpASawtoothAndAPeak() {
    for (Measure measure : Measure.values()) {
      LongUnaryOperator level = i -> (i == 119 ? 900 : Math.min(i, 40) + 3 * (i % 10)) * MIB;
      assertThat(judge(measure, true, level).verdict())
          .as(measure.label())
          .isEqualTo(Findings.Verdict.PASSED);
    }
  }

  @Test
  void smallLeaks_fail_despiteALargeBase() {
    long requestsOfASample = 60_000;
    assertThat(judge(Measure.HEAP, true, i -> 40 * MIB + 2 * requestsOfASample * i).violations())
        .hasSize(1);
    assertThat(judge(Measure.RESIDENT, true, i -> (500 + i) * MIB).violations()).hasSize(1);
    assertThat(judge(Measure.THREADS, true, i -> 100 + i / 4).violations()).hasSize(1);
    assertThat(judge(Measure.FILES, true, i -> 300 + i / 2).violations()).hasSize(1);
  }

  @Test
  void growth_fails_despiteASawtooth() {
    assertThat(judge(Measure.DISK, true, i -> (100 + i + 10 * (i % 10)) * MIB).violations())
        .hasSize(1);
  }

  /**
   * Judges starts of 6 s, which grow by some milliseconds each, on a machine that may slow down.
   */
  private static List<String> judgeStarts(long growth, long finalSlowdown) {
    LongUnaryOperator sample =
        i -> {
          long slowdown = i < 80 ? 1 : finalSlowdown;
          return Measure.ofStart(slowdown * (6_000 + growth * i), slowdown * 2_500)
              .getOrDefault(Measure.START.label(), 0L);
        };
    return judge(Measure.START, true, sample).violations();
  }

  @Test
  void starts_pass_whenOnlyTheMachineSlowsDown() {
    assertThat(judgeStarts(0, 2)).isEmpty();
  }

  @Test
  void starts_fail_whenTheyGrow() {
    assertThat(judgeStarts(70, 1)).hasSize(1);
    assertThat(judgeStarts(70, 2)).hasSize(1);
  }

  /** Judges three disks. The archiver, which keeps less log, moves from n1 to n3 in round 80. */
  private static List<String> judgeDisks(LongBinaryOperator leakOfNodeAndRound) {
    List<List<Long>> nodes = new ArrayList<>();
    for (long node : List.of(1L, 2L, 3L)) {
      LongUnaryOperator usual = i -> (node == (i < 80 ? 1 : 3) ? 150 : 220) + 20 * (i % 5);
      nodes.add(
          LongStream.range(0, 120)
              .mapToObj(i -> (usual.applyAsLong(i) + leakOfNodeAndRound.applyAsLong(node, i)) * MIB)
              .toList());
    }
    Findings findings = new Findings();
    Measure.byRank(nodes).forEach(rank -> Measure.DISK.judge("disk", rank, true, findings));
    return findings.violations();
  }

  @Test
  void disks_pass_whenOnlyTheArchiverMoves() {
    assertThat(judgeDisks((node, round) -> 0)).isEmpty();
  }

  @Test
  void disks_fail_whenAllNodesOrOnlyOneLeak() {
    assertThat(judgeDisks((node, round) -> 2 * round)).hasSize(3);
    assertThat(judgeDisks((node, round) -> node == 3 ? 4 * round : 0)).isNotEmpty();
  }

  @Test
  void shortRun_judgesNeitherStoredDataNorTimes() {
    assertThat(
            Stream.of(Measure.values())
                .filter(each -> !judge(each, false, i -> i * MIB).violations().isEmpty()))
        .containsExactly(Measure.HEAP, Measure.THREADS, Measure.FILES);
  }

  @Test
  void run_isInconclusive_whenSamplesAreMissing() {
    Findings findings = new Findings();
    Measure.OBJECTS.judge("archive", List.of(1L, 1L, 1L), true, findings);
    assertThat(findings.verdict()).isEqualTo(Findings.Verdict.INCONCLUSIVE);
  }
}
