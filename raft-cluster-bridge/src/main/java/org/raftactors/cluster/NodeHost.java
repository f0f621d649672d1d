package org.raftactors.cluster;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.state.ApplicationCheck;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.ReplicaFinder;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.util.KeySpace;

/** A node as the host of clients and streams. Thread-safe. */
final class NodeHost implements ClientHost {
  private final NodeState node;
  private final Routes routes;
  private final ReplicaFinder replicas;
  private final Duration ordinary;
  private final Duration beforeCluster;
  private final @Nullable ApplicationCheck check;

  NodeHost(
      NodeState node, Routes routes, ReplicaFinder replicas, NodeSettings settings, Config config) {
    this.node = node;
    this.routes = routes;
    this.replicas = replicas;
    this.ordinary = settings.client().deadline();
    boolean alone = settings.roster().othersThan(settings.self()).isEmpty();
    this.beforeCluster = alone ? ordinary.plus(NodeSettings.foundingDelay(config)) : ordinary;
    this.check = null;
  }

  /** Makes the host of one client of the main application. */
  NodeHost(NodeHost shared, ApplicationCheck check) {
    this.node = shared.node;
    this.routes = shared.routes;
    this.replicas = shared.replicas;
    this.ordinary = shared.ordinary;
    this.beforeCluster = shared.beforeCluster;
    this.check = check;
  }

  @Override
  public void checkApplication() {
    if (check != null) {
      check.checkNotNamed();
    }
  }

  @Override
  public void check(Object command, byte[] bytes) {
    if (check != null) {
      check.check(command, bytes);
    }
  }

  @Override
  public Routes routes() {
    return routes;
  }

  @Override
  public ClusterMap map() {
    return node.map();
  }

  @Override
  public KeySpace keys() {
    return node.keys();
  }

  @Override
  public IllegalArgumentException noSuchPartition(PartitionId partition) {
    return node.noSuchPartition(partition);
  }

  @Override
  public Optional<String> restoredCluster() {
    return Optional.of(node.clusterId()).filter(id -> !id.isEmpty() && node.mayBeUneven());
  }

  @Override
  public List<String> clusterIds() {
    return Stream.concat(node.earlierClusters().stream(), Stream.of(node.clusterId())).toList();
  }

  /**
   * A node that creates a cluster alone first waits for its founding delay, which would otherwise
   * use up the deadline of every request that a program sends right after {@link RaftNode#start}.
   */
  @Override
  public Duration deadline() {
    return node.clusterId().isEmpty() ? beforeCluster : ordinary;
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    return replicas.feeds(partition);
  }
}
