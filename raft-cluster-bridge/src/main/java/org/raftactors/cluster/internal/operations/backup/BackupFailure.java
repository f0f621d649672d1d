package org.raftactors.cluster.internal.operations.backup;

import org.jspecify.annotations.Nullable;

/**
 * The failures of a backup on which other nodes and the command line act. The released formats of a
 * refused loan and of a backup's stream carry only a text, so each failure has a marker in that
 * text. The markers are part of the protocol, and must not be reworded.
 */
public enum BackupFailure {
  /** The replica is in a long call, which may still end. */
  STALLED(
      "its state machine has not returned from a call for"
          + " raft-actors.partition.apply-stall-timeout"),
  /** It is of no use to ask that replica again. */
  STUCK("its state machine is stuck: "),
  /** It is of no use to ask another node for the backup. */
  HOPELESS("most of its state machines do not work; see 'explain': "),
  /** The backup can be taken again at once. */
  OVERTAKEN("the cluster's format level has risen");

  private final String marker;

  BackupFailure(String marker) {
    this.marker = marker;
  }

  public String marker() {
    return marker;
  }

  public boolean isIn(@Nullable String text) {
    return text != null && text.contains(marker);
  }
}
