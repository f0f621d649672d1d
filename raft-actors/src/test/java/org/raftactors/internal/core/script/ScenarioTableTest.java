package org.raftactors.internal.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each scenario is shown by a script or test that has its number, or the page says what it waits
 * for. A script has the number at the beginning of its name, and a test at the beginning of a
 * display name.
 */
class ScenarioTableTest {

  private static final Path ROOT = Path.of("src", "test", "resources", "scripts");
  private static final List<Path> TESTS =
      Stream.of(
              "raft-actors",
              "raft-persistence-rocksdb",
              "raft-cluster-bridge",
              "raft-cluster-bridge/metrics",
              "raft-cluster-bridge/simulation",
              "examples",
              "examples/tools")
          .map(module -> Path.of("..", module, "src", "test", "java"))
          .toList();

  private static final String WAITING = "## Waiting for a capability";
  private static final int LAST_SCENARIO = 122;

  /** A row of a scenario or bug: its id, and everything else. */
  private static final Pattern ROW =
      Pattern.compile("^\\| ([0-9]+|[JSL]-[0-9]+b?) \\|(.*)$", Pattern.MULTILINE);

  private static final Pattern SCRIPT = Pattern.compile("`([a-z]+/[^`]+\\.txt)`");
  private static final Pattern TEST_CLASS = Pattern.compile("`([A-Z][A-Za-z0-9]+(?:Test|IT))`");

  /** Ids that a script shows, from its file name: a bug, a number, or both as in J-4-51. */
  private static final List<Pattern> IDS_OF_FILE =
      List.of(
          Pattern.compile("^([JSL]-[0-9]+b?)-"),
          Pattern.compile("^(?:[JSL]-[0-9]+b?-)?0*([0-9]+)-"));

  /** Ids that a test shows, from its display name: {@code "28, 29: the log ..."}. */
  private static final Pattern IDS_OF_TEST =
      Pattern.compile("(?:@DisplayName\\(|name =)\\s*\"([0-9JSLb, -]+):");

  /** A test class in the prose of a script, unless it is one of another project. */
  private static final Pattern CLASS_IN_PROSE =
      Pattern.compile("(?<!MicroRaft )\\b([A-Z][A-Za-z0-9]+Test)\\b");

  private static String page() throws IOException {
    return Files.readString(ROOT.resolve("SCENARIOS.md"));
  }

  /** Part of the page whose scenarios are shown by a test. */
  private static String table() throws IOException {
    return page().substring(0, page().indexOf(WAITING));
  }

  private static String waiting() throws IOException {
    return page().substring(page().indexOf(WAITING));
  }

  private static List<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }

  private static List<String> files(Path root, String ending) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(path -> path.toString().endsWith(ending))
          .map(path -> root.relativize(path).toString().replace('\\', '/'))
          .sorted()
          .toList();
    }
  }

  private static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** The ids that a script has in its name. */
  private static Set<String> idsOfScript(String script) {
    Set<String> ids = new TreeSet<>();
    IDS_OF_FILE.forEach(pattern -> ids.addAll(all(pattern, fileName(script))));
    return ids;
  }

  /** The ids that the tests of each class have in their display names. */
  private static Map<String, Set<String>> idsOfClasses() throws IOException {
    Map<String, Set<String>> ids = new TreeMap<>();
    for (Path root : TESTS) {
      for (String file : files(root, ".java")) {
        Set<String> ofClass =
            ids.computeIfAbsent(fileName(file).replace(".java", ""), any -> new TreeSet<>());
        all(IDS_OF_TEST, Files.readString(root.resolve(file)))
            .forEach(list -> ofClass.addAll(Arrays.asList(list.split(", ", -1))));
      }
    }
    return ids;
  }

  private static Stream<String> numbered(String prefix, int last) {
    return IntStream.rangeClosed(1, last).mapToObj(number -> prefix + number);
  }

  @Test
  void everyScenario_isEitherShownOrWaiting() throws IOException {
    List<String> wanted = new ArrayList<>(List.of("J-5b"));
    Stream.of(
            numbered("", LAST_SCENARIO), numbered("J-", 6), numbered("S-", 23), numbered("L-", 24))
        .flatMap(numbers -> numbers)
        .forEach(wanted::add);
    Set<String> shown = new TreeSet<>();
    files(ROOT, ".txt").forEach(script -> shown.addAll(idsOfScript(script)));
    idsOfClasses().values().forEach(shown::addAll);

    assertThat(Stream.concat(shown.stream(), all(ROW, waiting()).stream()))
        .containsExactlyInAnyOrderElementsOf(wanted);
  }

  @Test
  void namedScripts_exist() throws IOException {
    assertThat(files(ROOT, ".txt")).containsAll(all(SCRIPT, table()));
  }

  @Test
  void namedClasses_exist() throws IOException {
    Set<String> classes = idsOfClasses().keySet();
    assertThat(classes).containsAll(all(TEST_CLASS, table()));
    for (String script : files(ROOT, ".txt")) {
      String prose =
          String.join(
              "\n",
              Files.readAllLines(ROOT.resolve(script)).stream()
                  .filter(line -> line.startsWith("#"))
                  .toList());
      assertThat(classes).as(script).containsAll(all(CLASS_IN_PROSE, prose));
    }
  }
}
