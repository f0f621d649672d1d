package org.raftactors.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.support.util.KeySpace;

/**
 * What clients and streams need from the process in which they run, which is a node or a process
 * without replicas. Implementations are thread-safe, and no method blocks.
 */
public interface ClientHost {

  /** Returns the ways to the replicas, which are all that a {@link ClientEngine} needs. */
  Routes routes();

  /**
   * Returns the cluster's map, or a provisional map while the cluster is not known yet. A node's
   * {@link #routes} may go by a newer map that another node has sent.
   */
  ClusterMap map();

  /** Returns the key space of {@link #map}. */
  KeySpace keys();

  /** Tells whether the key of a request selects among partitions, now or after a split. */
  default boolean needsKeys() {
    return true;
  }

  /** Returns the error for an id that no partition of {@link #map} has. */
  IllegalArgumentException noSuchPartition(PartitionId partition);

  /** Returns the id of the cluster if it is known to come from a restore or a recovery. */
  default Optional<String> restoredCluster() {
    return Optional.empty();
  }

  /**
   * Returns the ids of the clusters that recoveries have replaced, and last the cluster's own id.
   * Ask the process's own host, once it has started. A group's id is its name.
   */
  default List<String> clusterIds() {
    return List.of();
  }

  /** Returns the deadline of a request that is made now, if its caller names none. */
  Duration deadline();

  /** Returns the replicas that can serve a stream of a partition, the preferred replica first. */
  List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition);

  /** Throws if this process knows that a named application was given in place of the main one. */
  default void checkApplication() {}

  /** Throws if this process knows that no replica of the client's application reads a command. */
  default void check(Object command, byte[] bytes) {}
}
