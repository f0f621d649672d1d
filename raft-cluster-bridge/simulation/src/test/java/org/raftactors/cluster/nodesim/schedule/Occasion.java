package org.raftactors.cluster.nodesim.schedule;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Machine;

/**
 * The circumstances in which an action is performed.
 *
 * @param target the machine that the trigger has chosen, in whatever state it is
 * @param random draws the details of this action only, so that other steps can be dropped
 * @param ending takes the code that ends a fault, and runs it when the fault's time is over
 */
public record Occasion(
    Site site, Machine target, RandomGenerator random, Consumer<Runnable> ending) {

  /** Draws one of some things. */
  public <T> T oneOf(List<T> things) {
    return things.get(random.nextInt(things.size()));
  }

  /** Returns a condition that holds until the present storm ends. No fault may begin in a calm. */
  public BooleanSupplier whileItsStormRages() {
    Map<String, Long> counters = site.world().counters();
    long ended = counters.getOrDefault(Storm.ENDED, 0L);
    return () -> counters.getOrDefault(Storm.ENDED, 0L) == ended;
  }

  /** Writes a line about this action to the trace. */
  public void say(String what) {
    site.world().trace().add("schedule", what);
  }

  /** Names the code that ends this fault. */
  public void endsWith(String what, Runnable end) {
    Runnable spoken =
        () -> {
          say(what);
          end.run();
        };
    ending.accept(OpenFaults.of(site).add(what, spoken));
  }
}
