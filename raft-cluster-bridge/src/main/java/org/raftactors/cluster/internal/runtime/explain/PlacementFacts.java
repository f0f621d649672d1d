package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.PlanWait;

/**
 * Reasons for waiting that only the node knows which leads the system partition.
 *
 * @param unbegun changes that are due and cannot begin
 * @param open is empty, and stays because nodes of release 0.8.0 demand the field
 * @param waits the waits of open moves, splits and merges, by the id of their plan
 */
public record PlacementFacts(
    List<Unbegun> unbegun, Map<Long, String> open, Optional<Map<Long, PlanWait>> waits) {

  public static PlacementFacts of(List<Unbegun> unbegun, Map<Long, PlanWait> waits) {
    return new PlacementFacts(unbegun, Map.of(), Optional.of(waits));
  }

  Optional<PlanWait> waitOf(long plan) {
    return waits.map(all -> all.get(plan)).filter(wait -> !wait.text().isEmpty());
  }

  /**
   * A change that waits.
   *
   * @param obstacle name of an {@link
   *     org.raftactors.cluster.internal.map.placement.Intent.Obstacle}; later releases have more
   * @param cause the same for waits that are told together
   */
  public record Unbegun(PartitionId partition, String obstacle, String cause, String text) {

    /** The same as a wait of the planner. */
    public static Unbegun of(Intent.Wait wait) {
      return new Unbegun(wait.partition(), wait.obstacle().name(), wait.cause(), wait.text());
    }
  }
}
