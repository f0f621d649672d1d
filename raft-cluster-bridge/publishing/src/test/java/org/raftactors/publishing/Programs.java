package org.raftactors.publishing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Finds and runs the programs that the tests need. */
final class Programs {

  static final Path PROJECT = Path.of("..", "..").toAbsolutePath().normalize();
  static final Path JDK = Path.of(System.getProperty("java.home"));

  /** The exit status of a program, and both its outputs. */
  record Result(int status, String output) {

    /** Returns the output, or fails the test if the program has failed. */
    String succeeded() {
      assertThat(status).as("the exit status after this output:%n%s", output).isZero();
      return output;
    }
  }

  private Programs() {}

  /** Returns a system property that this module's pom sets. */
  static String property(String name) {
    return Objects.requireNonNull(System.getProperty(name), name);
  }

  static Result run(Path directory, Map<String, String> environment, List<String> command)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile("raft-publishing", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(environment);
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean ended = process.waitFor(10, TimeUnit.MINUTES);
      String output = Files.readString(log);
      assertThat(ended).as("%s has ended; its output:%n%s", command, output).isTrue();
      return new Result(process.exitValue(), output);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      Files.delete(log);
    }
  }

  /** Runs the Maven that runs this test. */
  static Result maven(Path directory, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(Path.of(property("maven.home"), "bin", "mvn").toString(), "-B", "-ntp"));
    command.addAll(arguments);
    Map<String, String> environment =
        Map.of("JAVA_HOME", JDK.toString(), "MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
    return run(directory, environment, command);
  }
}
