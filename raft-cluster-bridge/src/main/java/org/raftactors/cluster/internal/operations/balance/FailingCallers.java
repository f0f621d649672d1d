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
 * The class is pure, and owned by the {@link NodeTraits}.
 *
 * <p>A node becomes a suspect when it reports that a kind only fails. Suspects are avoided while
 * they are fewer than half of the nodes. A report ends ten minutes after the node's last attempt,
 * but its node stays a suspect until the kind has succeeded somewhere, or no node reports it. So
 * while the called system is down for everybody, the suspects only grow, and leaders cannot circle.
 */
final class FailingCallers {

  private record Suspects(Set<NodeId> nodes, long successes) {}

  private Map<String, Suspects> byKind = Map.of();

  /**
   * Takes the reports of a poll, and returns the nodes to avoid.
   *
   * @param nodes the number of the cluster's nodes
   */
  Set<NodeId> update(List<LeaderReport> reports, long nodes) {
    Map<String, Long> successes = new HashMap<>();
    Map<String, Set<NodeId>> failing = new HashMap<>();
    for (LeaderReport report : reports) {
      List<CallFacts.Kind> kinds = report.traits().flatMap(Traits::calls).orElse(null);
      if (kinds == null) {
        return Set.of(); // An earlier release would never report that it fails, too.
      }
      for (CallFacts.Kind kind : kinds) {
        successes.merge(kind.name(), kind.succeeded(), Long::sum);
        if (kind.onlyFails()) {
          failing.computeIfAbsent(kind.name(), any -> new TreeSet<>()).add(report.node());
        }
      }
    }
    Map<String, Suspects> earlier = byKind;
    byKind = new HashMap<>();
    Set<NodeId> avoided = new TreeSet<>();
    failing.forEach(
        (kind, suspects) -> {
          Suspects before = earlier.get(kind);
          long total = successes.getOrDefault(kind, 0L);
          if (before != null && total <= before.successes()) {
            suspects.addAll(before.nodes());
          }
          byKind.put(kind, new Suspects(suspects, total));
          avoided.addAll(2L * suspects.size() < nodes ? suspects : Set.of());
        });
    return avoided;
  }
}
