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
 *
 * <p>The pause before the restart grows from {@code restart-backoff-min} to {@code
 * restart-backoff-max}. A query that fails in this way is rejected with {@code replica-restarting},
 * so the client asks another replica. A merge is not given up. An exception from {@code close} is
 * only logged.
 *
 * <p>If the failure occurs while the replica starts, in {@code create}, {@code discard} or {@code
 * restore}, only the start of the state machine is retried. The replica stays {@code RESTORING},
 * votes and stores the log, and the detail of its status has the failure's message. A replica whose
 * storage opens, but then fails at every write, restarts again and again. Each time, it does not
 * vote for {@code restart-backoff-min} and while it reads its log. For the rest of the pause, only
 * its state machine waits.
 *
 * <p>Storage that several replicas share may have to close all their instances, including those
 * that have seen no error. Call {@link ReplicaContext#restart} for each of them.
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
   * @param cause the exception of the storage, which is logged without its message
   */
  public StorageFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
