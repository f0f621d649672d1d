package org.raftactors.cluster.internal.client.once;

import java.util.List;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;

/** Effects of an {@link ExactlyOncePipeline}. None calls the pipeline before it returns. */
interface ExactlyOnceEffects {

  /** Sends a message. Its answers go to {@link ExactlyOncePipeline#answered}. */
  void send(ExactlyOnceBatch batch, List<Payload> entries);

  /** Stops waiting for the answers to a message. */
  void forget(ExactlyOnceBatch batch);

  /**
   * Asks the nearest replica, or all, who leads. Answers go to {@link
   * ExactlyOncePipeline#sawLeader}.
   */
  void look(boolean everywhere);

  /** Returns the replica to ask when no leader is known. */
  ReplicaId nearest();

  /** Tells whether the partition is being split or merged. */
  boolean isReshaping();

  /**
   * Tells whether the link to a replica takes another message. If not, call {@link
   * ExactlyOncePipeline#advance} when it may, and report who leads while the link is silent.
   */
  default boolean hasRoom(ReplicaId to) {
    return true;
  }

  /** Returns {@code WriteLink.timeWhenFull} for the link to a replica. */
  default long timeWhenFull(ReplicaId to) {
    return 0;
  }
}
