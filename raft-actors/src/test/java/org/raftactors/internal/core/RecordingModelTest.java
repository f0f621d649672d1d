package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.fixtures.Installed;

/** Runs the model of recorded outcomes and of request ids as rows, with fixed seeds. */
@Tag("release")
@Tag("planted")
class RecordingModelTest {

  private static final Path MODEL = Path.of("src", "test", "resources", "models", "recording.py");
  private static final int MOST_MINUTES = 10;

  @Test
  void model_holdsAndFailsWithEachMutation(@TempDir Path directory) throws Exception {
    Installed.program("python3");
    Path output = directory.resolve("output.txt");
    Process process =
        new ProcessBuilder("python3", MODEL.toString(), "100")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(MOST_MINUTES, TimeUnit.MINUTES))
          .as("the model ends within %d minutes", MOST_MINUTES)
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(output))
        .contains("The model holds in 100 runs", "Surviving mutations: 0");
    assertThat(process.exitValue()).isZero();
  }
}
