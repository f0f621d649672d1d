package org.raftactors.cluster.nodesim.schedule;

import java.util.Arrays;
import java.util.function.BiPredicate;
import org.raftactors.cluster.PartitionPlan;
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
      (site, machine) -> machine.isUp() && site.machines().stream().anyMatch(m -> !m.isUp())),
  /** A log on the machine ends with a joint configuration. */
  JOINT((site, machine) -> site.logs().isJointOn(machine)),
  /** The node knows that the members of the system partition are to change. */
  SYSTEM_MOVES(Moments::knowsASystemMove),
  // The node knows a plan in this stage.
  PREPARING(knows(PartitionPlan.Stage.PREPARING)),
  COPYING(knows(PartitionPlan.Stage.COPYING)),
  ABSORBING(knows(PartitionPlan.Stage.ABSORBING)),
  FINISHING(knows(PartitionPlan.Stage.FINISHING)),
  GIVING_UP(knows(PartitionPlan.Stage.GIVING_UP)),
  /** A split has ended, and the node has not begun its log of the child. */
  LACKS_A_LOG(Moments::lacksALog),
  /** The node has the only voter of a recovered partition. */
  RECOVERED_ALONE((site, machine) -> !Moments.recoveredAloneOn(site, machine).isEmpty()),
  /** The same, while a new replica has only a part of the recovered log. */
  GROWING_BACK(Moments::growsBackFrom);

  @SuppressWarnings("ImmutableEnumChecker") // The conditions have no state.
  private final BiPredicate<Site, Machine> condition;

  Trigger(BiPredicate<Site, Machine> condition) {
    this.condition = condition;
  }

  /** Returns the triggers that can come without a call of the operator, which precede the rest. */
  static Trigger[] withoutOperator() {
    return Arrays.stream(values()).filter(each -> !each.needsTheOperator()).toArray(Trigger[]::new);
  }

  boolean needsTheOperator() {
    return compareTo(JOINT) >= 0;
  }

  private static BiPredicate<Site, Machine> knows(PartitionPlan.Stage stage) {
    return (site, machine) ->
        machine.isUp()
            && machine.process().isStarted()
            && machine.process().partitions().stream()
                .anyMatch(each -> each.plan().filter(plan -> plan.stage() == stage).isPresent());
  }

  public boolean followsARecovery() {
    return this == RECOVERED_ALONE || this == GROWING_BACK;
  }

  boolean hasCome(Site site, Machine machine) {
    return condition.test(site, machine);
  }
}
