package org.raftactors.examples.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** Files that describe a release. Lines that begin with # are comments. */
public final class Released {

  private Released() {}

  static String text(String file) throws IOException {
    try (InputStream stream =
        Objects.requireNonNull(Released.class.getResourceAsStream("/released/" + file), file)) {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /**
   * Command lines that a release has accepted.
   *
   * @param program of {@code examples/bin}
   * @return the arguments of each
   */
  public static List<String[]> commandLines(String program) throws IOException {
    return lines("command-lines-0.1.0.txt").stream()
        .filter(line -> line.startsWith(program + " "))
        .map(line -> line.substring(program.length() + 1).split(" ", -1))
        .toList();
  }

  /**
   * Reads a list.
   *
   * @param file below {@code released}
   * @return its lines
   */
  public static List<String> lines(String file) throws IOException {
    return text(file).lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
  }
}
