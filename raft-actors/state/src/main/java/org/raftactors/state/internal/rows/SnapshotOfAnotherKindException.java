package org.raftactors.state.internal.rows;

import java.io.IOException;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Refuses a snapshot that holds no rows. It has a class of its own, because the log shows only the
 * class of an exception that a state machine throws.
 */
final class SnapshotOfAnotherKindException extends IOException implements FailureCode.Carrier {

  private static final long serialVersionUID = 1L;

  SnapshotOfAnotherKindException() {
    super(
        "the snapshot was not written by a DiskMachine, but by another kind of state machine."
            + " A partition cannot change its kind: start the node with the state machine that"
            + " wrote its data");
  }

  @Override
  public FailureCode code() {
    return FailureCode.OTHER_KIND;
  }
}
