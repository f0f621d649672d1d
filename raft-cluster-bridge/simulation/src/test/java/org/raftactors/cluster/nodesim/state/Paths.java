package org.raftactors.cluster.nodesim.state;

import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.internal.actor.machine.applying.PathChoice;

/** Turns some of the messages that could take the direct path into letters. */
public final class Paths {

  /** The share of these messages that stays direct. Without this setting, all do. */
  public static final String PERCENT = "simulation.direct-percent";

  private Paths() {}

  public static void installIfWanted(ActorSystem<?> system, SimulatedProcess process) {
    if (system.settings().config().hasPath(PERCENT)) {
      int percent = system.settings().config().getInt(PERCENT);
      RandomGenerator random = process.world().random("paths of " + process.name());
      PathChoice.get(system).set(() -> random.nextInt(100) < percent);
    }
  }
}
