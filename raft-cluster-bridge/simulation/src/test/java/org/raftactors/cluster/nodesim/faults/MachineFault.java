package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.dispatch.Mailbox;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The faults of the applications' state machines. Their replicas go on answering meanwhile. */
public enum MachineFault implements Action {
  /** Each call of a state machine on one node takes long, at most until the storm ends. */
  SLOW_MACHINES;

  private static final long SHORTEST = Duration.ofMillis(20).toNanos();
  private static final long LONGEST = Duration.ofMillis(800).toNanos();

  @Override
  public boolean perform(Occasion on) {
    if (on.target().process() == null) {
      return false;
    }
    SimulatedProcess process = on.target().process().process();
    long delay = on.random().nextLong(SHORTEST, LONGEST);
    BooleanSupplier rages = on.whileItsStormRages();
    on.say("the state machines of " + process + " take " + delay / 1_000_000 + " ms for each call");
    process.delayTasks(task -> callsAnApplication(task) && rages.getAsBoolean() ? delay : 0);
    on.endsWith(
        "the state machines of " + process + " are fast again",
        () -> process.delayTasks(task -> 0));
    return true;
  }

  /** The actor of a state machine is a child of the actor {@code p-PARTITION[-REPLICA]}. */
  public static boolean callsAnApplication(Runnable task) {
    if (!(task instanceof Mailbox mailbox) || !mailbox.hasMessages()) {
      return false;
    }
    ActorPath path = mailbox.actor().self().path();
    return path.name().startsWith("state-machine-") && !path.parent().name().startsWith("p-0");
  }
}
