package org.raftactors.cluster.internal.client.routing;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.network.remoting.RequestRelay;

/** Ways to the replicas of partitions, as of now. Used by many threads. */
public interface Routes {

  /** The present map of the cluster: it says which partition a key belongs to. */
  ClusterMap map();

  /**
   * The replica to ask first: the one on this node; if it has none, one on a node that was heard
   * not long ago.
   */
  ReplicaId nearest(MappedPartition partition);

  /**
   * Tells whether a replica can be expected to answer promptly: its node is heard, and has reported
   * neither a bad disk nor its stop.
   */
  default boolean isWell(MappedReplica replica) {
    return true;
  }

  /** Tells whether the process of a replica has just closed its link, and so has probably ended. */
  default boolean hasLostLink(PartitionId partition, ReplicaId replica) {
    return false;
  }

  /** Tells whether the node has started, and knows its cluster. Until then it has no routes. */
  default boolean isStarted() {
    return true;
  }

  /** Tells whether the node's replicas have yet to start, so that its map may be the first map. */
  default boolean awaitsItsReplicas() {
    return false;
  }

  /** The cause of the rejections while {@link #isStarted} is false. */
  default RejectCause whyNotStarted() {
    return RejectCause.NODE_NOT_STARTED;
  }

  /** Tells whether positions are those of the cluster's ranges, whose load decides on splits. */
  default boolean hasClusterKeys() {
    return true;
  }

  /** Tells whether this node holds a replica of a partition. */
  boolean isHere(MappedPartition partition);

  /** A replica; empty if it is one of this node that does not run (yet, or any more). */
  Optional<ActorRef<RaftPartition.Command>> replica(PartitionId partition, ReplicaId replica);

  /**
   * Returns the way to a replica for the client's own requests. It leads through another node if
   * the direct way is cut, and then carries only the messages that {@link RequestRelay} passes on.
   */
  default Optional<ActorRef<RaftPartition.Command>> forRequests(
      PartitionId partition, ReplicaId replica) {
    return replica(partition, replica);
  }
}
