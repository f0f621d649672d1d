package org.raftactors.cluster.internal.operations.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.operations.balance.BalanceStep.Transfer;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Movable;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference.Rank;

/**
 * The reports of a poll, with the rank of each node. A leadership moves to a better rank whenever
 * it can, and is balanced only among nodes of the same rank. It never moves to a worse rank, so no
 * transfer undoes another transfer while the ranks stay. The class is pure.
 *
 * @param zone the preferred zone, for the reasons of steps
 */
record Ranking(List<LeaderReport> reports, Map<NodeId, Rank> ranks, String zone) {

  static Ranking of(List<LeaderReport> reports, LeaderPreference preference, ClusterMap map) {
    Map<NodeId, Rank> ranks = new HashMap<>();
    for (LeaderReport report : reports) {
      MappedNode node = map.node(report.node());
      if (node != null) {
        ranks.put(node.id(), preference.rank(node));
      }
    }
    return new Ranking(
        reports.stream().filter(report -> ranks.containsKey(report.node())).toList(),
        ranks,
        preference.zone());
  }

  /** Returns the groups of nodes among which leaders are balanced. Slow nodes are in no group. */
  Stream<List<LeaderReport>> groups() {
    return Stream.of(Rank.PREFERRED, Rank.OUTSIDE_THE_ZONE)
        .map(rank -> reports.stream().filter(report -> rank(report.node()) == rank).toList())
        .filter(group -> !group.isEmpty());
  }

  /** Tells whether a node leads something although a node of a better rank takes part. */
  boolean hasMisplacedLeaders() {
    Rank best = ranks.values().stream().min(Comparator.naturalOrder()).orElse(Rank.PREFERRED);
    return reports.stream().anyMatch(report -> report.count() > 0 && rank(report.node()) != best);
  }

  /**
   * Plans transfers to nodes of a better rank. Slow nodes come first, and then busy partitions.
   *
   * @param limit the most transfers
   * @param allowed tells whether a partition may go to a node
   */
  List<BalanceStep> promotions(int limit, BiPredicate<PartitionId, NodeId> allowed) {
    Map<NodeId, Integer> counts = new HashMap<>();
    reports.forEach(report -> counts.put(report.node(), report.count()));
    Comparator<NodeId> bestFirst =
        Comparator.comparing(this::rank)
            .thenComparingInt(node -> counts.getOrDefault(node, 0))
            .thenComparing(Comparator.naturalOrder());
    List<LeaderReport> worstFirst =
        reports.stream()
            .sorted(Comparator.comparing(LeaderReport::node, bestFirst.reversed()))
            .toList();
    List<BalanceStep> steps = new ArrayList<>();
    for (LeaderReport from : worstFirst) {
      for (Movable each : from.movable()) { // A report lists its busiest partitions first.
        NodeId to =
            each.targets().stream()
                .filter(node -> ranks.containsKey(node) && allowed.test(each.partition(), node))
                .filter(node -> rank(node).compareTo(rank(from.node())) < 0)
                .min(bestFirst)
                .orElse(null);
        if (to != null && steps.size() < limit) {
          counts.merge(to, 1, Integer::sum);
          Transfer transfer = new Transfer(each.partition(), each.load(), from.node(), to);
          steps.add(new BalanceStep(List.of(transfer), false, reason(from, to)));
        }
      }
    }
    return steps;
  }

  private String reason(LeaderReport from, NodeId to) {
    if (rank(from.node()) != Rank.SLOW) {
      return "%s is in the preferred zone %s".formatted(to, zone);
    }
    return from.traits().map(LeaderReport.Traits::slow).orElse(true)
        ? "the disk of %s is much slower than the disks of the other nodes".formatted(from.node())
        : "a kind of call has only failed on %s".formatted(from.node());
  }

  private Rank rank(NodeId node) {
    return Objects.requireNonNull(ranks.get(node));
  }
}
