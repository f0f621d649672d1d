package org.raftactors.cluster.internal.operations.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Traits;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;

/**
 * Finds the nodes that should not lead, because a kind of call fails there and may work elsewhere.
 *
 * <p>A node is a suspect while it reports that a kind only fails, which ends ten minutes after its
 * last attempt. Suspects are avoided while they are fewer than half of the nodes. So while the
 * called system is down for everybody, a leader moves only when such a report ends. That move is
 * needed, because the system may have returned for all nodes but the present leader.
 */
final class FailingCallers {

  private FailingCallers() {}

  /**
   * Takes the reports of a poll, and returns the nodes to avoid.
   *
   * @param nodes the number of the cluster's nodes
   */
  static Set<NodeId> toAvoid(List<LeaderReport> reports, long nodes) {
    Map<String, Set<NodeId>> failing = new HashMap<>();
    for (LeaderReport report : reports) {
      for (CallFacts.Kind kind : report.traits().flatMap(Traits::calls).orElse(List.of())) {
        if (kind.onlyFails()) {
          failing.computeIfAbsent(kind.name(), any -> new TreeSet<>()).add(report.node());
        }
      }
    }
    Set<NodeId> avoided = new TreeSet<>();
    failing.values().stream().filter(all -> 2L * all.size() < nodes).forEach(avoided::addAll);
    return avoided;
  }
}
