package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** What the manual of the last release shows of the API is still there. */
class ReleasedApiTest {

  @Test
  void documentedApi_isStillThere() throws Exception {
    assertThat(ReleasedApi.breaks(Released.ofLastRelease("api")))
        .as("breaks of programs that follow the manual; each needs a gain and an upgrade step")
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
  }
}
