package org.raftactors.testkit.simulation.check;

import java.util.Arrays;

/**
 * The truth about what was committed when, in the time of the world: no clock, message or opinion
 * of a replica has a part in it.
 */
public final class CommitTimes {

  private long[] times = new long[64];
  private long[] indexes = new long[64];
  private int size;

  /**
   * Some replica has taken a step.
   *
   * @param highest the highest index that any replica knows to be committed
   * @param now the time of the world, never earlier than before
   */
  public void stepped(long highest, long now) {
    if (highest <= (size == 0 ? 0 : indexes[size - 1])) {
      return;
    }
    if (size == times.length) {
      times = Arrays.copyOf(times, 2 * size);
      indexes = Arrays.copyOf(indexes, 2 * size);
    }
    times[size] = now;
    indexes[size++] = highest;
  }

  /**
   * Tells what every state that is not older than a moment has.
   *
   * @param time of the world
   * @return the highest index that was committed before
   */
  public long committedBefore(long time) {
    int at = Arrays.binarySearch(times, 0, size, time);
    int before = at < 0 ? -at - 1 : at;
    while (before > 0 && times[before - 1] >= time) {
      before--;
    }
    return before == 0 ? 0 : indexes[before - 1];
  }
}
