package org.raftactors.internal.support.monitoring;

import java.util.stream.Stream;

/**
 * The reason why a replica does not serve. Decisions and remedies go by this code, and the detail
 * of the replica's status is for people. Nodes send each other the names, so a name never changes.
 */
public enum FailureCode {
  /** The replica serves, or is in an ordinary step of a start or restart. */
  NONE,
  /** The replica has left its partition. */
  REMOVED,
  /** The replica has broken one of its own invariants. */
  INVARIANT_VIOLATED,
  /** The log is damaged, or has a format that this release cannot read. */
  LOG_DAMAGED,
  /** A majority has another state. */
  OUTVOTED,
  /** Another voter has another state, and no majority has decided yet. */
  DISPUTED,
  /** The state machine's own storage has failed, and is retried. */
  STORAGE_RETRIED,
  /** The state machine has not returned from a call. */
  HANGS,
  /** The state machine from before a crash has not returned from a call. */
  EARLIER_CALL_HANGS,
  /** This version of the application cannot read a committed command. */
  BLOCKED,
  /** The state machine has thrown while it applied a command. */
  APPLY_FAILED,
  /** A replay of the log has made other writes than the first run. */
  REPLAY_DIFFERS,
  /** The state machine has failed to split or merge. */
  RESHAPE_FAILED,
  /** The state machine has thrown at the end of a batch. */
  END_BATCH_FAILED,
  /** The state machine's store of results has thrown. */
  RESULT_STORE_FAILED,
  /** The state machine cannot restore an intact snapshot. */
  RESTORE_FAILED,
  /** Another kind of state machine has written the snapshot. */
  OTHER_KIND,
  /** The factory or the new state machine has thrown. */
  CREATE_FAILED,
  /** The factory has returned a state machine that is already in use. */
  SHARED_INSTANCE,
  /** The factory has failed to delete the storage of a state machine. */
  DISCARD_FAILED,
  /** The state machine's own storage does not fit the log. */
  STATE_MISFIT,
  /** The state machine has failed in a way that has no remedy of its own. */
  MACHINE_FAILED,
  /** Another release has reported a reason that this one does not know. */
  UNKNOWN;

  /** Is implemented by an exception that knows the reason better than the code that catches it. */
  public interface Carrier {
    FailureCode code();
  }

  /** Reads a name that a node of any release has sent. */
  public static FailureCode named(String name) {
    return Stream.of(values()).filter(each -> each.name().equals(name)).findAny().orElse(UNKNOWN);
  }

  /** Tells whether the state machine has failed, hangs or is blocked, while the log is intact. */
  public boolean isOfTheApplication() {
    return switch (this) {
      case NONE,
          REMOVED,
          INVARIANT_VIOLATED,
          LOG_DAMAGED,
          OUTVOTED,
          DISPUTED,
          STORAGE_RETRIED,
          UNKNOWN ->
          false;
      case HANGS,
          EARLIER_CALL_HANGS,
          BLOCKED,
          APPLY_FAILED,
          REPLAY_DIFFERS,
          RESHAPE_FAILED,
          END_BATCH_FAILED,
          RESULT_STORE_FAILED,
          RESTORE_FAILED,
          OTHER_KIND,
          CREATE_FAILED,
          SHARED_INSTANCE,
          DISCARD_FAILED,
          STATE_MISFIT,
          MACHINE_FAILED ->
          true;
    };
  }

  /** Tells whether the application cannot start, whatever its commands are. */
  public boolean isOfTheSetup() {
    return this == CREATE_FAILED || this == SHARED_INSTANCE || this == OTHER_KIND;
  }
}
