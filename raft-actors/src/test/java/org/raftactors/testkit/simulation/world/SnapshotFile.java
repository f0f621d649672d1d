package org.raftactors.testkit.simulation.world;

import org.raftactors.internal.core.log.SnapshotBase;

/**
 * Content of a snapshot: the registers, and the hash of everything that was applied to them. It
 * never changes; {@link SnapshotFiles} knows whether it can still be read.
 *
 * @param base its label
 * @param timestampMillis of the last entry in it
 * @param registers the state, not to be changed
 * @param chain the hash of everything applied
 */
@SuppressWarnings("ArrayRecordComponent") // compared by hand
record SnapshotFile(SnapshotBase base, long timestampMillis, long[] registers, long chain) {

  long index() {
    return base.position().index();
  }

  /** Compares label and hash, so that snapshots of different replicas can be equal. */
  boolean isSameAs(SnapshotFile other) {
    return base.equals(other.base) && chain == other.chain;
  }
}
