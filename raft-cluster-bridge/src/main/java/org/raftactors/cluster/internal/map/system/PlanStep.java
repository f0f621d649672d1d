package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.reshape.FenceChange;

/**
 * The next step of an open {@link Plan}. It follows from the map and from reports of replicas, so a
 * controller needs no memory. A step is harmless however late it is taken: a partition refuses an
 * {@link Append} by its generation, and the map refuses a {@link Tell} by the plan's id and phase.
 */
public sealed interface PlanStep {

  /**
   * Nothing can be done now.
   *
   * @param reason in words
   * @param forReaders true if only lagging readers keep the plan from ending
   */
  record Wait(String reason, boolean forReaders) implements PlanStep {

    public Wait(String reason) {
      this(reason, false);
    }
  }

  /**
   * The leader of a partition is to append an entry that changes the generation.
   *
   * @param partition source or target of the plan
   * @param leader the replica to ask
   * @param change the entry, and the only generation that it may follow
   */
  record Append(PartitionId partition, ReplicaId leader, FenceChange change) implements PlanStep {}

  /**
   * The plan is to enter another phase in the map.
   *
   * @param plan as it is to be
   */
  record Tell(Plan plan) implements PlanStep {

    /**
     * The command for the map.
     *
     * @param expected version of any map, also of a later one than the step was decided by
     */
    public SystemCommand command(long expected) {
      long id = plan.id();
      return switch (plan.phase()) {
        case PLANNED -> throw new IllegalStateException("no step leads back to " + plan);
        case DECIDED -> new SystemCommand.DecideMerge(expected, id, plan.sealed().orElseThrow());
        case SWITCHED -> new SystemCommand.SwitchPlan(expected, id);
        case ABANDONED -> new SystemCommand.AbandonPlan(expected, id, plan.failure().orElseThrow());
        case DONE -> new SystemCommand.FinishPlan(expected, id);
        case DROPPED -> new SystemCommand.DropPlan(expected, id);
      };
    }
  }

  /**
   * Decides on the next step.
   *
   * @param map any version
   * @param plan open in that map
   * @param reports the latest of each replica of {@link Plan#partitions} that has answered
   * @param giveUp the reason to wait no longer, once the plan is overdue. A split or merge is then
   *     abandoned if it still can be, and a partition is removed without its seal
   */
  static PlanStep next(
      ClusterMap map, Plan plan, List<ReplicaReport> reports, Optional<String> giveUp) {
    return new PlanProgress(map, plan, reports).next(giveUp);
  }
}
