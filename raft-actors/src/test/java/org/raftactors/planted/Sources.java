package org.raftactors.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the project's modules and source files from the folder of any module. */
final class Sources {

  static final List<Path> MODULES = modules();

  private static final Map<Path, List<Path>> BY_NAME =
      MODULES.stream()
          .map(module -> module.resolve("src"))
          .filter(Files::exists)
          .flatMap(folder -> below(folder).stream())
          .collect(Collectors.groupingBy(Path::getFileName));

  private Sources() {}

  static List<Path> endingWith(String path) {
    return BY_NAME.getOrDefault(Path.of(path).getFileName(), List.of()).stream()
        .filter(file -> file.endsWith(path))
        .toList();
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  private static List<Path> modules() {
    Path root = Path.of(Files.exists(Path.of("../raft-actors")) ? ".." : "../..");
    return Pattern.compile("<module>(.+)</module>")
        .matcher(read(root.resolve("pom.xml")))
        .results()
        .map(module -> root.resolve(module.group(1)))
        .distinct()
        .toList();
  }

  private static List<Path> below(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + folder, e);
    }
  }
}
