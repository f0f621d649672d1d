package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.system.ClusterMap;

/**
 * Reasons for waiting that only the node knows which leads the system partition.
 *
 * @param unbegun changes that are due and cannot begin
 * @param open the texts of the waits, which are all that nodes of 0.4.0 and earlier send and read
 * @param waits the waits of open moves, splits and merges, by the id of their plan
 */
public record PlacementFacts(
    List<Unbegun> unbegun, Map<Long, String> open, Optional<Map<Long, PlanWait>> waits) {

  public static PlacementFacts of(List<Unbegun> unbegun, Map<Long, PlanWait> waits) {
    Map<Long, String> texts = new TreeMap<>();
    waits.forEach((plan, wait) -> texts.put(plan, EarlierPhrases.textOf(wait)));
    return new PlacementFacts(unbegun, texts, Optional.of(waits));
  }

  Optional<PlanWait> waitOf(long plan, ClusterMap map) {
    return waits
        .map(all -> all.get(plan))
        .or(() -> Optional.ofNullable(open.get(plan)).map(text -> EarlierPhrases.waitIn(text, map)))
        .filter(wait -> !wait.text().isEmpty());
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
