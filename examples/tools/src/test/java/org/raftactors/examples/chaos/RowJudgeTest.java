package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.chaos.RowJudge.Running;
import org.raftactors.examples.chaos.RowJudge.Stored;

class RowJudgeTest {

  private static final Running TWO = new Running(Set.of(1L, 2L), OptionalLong.of(10));

  @Test
  void storeWithTheRowsOfItsReplicas_passes() {
    assertThat(RowJudge.compare(TWO, new Stored(List.of(1L, 2L), 10))).isEmpty();
  }

  @Test
  void recordOfAnEndedReplica_isFoundAlsoBesideItsSuccessor() {
    assertThat(RowJudge.compare(TWO, new Stored(List.of(1L, 2L, 2L, 3L), 10)))
        .satisfiesExactly(
            first -> assertThat(first).endsWith("partition 2"),
            second -> assertThat(second).endsWith("partition 3"));
  }

  @Test
  void rowThatNoReplicaCounts_isFound_unlessAReplicaHasFailed() {
    Stored more = new Stored(List.of(1L, 2L), 11);

    assertThat(RowJudge.compare(TWO, more)).singleElement().asString().contains("11 values");
    assertThat(RowJudge.compare(new Running(TWO.partitions(), OptionalLong.empty()), more))
        .isEmpty();
  }
}
