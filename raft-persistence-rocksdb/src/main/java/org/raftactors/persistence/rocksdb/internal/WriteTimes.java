package org.raftactors.persistence.rocksdb.internal;

import java.util.List;

/**
 * Durations of the batches of a store, each from the start of its write to the end of its sync.
 *
 * @param buckets all batches so far, by ascending duration
 * @param recentWrites number of batches that ended within the last 10 to 20 seconds
 * @param recentMeanNanos their mean duration, 0 if there were none
 * @param recentMaxNanos their longest duration, 0 if there were none
 */
public record WriteTimes(
    List<Bucket> buckets, long recentWrites, long recentMeanNanos, long recentMaxNanos) {

  /**
   * The batches that took longer than the bound of the bucket before.
   *
   * @param upperBoundNanos longest duration; {@link Long#MAX_VALUE} for the last bucket
   * @param count number of batches
   * @param sumNanos sum of their durations
   */
  public record Bucket(long upperBoundNanos, long count, long sumNanos) {}
}
