package org.raftactors.cluster.internal.runtime.remote;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.KeySpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process without replicas as the host of clients and streams. Its routes lead nowhere if a
 * client of the main application has the commands of a named application, which also stops the
 * requests that were made before a node had answered. Thread-safe.
 */
public final class RemoteHost implements ClientHost, Routes {

  private static final Logger LOG = LoggerFactory.getLogger("org.raftactors.cluster.RaftRemote");

  private final RemoteCluster cluster;
  private final RemoteRoutes routes;
  private final Duration deadline;
  private final List<String> commands;
  private final AtomicBoolean logged = new AtomicBoolean();

  /**
   * Makes the host of one client, or of streams.
   *
   * @param commands the names under which nodes would list these commands if they were those of a
   *     named application; empty if the caller has named its application
   */
  public RemoteHost(RemoteCluster cluster, Duration deadline, List<String> commands) {
    this.cluster = cluster;
    this.routes = cluster.routes();
    this.deadline = deadline;
    this.commands = commands;
  }

  @Override
  public void check(Object command, byte[] bytes) {
    checkApplication();
  }

  @Override
  public void checkApplication() {
    String mistake = mistake();
    if (mistake != null) {
      throw new IllegalArgumentException(mistake);
    }
  }

  private @Nullable String mistake() {
    String name = null;
    for (int i = 0; name == null && i < commands.size(); i++) {
      name = routes.applicationOf(commands.get(i));
    }
    if (name == null) {
      return null;
    }
    String text =
        ("this client or stream would address the main application, but its codecs fit the named"
             + " application '%s'. Pass the NamedApplication to RaftRemote.client or"
             + " RaftRemote.streams, or use RaftRemote.mainClient or RaftRemote.mainStreams for the"
             + " main application")
            .formatted(name);
    if (!logged.getAndSet(true)) {
      LOG.error("{}", text);
    }
    return text;
  }

  @Override
  public boolean isStarted() {
    return routes.isStarted() && mistake() == null;
  }

  @Override
  public RejectCause whyNotStarted() {
    return mistake() == null ? routes.whyNotStarted() : RejectCause.WRONG_APPLICATION;
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    // The route is read first, because the mistake is known before the first route is.
    Optional<ActorRef<RaftPartition.Command>> route = routes.replica(partition, replica);
    return mistake() == null ? route : Optional.empty();
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> forRequests(
      PartitionId partition, ReplicaId replica) {
    Optional<ActorRef<RaftPartition.Command>> route = routes.forRequests(partition, replica);
    return mistake() == null ? route : Optional.empty();
  }

  @Override
  public ClusterMap map() {
    return routes.map();
  }

  @Override
  public ReplicaId nearest(MappedPartition partition) {
    return routes.nearest(partition);
  }

  @Override
  public boolean isWell(MappedReplica replica) {
    return routes.isWell(replica);
  }

  @Override
  public boolean isHere(MappedPartition partition) {
    return routes.isHere(partition);
  }

  @Override
  public Routes routes() {
    return this;
  }

  @Override
  public Duration deadline() {
    return deadline;
  }

  @Override
  public KeySpace keys() {
    return new KeySpace(map().initialPartitions());
  }

  @Override
  public IllegalArgumentException noSuchPartition(PartitionId partition) {
    return cluster.noSuchPartition(partition);
  }

  @Override
  public Optional<String> restoredCluster() {
    return cluster.restored;
  }

  @Override
  public List<String> clusterIds() {
    return routes.clusterIds;
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    return cluster.feeds(partition);
  }
}
