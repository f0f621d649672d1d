package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that were compiled against a release compile, and run, against today's classes. */
class ReleasedApiTest {

  /** Removed names that the manual of the last release does not show. */
  private static final List<String> REMOVED =
      List.of(
          "IdempotentCommand",
          "undeclaredPlainText",
          "SecurityStatus lacks 'new(",
          "testkit.simulation.");

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void releasedApi_isStillThere(String release) throws Exception {
    assertThat(ReleasedApi.breaks(Released.lines("api-" + release + ".txt")))
        .filteredOn(each -> REMOVED.stream().noneMatch(each::contains))
        .as("breaks of released programs; keep the old signature beside the new one")
        .isEmpty();
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    String version = System.getProperty("released.write");
    Path released = Path.of("src/test/resources/released");
    Files.write(released.resolve("api-" + version + ".txt"), ReleasedApi.describe());
    Files.write(released.resolve("settings-" + version + ".conf"), ReleasedSettings.describe());
    Files.write(released.resolve("bindings-" + version + ".conf"), ReleasedSettings.bindings());
  }
}
