package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ThrottledLogTest {

  private long seconds;
  private final List<String> lines = new ArrayList<>();
  private final ThrottledLog log =
      new ThrottledLog(
          () -> TimeUnit.SECONDS.toNanos(seconds), (level, text, cause) -> lines.add(text));

  @Test
  void failure_takesSevenLines_whenItRepeatsForADay() {
    for (; seconds < 86_400; seconds += 10) {
      log.error("failed at {}", seconds);
    }
    assertThat(lines)
        .hasSize(7)
        .startsWith("failed at 0", "failed at 60 (5 more like this were not logged)");

    seconds += 600;
    log.error("failed at {}", seconds);
    assertThat(lines).as("news again after a quiet time").hasSize(8);
  }

  @Test
  void otherCause_isNoRepetition() {
    log.warn("crashed", LogText.redact(new RuntimeException(new IOException())));
    log.warn("crashed", LogText.redact(new RuntimeException(new IOException())));
    log.warn("crashed", LogText.redact(new RuntimeException(new ArithmeticException())));
    assertThat(lines).hasSize(2);
  }

  @Test
  void everNewSubjects_doNotFillTheLog() {
    for (int i = 0; i < 1_000; i++) {
      log.about(i).warn("refused");
    }
    assertThat(lines).hasSize(Repeats.MAX_KEYS + 1);
  }

  @Test
  void controlCharacters_areEscaped() {
    log.info("from {}", "ä\n\033[2J");
    assertThat(lines).containsExactly("from ä\\u000a\\u001b[2J");
  }
}
