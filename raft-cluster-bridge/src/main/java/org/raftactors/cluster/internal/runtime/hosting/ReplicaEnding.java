package org.raftactors.cluster.internal.runtime.hosting;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.raftactors.ReplicaSpec;

/** Deletes the data of replicas that have left their partitions. */
@FunctionalInterface
public interface ReplicaEnding {

  /**
   * Ends a replica, whose actor has stopped.
   *
   * @param replica which
   * @param last true if no other replica of its partition is on this node, so that the state
   *     machine's own storage is deleted, too
   * @return completed when nothing but the mark of its end is left
   */
  CompletionStage<Done> end(ReplicaSpec replica, boolean last);

  /** Tells whether an earlier run of the node has completed the end of a replica. */
  default boolean endedEarlier(String persistenceId) {
    return false;
  }

  /** Finds the replicas that have left a trace on this node, whether or not they have a journal. */
  default CompletionStage<List<ReplicaSpec>> traces(String cluster) {
    return CompletableFuture.completedStage(List.of());
  }
}
