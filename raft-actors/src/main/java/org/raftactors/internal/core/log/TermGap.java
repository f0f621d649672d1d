package org.raftactors.internal.core.log;

/**
 * The terms that a partition skips at a restore or a recovery. The old cluster, and other clusters
 * from the same data, have used the next terms. A log token does not name its cluster, so the gap
 * tells their tokens from those of the new cluster.
 */
public final class TermGap {

  private static final long LEAST = 100_000;

  private TermGap() {}

  /** Returns the number of terms that a new cluster skips, which is the same on all its nodes. */
  public static long of(String clusterId) {
    return LEAST + Math.floorMod((long) clusterId.hashCode(), 9 * LEAST);
  }

  /** Tells whether a gap lies between two terms. The old cluster may have used half of it. */
  public static boolean separates(long earlier, long later) {
    return later - earlier > LEAST / 2;
  }
}
