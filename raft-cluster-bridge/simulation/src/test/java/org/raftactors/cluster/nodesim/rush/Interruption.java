package org.raftactors.cluster.nodesim.rush;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.dispatch.Mailbox;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/**
 * A pause at a point in a program, instead of a point in time. A controller checks that it is in
 * charge and acts microseconds later, so a pause at a random time almost never falls in between.
 */
enum Interruption implements Action {
  /** Pauses the first process in which a controller is about to take a further step of its work. */
  PAUSE_OF_CONTROLLER;

  private static final List<String> CONTROLLERS =
      List.of("raft-moves", "raft-reshapes", "raft-balance-controller");

  /** The steps of one piece of work follow each other more closely than a controller's ticks. */
  private static final long LONGEST_GAP = Duration.ofMillis(60).toNanos();

  /** An idle controller takes two steps for each tick, and most work takes only a few more. */
  private static final List<Integer> STEPS = List.of(3, 3, 3, 4, 5, 6);

  @Override
  public boolean perform(Occasion on) {
    Trap trap = new Trap(on);
    on.say("a controller is to be paused before step " + trap.step + " of its work");
    for (Machine machine : on.site().serving()) {
      Consumer<Runnable> watcher = any -> {};
      for (String controller : CONTROLLERS) {
        watcher = watcher.andThen(trap.new Watcher(machine, controller));
      }
      machine.process().process().beforeEachTask(watcher);
    }
    return true;
  }

  /** Springs once, and only during the storm in which it was set. */
  private static final class Trap {
    private final Occasion on;
    private final World world;
    private final int step;
    private final BooleanSupplier isSet;
    private boolean hasSprung;

    Trap(Occasion on) {
      this.on = on;
      this.world = on.site().world();
      this.step = on.oneOf(STEPS);
      this.isSet = on.whileItsStormRages();
    }

    /** Counts the steps of one controller. */
    private final class Watcher implements Consumer<Runnable> {
      private final Machine machine;
      private final String controller;
      private long lastStepAt;
      private int steps;

      Watcher(Machine machine, String controller) {
        this.machine = machine;
        this.controller = controller;
      }

      @Override
      public void accept(Runnable task) {
        if (hasSprung
            || !(task instanceof Mailbox mailbox)
            || !mailbox.hasMessages()
            || !mailbox.actor().self().path().name().equals(controller)) {
          return;
        }
        steps = world.now() - lastStepAt > LONGEST_GAP ? 1 : steps + 1;
        lastStepAt = world.now();
        if (steps == step && isSet.getAsBoolean()) {
          on.say(controller + " on " + machine + " is at that step");
          hasSprung =
              ProcessFault.PAUSE.perform(
                  new Occasion(on.site(), machine, on.random(), on.ending()));
        }
      }
    }
  }
}
