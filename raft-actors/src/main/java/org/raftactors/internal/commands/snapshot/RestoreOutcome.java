package org.raftactors.internal.commands.snapshot;

import java.util.List;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.apply.ExactlyOnceState;

/**
 * Outcome of restoring a state machine.
 *
 * @param <M> the state machine
 */
public sealed interface RestoreOutcome<M extends StateMachine<?, ?, ?>> {

  /**
   * Returns the snapshots that were found unusable on the way: to be reported, by name.
   *
   * @return perhaps none
   */
  List<UnusableSnapshotException> damaged();

  /**
   * It has the state of a snapshot.
   *
   * @param machine has restored it
   * @param hosted the exactly-once state at the same index
   * @param snapshot which one
   * @param damaged newer ones that were not usable, and others
   * @param <M> the state machine
   */
  record Restored<M extends StateMachine<?, ?, ?>>(
      M machine,
      ExactlyOnceState hosted,
      SnapshotInfo snapshot,
      List<UnusableSnapshotException> damaged)
      implements RestoreOutcome<M> {}

  /**
   * There is no snapshot that can be used. If the log does not reach back to the beginning, the
   * replica needs one from its leader.
   *
   * @param damaged one exception for each snapshot that was not usable
   * @param <M> the state machine
   */
  record NoneUsable<M extends StateMachine<?, ?, ?>>(List<UnusableSnapshotException> damaged)
      implements RestoreOutcome<M> {}
}
