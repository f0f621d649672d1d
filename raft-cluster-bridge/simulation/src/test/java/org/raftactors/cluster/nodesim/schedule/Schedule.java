package org.raftactors.cluster.nodesim.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * All that is planned for one run. A run has several rounds. Each round is a storm, in which the
 * steps are performed, and then a calm, in which the judges demand progress.
 */
public record Schedule(long seed, Shape shape, int rounds, List<Step> steps) {

  public static final Duration STORM = Duration.ofSeconds(20);

  private static final int ROUNDS = 3;

  /**
   * One action at its time.
   *
   * @param number identifies the step even after other steps have been dropped
   * @param at the time since the storm began, from which the step waits for its trigger
   * @param lasts the time after which a fault ends, at the latest with the storm
   * @param rounds the number of calms that a fault outlasts instead, if that is not 0
   */
  public record Step(
      int number,
      int round,
      Duration at,
      Action action,
      Trigger trigger,
      Duration lasts,
      int rounds) {}

  /** Draws a schedule that uses only a few of the actions, so that these meet each other often. */
  public static Schedule draw(long seed, List<Action> actions) {
    RandomGenerator random = new Randoms(seed).of("schedule");
    Shape shape = Shape.draw(random);
    List<Action> chosen = new ArrayList<>();
    for (int kinds = random.nextInt(2, 8); kinds > 0; kinds--) {
      chosen.add(actions.get(random.nextInt(actions.size())));
    }
    List<Step> steps = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (int left = random.nextInt(2, 9); left > 0; left--) {
        Trigger[] triggers = Trigger.withoutOperator();
        steps.add(
            new Step(
                steps.size(),
                round,
                Duration.ofMillis(random.nextLong(STORM.toMillis() * 3 / 4)),
                chosen.get(random.nextInt(chosen.size())),
                random.nextBoolean() ? Trigger.NONE : triggers[random.nextInt(1, triggers.length)],
                Duration.ofMillis(Randoms.skewed(random, 50, STORM.toMillis())),
                random.nextInt(4) == 0 ? random.nextInt(1, ROUNDS + 1) : 0));
      }
    }
    return new Schedule(seed, shape, ROUNDS, List.copyOf(steps));
  }

  /** Tells whether the first storm hits the founding of the cluster, as in a third of the runs. */
  public boolean hitsTheFounding() {
    return new Randoms(seed).of("founding").nextInt(3) == 0;
  }

  /** Returns this schedule with further settings for all nodes. */
  public Schedule with(Map<String, Object> further) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.putAll(further);
    return new Schedule(
        seed,
        new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings),
        rounds,
        steps);
  }

  /** Adds a step that begins in the first half of a storm, and lasts until that storm ends. */
  public Schedule withEarly(Action action, int round, RandomGenerator random) {
    Duration at = Duration.ofMillis(random.nextLong(STORM.toMillis() / 2));
    List<Step> all = new ArrayList<>(steps);
    all.add(new Step(all.size(), round, at, action, Trigger.NONE, STORM, 0));
    return new Schedule(seed, shape, rounds, List.copyOf(all));
  }

  /** Returns this schedule with only the steps of these numbers. */
  public Schedule keeping(Set<Integer> numbers) {
    return new Schedule(
        seed, shape, rounds, steps.stream().filter(step -> numbers.contains(step.number)).toList());
  }
}
