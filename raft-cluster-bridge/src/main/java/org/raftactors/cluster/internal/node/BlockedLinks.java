package org.raftactors.cluster.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.state.Connections;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Reports the nodes to which remoting works, but no replication link opens. Remoting then carries
 * everything, so no request fails and nothing else shows the trouble. It belongs to the node's
 * actor, and nothing is durable.
 */
final class BlockedLinks {

  /** Hello intervals until a report. A link needs up to 6 s to open again after a cut. */
  private static final int LASTING = 20;

  private final ActorSystem<?> system;
  private final Map<String, ClientLinks.Offer> offers = new TreeMap<>();
  private final Map<String, Long> blockedFor = new TreeMap<>();

  BlockedLinks(ActorSystem<?> system) {
    this.system = system;
  }

  /** Notes where a node of the cluster takes links. */
  void heard(NodeId node, NodeCommand.Hello hello) {
    offers.compute(
        node.value(), (name, old) -> hello.signal().flatMap(Connections.Signal::link).orElse(null));
  }

  /** Ends a hello interval, given the nodes to which remoting works well. */
  void tick(List<String> connected) {
    offers.keySet().retainAll(connected);
    blockedFor.keySet().retainAll(offers.keySet());
    List<Problem> problems = new ArrayList<>();
    offers.forEach(
        (node, offer) -> {
          if (!ClientLinks.get(system).isBlocked(offer)) {
            blockedFor.remove(node);
          } else if (blockedFor.merge(node, 1L, Long::sum) >= LASTING) {
            problems.add(problem(node, offer));
          }
        });
    Monitor.get(system).showBlockedLinks(problems.size());
    LastingProblems.get(system).watch(this, () -> problems);
  }

  private static Problem problem(String node, ClientLinks.Offer offer) {
    return Problem.of(
        Kind.LINK_BLOCKED,
        "reaches %s by remoting, but cannot open a replication link to its %s"
            .formatted(node, offer.describePort()),
        "Let that port pass all firewalls between the nodes. It changes with each start unless"
            + " raft-actors.replication-link.port is set. Meanwhile remoting carries everything,"
            + " which is slower.");
  }
}
