package org.raftactors.examples.shop;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Lays out the jars of a service as its build does. The libraries are those of the shop, because
 * the jars of this build are in no repository from which Maven could take them.
 */
final class Builds {

  private static final Path STARTER = Path.of("..", "wallet").toAbsolutePath();
  private static final Pattern ONLY_OF_THE_SHOP =
      Pattern.compile("raft-cluster-(persistence|s3)|pekko-(projection|cluster-sharding)|^h2-");

  private Builds() {}

  /** Copies the starter project into a new folder, and fills its {@code target/lib}. */
  static Path starter(Shell shell) throws Exception {
    Path copy = Files.createDirectory(shell.directory().resolve("wallet"));
    for (Path file : filesIn(STARTER, 1, name -> true)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    Path lib = copy.resolve("target/lib");
    List<Path> libraries = copyLibraries(lib, ONLY_OF_THE_SHOP.asPredicate().negate());
    String classes = copy.resolve("target/classes").toString();
    String classPath = libraries.stream().map(Path::toString).collect(joining(":"));
    String[] sources =
        filesIn(STARTER.resolve("src/main/java"), 10, name -> name.endsWith(".java")).stream()
            .map(Path::toString)
            .toArray(String[]::new);
    run("javac", Shell.joined(List.of("-proc:none", "-d", classes, "-cp", classPath), sources));
    // A line of a manifest that begins with a blank continues the previous line.
    String names = libraries.stream().map(jar -> "  " + jar.getFileName()).collect(joining("\n"));
    Path manifest =
        Files.writeString(copy.resolve("target/manifest"), "Class-Path: \n" + names + "\n");
    String jar = lib.resolve("wallet.jar").toString();
    String resources = STARTER.resolve("src/main/resources").toString();
    run("jar", "cfm", jar, manifest.toString(), "-C", classes, ".", "-C", resources, ".");
    return copy;
  }

  /** Puts the shop and its libraries into a folder. */
  static void shop(Path lib) throws IOException {
    copyLibraries(lib, name -> true);
    run("jar", "cf", lib.resolve("shop.jar").toString(), "-C", "target/classes", ".");
  }

  private static List<Path> copyLibraries(Path lib, Predicate<String> wanted) throws IOException {
    Files.createDirectories(lib);
    for (Path jar : filesIn(Path.of("target", "lib"), 1, wanted)) {
      Files.copy(jar, lib.resolve(jar.getFileName()));
    }
    return filesIn(lib, 1, name -> true);
  }

  private static List<Path> filesIn(Path folder, int depth, Predicate<String> wanted)
      throws IOException {
    try (Stream<Path> files = Files.walk(folder, depth)) {
      return files
          .filter(file -> Files.isRegularFile(file) && wanted.test(file.getFileName().toString()))
          .sorted()
          .toList();
    }
  }

  private static void run(String tool, String... arguments) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
        .as("the exit status of %s", tool)
        .isZero();
  }
}
