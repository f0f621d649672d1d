package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.fixtures.Installed;

/**
 * Checks the model of {@link Caution} with spin. With all rules, each search visits all states
 * within its bounds, and finds no error. Without any one rule, a search finds an error.
 */
@Tag("release")
@Tag("planted")
class CautionModelTest {

  private static final Path MODEL = Path.of("src", "test", "resources", "models", "caution.pml");

  private static final Pattern RULE =
      Pattern.compile("#define (\\w+) +(\\d+) /\\* (safety|progress) (\\w+):");

  private static final int MOST_MEGABYTES = 3_000;
  private static final int MOST_MINUTES = 10;

  /** The bounds of a search. A search without calms ends with an election in one further term. */
  enum Search {
    FIXED(3, 3, 2, false, false),
    RESIZE(3, 2, 2, true, false),
    MOVE(4, 1, 4, true, false),
    CALM(3, 2, 2, true, true),
    CALM_AFTER_A_MOVE(4, 1, 3, true, true);

    private final int replicas;
    private final int terms;
    private final int entries;
    private final boolean changes;
    private final boolean calms;

    Search(int replicas, int terms, int entries, boolean changes, boolean calms) {
      this.replicas = replicas;
      this.terms = terms;
      this.entries = entries;
      this.changes = changes;
      this.calms = calms;
    }

    /** Returns the report of the search without a rule, or with all rules for the number 0. */
    String without(int rule) throws IOException, InterruptedException {
      return run(
          Map.of(
              "WITHOUT", rule,
              "REPLICAS", replicas,
              "TERMS", terms,
              "ENTRIES", entries,
              "CHANGES", changes ? 1 : 0,
              "CALMS", calms ? 1 : 0),
          directory.resolve("pan").toString(),
          "-n",
          "-w23",
          "-m10000",
          "-b"); // A path beyond that depth is an error, instead of being left out.
    }
  }

  record Rule(String name, int number, boolean isForSafety, Search search) {}

  @TempDir static Path directory;

  @BeforeAll
  static void compile() throws IOException, InterruptedException {
    List.of("spin", "gcc").forEach(Installed::program);
    Files.copy(MODEL, directory.resolve("caution.pml"));
    run(Map.of(), "spin", "-a", "caution.pml");
    String options = "-O1 -w -DSAFETY -DNOREDUCE -DMEMLIM=" + MOST_MEGABYTES;
    run(Map.of(), ("gcc " + options + " -o pan pan.c").split(" ", -1));
  }

  @ParameterizedTest
  @EnumSource
  void completeSearch_findsNoError_withAllRules(Search search) throws Exception {
    assertThat(search.without(0))
        .contains("Full statespace search for", "errors: 0")
        .doesNotContain("Search not completed", "too small", "out of memory", "MEMLIM");
  }

  @ParameterizedTest
  @MethodSource("rules")
  void search_findsAnError_withoutARule(Rule rule) throws Exception {
    assertThat(rule.search.without(rule.number))
        .contains("assertion violated " + (rule.isForSafety ? "hasAllCommitted" : "isServed"));
  }

  static List<Rule> rules() throws IOException {
    String model = Files.readString(MODEL);
    List<Rule> rules =
        RULE.matcher(model)
            .results()
            .map(
                line ->
                    new Rule(
                        line.group(1),
                        Integer.parseInt(line.group(2)),
                        line.group(3).equals("safety"),
                        Search.valueOf(line.group(4))))
            .toList();
    var used = Pattern.compile("HAS\\(([A-Z_]+)\\)").matcher(model).results();
    assertThat(rules)
        .extracting(Rule::name)
        .hasSameElementsAs(used.map(use -> use.group(1)).toList());
    return rules;
  }

  private static String run(Map<String, Integer> variables, String... command)
      throws IOException, InterruptedException {
    Path output = directory.resolve("output.txt");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    variables.forEach((name, value) -> builder.environment().put(name, value.toString()));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(MOST_MINUTES, TimeUnit.MINUTES))
          .as("%s ends within %d minutes", command[0], MOST_MINUTES)
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
    String report = Files.readString(output);
    assertThat(process.exitValue()).as(report).isZero();
    return report;
  }
}
