package org.raftactors.internal.network.remoting;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CongestionTest {

  private long now;
  private final Congestion congestion = new Congestion(() -> now);

  private void answer(String host, String millis) {
    for (String each : millis.split(" ", -1)) {
      congestion.answered(host, MILLISECONDS.toNanos(Long.parseLong(each)));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1 250 250 250, true",
    "1 250 250 250 250 250 1 1, true",
    "151 151 151, true",
    "150 150 150 150, false",
    "1 5000 5000, false",
    "1 250 1 250 1 250 1 250, false",
    "1 250 250 250 250 250 250 250 250 1 1 1, false"
  })
  void host_isAffected_whileMostAnswersAreLate(String millis, boolean isAffected) {
    answer("a", millis);

    assertThat(congestion.affects("a")).isEqualTo(isAffected);
    assertThat(congestion.affects("b")).isFalse();
  }

  @Test
  void congestion_ends_afterSixSecondsWithoutAnAnswer() {
    answer("a", "1 250 250 250");
    now += Duration.ofSeconds(6).toNanos();
    assertThat(congestion.affects("a")).isTrue();

    now++;

    assertThat(congestion.affects("a")).isFalse();
    answer("a", "250");
    assertThat(congestion.affects("a")).as("the first answer after a cut").isFalse();
  }
}
