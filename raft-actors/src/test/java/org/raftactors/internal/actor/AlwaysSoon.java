package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Election timeouts of a replica that campaigns until it leads, whatever its settings say. They
 * grow, so that an election also ends on a slow machine.
 */
final class AlwaysSoon implements RandomGenerator {

  private static final long STEP = Duration.ofMillis(50).toNanos();

  private final RandomGenerator otherNumbers;
  private long timeout;

  AlwaysSoon(RandomGenerator otherNumbers) {
    this.otherNumbers = otherNumbers;
  }

  @Override
  public long nextLong(long least, long bound) {
    timeout += STEP;
    return timeout;
  }

  @Override
  public long nextLong() {
    return otherNumbers.nextLong();
  }
}
