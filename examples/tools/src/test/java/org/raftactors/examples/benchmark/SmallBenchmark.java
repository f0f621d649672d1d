package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.raftactors.examples.process.SharedClasses;

/** Runs the benchmark's script with small JVMs. */
final class SmallBenchmark {

  /** JVMs that are quickly there and small. */
  private static final List<String> SMALL =
      List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private SmallBenchmark() {}

  /** Returns the printed lines of JSON. */
  static List<JsonNode> run(String line, Path directory, Path output) throws Exception {
    List<JsonNode> lines = new ArrayList<>();
    for (String each : print(line, directory, output)) {
      lines.add(new ObjectMapper().readTree(each));
    }
    return lines;
  }

  /** Returns the printed lines. The files "out" and "err" go to the folder for output. */
  static List<String> print(String line, Path directory, Path output) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
    arguments.addAll(SMALL);
    arguments.add("-Draft-actors.partition.max-queue-time=1m"); // a stall is no error here
    arguments.addAll(List.of("--data-dir", directory.toString()));
    if (!arguments.contains("--class-archive")) {
      arguments.addAll(List.of(SharedClasses.options().split(" ")));
    }
    arguments.add(0, Path.of("bin", "benchmark").toString());
    Path out = output.resolve("out");
    Path err = output.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(arguments).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().put("JAVA_OPTS", String.join(" ", SMALL) + " " + SharedClasses.options());
    Process benchmark = builder.start();
    try {
      assertThat(benchmark.waitFor(10, TimeUnit.MINUTES)).as("%s ends", arguments).isTrue();
    } finally {
      benchmark.descendants().forEach(ProcessHandle::destroyForcibly);
      benchmark.destroyForcibly();
    }
    assertThat(benchmark.exitValue())
        .as("%s: %s%s", arguments, Files.readString(out), Files.readString(err))
        .isZero();
    return Files.readAllLines(out);
  }
}
