package org.raftactors.cluster.internal.runtime.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;

class LastingRulesTest {

  private final Scene scene = new Scene(2);

  private List<Finding> explain(Optional<PartitionId> only, Problem... problems) {
    scene.node(2).lasting = Optional.of(List.of(problems));
    NodeFacts facts = scene.answer(2).facts();
    assertThat(FactsFormat.read(FactsFormat.write(facts))).isEqualTo(facts);
    return scene.explain(only).findings();
  }

  private static Problem in(long partition, String cause) {
    return Problem.of(Kind.CLEANUP_FAILS, "fails in p" + partition, "Act.")
        .in(new PartitionId(partition))
        .because(cause)
        .withFigure("files", partition);
  }

  @ParameterizedTest
  @EnumSource
  void everyKind_hasItsCode(Kind kind) {
    assertThat(explain(Optional.empty(), Problem.of(kind, "has it", "Act.")))
        .extracting(Finding::code)
        .containsExactly(Code.valueOf(kind.name()).word());
  }

  @Test
  void problemOfALaterRelease_keepsItsWords() {
    var later = new Problem("NEW_KIND", Optional.empty(), "has it", "", "Act.", Map.of());

    assertThat(explain(Optional.empty(), later))
        .singleElement()
        .extracting(Finding::code, Finding::text, Finding::remedy)
        .containsExactly("of-later-release", "n2 has it.", "Act.");
  }

  @Test
  void partitions_shareAFinding_whenTheyHaveOneCause() {
    assertThat(explain(Optional.empty(), in(1, "rain"), in(2, "rain"), in(2, "snow")))
        .extracting(Finding::text)
        .containsExactly("n2 fails in p1: rain. Likewise p2.", "n2 fails in p2: snow.");
  }

  @Test
  void explanationOfAPartition_leavesOutTheOthers() {
    assertThat(explain(Optional.of(new PartitionId(2)), in(0, "rain"), in(2, "rain")))
        .extracting(Finding::text)
        .containsExactly("n2 fails in p2: rain.");
  }

  @Test
  void list_isBoundedForEachKindAndHasOnlyPresentReplicas() {
    var problems = new LastingProblems(id -> id.value() != 1);
    LongStream.rangeClosed(1, 5_000).forEach(id -> problems.show(id, in(id, "rain")));
    problems.show("clock", Problem.of(Kind.LOG_TIME_AHEAD, "is ahead", "Wait."));

    assertThat(problems.list(Optional.empty())).hasSize(1_001).doesNotContain(in(1, "rain"));
    assertThat(problems.list(Optional.of(new PartitionId(5_000))))
        .hasSize(2)
        .contains(in(5_000, "rain"));
  }
}
