package org.raftactors.cluster.nodesim;

import static java.util.function.Predicate.not;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.faults.Outage;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.planted.Results;
import org.raftactors.cluster.nodesim.planted.Traits;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.resources.Scarcity;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.planted.Switches;
import org.raftactors.planted.Switches.Played;

/**
 * Searches for the planted bugs with random schedules. It runs in a class loader in which all bugs
 * are compiled in, each with a switch. The bugs take turns in choosing the next seed whose schedule
 * has the traits that they need, and each schedule counts for all bugs that are not found yet.
 *
 * <p>A bug is found if a schedule fails with only that bug, fails with a violation that the bug is
 * expected to cause, and passes without any bug. Most runs find nothing, so the first run of a seed
 * has the open bugs switched on together. Only if that run fails do the bugs that it has reached
 * get runs of their own.
 */
public final class BugSearch implements Callable<List<String>> {

  private static final int MOST_DRAWS = 50_000_000;
  private static final int DRAWS_IN_A_TURN = 20_000;
  private static final int MOST_WAITING = 10;
  private static final int LONGEST_VIOLATION = 240;

  private final int mostSchedules = Integer.getInteger("planted.schedules", 2_000);
  private final int mostNodes = Integer.getInteger("planted.nodes", 5);
  private final @Nullable String only = System.getProperty("planted.only");
  private final Path folder =
      Files.createDirectories(
          Path.of(System.getProperty("planted.results", "target/planted-bugs")));
  private final Results results = new Results(folder.resolve("results.tsv"));
  private List<NodeBug> bugs = read();

  /** The seeds that fit a bug and have not been played for it, by the name of the bug. */
  private final Map<String, Queue<Long>> waiting = new HashMap<>();

  private long nextSeed = Long.getLong("nodes.seed", 1);

  /** The runs of the present seed, by the bugs that were switched on. */
  private final Map<List<NodeBug>, Played<Run.Outcome>> runs = new HashMap<>();

  public BugSearch() throws IOException {}

  /** Searches until each bug is found or has had its schedules, and returns the missed bugs. */
  @Override
  public List<String> call() throws IOException {
    long end = nextSeed + MOST_DRAWS; // Perhaps no schedule has the traits of a bug.
    while (bugs.stream().anyMatch(this::isOpen) && nextSeed < end) {
      for (NodeBug bug : bugs) {
        Schedule schedule = isOpen(bug) ? nextFor(bug) : null;
        if (schedule != null) {
          runs.clear();
          results.put(bug, results.of(bug).at(schedule.seed()));
          note("seed %d is chosen for %s".formatted(schedule.seed(), bug));
          search(schedule, bug);
        }
      }
      bugs = read(); // The traits of a bug can be improved while the search goes on.
    }
    return bugs.stream().filter(bug -> !results.of(bug).isFound()).map(NodeBug::name).toList();
  }

  /**
   * A blind bug, or a bug that no search has found, is sought only if {@code planted.only} names
   * it.
   */
  private List<NodeBug> read() {
    return NodeBug.all().stream()
        .filter(bug -> only == null ? !bug.isMissed() && !bug.isBlind() : bug.name().matches(only))
        .toList();
  }

  /** Drawing costs time, too, so each drawn schedule is offered to all open bugs. */
  private @Nullable Schedule nextFor(NodeBug sought) {
    List<NodeBug> open = bugs.stream().filter(this::isOpen).toList();
    for (int left = DRAWS_IN_A_TURN; left > 0 && waitingFor(sought).isEmpty(); left--) {
      Schedule schedule = draw(nextSeed++);
      Traits traits = new Traits(schedule);
      for (NodeBug bug : schedule.shape().nodes() <= mostNodes ? open : List.<NodeBug>of()) {
        if (waitingFor(bug).size() < MOST_WAITING
            && bug.fits(traits)
            && schedule.seed() > results.of(bug).lastSeed()) {
          waitingFor(bug).add(schedule.seed());
        }
      }
    }
    Long seed = waitingFor(sought).poll();
    Schedule next = seed == null ? null : draw(seed);
    return next == null || sought.fits(new Traits(next)) ? next : nextFor(sought);
  }

  /** Outages make a run longer, and few bugs need them. */
  private static Schedule draw(long seed) {
    Schedule drawn = LowLevel.addTo(withoutOutages(seed));
    return seed % 5 == 0 ? Outage.addTo(drawn) : drawn;
  }

  /** The state is on disk only in the schedules with transfers or a changed apply. */
  private static Schedule withoutOutages(long seed) {
    Schedule plain = Run.draw(seed);
    if (HeavySchedules.isDue(seed)) {
      return Scarcity.addTo(plain);
    }
    Schedule onDisk = Recording.addTo(plain);
    if (Recording.isIn(onDisk.shape().settings())) {
      return WithArchive.addTo(onDisk);
    }
    boolean isChanged =
        onDisk.steps().stream().anyMatch(step -> step.action() == ApplicationFault.CHANGED_APPLY);
    return WithArchive.addTo(
        isChanged || onDisk.shape().settings().containsKey(Bank.SETTING) ? onDisk : plain);
  }

  private Queue<Long> waitingFor(NodeBug bug) {
    return waiting.computeIfAbsent(bug.name(), any -> new ArrayDeque<>());
  }

  private boolean isOpen(NodeBug bug) {
    return !results.of(bug).isFound() && results.of(bug).schedules() < mostSchedules;
  }

  private void search(Schedule schedule, NodeBug sought) throws IOException {
    List<NodeBug> due =
        bugs.stream().filter(bug -> isOpen(bug) && (bug.equals(sought) || isQuiet(bug))).toList();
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

  /** A bug that many runs reach would change their course, and so hide what the other bugs do. */
  private boolean isQuiet(NodeBug bug) {
    return results.of(bug).reached() <= 2 + results.of(bug).schedules() / 10;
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
