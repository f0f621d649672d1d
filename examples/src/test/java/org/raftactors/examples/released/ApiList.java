package org.raftactors.examples.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The one list of the packages and types that are API. It stands in the root {@code pom.xml}, where
 * it selects the sources of the Javadoc jars, and this class reads it from there for the tests.
 */
public final class ApiList {

  /**
   * A source file of the library.
   *
   * @param name the qualified name of its top-level type, or of its {@code package-info}
   * @param file the file, relative to the project
   */
  public record Source(String name, Path file) {

    public String packageName() {
      return name.substring(0, name.lastIndexOf('.'));
    }

    public String text() {
      return read(file);
    }
  }

  static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();

  /** Matches the name of a top-level type of this project. */
  static final Pattern TYPE = Pattern.compile("org\\.raftactors(\\.[a-z]\\w*)*\\.[A-Z]\\w*");

  private static final String POM = read(Path.of("pom.xml"));
  private static final Pattern PUBLIC = Pattern.compile("^public ", Pattern.MULTILINE);

  /** Entries such as {@code org/raftactors/*.java} and {@code org/raftactors/Role.java}. */
  static final List<String> ENTRIES = elements("sourceFileInclude");

  private ApiList() {}

  /** Returns whether the list has a top-level type, or the type that encloses a nested name. */
  static boolean contains(String name) {
    Matcher type = TYPE.matcher(name);
    if (!type.lookingAt()) {
      return false;
    }
    String file = type.group().replace('.', '/');
    return ENTRIES.contains(file + ".java")
        || ENTRIES.contains(file.substring(0, file.lastIndexOf('/')) + "/*.java");
  }

  /** Returns the public top-level types that are API, in the order of their names. */
  public static List<Source> types() {
    return publicTypes().stream().filter(type -> contains(type.name())).toList();
  }

  /** Returns the public top-level types of the library, whether they are API or not. */
  static List<Source> publicTypes() {
    return sources().stream().filter(source -> PUBLIC.matcher(source.text()).find()).toList();
  }

  /** Returns the main sources of all modules of the library. */
  public static List<Source> sources() {
    List<Source> sources = new ArrayList<>();
    for (String module : elements("module")) {
      Path root = PROJECT.resolve(module).resolve("src/main/java");
      if (module.startsWith("raft-")
          && !module.endsWith("/publishing")
          && Files.isDirectory(root)) {
        try (Stream<Path> files = Files.walk(root)) {
          for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
            String name = root.relativize(file).toString().replaceFirst("\\.java$", "");
            sources.add(new Source(name.replaceAll("[/\\\\]", "."), PROJECT.relativize(file)));
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
    sources.sort(Comparator.comparing(Source::name));
    return sources;
  }

  /** Returns the pages of the manual. */
  static List<Path> manual() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(PROJECT.resolve("README.md")));
    pages.add(PROJECT.resolve("examples/RECIPES.md"));
    try (Stream<Path> files = Files.list(PROJECT.resolve("src-docs"))) {
      files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
    }
    return pages;
  }

  /** Returns the text of a file, whose path is relative to the project. */
  static String read(Path file) {
    try {
      return Files.readString(PROJECT.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> elements(String tag) {
    return Pattern.compile("<" + tag + ">(.*?)</")
        .matcher(POM)
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
