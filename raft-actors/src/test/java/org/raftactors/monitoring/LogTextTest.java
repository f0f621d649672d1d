package org.raftactors.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What the log shows of an exception of the application. */
class LogTextTest {

  @Test
  void redactedException_namesItsClassAndTheLoggerThatShowsItsMessage() {
    Throwable thrown = new IllegalStateException("secret", new IOException("secret"));

    Throwable logged = LogText.redact(LogText.redact(thrown));

    assertThat(logged.getMessage())
        .startsWith("java.lang.IllegalStateException (")
        .containsOnlyOnce("org.raftactors.payloads is at TRACE")
        .doesNotContain("secret");
    assertThat(logged.getCause()).hasMessageNotContaining("secret");
    assertThat(LogText.rootClass(logged)).isEqualTo("java.io.IOException");
  }
}
