package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArrivalsTest {

  private static final long MILLI = 1_000_000;

  @Test
  void arrivals_keepTheirSchedule_whenTheSenderIsLate() {
    List<Long> times = new ArrayList<>();
    Arrivals.even(1_000, 5 * MILLI).run(due -> times.size() < 3, (i, due) -> times.add(due));

    assertThat(times).map(due -> due - times.get(0)).containsExactly(0L, MILLI, 2 * MILLI);
  }
}
