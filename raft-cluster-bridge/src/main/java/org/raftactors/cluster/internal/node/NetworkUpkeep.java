package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.internal.runtime.hosting.HandOver;
import org.raftactors.cluster.internal.runtime.state.Connections;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.monitoring.Monitor;
import org.slf4j.event.Level;

/**
 * Gives leaderships to better connected nodes while this node's network has a lasting trouble. A
 * failed transfer holds up writes for at least an election timeout, so the pause between attempts
 * then grows. It belongs to the node's actor, and nothing is durable.
 *
 * <p>About 10 s after a cut, the leaderships move to a voter that reaches more nodes, unless that
 * voter is drained. This also applies to the system partition, and while leader balancing is off. A
 * leader without good connections to a majority hands over even to a drained voter. For a poor
 * connection, that takes about 15 s with the default {@code hello-interval}. The leaders are spread
 * again after the trouble.
 */
final class NetworkUpkeep {

  /** Hello intervals between two attempts. */
  private static final int SHORTEST_PAUSE = 8;

  private static final int LONGEST_PAUSE = 48;
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private final ActorSystem<?> system;
  private final NodeState state;
  private final BlockedLinks blockedLinks;
  private CompletableFuture<Boolean> attempt = CompletableFuture.completedFuture(true);
  private long attempts;
  private int pause = SHORTEST_PAUSE;
  private int waited;

  NetworkUpkeep(ActorSystem<?> system, NodeState state) {
    this.system = system;
    this.state = state;
    this.blockedLinks = new BlockedLinks(system);
  }

  BlockedLinks blockedLinks() {
    return blockedLinks;
  }

  private boolean hasCaughtUp() {
    return state.started().isDone()
        && Monitor.get(system).active().stream()
            .allMatch(
                status -> status.caughtUp() || status.state() == PartitionStatus.State.FAILED);
  }

  /** Ends a hello interval. */
  void tick() {
    Connections connections = state.presence().connections();
    if (connections.isCold() && hasCaughtUp()) {
      connections.warmedUp();
    }
    blockedLinks.tick(connections.own());
    List<String> missed = connections.lastingTroubles();
    if (missed.isEmpty()) {
      attempts = 0;
      pause = SHORTEST_PAUSE;
    } else if (attempt.isDone()
        && (attempts == 0 || ++waited >= (attempt.join() ? SHORTEST_PAUSE : pause))) {
      if (attempts == 0) {
        Monitor.get(system)
            .report(
                Level.WARN,
                "node %s has no good connection to %s, so it uses other nodes as relays, and gives its leaderships to better connected nodes. Check the network"
                    .formatted(state.presence().self(), missed));
      }
      pause = Math.min(LONGEST_PAUSE, 2 * (attempt.join() ? SHORTEST_PAUSE : pause));
      waited = 0;
      attempt =
          HandOver.toBetterConnectedNodes(system, state, attempts++, PATIENCE)
              .toCompletableFuture();
    }
  }
}
