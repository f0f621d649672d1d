package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Starts the scripts of {@code examples/bin} as a user does. */
final class Scripts {

  static final Path BIN = Path.of("bin").toAbsolutePath();
  static final Path ROOT = Path.of("target", "process-tests", "scripts").toAbsolutePath();

  record Ended(int status, String output) {}

  private Scripts() {}

  static Process start(Path output, Map<String, String> environment, List<String> command)
      throws IOException {
    Files.createDirectories(ROOT);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            // Not the project's directory: the scripts work from anywhere.
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    // A checkout may make sources younger than the jars, and a build would take longer than a
    // start.
    builder.environment().put("KV_BUILD", "never");
    return builder.start();
  }

  static Ended run(Map<String, String> environment, String script, String... arguments)
      throws IOException, InterruptedException {
    Path output = ROOT.resolve(script + ".out");
    List<String> command = new ArrayList<>(List.of(BIN.resolve(script).toString()));
    command.addAll(List.of(arguments));
    Process process = start(output, environment, command);
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("%s ends", command).isTrue();
    return new Ended(process.exitValue(), Files.readString(output));
  }

  static List<ProcessHandle> nodes(String output) {
    Matcher matcher = Pattern.compile("\\(process (\\d+)\\)").matcher(output);
    List<ProcessHandle> nodes = new ArrayList<>();
    while (matcher.find()) {
      nodes.add(ProcessHandle.of(Long.parseLong(matcher.group(1))).orElseThrow());
    }
    return nodes;
  }
}
