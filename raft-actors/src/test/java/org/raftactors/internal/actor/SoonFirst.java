package org.raftactors.internal.actor;

import java.util.random.RandomGenerator;

/**
 * Election time-outs of the replica that shall lead first: the first one is a twentieth of the
 * least, all later ones are another generator's. So a new partition has a leader at once.
 */
final class SoonFirst implements RandomGenerator {

  private final RandomGenerator later;
  private boolean drawn;

  SoonFirst(RandomGenerator later) {
    this.later = later;
  }

  @Override
  public long nextLong(long least, long bound) {
    if (drawn) {
      return later.nextLong(least, bound);
    }
    drawn = true;
    return least / 20;
  }

  @Override
  public long nextLong() {
    return later.nextLong();
  }
}
