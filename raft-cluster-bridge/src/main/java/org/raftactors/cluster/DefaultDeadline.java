package org.raftactors.cluster;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.cluster.settings.NodeSettings;
import org.raftactors.cluster.state.NodeState;

/**
 * The deadline of requests whose caller names none. A node that creates a cluster alone first waits
 * for its founding delay, which would otherwise use up the deadline of every request that a program
 * sends right after {@link RaftNode#start}. Thread-safe.
 */
final class DefaultDeadline {
  private final NodeState node;
  private final Duration ordinary;
  private final Duration beforeCluster;

  DefaultDeadline(NodeState node, NodeSettings settings, Config config) {
    this.node = node;
    this.ordinary = settings.client().deadline();
    boolean alone = settings.roster().othersThan(settings.self()).isEmpty();
    this.beforeCluster = alone ? ordinary.plus(NodeSettings.foundingDelay(config)) : ordinary;
  }

  /** Returns the deadline of a request that is made now. */
  Duration get() {
    return node.clusterId().isEmpty() ? beforeCluster : ordinary;
  }
}
