package org.raftactors.examples.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs programs that are no part of the build. */
public final class Programs {

  /** The exit status of a program, and both its outputs. */
  public record Result(int status, String output) {}

  private Programs() {}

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
