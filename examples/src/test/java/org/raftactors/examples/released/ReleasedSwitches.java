package org.raftactors.examples.released;

import org.raftactors.LogPage;
import org.raftactors.PartitionStatus;
import org.raftactors.RejectReason;
import org.raftactors.SnapshotResult;
import org.raftactors.UnknownReason;
import org.raftactors.core.Role;
import org.raftactors.core.TransferOutcome;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.testkit.Fault;

/**
 * Switches of users of release 0.1.0 over each enum, without a default: one more constant, and
 * their programs do not compile. Like {@link ReleasedProgram} never changed.
 */
final class ReleasedSwitches {

  private ReleasedSwitches() {}

  static int of(RejectReason reason) {
    return switch (reason) {
      case NOT_LEADER, OVERLOADED, NO_SPACE, RESTORING, TOO_LARGE, UNAVAILABLE -> 1;
    };
  }

  static int of(UnknownReason reason) {
    return switch (reason) {
      case LEADERSHIP_LOST, SUPERSEDED, STOPPED, TIMED_OUT, RESULT_LOST -> 1;
    };
  }

  static int of(LogPage.Outcome outcome) {
    return switch (outcome) {
      case READ, COMPACTED, BUSY, UNAVAILABLE -> 1;
    };
  }

  static int of(PartitionStatus.State state) {
    return switch (state) {
      case RESTORING, RUNNING, RESTARTING, FAILED -> 1;
    };
  }

  static int of(SnapshotResult.Reason reason) {
    return switch (reason) {
      case UNSUPPORTED, NOTHING_APPLIED, RESTORING, NO_LEADER, OVERLOADED, UNAVAILABLE, FAILED -> 1;
    };
  }

  static int of(Role role) {
    return switch (role) {
      case FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER -> 1;
    };
  }

  static int of(TransferOutcome outcome) {
    return switch (outcome) {
      case DONE, ALREADY_LEADER, NOT_LEADER, NO_SUCH_VOTER, IN_PROGRESS, TIMED_OUT -> 1;
    };
  }

  static int of(StorePressure pressure) {
    return switch (pressure) {
      case NONE, LOW, RESERVED_ONLY, FULL -> 1;
    };
  }

  static int of(StoreVerdict.Kind kind) {
    return switch (kind) {
      case UNKNOWN, SOUND, UNMARKED, LOST_WRITES -> 1;
      case OTHER_HISTORY, OTHER_STORE, MARK_LOST, MARK_DAMAGED, DAMAGED_FILES -> 2;
    };
  }

  static int of(RocksDbStoreException.Reason reason) {
    return switch (reason) {
      case CONFIGURATION, DIRECTORY, LOCKED, FORMAT, CORRUPTED, IO, WRITE_FAILED, UNAVAILABLE -> 1;
      case QUEUE_FULL, TOO_LARGE, NO_SPACE, DELETED, OUT_OF_ORDER, FENCED, CLOSED -> 2;
    };
  }

  static int of(Fault fault) {
    return switch (fault) {
      case LOST_MESSAGES, DUPLICATED_MESSAGES, REORDERED_MESSAGES, CUTS, CRASHES, STOPS -> 1;
      case PAUSES, FAILING_DISKS, HANGING_DISKS, CLOCKS, LEADERSHIP_TRANSFERS -> 2;
    };
  }
}
