package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The place from which a partition is replayed.
 *
 * @param base the snapshot; null if the log is archived from index 1, or the base is missing
 * @param bytes the size of the base, 0 if none is needed, and -1 while it is missing
 * @param since no segment before this number has an entry after the base; 0 if no segment has any
 * @param sinceMillis the time of that segment, or an earlier time if a new base is due early
 */
record Start(@Nullable BaseName base, long bytes, long since, long sinceMillis) {

  static final Start EMPTY = new Start(null, 0, 0, 0);
  static final Start MISSING = new Start(null, -1, 0, 0);

  boolean isMissing() {
    return bytes < 0;
  }

  long index() {
    return base == null ? 0 : base.index();
  }

  /** Notes that a segment has entries of the partition. */
  Start continuedIn(long segment, long millis) {
    return since == 0 ? new Start(base, bytes, segment, millis) : this;
  }

  /** Makes the base look older, so that each later archiver renews it, but never younger. */
  Start backdated(long segment, long millis) {
    return since == 0
        ? new Start(base, bytes, segment, millis)
        : new Start(base, bytes, since, Math.min(sinceMillis, millis));
  }

  /**
   * Tells whether the entries after the base began at least this long ago, or a clock has leapt.
   */
  boolean isOlderThan(Duration age, long nowMillis) {
    return since > 0 && Math.abs(nowMillis - sinceMillis) >= age.toMillis();
  }

  /**
   * Tells whether the store has all that a replay needs.
   *
   * @param unbrokenFrom the number from which on no segment is missing
   */
  boolean isStored(Predicate<BaseName> listed, long unbrokenFrom) {
    return (base == null || listed.test(base)) && (since == 0 || since >= unbrokenFrom);
  }
}
