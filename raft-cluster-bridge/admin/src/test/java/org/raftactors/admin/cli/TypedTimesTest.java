package org.raftactors.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypedTimesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        " 2021-03-01t14:05z\r",
        "2021-03-01 09:05:00-05",
        "2021-03-01T15:05+01:00[Europe/Berlin]",
        "2021-03-01T15:05:00+0100",
        "2021-03-01 15:05:00 +01:00",
        "2021-03-01 15:05:00 +0100 CET",
        "2021-03-01 14:05:00 UTC",
        "2021-03-01 14:05:00.000 +0000 UTC",
        "2021-03-01T14:05:00,000000000+00:00"
      })
  void time_isTaken_whenItsOffsetIsClear(String text) {
    assertThat(LogArchiveCommand.instant(text)).isEqualTo("2021-03-01T14:05:00Z");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "2021-03-01",
        "2021-03-01 14:05:00",
        "2021-03-01 14:05 CST",
        "2021-02-30T14:05Z",
        "2021-10-31 02:30 Europe/Berlin"
      })
  void time_isRefused_whenItNeedsAGuess(String text) {
    assertThatThrownBy(() -> LogArchiveCommand.instant(text)).hasMessageContaining("with its zone");
  }
}
