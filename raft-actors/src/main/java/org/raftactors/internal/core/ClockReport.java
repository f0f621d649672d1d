package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;

/**
 * The distance between clocks, as a leader sees it.
 *
 * @param logMillis the time that an entry would get now, unless the log is behind the clocks
 * @param logAheadMillis by how much the time of the log is later than the clocks; less than 0 if it
 *     follows them
 * @param furthest the member whose wall clock differs most from what a majority says; null if none
 *     does, or nobody has told
 * @param clockAheadMillis by how much that one is later, less than 0 if it is earlier
 */
public record ClockReport(
    long logMillis, long logAheadMillis, @Nullable ReplicaId furthest, long clockAheadMillis) {

  /** Time that is ahead of the clocks loses one part of so many. */
  public static final long SLOWER = 10;
}
