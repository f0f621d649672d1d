package org.raftactors.cluster.internal.operations.status;

/**
 * Progress of a node that joins, leaves or is drained, see {@link
 * org.raftactors.cluster.RaftCluster#whenJoined}.
 *
 * @param stage the present one
 * @param partitionsLeft number of partitions that this stage is known to wait for
 */
public record NodeProgress(Stage stage, int partitionsLeft) {

  /** Stages of a node. A short one may pass unseen. */
  public enum Stage {
    /** Asks to be taken in. */
    CONTACTING,
    /** Was taken in, and gets the map of the cluster. */
    ADMITTED,
    /** Takes over replicas. */
    RECEIVING,
    /** Gives its replicas to other nodes. */
    LEAVING,
    /** Gives its leaderships to other nodes. */
    DRAINING,
    /** Has joined, left or been drained. */
    DONE
  }
}
