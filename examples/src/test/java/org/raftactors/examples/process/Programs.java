package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Runs programs that are no part of the build. */
public final class Programs {

  /** The exit status of a program, and both its outputs. */
  public record Result(int status, String output) {}

  private Programs() {}

  /** Skips the test if a program is missing; fails instead with {@code RAFT_REQUIRE_TOOLS=1}. */
  public static void require(String program) {
    boolean found =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    require(found, program + " is not on the PATH");
  }

  /** Does the same for anything else that the machine may lack. */
  static void require(boolean found, String missing) {
    if ("1".equals(System.getenv("RAFT_REQUIRE_TOOLS"))) {
      assertThat(found).as(missing).isTrue();
    }
    assumeTrue(found, missing);
  }

  /** Runs a command to its end. */
  public static Result run(String... command) throws IOException, InterruptedException {
    return run(Map.of(), command);
  }

  /** Runs a command to its end, with further variables in its environment. */
  public static Result run(Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), output);
  }
}
