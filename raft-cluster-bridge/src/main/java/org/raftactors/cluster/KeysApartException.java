package org.raftactors.cluster;

import org.raftactors.PartitionId;

/**
 * Failure of a batch whose keys are not all in one partition, for instance after a split. The batch
 * was not applied and never will be. For a batch with a {@link RequestId} that holds for all calls
 * with the id, since the partition has looked the id up. If the partition cannot be asked, the
 * outcome is {@code Rejected} or {@code Unknown} instead.
 */
public final class KeysApartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  KeysApartException(PartitionId first, PartitionId other) {
    super(
        "the batch was not applied: its keys must be in one partition, but are in %s and %s"
            .formatted(first, other));
  }
}
