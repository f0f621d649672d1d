package org.raftactors;

import org.jspecify.annotations.Nullable;

/**
 * Reports that the storage of a state machine has failed, for example because its disk is full. Any
 * method of a {@link StateMachine}, its {@link SnapshotView} or its {@link StateMachineFactory} may
 * throw it, also as the cause of another exception. The replica then closes the instance, and
 * starts again after a back-off, whereas other exceptions stop the replica for good.
 *
 * <p>Throw it only for faults of this node. An exception that a command causes on every replica
 * would restart them all without end. The message is logged, so it should not quote commands.
 */
public final class StorageFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * Makes a failure without a cause.
   *
   * @param message names the storage and what is wrong with it
   */
  public StorageFailure(String message) {
    super(message);
  }

  /**
   * Makes a failure with a cause.
   *
   * @param message names the storage and what is wrong with it
   * @param cause the exception of the storage
   */
  public StorageFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
