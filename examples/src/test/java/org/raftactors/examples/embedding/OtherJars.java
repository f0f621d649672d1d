package org.raftactors.examples.embedding;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs a program of the tests in a JVM that has further jars from Maven Central. */
record OtherJars(Path folder) {

  private static final String DEPENDENCY =
      "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>";

  /** Takes coordinates such as {@code group:artifact:version}, and returns their jars. */
  List<String> fetch(List<String> artifacts) throws IOException, InterruptedException {
    String dependencies =
        artifacts.stream()
            .map(it -> DEPENDENCY.formatted((Object[]) it.split(":", -1)))
            .collect(joining());
    Files.writeString(
        folder.resolve("pom.xml"),
        """
        <project><modelVersion>4.0.0</modelVersion>
          <groupId>test</groupId><artifactId>jars</artifactId><version>1</version>
          <dependencies>%s</dependencies>
        </project>
        """
            .formatted(dependencies));
    run(List.of("mvn", "-B", "dependency:copy-dependencies", "-DexcludeTransitive"));
    try (Stream<Path> jars = Files.list(folder.resolve("target/dependency"))) {
      return jars.map(Path::toString).toList();
    }
  }

  /**
   * Returns the output of a program, which gets a folder for its data as its argument.
   *
   * @param first the jars before those of the tests
   */
  String run(List<String> options, List<String> first, Class<?> program)
      throws IOException, InterruptedException {
    List<String> classPath = new ArrayList<>(first);
    classPath.add(System.getProperty("java.class.path"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xmx512m"));
    command.addAll(options);
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath)));
    command.addAll(List.of(program.getName(), folder.resolve("data").toString()));
    return run(command);
  }

  private String run(List<String> command) throws IOException, InterruptedException {
    Path output = folder.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean succeeded = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
      String text = Files.readString(output);
      assertThat(succeeded).as("%s succeeds:%n%s", command.get(0), text).isTrue();
      return text;
    } finally {
      process.destroyForcibly();
    }
  }
}
