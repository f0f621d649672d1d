package org.raftactors.cluster.nodesim.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;

/** Performs the steps of a schedule when their triggers come, and ends the faults in their time. */
public final class Storm {

  /** The counter of the storms that have begun. */
  public static final String BEGUN = "storms begun";

  /** The counter of the storms that have ended. */
  public static final String ENDED = "storms";

  private static final Duration LOOK_EVERY = Duration.ofMillis(3);

  /** The code that ends a fault before the calm of a round. */
  private record Ending(Action action, int beforeCalm, Runnable end) {}

  private final Site site;
  private final World world;
  private final Schedule schedule;
  private final List<Ending> endings = new ArrayList<>();
  private final Map<Action, Long> lastActive = new HashMap<>();
  private int raging = -1;

  public Storm(Site site, Schedule schedule) {
    this.site = site;
    this.world = site.world();
    this.schedule = schedule;
    site.addPart(Storm.class, this);
  }

  /** Returns the name of the counter that shows how often an action met a trigger. */
  public static String counterOf(Action action, Trigger trigger) {
    return action.name() + " at " + trigger;
  }

  /** Runs the storm of a round. Afterwards only the lasting faults remain, and nothing changes. */
  public void rage(int round) {
    world.trace().add("schedule", "storm " + round);
    raging = round;
    world.count(BEGUN);
    for (Step step : schedule.steps()) {
      if (step.round() == round) {
        world.after(step.at(), () -> attempt(step, world.random("step " + step.number())));
      }
    }
    world.runFor(Schedule.STORM);
    raging = -1;
    world.count(ENDED);
    endUpTo(round);
  }

  /** Tells whether all faults that can end have ended. */
  public boolean hasHealed() {
    return endings.isEmpty();
  }

  /** Returns the actions whose faults last, or that have begun or ended since some time. */
  public Stream<Action> actionsSince(long time) {
    return Stream.concat(
        endings.stream().map(Ending::action),
        lastActive.keySet().stream().filter(action -> lastActive.get(action) >= time));
  }

  /** Ends all faults that can end. */
  public void heal() {
    world.trace().add("schedule", "everything heals");
    endUpTo(Integer.MAX_VALUE);
  }

  private void attempt(Step step, RandomGenerator random) {
    if (raging != step.round()) {
      return;
    }
    List<Machine> targets =
        site.machines().stream().filter(each -> step.trigger().hasCome(site, each)).toList();
    if (targets.isEmpty()) {
      world.after(LOOK_EVERY, () -> attempt(step, random));
      return;
    }
    // A rare moment is not wasted on a machine that does not allow the action, if another does.
    int first = random.nextInt(targets.size());
    int tries = step.trigger().needsTheOperator() ? targets.size() : 1;
    for (int i = 0; i < tries; i++) {
      Machine target = targets.get((first + i) % targets.size());
      if (step.action().perform(new Occasion(site, target, random, end -> plan(step, end)))) {
        lastActive.put(step.action(), world.now());
        world.count(counterOf(step.action(), step.trigger()));
        return;
      }
    }
  }

  private void plan(Step step, Runnable end) {
    Ending ending = new Ending(step.action(), step.round() + step.rounds(), end);
    endings.add(ending);
    if (step.rounds() == 0) {
      world.after(step.lasts(), () -> end(ending));
    }
  }

  private void endUpTo(int round) {
    endings.stream().filter(each -> each.beforeCalm <= round).toList().forEach(this::end);
  }

  private void end(Ending ending) {
    if (endings.remove(ending)) {
      lastActive.put(ending.action, world.now());
      ending.end.run();
    }
  }
}
