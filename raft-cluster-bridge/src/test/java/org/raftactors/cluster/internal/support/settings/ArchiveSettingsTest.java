package org.raftactors.cluster.internal.support.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.internal.operations.archive.MemoryStore;

class ArchiveSettingsTest {

  private static ArchiveSettings read(String text) {
    return ArchiveSettings.read(
        ConfigFactory.parseString(ArchiveSettings.PATH + " { " + text + " }")
            .withFallback(ConfigFactory.defaultReference()));
  }

  @Test
  void archive_isOffUntilItHasAPlace() {
    assertThat(read("").isOn()).isFalse();
    assertThat(read("directory = none").isOn()).isFalse();
    assertThat(read("directory = /mnt").isOn()).isTrue();
    assertThat(read("store = a.B").isOn()).isTrue();
    assertThat(read("").upkeepEvery()).isEqualTo(Duration.ofHours(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "directory = /mnt, store = a.B | store",
        "every = 500ms | every",
        "keep = 1m | keep",
        "max-pause = 1s | max-pause",
        "max-pause-when-slow = 1s | max-pause-when-slow",
        "direktory = /mnt | direktory"
      })
  void wrongSetting_isRefusedByName(String text, String key) {
    assertThatThrownBy(() -> read(text)).hasMessageContaining(ArchiveSettings.PATH + "." + key);
  }

  @Test
  void daysWithoutTheirUnit_areRefusedWithAReadableRange() {
    assertThatThrownBy(() -> read("keep = 14")).hasMessageContaining("from 100 s to 400 d");
  }

  @Test
  void store_isMadeFromItsClass() {
    ClassLoader loader = getClass().getClassLoader();

    assertThat(ArchiveSettings.storeOfClass(MemoryStore.class.getName(), loader))
        .isInstanceOf(MemoryStore.class);
    assertThatThrownBy(() -> ArchiveSettings.storeOfClass("java.lang.String", loader))
        .hasMessageContaining(
            "'java.lang.String' must be a public class that implements BackupStore");
  }
}
