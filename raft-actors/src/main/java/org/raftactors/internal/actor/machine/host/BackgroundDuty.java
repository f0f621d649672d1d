package org.raftactors.internal.actor.machine.host;

/**
 * Work that the {@link StateMachineHost} does between its batches, and that depends on the state of
 * its state machine. All calls come from the host's thread. A new duty joins the list in {@link
 * BackgroundDuties}.
 */
interface BackgroundDuty {

  /** Called after each batch. A duty that has stopped may begin again here. */
  void batchEnded();

  /** Called when a reason to hold messages and calls begins or ends between two batches. */
  default void holdChanged() {}

  /** Called before an entry changes the fence, which may change the keys of the partition. */
  void stop();

  /** Called before the state is replaced by a received snapshot, and when the host ends. */
  default void dropState() {
    stop();
  }
}
