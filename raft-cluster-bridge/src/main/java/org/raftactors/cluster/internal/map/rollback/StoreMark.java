package org.raftactors.cluster.internal.map.rollback;

/**
 * Position of a store when its node told it. All of it was durable by then.
 *
 * @param start the number of the start that it was in
 * @param run the random number of that start
 * @param batch the last batch that was synced
 */
public record StoreMark(long start, long run, long batch) {

  @Override
  public String toString() {
    return "batch " + batch + " of start " + start + " (run " + Long.toHexString(run) + ")";
  }
}
