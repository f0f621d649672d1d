package org.raftactors.journal.internal.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link ModelRun}. Choose other runs with -Dqueries.seed and -Dqueries.runs. */
@Tag("long")
class QueriesModelTest {

  @Test
  void queries_emitEachStoredEventOnceAndInOrder_despiteAllFaults() {
    long first = Long.getLong("queries.seed", 0);
    int runs = Integer.getInteger("queries.runs", 100);

    long emitted = LongStream.range(first, first + runs).map(ModelRun::run).sum();

    assertThat(emitted).isGreaterThanOrEqualTo(100L * (runs - 1));
  }

  @Test
  void run_isTheSame_withTheSameSeed() {
    assertThat(ModelRun.run(7)).isEqualTo(ModelRun.run(7));
  }
}
