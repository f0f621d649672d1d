package org.raftactors.examples.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.raftactors.cluster.RequestId;

/**
 * Files that describe a release. Lines that begin with # are comments.
 *
 * <p>A new release changes {@code LAST}, replaces the lists of signatures, settings, command lines,
 * requests and meters, and adds its samples: {@code mvn test -Dtest='Released*'
 * -Dsurefire.failIfNoSpecifiedTests=false -Dreleased.write=VERSION}. Run that with a clock in the
 * past, as with {@code faketime -f -600d}, so that the tests do not change as the files age. Set
 * {@code FAKETIME_DONT_FAKE_MONOTONIC=1} and {@code FAKETIME_FORCE_MONOTONIC_FIX=0}.
 *
 * <p>The releases 0.1.0 to 0.8.0 are the commits 906509b, c94e696, 51f82619, 64026246, f7988e6d,
 * 71d54452, 7385f2e0a and af206c722.
 */
public final class Released {

  /** The release whose manual programs may follow. */
  static final String LAST = "0.8.0";

  private Released() {}

  /** Returns the place of a file in the sources, for reading and for recording a release. */
  static Path file(String name) {
    return Path.of("src/test/resources/released", name);
  }

  static String text(String file) throws IOException {
    try (InputStream stream =
        Objects.requireNonNull(Released.class.getResourceAsStream("/released/" + file), file)) {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /**
   * Command lines that the last release has accepted.
   *
   * @param program of {@code examples/bin}
   * @return the arguments of each
   */
  public static List<String[]> commandLines(String program) throws IOException {
    return ofLastRelease("command-lines").stream()
        .filter(line -> line.startsWith(program + " "))
        .map(line -> line.substring(program.length() + 1).split(" ", -1))
        .toList();
  }

  /** Returns the lines of a list of the last release, given the beginning of its file's name. */
  public static List<String> ofLastRelease(String list) throws IOException {
    return lines(list + "-" + LAST + ".txt");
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

  /** Returns an id as the samples hold it. The API cannot make an id without a fingerprint. */
  static RequestId idWithoutContent(String id) {
    try {
      var constructor = RequestId.class.getDeclaredConstructor(String.class, long.class);
      constructor.setAccessible(true);
      return constructor.newInstance(id, 0L);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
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
