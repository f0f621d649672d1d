package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.Codec;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RaftStreams;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;

/**
 * A process as the host of the clients and streams of a named application. It needs only the
 * cluster's map, so the process need not run the application, nor be a node.
 *
 * @param cluster the same process as the host of the main application's clients
 * @param routes those of the client's engine
 */
public record ApplicationHost(ClientHost cluster, ApplicationRoutes routes) implements ClientHost {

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

  @Override
  public ClusterMap map() {
    return routes.map();
  }

  @Override
  public KeySpace keys() {
    return routes.keys();
  }

  @Override
  public IllegalArgumentException noSuchPartition(PartitionId partition) {
    List<PartitionId> own =
        routes.isStarted()
            ? map().partitions().all().stream().map(MappedPartition::id).toList()
            : List.of();
    return new IllegalArgumentException(
        "partition %s is none of %s, the partitions of the named application '%s'"
            .formatted(partition, own, routes.application()));
  }

  @Override
  public HostedGate gate() {
    return new Gate(routes, cluster.gate());
  }

  @Override
  public boolean askForLevel(int level) {
    return cluster.askForLevel(level);
  }

  @Override
  public HostedGate gateForOwners() {
    return new Gate(routes, cluster.gateForOwners());
  }

  @Override
  public Duration deadline() {
    return cluster.deadline();
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    return cluster.feeds(partition);
  }

  /** Holds requests back until the application exists, since its key space is unknown till then. */
  private record Gate(ApplicationRoutes routes, HostedGate level) implements HostedGate {

    @Override
    public boolean isOpen() {
      return routes.isStarted() && level.isOpen();
    }

    @Override
    public boolean admitsOwners() {
      return level.admitsOwners();
    }

    @Override
    public Optional<String> ask() {
      return routes.isStarted() ? level.ask() : Optional.empty();
    }
  }
}
