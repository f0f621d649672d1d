package org.raftactors.internal.support.settings;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values of settings as people type them. */
class SettingValuesTest {

  private static final Config REFERENCE = SettingNames.reference();

  private static Config with(String text) {
    return ConfigFactory.parseString(text).withFallback(REFERENCE);
  }

  private static List<String> doubts(String text) {
    return SettingValues.mistakes(with(text), REFERENCE);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "partition.fetch-timeout = 3600, would mean milliseconds",
        "partition.fetch-timeout = \"3600\", would mean milliseconds",
        "partition.snapshots-kept = 4.5, whole number",
        "partition.snapshots-kept = 1.000, whole number",
        "partition.snapshot-min-free-disk = 512, would mean bytes",
        "tails.memory = 100000, would mean bytes"
      })
  void doubtfulValue_isNamed(String line, String doubt) {
    assertThat(doubts("raft-actors." + line))
        .singleElement()
        .asString()
        .contains(line.replace("\"", ""), doubt);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "partition.fetch-timeout = 1h",
        "partition.fetch-timeout = 0",
        "partition.snapshots-kept = 4.0",
        "partition.snapshot-growth = 0.5",
        "partition.max-entry-bytes = 1.5 MiB",
        "partition.log-kept-bytes = 1000",
        "tails.memory = 16777216"
      })
  void ordinaryValue_raisesNoDoubt(String line) {
    assertThat(doubts("raft-actors." + line)).isEmpty();
  }

  @Test
  void durationFromAProgram_needsNoUnit() {
    Config given =
        ConfigFactory.parseMap(Map.of("raft-actors.partition.fetch-timeout", Duration.ofHours(1)));
    assertThat(SettingValues.mistakes(given.withFallback(REFERENCE), REFERENCE)).isEmpty();
  }

  @Test
  void lineInUtf16_isNamed_whenItWasAppendedToAFileInUtf8() {
    String wide = new String("timeout = 5".getBytes(UTF_16LE), UTF_8);
    assertThat(doubts("a = 1\n" + wide)).singleElement().asString().contains("UTF-16");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"fetch-timeout = 10 min", "fetch-timeout = 1h30m", "max-entry-bytes = 1mb"})
  void unknownUnit_isRefused_withTheKnownUnits(String line) {
    assertThatThrownBy(() -> PartitionSection.read(with("raft-actors.partition." + line)))
        .hasMessageContaining("unit");
  }
}
