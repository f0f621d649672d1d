package org.raftactors.examples.process;

import static java.util.stream.Collectors.toMap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The JVM options and the environment that the folder {@code deploy} gives to every node. */
final class ShippedJvm {

  static final Path DEPLOY = Path.of("deploy").toAbsolutePath().normalize();

  private ShippedJvm() {}

  /** Prepares a JVM as the manual says, for a node that no script starts. */
  static ProcessBuilder java(List<String> arguments) throws IOException {
    String java = System.getProperty("java.home") + "/bin/java";
    ProcessBuilder builder = new ProcessBuilder(java, "@" + DEPLOY.resolve("jvm.options"));
    builder.command().addAll(arguments);
    builder.environment().putAll(environment());
    return builder;
  }

  static List<String> options() throws IOException {
    return linesOf("jvm.options");
  }

  static Map<String, String> environment() throws IOException {
    return linesOf("jvm.env").stream()
        .map(line -> line.split("=", 2))
        .collect(toMap(pair -> pair[0], pair -> pair[1]));
  }

  static List<String> linesOf(String file) throws IOException {
    return Files.readAllLines(DEPLOY.resolve(file)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }
}
