package org.raftactors.journal.internal.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WaitingTest {

  @ParameterizedTest
  @ValueSource(
      strings = {"jdbc:postgresql://db/shop?password=hunter2", "jdbc:oracle:thin:ann/hunter2@db"})
  void failureOfAPlugin_keepsItsCausesWithoutThePassword(String url) {
    var driver = new SQLException("No suitable driver found for " + url);
    var pool = new IllegalStateException("The pool cannot open " + url, driver);
    pool.addSuppressed(new SQLException(url));

    var thrown = catchThrowable(() -> Waiting.on("reading", CompletableFuture.failedStage(pool)));

    assertThat(Throwables.getStackTrace(thrown))
        .contains("reading has failed", "java.sql.SQLException: No suitable driver", "WaitingTest")
        .doesNotContain("hunter2");
  }
}
