package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Keeps the rows of a {@code DiskMachine} from another kind of state machine, which might take them
 * for its own format. It is a class of its own, because the log shows only the class of a restore's
 * exception.
 */
final class SnapshotOfDiskMachineException extends IOException implements FailureCode.Carrier {

  private static final long serialVersionUID = 1L;

  /** The letters "RAFTROWS". */
  private static final long MAGIC = 0x52414654524f5753L;

  /** The size of a state without rows, if it has the id of a seed. */
  private static final int MOST_BYTES_WITHOUT_ROWS = 47;

  SnapshotOfDiskMachineException() {
    super(
        "the snapshot was written by a DiskMachine, but the state machine is of another kind."
            + " A partition cannot change its kind: start the node with the state machine that"
            + " wrote its data. A wrapper around a DiskMachine must pass on isRebuildable");
  }

  @Override
  public FailureCode code() {
    return FailureCode.OTHER_KIND;
  }

  /**
   * Recognizes the state of a {@code DiskMachine}. Its first letters do not suffice, since the
   * state of any other state machine may begin with a user's text. But a {@code DiskMachine}
   * reports the writes of each command, which no state machine of release 0.1.0 or 0.2.0 does.
   * Before its first command, its state has no rows, and ends with its checksum.
   *
   * @param start the first chunk of the state
   * @param writes the digest in the snapshot's header
   */
  static boolean appliesTo(ByteBuffer start, WriteDigest writes) {
    if (start.remaining() < Long.BYTES || start.getLong(0) != MAGIC) {
      return false;
    }
    return writes.hasBegun()
        || (start.remaining() <= MOST_BYTES_WITHOUT_ROWS && endsWithChecksum(start));
  }

  private static boolean endsWithChecksum(ByteBuffer state) {
    int end = state.remaining() - Integer.BYTES;
    CRC32C checksum = new CRC32C();
    checksum.update(state.slice(0, end));
    return (int) checksum.getValue() == state.getInt(end);
  }
}
