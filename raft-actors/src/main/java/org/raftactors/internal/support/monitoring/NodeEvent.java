package org.raftactors.internal.support.monitoring;

import java.util.Optional;
import org.raftactors.PartitionId;

/**
 * An event that a node has logged. Its text is one line and holds no payload.
 *
 * @param timeMillis wall clock of the node, in milliseconds since 1970
 * @param kind its kind
 * @param partition empty if it concerns the node
 * @param term of the replica, 0 if there is none
 * @param text as in the log
 */
public record NodeEvent(
    long timeMillis, Kind kind, Optional<PartitionId> partition, long term, String text) {

  /** Kinds of events. Later releases add constants. */
  public enum Kind {
    /** A replica has another role. */
    ROLE,
    /** A follower has another leader, or none. */
    LEADER,
    /** The members of a partition have changed. */
    CONFIGURATION,
    /** A snapshot was taken, sent or installed. */
    SNAPSHOT,
    /** A replica, or something that it tried, has failed. */
    FAILURE,
    /** Something has happened to a node or to the cluster. */
    NODE
  }
}
