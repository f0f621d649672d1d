package org.raftactors.cluster.nodesim.schedule;

import java.util.function.BiPredicate;
import org.raftactors.cluster.nodesim.machine.Machine;

/**
 * A moment for which a step waits. The step then aims at a machine on which the moment has come.
 */
public enum Trigger {
  /** The step does not wait. */
  NONE((site, machine) -> true),
  WRITE_IN_FLIGHT((site, machine) -> machine.device().isWriteInFlight()),
  /** A process lives, and its node has not started yet. */
  STARTING((site, machine) -> machine.isUp() && !machine.process().isStarted()),
  STOPPING((site, machine) -> machine.process() != null && machine.process().isStopping()),
  /** Another machine is not up, so that a second fault may take a majority. */
  OTHER_IS_DOWN(
      (site, machine) -> machine.isUp() && site.machines().stream().anyMatch(m -> !m.isUp()));

  @SuppressWarnings("ImmutableEnumChecker") // The conditions have no state.
  private final BiPredicate<Site, Machine> condition;

  Trigger(BiPredicate<Site, Machine> condition) {
    this.condition = condition;
  }

  boolean hasCome(Site site, Machine machine) {
    return condition.test(site, machine);
  }
}
