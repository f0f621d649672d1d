package org.raftactors.examples.internals;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shows that each test belongs to the gate or to exactly one part of {@code .ci/release}. It reads
 * the sources, because no class path has the tests of all modules.
 */
class TestPartsTest {

  private static final Path ROOT = Path.of("..");
  private static final Pattern TAGS = Pattern.compile("(?m)(^ *@Tag\\(.*\\)\\R)+");
  private static final Pattern TEST =
      Pattern.compile("(?m)^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory|ArchTest)\\b");

  /** This class plays the scripts of another test once more, in a form that PIT can run. */
  private static final String ONLY_FOR_MUTATIONS = "FoldersOfScripts";

  private static final List<String> parts = new ArrayList<>();
  private static final List<TestSource> sources = new ArrayList<>();

  /**
   * The source of a test class.
   *
   * @param pom the text of its module's pom
   */
  private record TestSource(String name, String text, String pom) {

    /** Returns the tags of the class and of its methods, with one list for each of those. */
    List<List<String>> tags() {
      return TAGS.matcher(text).results().map(each -> all("@Tag\\((.*)\\)", each.group())).toList();
    }

    Set<String> ownParts() {
      Set<String> found = new TreeSet<>();
      tags().forEach(each -> each.stream().filter(parts::contains).forEach(found::add));
      return found;
    }
  }

  @BeforeAll
  static void readProject() throws IOException {
    parts.addAll(all("(?m)^  ([a-z]+)  +[a-z]", Files.readString(ROOT.resolve(".ci/release"))));
    String parent = Files.readString(ROOT.resolve("pom.xml"));
    Set<String> modules = new TreeSet<>(all("<module>(.+)</module>", parent));
    modules.add("examples/wallet"); // The module "examples" runs the tests of the starter project.
    for (String module : modules) {
      Path folder = ROOT.resolve(module).resolve("src/test/java");
      if (Files.exists(folder)) {
        String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
            String name = file.getFileName().toString().replace(".java", "");
            sources.add(new TestSource(name, Files.readString(file), pom));
          }
        }
      }
    }
  }

  @Test
  void everyTest_belongsToTheGateOrToOnePart() {
    assertThat(sources).hasSizeGreaterThan(1_000);
    assertThat(mistakes(sources)).isEmpty();
  }

  @Test
  void everyPart_hasTestsAndANightlyJob() throws IOException {
    assertThat(sources.stream().flatMap(source -> source.ownParts().stream()))
        .hasSameElementsAs(parts);
    assertThat(Files.readString(ROOT.resolve(".github/workflows/nightly.yml")))
        .contains("part: " + parts);
  }

  @ParameterizedTest
  @CsvSource({
    "ATest, release, the tags [release]",
    "ATest, nodes, the tags [nodes]",
    "ATest, release node, 'the tags [release, node]'",
    "ATest, release nodes planted, 'the tags [release, nodes, planted]'",
    "ATest, release nodes, 'the parts [nodes, search]'",
    "ACheck, long, does not end in Test or IT",
    "AnIT, long, does not run process tests"
  })
  void misplacedTest_isReported(String name, String tags, String mistake) {
    String annotations = tags.replaceAll("(\\w+) ?", "@Tag(\"$1\")\n");
    String text = annotations + "class " + name + " extends BaseTest {\n@Test\nvoid test() {}}";
    var base =
        new TestSource("BaseTest", "@Tag(\"release\")\n@Tag(\"search\")\nclass BaseTest", "");

    assertThat(mistakes(List.of(base, new TestSource(name, text, ""))))
        .anyMatch(each -> each.startsWith(name) && each.contains(mistake));
  }

  private static List<String> mistakes(List<TestSource> among) {
    Map<String, Set<String>> partsByClass = new HashMap<>();
    among.forEach(source -> partsByClass.put(source.name(), source.ownParts()));
    List<String> mistakes = new ArrayList<>();
    for (TestSource source : among) {
      String name = source.name();
      for (List<String> tags : source.tags()) {
        boolean inPart =
            tags.size() == 2 && tags.get(0).equals("release") && parts.contains(tags.get(1));
        if (!inPart && !tags.equals(List.of("long"))) {
          mistakes.add(
              name
                  + " has the tags "
                  + tags
                  + ", but needs 'long', or 'release' and one of "
                  + parts);
        }
      }
      Set<String> found = source.ownParts();
      for (String base : all("class \\w+ extends (\\w+)", source.text())) {
        found.addAll(partsByClass.getOrDefault(base, Set.of())); // Tags are inherited.
      }
      if (found.size() > 1) {
        mistakes.add(name + " belongs to the parts " + found + ", but may belong to only one");
      }
      if (TEST.matcher(source.text()).find()
          && !name.matches(".*(Test|IT)")
          && !name.equals(ONLY_FOR_MUTATIONS)
          && !source.text().matches("(?s).*\\b(abstract class|interface) " + name + "\\b.*")) {
        mistakes.add(name + " never runs, because its name does not end in Test or IT");
      }
      if (name.endsWith("IT") && !source.pom().contains("maven-failsafe-plugin")) {
        mistakes.add(name + " never runs, because its module does not run process tests");
      }
    }
    return mistakes;
  }

  /** Returns the first group of each match, without quotation marks. */
  private static List<String> all(String pattern, String text) {
    Stream<MatchResult> matches = Pattern.compile(pattern).matcher(text).results();
    return matches.map(match -> match.group(1).replace("\"", "")).toList();
  }
}
