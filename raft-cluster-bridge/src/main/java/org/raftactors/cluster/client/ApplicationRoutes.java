package org.raftactors.cluster.client;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedApplication;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.PositionRange;
import org.raftactors.core.membership.ReplicaId;

/**
 * The routes of a named application. Its clients see a map in which the partitions of the
 * application hold the whole key space, so they route keys as all other clients do.
 *
 * <p>While the cluster lacks the application, one placeholder without a reachable replica holds the
 * key space. Requests wait there as they do on a node that has not started.
 */
public final class ApplicationRoutes implements Routes {

  private static final PartitionId PLACEHOLDER = new PartitionId(Long.MAX_VALUE);

  private record View(ClusterMap of, ClusterMap map, KeySpace keys) {}

  private final Routes cluster;
  private final String application;
  private volatile @Nullable View view;

  /** Makes the routes of an application from those of the whole cluster. */
  public ApplicationRoutes(Routes cluster, String application) {
    this.cluster = cluster;
    this.application = application;
  }

  /** Returns the name of the application. */
  public String application() {
    return application;
  }

  @Override
  public ClusterMap map() {
    return view().map();
  }

  /** Returns the key space of {@link #map}. */
  public KeySpace keys() {
    return view().keys();
  }

  @SuppressWarnings("ReferenceEquality") // each change makes a new map
  private View view() {
    View last = view;
    return last != null && last.of() == cluster.map() ? last : follow();
  }

  /** The lock keeps an older view from replacing a newer one. */
  @SuppressWarnings("ReferenceEquality")
  private synchronized View follow() {
    ClusterMap present = cluster.map();
    View last = view;
    if (last == null || last.of() != present) {
      ClusterMap own = project(present);
      last = new View(present, own, new KeySpace(own.initialPartitions()));
      view = last;
    }
    return last;
  }

  private ClusterMap project(ClusterMap map) {
    MappedApplication found = map.partitions().applications().get(application);
    if (found != null && found.isWhole()) {
      return found.asOnlyOneOf(map);
    }
    MappedPartition like = map.system();
    return MappedApplication.holding(
        map,
        List.of(
            new MappedPartition(
                PLACEHOLDER,
                Optional.of(new PositionRange(0, -1)),
                Optional.empty(),
                1,
                like.genesis(),
                like.replicas(),
                like.lastReplica())));
  }

  @Override
  public boolean isStarted() {
    return cluster.isStarted() && map().partitions().get(PLACEHOLDER) == null;
  }

  @Override
  public RejectCause whyNotStarted() {
    return cluster.isStarted() ? RejectCause.APPLICATION_MISSING : cluster.whyNotStarted();
  }

  @Override
  public boolean hasClusterKeys() {
    return false;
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

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    return partition.equals(PLACEHOLDER) ? Optional.empty() : cluster.replica(partition, replica);
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> forRequests(
      PartitionId partition, ReplicaId replica) {
    return partition.equals(PLACEHOLDER)
        ? Optional.empty()
        : cluster.forRequests(partition, replica);
  }
}
