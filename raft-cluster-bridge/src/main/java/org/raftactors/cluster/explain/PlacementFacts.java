package org.raftactors.cluster.explain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.placement.Intent;

/**
 * Reasons for waiting that only the node knows which leads the system partition.
 *
 * @param unbegun changes that are due and cannot begin
 * @param open the present step of open moves, splits and merges, by the id of their plan
 */
public record PlacementFacts(List<Unbegun> unbegun, Map<Long, String> open) {

  /** Begins the step of a split, merge or removal that is overdue, or that a node refuses. */
  public static final String STALLED = "it stands still: ";

  /** Part of the step of a merge or removal that keeps a log for lagging readers. */
  public static final String READERS_LAG = " have not reached its seal";

  Optional<String> waitOf(long plan) {
    return Optional.ofNullable(open.get(plan)).filter(text -> !text.isEmpty());
  }

  /**
   * A change that waits.
   *
   * @param obstacle name of an {@link org.raftactors.cluster.placement.Intent.Obstacle}; later
   *     releases have more
   * @param cause the same for waits that are told together
   */
  public record Unbegun(PartitionId partition, String obstacle, String cause, String text) {

    /** The same as a wait of the planner. */
    public static Unbegun of(Intent.Wait wait) {
      return new Unbegun(wait.partition(), wait.obstacle().name(), wait.cause(), wait.text());
    }
  }
}
