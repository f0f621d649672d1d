package org.raftactors.cluster.nodesim;

import static java.util.function.Predicate.not;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.planted.Results;
import org.raftactors.cluster.nodesim.planted.Switches;
import org.raftactors.cluster.nodesim.planted.Switches.Played;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Storm;

/**
 * Searches for the planted bugs with random schedules. It runs in a class loader in which all bugs
 * are compiled in, each with a switch. The bugs take turns in choosing the next seed whose schedule
 * has the traits that they need, and each schedule counts for all bugs that are not found yet.
 *
 * <p>A bug is found if a schedule fails with only that bug, fails with a violation that the bug is
 * expected to cause, and passes without any bug. Most runs find nothing, so the first run of a seed
 * has all open bugs switched on. Only if that run fails do the bugs that it has reached get runs of
 * their own.
 */
public final class BugSearch implements Callable<List<String>> {

  private static final int LONGEST_VIOLATION = 240;

  private final long firstSeed = Long.getLong("nodes.seed", 1);
  private final int mostSchedules = Integer.getInteger("planted.schedules", 2_000);
  private final int mostNodes = Integer.getInteger("planted.nodes", 4);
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
          note("seed %d is chosen for %s".formatted(schedule.seed(), bug));
          search(schedule, bug);
        }
      }
    }
    return bugs.stream().filter(bug -> !results.of(bug).isFound()).map(NodeBug::name).toList();
  }

  private Schedule nextFor(NodeBug bug) {
    for (long seed = Math.max(firstSeed, results.of(bug).lastSeed() + 1); ; seed++) {
      Schedule schedule = Run.draw(seed);
      if (schedule.shape().nodes() <= mostNodes && bug.fits(schedule) && seeds.add(seed)) {
        return schedule;
      }
    }
  }

  private boolean isOpen(NodeBug bug) {
    return !results.of(bug).isFound() && results.of(bug).schedules() < mostSchedules;
  }

  private void search(Schedule schedule, NodeBug sought) throws IOException {
    List<NodeBug> due = bugs.stream().filter(this::isOpen).toList();
    Map<NodeBug, String> violations = new HashMap<>();
    Played<Run.Outcome> last = play(schedule, due, counted -> isInVain(sought, counted));
    Set<String> reached = new HashSet<>(last.reached());
    while (fails(last)) {
      Played<Run.Outcome> sound = play(schedule, List.of());
      if (sound.outcome().violation() != null) {
        return; // The journal shows this seed, which proves nothing about any planted bug.
      }
      reached.addAll(sound.reached());
      NodeBug suspect =
          suspectOf(last, sound, due.stream().filter(not(violations::containsKey)).toList());
      violations.put(suspect, violationBy(suspect, schedule));
      // A bug that the sound run does not reach cannot change that run by itself.
      List<NodeBug> rest =
          due.stream()
              .filter(bug -> !violations.containsKey(bug) && sound.reached().contains(bug.name()))
              .toList();
      last = play(schedule, rest);
    }
    for (NodeBug bug : due) {
      String violation = violations.getOrDefault(bug, "");
      results.put(
          bug, results.of(bug).after(schedule.seed(), reached.contains(bug.name()), violation));
    }
  }

  private static boolean isInVain(NodeBug sought, Map<String, Long> counted) {
    return counted.getOrDefault(Storm.BEGUN, 0L) > sought.storms()
        && !Switches.hasReached(sought.name());
  }

  private static boolean fails(Played<Run.Outcome> run) {
    return run.outcome().violation() != null
        && !run.outcome().violation().judge().equals(Run.STOPPED);
  }

  /** Returns the likeliest culprit among the bugs that a failed run has reached. */
  private NodeBug suspectOf(
      Played<Run.Outcome> failed, Played<Run.Outcome> sound, List<NodeBug> on) {
    String violation = failed.outcome().violation().getMessage();
    return on.stream()
        .filter(bug -> failed.reached().contains(bug.name()))
        .min(
            Comparator.comparing((NodeBug bug) -> !bug.breaks().matcher(violation).lookingAt())
                .thenComparing(bug -> !sound.reached().contains(bug.name()))
                .thenComparing(bug -> results.of(bug).reached())
                .thenComparing(bug -> failed.reached().indexOf(bug.name())))
        .orElseThrow(() -> new IllegalStateException("a run is not repeatable: " + violation));
  }

  /** Returns the violation by which a schedule finds a bug, or else an empty text. */
  private String violationBy(NodeBug bug, Schedule schedule) throws IOException {
    Run.Outcome outcome = play(schedule, List.of(bug)).outcome();
    if (outcome.violation() == null) {
      return "";
    }
    Files.write(folder.resolve(bug + "-" + schedule.seed() + ".txt"), outcome.trace().lines());
    return bug.breaks().matcher(outcome.violation().getMessage()).lookingAt()
        ? verdict(outcome)
        : "";
  }

  private Played<Run.Outcome> play(Schedule schedule, List<NodeBug> on) throws IOException {
    return play(schedule, on, counted -> false);
  }

  private Played<Run.Outcome> play(
      Schedule schedule, List<NodeBug> on, Predicate<Map<String, Long>> isEnough)
      throws IOException {
    if (runs.containsKey(on)) {
      return runs.get(on);
    }
    Played<Run.Outcome> played =
        Switches.with(on.stream().map(NodeBug::name).toList(), () -> Run.until(schedule, isEnough));
    // Bugs that were not reached have had no effect, so the run also stands for the other bugs.
    List<NodeBug> effective = on.stream().filter(b -> played.reached().contains(b.name())).toList();
    runs.put(on, played);
    runs.put(effective, played);
    if (effective.isEmpty() || runs.size() <= 2) {
      String name = "seed-" + schedule.seed() + (effective.isEmpty() ? "" : "-with-bugs") + ".txt";
      Files.write(folder.resolve(name), played.outcome().trace().lines());
    }
    long tasks = played.outcome().counters().get("tasks");
    note("  %d tasks with %s: %s".formatted(tasks, effective, verdict(played.outcome())));
    return played;
  }

  private void note(String line) throws IOException {
    Files.write(
        folder.resolve("journal.txt"),
        List.of(line),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private static String verdict(Run.Outcome outcome) {
    String text =
        outcome.violation() == null
            ? "nothing found"
            : outcome.violation().getMessage().replaceAll("\\s+", " ");
    return text.substring(0, Math.min(text.length(), LONGEST_VIOLATION));
  }
}
