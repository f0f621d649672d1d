package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The key-value node of the first release, with its own scripts, built from the history of this
 * repository against today's libraries. The jars are kept in {@code target}.
 */
final class FirstRelease {

  private static final String COMMIT = "906509b";
  private static final Path ROOT = Path.of("target", "release-" + COMMIT).toAbsolutePath();
  private static final Path LIB = ROOT.resolve("examples/target/lib");
  private static final List<String> MODULES =
      List.of("raft-actors", "raft-persistence-rocksdb", "raft-cluster-bridge");
  private static final Pattern NOT_OF_A_NODE =
      Pattern.compile("/(testkit|benchmark|chaos|simulation|embedding|process)/");

  private FirstRelease() {}

  /** Returns its {@code kv-node}; skips the test if the history lacks the release. */
  static Path script() throws IOException, InterruptedException {
    Path built = ROOT.resolve("built-against");
    List<Path> libraries = libraries();
    if (!Files.exists(built) || !Files.readString(built).equals(libraries.toString())) {
      unpack();
      for (Path library : libraries) {
        Files.createSymbolicLink(LIB.resolve(library.getFileName()), library);
      }
      for (String module : MODULES) {
        build(module, LIB.resolve(module + "-" + COMMIT + ".jar"));
      }
      build("examples", LIB.resolveSibling("raft-actors-examples-" + COMMIT + ".jar"));
      Files.writeString(built, libraries.toString());
    }
    return ROOT.resolve("examples/bin/kv-node");
  }

  private static List<Path> libraries() throws IOException {
    return files(ROOT.resolveSibling("lib"), ".jar").stream()
        .filter(jar -> !jar.getFileName().toString().startsWith("raft-"))
        .toList();
  }

  private static void unpack() throws IOException, InterruptedException {
    Programs.require("git");
    Programs.require("tar");
    Programs.Result found = Programs.run("git", "cat-file", "-e", COMMIT + "^{commit}");
    assumeTrue(
        found.status() == 0,
        "the history of this copy lacks commit " + COMMIT + ": " + found.output());
    TestCluster.delete(ROOT);
    Files.createDirectories(LIB);
    String archive = ROOT.resolve("sources.tar").toString();
    succeed("git", "-C", "..", "archive", "-o", archive, COMMIT);
    succeed("tar", "-xf", archive, "-C", ROOT.toString());
  }

  private static void succeed(String... command) throws IOException, InterruptedException {
    Programs.Result result = Programs.run(command);
    assertThat(result.status()).as(result.output()).isZero();
  }

  private static void build(String module, Path jar) throws IOException {
    Path main = ROOT.resolve(module).resolve("src/main");
    String classes = ROOT.resolve(module).resolve("classes").toString();
    String path =
        files(LIB, ".jar").stream()
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    Stream<String> options =
        Stream.of(
            "-parameters",
            "-proc:none",
            "-XDstringConcat=inline",
            "-encoding",
            "UTF-8",
            "-cp",
            path,
            "-d",
            classes);
    Stream<String> sources =
        files(main, ".java").stream()
            .filter(file -> !NOT_OF_A_NODE.matcher(main.relativize(file).toString()).find())
            .map(Path::toString);
    tool("javac", Stream.concat(options, sources).toArray(String[]::new));
    tool("jar", "c0f", jar.toString(), "-C", classes, ".", "-C", main + "/resources", ".");
  }

  private static void tool(String name, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    int status = ToolProvider.findFirst(name).orElseThrow().run(writer, writer, arguments);
    assertThat(status).as("%s: %s", name, output).isZero();
  }

  private static List<Path> files(Path directory, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }
}
