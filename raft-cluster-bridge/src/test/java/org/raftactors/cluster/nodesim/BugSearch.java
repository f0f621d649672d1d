package org.raftactors.cluster.nodesim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.planted.Results;
import org.raftactors.cluster.nodesim.planted.Switches;
import org.raftactors.cluster.nodesim.planted.Switches.Played;
import org.raftactors.cluster.nodesim.schedule.Schedule;

/**
 * Searches for the planted bugs with random schedules. It runs in a class loader in which all bugs
 * are compiled in, each with a switch. The bugs take turns in choosing the next seed whose schedule
 * has the traits that they need, and each schedule counts for all bugs that are not found yet.
 *
 * <p>A bug is found if a schedule fails with only that bug, fails with a violation that the bug is
 * expected to cause, and passes without any bug. The first run of a seed shows which bugs the
 * schedule reaches, and only these bugs get a run of their own. Bugs that have passed several such
 * runs are switched on together in the first run, and get their own runs only if that run fails.
 */
public final class BugSearch implements Callable<List<String>> {

  private static final int RUNS_ALONE = 2;
  private static final int LONGEST_VIOLATION = 240;

  private final long firstSeed = Long.getLong("nodes.seed", 1);
  private final int mostSchedules = Integer.getInteger("planted.schedules", 2_000);
  private final String only = System.getProperty("planted.only", ".*");
  private final Path folder =
      Files.createDirectories(
          Path.of(System.getProperty("planted.results", "target/planted-bugs")));
  private final Results results = new Results(folder.resolve("results.tsv"));
  private final List<NodeBug> bugs =
      NodeBug.all().stream().filter(bug -> bug.name().matches(only)).toList();

  private final Set<Long> seeds = new HashSet<>();

  /** The runs of the present seed, by the bugs that were switched on. */
  private final Map<List<NodeBug>, Played<Run.Outcome>> runs = new HashMap<>();

  public BugSearch() throws IOException {}

  /** Searches until each bug is found or has had its schedules, and returns the missed bugs. */
  @Override
  public List<String> call() throws IOException {
    while (bugs.stream().anyMatch(this::isOpen)) {
      for (NodeBug bug : bugs) {
        if (isOpen(bug)) {
          Schedule schedule = nextFor(bug);
          runs.clear();
          results.put(bug, results.of(bug).at(schedule.seed()));
          search(schedule, bugs.stream().filter(this::isOpen).toList());
        }
      }
    }
    return bugs.stream().filter(bug -> !results.of(bug).isFound()).map(NodeBug::name).toList();
  }

  private Schedule nextFor(NodeBug bug) {
    for (long seed = Math.max(firstSeed, results.of(bug).lastSeed() + 1); ; seed++) {
      Schedule schedule = Run.draw(seed);
      if (bug.fits(schedule) && seeds.add(seed)) {
        return schedule;
      }
    }
  }

  private boolean isOpen(NodeBug bug) {
    return !results.of(bug).isFound() && results.of(bug).schedules() < mostSchedules;
  }

  private void search(Schedule schedule, List<NodeBug> due) throws IOException {
    List<NodeBug> together =
        due.stream().filter(bug -> results.of(bug).reached() >= RUNS_ALONE).toList();
    Played<Run.Outcome> first = play(schedule, together);
    Map<NodeBug, String> violations = new HashMap<>();
    List<String> reached = first.reached();
    if (first.outcome().violation() != null) {
      Played<Run.Outcome> sound = play(schedule, List.of());
      if (sound.outcome().violation() != null) {
        return; // The journal shows this seed, which proves nothing about any planted bug.
      }
      reached = sound.reached();
      findTheCulprit(schedule, together, first.reached(), violations);
    }
    for (NodeBug bug : due) {
      boolean isReached = reached.contains(bug.name());
      String violation =
          isReached && !together.contains(bug)
              ? violationBy(bug, schedule)
              : violations.getOrDefault(bug, "");
      results.put(bug, results.of(bug).after(schedule.seed(), isReached, violation));
    }
  }

  /** Tries the bugs of a failed run alone, beginning with the bug that the run reached last. */
  private void findTheCulprit(
      Schedule schedule, List<NodeBug> suspects, List<String> reached, Map<NodeBug, String> found)
      throws IOException {
    for (String name : reached) {
      for (NodeBug bug : suspects) {
        if (bug.name().equals(name) && found.values().stream().allMatch(String::isEmpty)) {
          found.put(bug, violationBy(bug, schedule));
        }
      }
    }
  }

  /** Returns the violation by which a schedule finds a bug, or else an empty text. */
  private String violationBy(NodeBug bug, Schedule schedule) throws IOException {
    Run.Outcome outcome = play(schedule, List.of(bug)).outcome();
    if (outcome.violation() == null) {
      return "";
    }
    Files.write(folder.resolve(bug + "-" + schedule.seed() + ".txt"), outcome.trace().lines());
    return bug.breaks().matcher(outcome.violation().getMessage()).lookingAt()
            && play(schedule, List.of()).outcome().violation() == null
        ? verdict(outcome)
        : "";
  }

  private Played<Run.Outcome> play(Schedule schedule, List<NodeBug> on) throws IOException {
    if (runs.containsKey(on)) {
      return runs.get(on);
    }
    Played<Run.Outcome> played =
        Switches.with(on.stream().map(NodeBug::name).toList(), () -> Run.of(schedule));
    // Bugs that were not reached have had no effect, so the run also stands for the other bugs.
    List<NodeBug> effective = on.stream().filter(b -> played.reached().contains(b.name())).toList();
    runs.put(on, played);
    runs.put(effective, played);
    if (effective.isEmpty() && played.outcome().violation() != null) {
      Files.write(
          folder.resolve("seed-" + schedule.seed() + ".txt"), played.outcome().trace().lines());
    }
    Files.writeString(
        folder.resolve("journal.txt"),
        "seed %d with %s: %s%n".formatted(schedule.seed(), effective, verdict(played.outcome())),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    return played;
  }

  private static String verdict(Run.Outcome outcome) {
    String text =
        outcome.violation() == null
            ? "nothing found"
            : outcome.violation().getMessage().replaceAll("\\s+", " ");
    return text.substring(0, Math.min(text.length(), LONGEST_VIOLATION));
  }
}
