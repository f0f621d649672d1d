package org.raftactors.internal.actor.lookup;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;

/**
 * Tells a replica where the others of its partition are, also those that become members later. A
 * {@link org.raftactors.Connect} counts for more.
 */
@FunctionalInterface
public interface ReplicaLookup {

  /** Knows nobody: then replicas learn of each other by {@link org.raftactors.Connect}. */
  ReplicaLookup NONE = replica -> Optional.empty();

  /**
   * Finds a replica. Asked again and again, since it may move; on the replica's thread, so without
   * I/O.
   *
   * @param replica another member of the partition
   * @return its {@link RaftPartition}, empty if that is not known now
   */
  Optional<ActorRef<RaftPartition.Command>> find(ReplicaId replica);

  /**
   * Tells whether a test has cut two replicas off from each other. This method is internal. Asked
   * as {@link #find} is.
   *
   * @param from the sender of a message
   * @param to its receiver
   * @return true if the message is to be lost
   */
  default boolean isCut(ReplicaId from, ReplicaId to) {
    return false;
  }

  /**
   * Returns the node on which the replica runs. It never changes.
   *
   * @return {@link ReplicaNode#NONE} for the replica of a group, and for a plain actor
   */
  default ReplicaNode node() {
    return ReplicaNode.NONE;
  }
}
