package org.raftactors.cluster.internal.operations.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Briefing;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Traits;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference;

/**
 * The zones, disks and failing calls that the nodes have reported, and the preference that follows
 * from them. The settings of the planning node count no more than those of any other node, so a
 * change of the planning node moves no leader. The class is pure, and owned by the {@link
 * BalanceController}.
 *
 * <p>The preferred zone is the zone that most nodes name. A tie goes to the first name in
 * alphabetical order, and an empty setting does not count. A silent node keeps its vote until the
 * system partition gets another leader. The preference moves no replicas, so a partition without a
 * fit voter in that zone keeps a leader elsewhere.
 */
final class NodeTraits {

  /** A node keeps its vote while it is silent or drained, so that a restart changes nothing. */
  private final Map<NodeId, String> votes = new TreeMap<>();

  private final Map<NodeId, Traits> latest = new TreeMap<>();
  private LeaderPreference preference = LeaderPreference.NONE;

  /** Takes the reports of a poll. */
  void update(List<LeaderReport> reports, ClusterMap map) {
    latest.clear();
    for (LeaderReport report : reports) {
      report.traits().ifPresent(own -> latest.put(report.node(), own));
    }
    latest.forEach((node, own) -> votes.put(node, own.preferredZone()));
    votes.keySet().removeIf(node -> isGone(map.node(node)));
    String zone =
        votes.values().stream()
            .filter(vote -> !vote.isEmpty())
            .collect(Collectors.groupingBy(vote -> vote, Collectors.counting()))
            .entrySet()
            .stream()
            .min(
                Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder())
                    .thenComparing(Map.Entry.comparingByKey()))
            .map(Map.Entry::getKey)
            .orElse("");
    Set<NodeId> failing =
        FailingCallers.toAvoid(reports, map.nodes().stream().filter(node -> !isGone(node)).count());
    preference =
        new LeaderPreference(
            zone,
            latest.entrySet().stream()
                .filter(each -> each.getValue().slow() || failing.contains(each.getKey()))
                .map(Map.Entry::getKey)
                .toList());
  }

  /** Forgets all, because this node does not plan, and would not learn of changed settings. */
  void forget() {
    votes.clear();
    latest.clear();
    preference = LeaderPreference.NONE;
  }

  private static boolean isGone(@Nullable MappedNode node) {
    return node == null || node.standing() == NodeStanding.GONE;
  }

  LeaderPreference preference() {
    return preference;
  }

  /** Returns what a node is told with the next poll. */
  Briefing briefing(NodeId receiver) {
    return new Briefing(
        preference,
        latest.entrySet().stream()
            .filter(each -> !each.getKey().equals(receiver))
            .flatMap(each -> each.getValue().disk().stream())
            .toList());
  }

  /** Describes a mistake in the settings of the preferred zone, if there is one. */
  Optional<String> mistake(ClusterMap map) {
    String zone = preference.zone();
    if (votes.values().stream().distinct().count() > 1) {
      return Optional.of(
          "the nodes disagree on raft-actors.leader-balancing.preferred-zone (%s), so \"%s\" is used"
              .formatted(
                  votes.entrySet().stream()
                      .map(vote -> vote.getKey() + ": \"" + vote.getValue() + "\"")
                      .collect(Collectors.joining(", ")),
                  zone));
    }
    boolean mayExist =
        map.nodes().stream()
            .filter(node -> !isGone(node))
            .anyMatch(node -> node.zone().equals(zone) || mayLackItsZone(node));
    return zone.isEmpty() || mayExist
        ? Optional.empty()
        : Optional.of(
            "raft-actors.leader-balancing.preferred-zone is \"%s\", but no node has that raft-actors.node.zone, so the setting has no effect"
                .formatted(zone));
  }

  /**
   * A node writes its zone into the map together with its level. While a node is silent, another
   * node may write the level alone.
   */
  private boolean mayLackItsZone(MappedNode node) {
    return node.level() == 0 || (node.zone().isEmpty() && !votes.containsKey(node.id()));
  }
}
