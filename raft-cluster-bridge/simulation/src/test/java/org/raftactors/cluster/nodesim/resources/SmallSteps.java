package org.raftactors.cluster.nodesim.resources;

import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.testkit.internal.actors.SlicedTask;

/** The values of the product's {@link StepBound}s in one run, until its world is closed. */
public final class SmallSteps {

  /** Counts the bounds that runs have met and lowered. */
  public static final String DRAWN = "lowered step bound";

  private final World world;
  private final boolean draws;
  private final Thread owner = Thread.currentThread();
  private final Map<String, Integer> values = new HashMap<>();

  SmallSteps(World world, boolean draws) {
    this.world = world;
    this.draws = draws;
    if (draws) {
      StepBound.lowerAll(this::valueOf);
    }
  }

  /** Fixes the value of a bound. Call this before any process starts. */
  public void set(String name, int value) {
    values.put(name, value);
    world.trace().remark("schedule", name + ": " + value);
    StepBound.lowerAll(this::valueOf);
  }

  /** Tells whether the caller belongs to a real actor system that another test has left running. */
  public static boolean isOutsideTheRun(Thread owner) {
    return !Thread.currentThread().equals(owner) && SlicedTask.current() == null;
  }

  private int valueOf(StepBound bound) {
    if (isOutsideTheRun(owner)) {
      return bound.usual();
    }
    Integer value = values.get(bound.name());
    if (value == null && draws) {
      world.count(DRAWN);
      set(bound.name(), small(world.random(bound.name()), bound.least(), bound.usual()));
      return valueOf(bound);
    }
    return value == null ? bound.usual() : value;
  }

  /** Draws a value near the lower limit, or as often a value of any order of magnitude. */
  public static int small(RandomGenerator random, int least, int most) {
    double top = random.nextBoolean() ? Math.min(most, 3.0 * least) : most;
    return (int) Math.round(least * Math.pow(top / least, random.nextDouble()));
  }
}
