package org.raftactors.cluster.remote;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.cluster.client.Routes;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes of a client of the main application. They lead nowhere if the client's commands are
 * those of a named application, which also stops the requests that were made before a node had
 * answered. Thread-safe.
 */
public final class MainRoutes implements Routes {

  private static final Logger LOG = LoggerFactory.getLogger("org.raftactors.cluster.RaftRemote");

  private final RemoteRoutes cluster;
  private final String commandType;
  private final AtomicBoolean logged = new AtomicBoolean();

  /** The class name of the commands is empty if the client's codec does not know it. */
  public MainRoutes(RemoteRoutes cluster, String commandType) {
    this.cluster = cluster;
    this.commandType = commandType;
  }

  /** Throws an {@link IllegalArgumentException} if the commands are a named application's. */
  public void check() {
    String mistake = mistake();
    if (mistake != null) {
      throw new IllegalArgumentException(mistake);
    }
  }

  private @Nullable String mistake() {
    String name = cluster.applicationOf(commandType);
    if (name == null) {
      return null;
    }
    String text =
        "this client or stream addresses the main application, but %s is the command type of the named application '%s', so pass the NamedApplication to RaftRemote.client or RaftRemote.streams"
            .formatted(commandType, name);
    if (!logged.getAndSet(true)) {
      LOG.error("{}", text);
    }
    return text;
  }

  @Override
  public boolean isStarted() {
    return cluster.isStarted() && mistake() == null;
  }

  @Override
  public RejectCause whyNotStarted() {
    return mistake() == null ? cluster.whyNotStarted() : RejectCause.WRONG_APPLICATION;
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    // The route is read first, because the mistake is known before the first route is.
    Optional<ActorRef<RaftPartition.Command>> route = cluster.replica(partition, replica);
    return mistake() == null ? route : Optional.empty();
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> forRequests(
      PartitionId partition, ReplicaId replica) {
    Optional<ActorRef<RaftPartition.Command>> route = cluster.forRequests(partition, replica);
    return mistake() == null ? route : Optional.empty();
  }

  @Override
  public ClusterMap map() {
    return cluster.map();
  }

  @Override
  public ReplicaId nearest(MappedPartition partition) {
    return cluster.nearest(partition);
  }

  @Override
  public boolean isWell(MappedReplica replica) {
    return cluster.isWell(replica);
  }

  @Override
  public boolean isHere(MappedPartition partition) {
    return cluster.isHere(partition);
  }

  @Override
  public Optional<RejectCause> refusalOfParts() {
    return cluster.refusalOfParts();
  }
}
