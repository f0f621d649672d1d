package org.raftactors.internal.support.monitoring;

/**
 * Size of a replica's state, as far as the library can tell.
 *
 * @param snapshotBytes size of its last snapshot, 0 if it has never had one
 * @param appliedBytes of the entries that were applied since
 * @param divisible true if its state machine can split and merge
 */
public record StateSize(long snapshotBytes, long appliedBytes, boolean divisible) {

  /** {@return the bytes that a new replica would receive} */
  public long totalBytes() {
    return snapshotBytes + appliedBytes;
  }
}
