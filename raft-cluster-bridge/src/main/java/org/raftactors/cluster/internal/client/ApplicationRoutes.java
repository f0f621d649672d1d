package org.raftactors.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RaftStreams;
import org.raftactors.RejectCause;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedApplication;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.KeySpace;

/**
 * A process as the clients and streams of a named application see it. The process need not run the
 * application, nor be a node. The clients see a map in which the partitions of the application hold
 * the whole key space, so they route keys as all other clients do.
 *
 * <p>While the cluster lacks the application, one placeholder without a reachable replica holds the
 * key space. Requests wait there as they do on a node that has not started.
 */
public final class ApplicationRoutes implements Routes, ClientHost {

  private static final PartitionId PLACEHOLDER = new PartitionId(Long.MAX_VALUE);

  private record View(ClusterMap of, ClusterMap map, KeySpace keys) {}

  private final ClientHost process;
  private final Routes cluster;
  private final String application;
  private volatile @Nullable View view;

  /** Makes the view of an application from that of the whole cluster. */
  public ApplicationRoutes(ClientHost process, String application) {
    this.process = process;
    this.cluster = process.routes();
    this.application = application;
  }

  /**
   * Makes streams that fail for a partition of another application.
   *
   * @param application empty for the main application
   */
  public static <C> RaftStreams<C> streams(
      ClientHost host, Codec<C> commands, Optional<String> application) {
    return RaftStreams.of(
        commands,
        partition -> {
          List<ActorRef<RaftPartition.Command>> feeds = host.feeds(partition);
          checkOwner(host.map(), partition, application); // second: the map may have grown
          host.checkApplication();
          return feeds;
        });
  }

  /**
   * Throws an {@link IllegalArgumentException} if a map gives a partition to another application.
   *
   * @param application empty for the main application
   */
  public static void checkOwner(ClusterMap map, PartitionId id, Optional<String> application) {
    MappedPartition partition = map.partitions().get(id);
    if (partition != null && !partition.application().equals(application)) {
      throw new IllegalArgumentException(
          "partition %s belongs to %s, not to %s: use the client or the streams of its own application"
              .formatted(id, words(partition.application()), words(application)));
    }
  }

  private static String words(Optional<String> application) {
    return application.map("the named application '%s'"::formatted).orElse("the main application");
  }

  /** Returns the same process as the host of the main application. */
  public ClientHost process() {
    return process;
  }

  @Override
  public Routes routes() {
    return this;
  }

  /** Returns the name of the application. */
  public String application() {
    return application;
  }

  @Override
  public ClusterMap map() {
    return view().map();
  }

  @Override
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
    return cluster.isStarted() && !cluster.awaitsItsReplicas()
        ? RejectCause.APPLICATION_MISSING
        : cluster.whyNotStarted();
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
  public boolean hasLostLink(PartitionId partition, ReplicaId replica) {
    return cluster.hasLostLink(partition, replica);
  }

  @Override
  public boolean isHere(MappedPartition partition) {
    return cluster.isHere(partition);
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

  @Override
  public IllegalArgumentException noSuchPartition(PartitionId partition) {
    List<PartitionId> own =
        isStarted()
            ? map().partitions().all().stream().map(MappedPartition::id).toList()
            : List.of();
    return new IllegalArgumentException(
        "partition %s is none of %s, the partitions of the named application '%s'"
            .formatted(partition, own, application));
  }

  @Override
  public Optional<String> restoredCluster() {
    return process.restoredCluster();
  }

  @Override
  public Duration deadline() {
    return process.deadline();
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    return process.feeds(partition);
  }
}
