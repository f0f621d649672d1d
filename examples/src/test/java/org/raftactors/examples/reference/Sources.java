package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the main sources and resources of all modules, from which the reference is generated. */
final class Sources {

  /** The shop has an application.conf of its own, which the reference does not describe. */
  private static final Set<String> SKIPPED = Set.of("target", "test", "data", ".git", "shop");

  /** The same holds for this file of the starter project, and for that of the Spring example. */
  private static final String STARTER = "wallet/src/main/resources/application.conf";

  private static final List<Path> FILES =
      walk().stream()
          .filter(file -> !file.endsWith(STARTER))
          .filter(file -> !file.endsWith("spring/src/main/resources/application.conf"))
          .toList();

  private Sources() {}

  /** Returns the files whose path, written with slashes, ends with a match of the expression. */
  static List<Path> matching(String expression) {
    return FILES.stream().filter(file -> slashed(file).matches(".*/" + expression)).toList();
  }

  /** Returns the only file whose path ends with a match of the expression. */
  static Path only(String expression) {
    List<Path> found = matching(expression);
    assertThat(found).as("files that match %s", expression).hasSize(1);
    return found.get(0);
  }

  /** Loads a class by the end of its name, such as {@code once/Command}, even if not public. */
  static Class<?> type(String name) throws ClassNotFoundException {
    String file = slashed(only(name + "\\.java"));
    return Class.forName(file.replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.'));
  }

  private static String slashed(Path file) {
    return file.toString().replace('\\', '/');
  }

  private static List<Path> walk() {
    Path project = ReferencePage.project();
    List<Path> found = new ArrayList<>();
    try {
      Files.walkFileTree(
          project,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
              boolean skips =
                  !folder.equals(project)
                      && !slashed(folder).contains("/src/main/")
                      && SKIPPED.contains(folder.getFileName().toString());
              return skips ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              if (slashed(file).contains("/src/main/")) {
                found.add(file);
              }
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found.stream().sorted().toList();
  }
}
