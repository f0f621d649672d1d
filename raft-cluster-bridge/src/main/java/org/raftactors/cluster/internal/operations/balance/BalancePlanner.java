package org.raftactors.cluster.internal.operations.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.balance.BalanceStep.Transfer;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Movable;

/**
 * Plans transfers from reports: by count, and by load if the counts need none. Pure. A step by
 * count lowers the sum of the squared counts. A step by load does not raise that sum, and lowers
 * the sum of the squared loads. So no state comes twice while the loads stay.
 *
 * <p>A leadership moves by count if one node leads at least two partitions more than another node,
 * and the difference exceeds 2 % of the partitions that one node should lead. The partition is
 * chosen so that the loads become more equal, too. A leadership moves only between the voters of
 * its partition, so two nodes that share no partition may stay further apart.
 *
 * <p>The load of a node is the number of log entries a second in the partitions that it leads,
 * averaged over about 20 s. It includes neither reads, nor the size of entries, nor the cost of
 * applying them, and all nodes count as equally powerful. A busy partition moves if the loads of
 * two nodes differ by more than 25 %, and by more than 100 entries a second. If that makes the
 * counts uneven, a quiet partition moves the other way. A single busy partition stays where it is,
 * because moving it would only move the problem.
 */
final class BalancePlanner {

  /** Counts may differ by one, or by this part of a node's share. */
  private static final double COUNT_TOLERANCE = 0.02;

  /** Loads may differ by this part of the higher one. */
  private static final double LOAD_TOLERANCE = 0.25;

  /** Difference in entries per second that is never worth a transfer. */
  private static final long NEGLIGIBLE_LOAD = 100;

  /** Least ratio between the loads of two partitions that are exchanged: less may be noise. */
  private static final double EXCHANGE_RATIO = 1.5;

  /** Largest part of the gap between two loads that a step moves. Half would close the gap. */
  private static final double MOST_OF_GAP = 0.6;

  /** A node as it will be after the steps so far. */
  private static final class Share {
    final LeaderReport report;
    final List<Movable> movable;
    int count;
    long load;

    Share(LeaderReport report) {
      this.report = report;
      this.movable = new ArrayList<>(report.movable());
      this.count = report.count();
      this.load = report.load();
    }
  }

  private final List<Share> shares;
  private final int tolerance;
  private final double meanLoad;
  private final BiPredicate<PartitionId, NodeId> allowed;

  private BalancePlanner(
      List<LeaderReport> reports, int partitions, BiPredicate<PartitionId, NodeId> allowed) {
    this.shares =
        reports.stream().sorted(Comparator.comparing(LeaderReport::node)).map(Share::new).toList();
    this.tolerance = tolerance(reports, partitions);
    this.meanLoad = reports.stream().mapToLong(LeaderReport::load).average().orElse(0);
    this.allowed = allowed;
  }

  /**
   * Plans a round.
   *
   * @param reports of the nodes that take part
   * @param partitions of the cluster, also those that nobody leads yet
   * @param limit most transfers
   * @param byLoad false if only counts matter
   * @param allowed tells whether a partition may go to a node
   */
  static List<BalanceStep> plan(
      List<LeaderReport> reports,
      int partitions,
      int limit,
      boolean byLoad,
      BiPredicate<PartitionId, NodeId> allowed) {
    BalancePlanner planner = new BalancePlanner(reports, partitions, allowed);
    List<BalanceStep> steps =
        planner.steps(limit, Comparator.comparingInt(share -> share.count), planner::byCount);
    return steps.isEmpty() && byLoad && reports.stream().allMatch(LeaderReport::measured)
        ? planner.steps(limit / 2, Comparator.comparingLong(share -> share.load), planner::byLoad)
        : steps;
  }

  /** Tells whether counts differ by more than is tolerated. */
  static boolean countsDiffer(List<LeaderReport> reports, int partitions) {
    IntSummaryStatistics counts =
        reports.stream().mapToInt(LeaderReport::count).summaryStatistics();
    return !reports.isEmpty() && counts.getMax() - counts.getMin() > tolerance(reports, partitions);
  }

  /** Tells whether loads differ by more than is tolerated. */
  static boolean loadsDiffer(List<LeaderReport> reports) {
    LongSummaryStatistics loads =
        reports.stream().mapToLong(LeaderReport::load).summaryStatistics();
    return !reports.isEmpty() && exceeds(loads.getMax(), loads.getMin());
  }

  private static boolean exceeds(long load, long other) {
    return load - other > NEGLIGIBLE_LOAD && load - other > load * LOAD_TOLERANCE;
  }

  private static int tolerance(List<LeaderReport> reports, int partitions) {
    return Math.max(1, (int) (COUNT_TOLERANCE * partitions / Math.max(1, reports.size())));
  }

  private List<BalanceStep> steps(
      int limit, Comparator<Share> order, BiFunction<Share, Share, Optional<BalanceStep>> rule) {
    List<BalanceStep> steps = new ArrayList<>();
    while (steps.size() < limit) {
      Optional<BalanceStep> step = next(shares.stream().sorted(order).toList(), rule);
      if (step.isEmpty()) {
        break;
      }
      steps.add(step.get());
    }
    return steps;
  }

  private static Optional<BalanceStep> next(
      List<Share> ascending, BiFunction<Share, Share, Optional<BalanceStep>> rule) {
    for (int from = ascending.size() - 1; from > 0; from--) {
      for (int to = 0; to < from; to++) {
        Optional<BalanceStep> step = rule.apply(ascending.get(from), ascending.get(to));
        if (step.isPresent()) {
          return step;
        }
      }
    }
    return Optional.empty();
  }

  /** Chooses the partition that also brings the loads nearest to their mean. */
  private Optional<BalanceStep> byCount(Share from, Share to) {
    if (from.count - to.count <= tolerance) {
      return Optional.empty();
    }
    double wanted = Math.min(from.load - meanLoad, meanLoad - to.load);
    return movable(from, to)
        .min(Comparator.comparingDouble(each -> Math.abs(each.load() - wanted)))
        .map(
            chosen ->
                new BalanceStep(
                    List.of(move(chosen, from, to)),
                    false,
                    "%s led %d partitions and %s led %d"
                        .formatted(
                            from.report.node(),
                            from.report.count(),
                            to.report.node(),
                            to.report.count())));
  }

  /** Moves a busy partition, and a quiet one back unless the counts can do without. */
  private Optional<BalanceStep> byLoad(Share from, Share to) {
    if (!exceeds(from.load, to.load)) {
      return Optional.empty();
    }
    Optional<Movable> quiet = movable(to, from).min(Comparator.comparingLong(Movable::load));
    Optional<BalanceStep> alone =
        from.count > to.count ? relieve(from, to, Optional.empty()) : Optional.empty();
    return alone.isPresent() || quiet.isEmpty() ? alone : relieve(from, to, quiet);
  }

  /**
   * The load that moves must be a noticeable part of the gap, and clearly less than all of it: a
   * partition that is the gap by itself would only take it to the other node.
   */
  private Optional<BalanceStep> relieve(Share from, Share to, Optional<Movable> back) {
    long gap = from.load - to.load;
    long returned = back.map(Movable::load).orElse(0L);
    double least =
        Math.max(returned * EXCHANGE_RATIO, returned + gap * LOAD_TOLERANCE / from.count);
    double most = returned + gap * MOST_OF_GAP;
    Optional<Movable> busy =
        movable(from, to)
            .filter(each -> each.load() >= least && each.load() <= most)
            .min(Comparator.comparingLong(each -> Math.abs(each.load() - returned - gap / 2)));
    if (busy.isEmpty()) {
      return Optional.empty();
    }
    List<Transfer> transfers = new ArrayList<>(List.of(move(busy.get(), from, to)));
    back.ifPresent(quiet -> transfers.add(move(quiet, to, from)));
    String reason =
        "the leaders on %s wrote %d entries a second and those on %s %d"
            .formatted(from.report.node(), from.report.load(), to.report.node(), to.report.load());
    return Optional.of(new BalanceStep(List.copyOf(transfers), true, reason));
  }

  private Stream<Movable> movable(Share from, Share to) {
    NodeId target = to.report.node();
    return from.movable.stream()
        .filter(each -> each.targets().contains(target) && allowed.test(each.partition(), target));
  }

  private static Transfer move(Movable chosen, Share from, Share to) {
    from.movable.remove(chosen);
    from.count--;
    from.load -= chosen.load();
    to.count++;
    to.load += chosen.load();
    return new Transfer(chosen.partition(), chosen.load(), from.report.node(), to.report.node());
  }
}
