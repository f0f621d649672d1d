package org.raftactors.cluster.internal.operations.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Verdict;
import org.raftactors.cluster.internal.operations.balance.BalanceStep.Transfer;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference.Rank;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;
import org.raftactors.internal.support.util.BackOff;

/**
 * Decides when the planner runs, and what it must leave out. Pure; owned by the {@link
 * BalanceController}. A node that begins to plan knows nothing, and so waits for stability first.
 * Times are monotonic nanoseconds from 0.
 *
 * <p>Balancing is slow on purpose, so that it does not add to the trouble in an unstable cluster.
 * Nothing moves until the set of nodes that are fit to lead has been unchanged for {@code
 * stability}. Loads must differ for four times that long. Rounds by load are at least one {@code
 * cool-down} apart, and this pause doubles up to 64 times that length while such rounds keep being
 * needed. A node that failed to take over in time gets no further leadership for one {@code
 * cool-down}.
 */
final class Pacing {

  /** The longest pause between rounds by load, in cool-downs. */
  private static final int LONGEST_PAUSE = 64;

  /** Periods of stability for which loads may differ before it counts. */
  private static final int BURST = 4;

  private static final long NEVER = Long.MAX_VALUE;

  private record Destination(PartitionId partition, NodeId node) {}

  private final long stability;
  private final long coolDown;
  private final int limit;
  private final Map<Destination, Long> declinedUntil = new HashMap<>();
  private final Map<NodeId, Long> failedUntil = new HashMap<>();
  private Map<NodeId, Rank> nodes = Map.of();
  private long stableAt;
  private long loadCountsAt = NEVER;
  private long loadDueAt;
  private BackOff loadPause;

  Pacing(BalanceSettings settings) {
    this.stability = settings.stability().toNanos();
    this.coolDown = settings.coolDown().toNanos();
    this.loadPause = BackOff.of(coolDown, LONGEST_PAUSE * coolDown);
    this.limit = settings.transfersPerRound();
  }

  /** Notes the reports of a round. Returns true if they call for a plan now. */
  boolean observe(Ranking ranking, int partitions, long now) {
    declinedUntil.values().removeIf(until -> until <= now);
    failedUntil.values().removeIf(until -> until <= now);
    if (!ranking.ranks().equals(nodes)) {
      nodes = ranking.ranks();
      stableAt = now + stability;
    }
    if (ranking.groups().noneMatch(BalancePlanner::loadsDiffer)) {
      loadCountsAt = NEVER;
    } else if (loadCountsAt == NEVER) {
      loadCountsAt = now + BURST * stability;
    }
    if (now >= loadDueAt + coolDown) {
      loadPause = loadPause.reset();
    }
    return now >= stableAt
        && (goesByLoad(now)
            || ranking.hasMisplacedLeaders()
            || ranking.groups().anyMatch(group -> BalancePlanner.countsDiffer(group, partitions)));
  }

  private boolean goesByLoad(long now) {
    return now >= loadCountsAt && now >= loadDueAt;
  }

  /** Plans from detailed reports that call for it. */
  List<BalanceStep> plan(Ranking ranking, int partitions, long now) {
    BiPredicate<PartitionId, NodeId> allowed =
        (partition, node) ->
            !failedUntil.containsKey(node)
                && !declinedUntil.containsKey(new Destination(partition, node));
    List<BalanceStep> promotions = ranking.promotions(limit, allowed);
    return !promotions.isEmpty()
        ? promotions
        : ranking
            .groups()
            .map(group -> BalancePlanner.plan(group, partitions, limit, goesByLoad(now), allowed))
            .filter(steps -> !steps.isEmpty())
            .findFirst()
            .orElse(List.of());
  }

  /**
   * Notes a step that was made. Load can belong to a node, as when clients there are faster with
   * local leaders. No transfer evens that out, so rounds by load that follow each other get rarer.
   */
  void made(BalanceStep step, long now) {
    if (step.forLoad() && now >= loadDueAt) {
      loadDueAt = now + loadPause.pause();
      loadPause = loadPause.doubled();
    }
  }

  /** Notes a transfer that was not made. One that failed has held up writes: its target rests. */
  void missed(Transfer transfer, Verdict verdict, long now) {
    if (verdict == Verdict.FAILED) {
      failedUntil.put(transfer.to(), now + coolDown);
    } else {
      declinedUntil.put(new Destination(transfer.partition(), transfer.to()), now + 2 * stability);
    }
  }
}
