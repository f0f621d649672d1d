package org.raftactors.examples.simulation;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.raftactors.testkit.simulation.Simulation;
import org.raftactors.testkit.simulation.SimulationResult;

/** Plays schedules until there are enough, the time is over, or one fails. */
@SuppressWarnings("deprecation") // the core's simulator is deprecated only for applications
public final class Simulate {

  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int BLOCK = 128 * Runtime.getRuntime().availableProcessors();
  private static final int VIOLATED = 1;
  private static final int UNDECIDED = 3;

  private final Options options;
  private final long begun = System.nanoTime();
  private long schedules;
  private long events;
  private long undecided;
  private long violations;

  private Simulate(Options options) {
    this.options = options;
  }

  /**
   * Runs.
   *
   * @param arguments see {@code --help}
   */
  public static void main(String[] arguments) {
    if (List.of(arguments).contains("--help")) {
      System.out.print(Options.help());
      return;
    }
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException e) {
      System.err.println("simulate: " + e.getMessage() + " (--help shows what there is)");
      System.exit(2);
      return;
    }
    System.exit(new Simulate(options).run());
  }

  private int run() {
    if (options.replay() != null) {
      Simulation.trace(options.replay()).forEach(System.out::println);
      count(options.replay(), Simulation.run(options.replay()));
    } else {
      series();
    }
    System.out.println(
        JsonNodeFactory.instance
            .objectNode()
            .put("schedules", schedules)
            .put("events", events)
            .put("eventsPerSecond", eventsPerSecond())
            .put("violations", violations)
            .put("undecided", undecided)
            .put("seed", options.seed())
            .put("next", options.from() + schedules));
    return violations > 0 ? VIOLATED : undecided > 0 ? UNDECIDED : 0;
  }

  private void series() {
    long end = begun + TimeUnit.SECONDS.toNanos(options.seconds());
    long nextProgress = begun + PROGRESS_NANOS;
    while (schedules < options.schedules() && violations == 0) {
      long now = System.nanoTime();
      if (now - end >= 0) {
        return;
      }
      if (now - nextProgress >= 0) {
        nextProgress = now + PROGRESS_NANOS;
        System.err.printf(
            "%,d schedules, %,d events, %,d a second; to go on from here: --seed %s --from %s%n",
            schedules, events, eventsPerSecond(), options.seed(), options.from() + schedules);
      }
      playBlock(options.from() + schedules, Math.min(BLOCK, options.schedules() - schedules));
    }
  }

  /** Plays on all processors, and counts in order: the outcome is that of a single thread. */
  private void playBlock(long first, long size) {
    List<SimulationResult> results =
        LongStream.range(first, first + size)
            .parallel()
            .mapToObj(number -> Simulation.run(Simulation.seed(options.seed(), number)))
            .toList();
    for (int i = 0; i < results.size() && violations == 0; i++) {
      count(Simulation.seed(options.seed(), first + i), results.get(i));
    }
  }

  private void count(long seed, SimulationResult result) {
    schedules++;
    events += result.events();
    undecided += result.undecided() ? 1 : 0;
    if (result.violation() != null) {
      violations++;
      System.out.println(Simulation.explain(seed));
      System.out.println("examples/bin/simulate --replay " + seed + " shows the whole schedule");
    }
  }

  private long eventsPerSecond() {
    double seconds = (System.nanoTime() - begun) / 1e9;
    return Math.round(events / Math.max(seconds, 1e-3));
  }
}
