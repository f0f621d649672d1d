package org.raftactors.state.internal.rows;

/**
 * Finds the targets for which much weight is stalled, in 8 KiB for any number of targets. It uses
 * the summary of Misra and Gries in each of several buckets. A weight is never too high, so no
 * caller is rejected for another target. It is too low by at most a ninth of what was added to its
 * bucket meanwhile. Belongs to a {@link BacklogCount}; nothing is durable.
 */
final class HeavyTargets {

  private static final int BUCKET_BITS = 6;
  private static final int PLACES = 8;

  private final long[] targets = new long[PLACES << BUCKET_BITS];
  private final long[] weights = new long[targets.length];

  private static int bucketOf(long target) {
    return PLACES * (int) ((target * 0x9e3779b97f4a7c15L) >>> (Long.SIZE - BUCKET_BITS));
  }

  /** Returns the place of a target, or else the lightest place of its bucket. */
  private int placeFor(long target) {
    int first = bucketOf(target);
    int lightest = first;
    for (int place = first; place < first + PLACES; place++) {
      if (targets[place] == target) {
        return place;
      }
      lightest = weights[place] < weights[lightest] ? place : lightest;
    }
    return lightest;
  }

  long weightOf(long target) {
    int place = placeFor(target);
    return targets[place] == target ? weights[place] : 0;
  }

  /** Adds a weight, which is negative for letters that are no longer stalled. */
  void add(long target, long weight) {
    int place = placeFor(target);
    if (targets[place] == target) {
      weights[place] = Math.max(0, weights[place] + weight);
    } else if (weight > 0) {
      long uncounted = Math.min(weight, weights[place]);
      for (int first = bucketOf(target), i = first; i < first + PLACES; i++) {
        weights[i] -= uncounted;
      }
      if (weight > uncounted) {
        targets[place] = target;
        weights[place] = weight - uncounted;
      }
    }
  }
}
