package org.raftactors.examples.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Files that describe a release. Lines that begin with # are comments. */
public final class Released {

  private Released() {}

  /** Returns the place of a file in the sources, for reading and for recording a release. */
  static Path file(String name) {
    return Path.of("src/test/resources/released", name);
  }

  static String text(String file) throws IOException {
    try (InputStream stream =
        Objects.requireNonNull(Released.class.getResourceAsStream("/released/" + file), file)) {
      return upgraded(new String(stream.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /** Applies the changelog's steps to what a program of a release has written. */
  private static String upgraded(String text) {
    return text.replace("resume-calls", "resume")
        .replace("resumeCalls(", "resume(")
        .replaceAll("raft-actors\\.background-work\\.enabled = .*\\n", "");
  }

  /**
   * Command lines that a release has accepted.
   *
   * @param program of {@code examples/bin}
   * @return the arguments of each
   */
  public static List<String[]> commandLines(String program) throws IOException {
    return ofAllReleases("command-lines").stream()
        .filter(line -> line.startsWith(program + " "))
        .map(line -> line.substring(program.length() + 1).split(" ", -1))
        .toList();
  }

  /**
   * Reads a list to which each release has added a file.
   *
   * @param list the beginning of the names of the files
   * @return the lines of all files, oldest first
   */
  public static List<String> ofAllReleases(String list) throws IOException {
    List<String> all = new ArrayList<>();
    for (String release : List.of("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0")) {
      all.addAll(lines(list + "-" + release + ".txt"));
    }
    return all;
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

  /** Returns the last restore point of each period, from what {@code log-archive status} prints. */
  public static List<Instant> endsOfPeriods(String status) {
    return Pattern.compile(" to (\\S+Z), \\d+ restore point")
        .matcher(status)
        .results()
        .map(each -> Instant.parse(each.group(1)))
        .toList();
  }
}
