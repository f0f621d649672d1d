package org.raftactors.cluster.nodesim.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.raftactors.planted.Switches;
import org.raftactors.planted.Switches.Played;

/**
 * Searches for the bugs that were planted without knowledge of the judges. It plays consecutive
 * seeds, exactly as an ordinary search does, and uses no traits.
 *
 * <p>A seed is first played with all open bugs switched on. If that run fails, these bugs are
 * halved until single bugs remain. A bug is found if a schedule fails with only that bug, and
 * passes without any bug.
 */
public final class BlindSearch {

  private static final String NAMES = System.getProperty("planted.only", ".*");
  private static final long FIRST_SEED = Long.getLong("nodes.seed", 1);
  private static final int SCHEDULES = Integer.getInteger("planted.schedules", 1_000);
  private static final int LONGEST_VIOLATION = 400;

  private final LongFunction<Optional<Throwable>> simulation;
  private final Path folder =
      Files.createDirectories(Path.of(System.getProperty("planted.results", "target/blind-bugs")));
  private final Results results = new Results(folder.resolve("results.tsv"));

  /** The runs of the present seed, by the bugs that were switched on. */
  private final Map<List<String>, Played<String>> runs = new HashMap<>();

  /** Takes the function that draws and plays the schedule of a seed. */
  public BlindSearch(LongFunction<Optional<Throwable>> simulation) throws IOException {
    this.simulation = simulation;
  }

  /** Continues the search whose results are in the folder, and returns the missed bugs. */
  public List<String> run() throws IOException {
    List<NodeBug> bugs =
        NodeBug.all().stream().filter(bug -> bug.isBlind() && bug.name().matches(NAMES)).toList();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SCHEDULES; seed++) {
      search(seed, bugs);
    }
    return bugs.stream().filter(bug -> !results.of(bug).isFound()).map(NodeBug::name).toList();
  }

  private void search(long seed, List<NodeBug> bugs) throws IOException {
    List<NodeBug> open =
        bugs.stream()
            .filter(bug -> !results.of(bug).isFound() && results.of(bug).lastSeed() < seed)
            .toList();
    List<String> names = open.stream().map(NodeBug::name).toList();
    Map<String, String> violations = new HashMap<>();
    runs.clear();
    blame(seed, names, violations);
    for (NodeBug bug : open) {
      boolean wasReached = play(seed, names).reached().contains(bug.name());
      String violation = violations.getOrDefault(bug.name(), "");
      results.put(bug, results.of(bug).at(seed).after(seed, wasReached, violation));
    }
  }

  private void blame(long seed, List<String> on, Map<String, String> violations)
      throws IOException {
    if (on.isEmpty()) {
      return;
    }
    String violation = play(seed, on).outcome();
    if (violation.isEmpty() || !play(seed, List.of()).outcome().isEmpty()) {
      return;
    }
    // A bug that the sound run does not reach cannot change that run by itself.
    List<String> suspects = on.stream().filter(play(seed, List.of()).reached()::contains).toList();
    if (on.size() == 1) {
      violations.put(on.get(0), violation);
    } else {
      blame(seed, suspects.subList(0, suspects.size() / 2), violations);
      blame(seed, suspects.subList(suspects.size() / 2, suspects.size()), violations);
    }
  }

  /** Returns the violation of a run, or an empty text. */
  private Played<String> play(long seed, List<String> on) throws IOException {
    Played<String> played = runs.get(on);
    if (played == null) {
      played = Switches.with(on, () -> simulation.apply(seed).map(BlindSearch::line).orElse(""));
      List<String> effective = on.stream().filter(played.reached()::contains).toList();
      runs.put(on, played);
      runs.put(effective, played);
      String verdict = played.outcome().isEmpty() ? "nothing found" : played.outcome();
      Files.write(
          folder.resolve("journal.txt"),
          List.of("seed %d with %s: %s".formatted(seed, effective, verdict)),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
    return played;
  }

  private static String line(Throwable violation) {
    String text = String.valueOf(violation.getMessage()).replaceAll("\\s+", " ");
    return text.substring(0, Math.min(text.length(), LONGEST_VIOLATION));
  }
}
