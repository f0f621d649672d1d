package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.process.ProcessEnvironment;

class KeyTrafficTest {
  private static final long SECOND = 1_000_000_000;

  private final KeyTraffic traffic = new KeyTraffic(0, ProcessEnvironment.real().random());

  @Test
  void fewRequests_areAllKept_untilTheirWindowEnds() {
    LongStream.of(5, -1, 5).forEach(traffic::saw);

    assertThat(traffic.endWindow(2 * SECOND))
        .isEqualTo(new KeyTraffic.Sample(1.5, List.of(5L, -1L, 5L)));
    assertThat(traffic.endWindow(3 * SECOND)).isEqualTo(new KeyTraffic.Sample(0, List.of()));
  }

  /** The bounds are ten standard deviations wide. The second window skips most requests. */
  @Test
  void manyRequests_giveABoundedSampleOfTheWholeWindow() {
    for (int window = 1; window <= 2; window++) {
      LongStream.range(0, 100_000).forEach(traffic::saw);

      KeyTraffic.Sample sample = traffic.endWindow(window * SECOND);

      assertThat(sample.requestsPerSecond()).isBetween(91_000.0, 109_000.0);
      assertThat(sample.positions()).hasSize(KeyTraffic.KEPT);
      assertThat(sample.positions().stream().filter(each -> each < 50_000).count())
          .isBetween(3_600L, 4_600L);
    }
  }
}
