package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionFailureTest {

  @ParameterizedTest
  @CsvSource({
    "RESHAPE, 0, 25, false",
    "KILL, 1, 1, false",
    "KILL, 1, 25, true",
    "TERMINATE, 0, 1, true"
  })
  void failure_needsAFaultThatExplainsIt(
      Fault.Kind kind, int struck, int seconds, boolean explained) {
    Fault fault = new Fault(1, kind, 0, 1, List.of(struck), List.of(), Link.Mode.PASS, 0);
    SessionFailure failure = new SessionFailure(0, 0, TimeUnit.SECONDS.toNanos(seconds), "");
    assertThat(failure.isExplainedBy(List.of(new Strike(fault, 0, 1, Strike.Effect.full("")))))
        .isEqualTo(explained);
  }
}
