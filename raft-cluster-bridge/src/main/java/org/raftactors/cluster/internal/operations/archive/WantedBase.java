package org.raftactors.cluster.internal.operations.archive;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;

/**
 * The archiver's request for a new base. The thread for bases fills it in. The snapshot is taken
 * after the request, so it includes all entries that were archived before.
 */
final class WantedBase {

  final PartitionId partition;
  final Stamp stamp;

  /** The lowest index from which the archived log goes on. Only for the archiver's thread. */
  long floor;

  /** Notes the first segment with entries after the floor. Only for the archiver's thread. */
  Start log = Start.MISSING;

  /** The monotonic time before which a failed attempt is not retried. Only for the other thread. */
  OptionalLong notBefore = OptionalLong.empty();

  /** The number of uploads that have begun. Only for the other thread. */
  int uploads;

  /** A replica has failed since the request. Only for the archiver's thread. */
  boolean isDoubted;

  /** The base, once it has been read back. */
  volatile @Nullable Start stored;

  volatile boolean isMissing;
  volatile boolean isDemanded;
  volatile boolean isDropped;
  volatile String problem = "";

  WantedBase(PartitionId partition, Stamp stamp, long floor) {
    this.partition = partition;
    this.stamp = stamp;
    this.floor = floor;
  }
}
