package org.raftactors.journal.internal.lease;

import java.time.Duration;

/**
 * The times of a lease.
 *
 * @param timeout the time after its last renewal at which a lease expires
 * @param interval the time between renewals
 * @param operation the time for which a command is retried
 */
public record LeaseTimes(Duration timeout, Duration interval, Duration operation) {

  /** Checks the ranges, and throws an {@code IllegalArgumentException} that names the setting. */
  public LeaseTimes {
    // One wrong wall clock can move the log's time by a second in each direction.
    require("heartbeat-interval", interval, Duration.ofSeconds(1), "1s");
    require("heartbeat-timeout", timeout, interval.multipliedBy(4), "four heartbeat intervals");
    require("lease-operation-timeout", operation, Duration.ofMillis(100), "100ms");
  }

  private static void require(String setting, Duration value, Duration least, String inWords) {
    if (value.compareTo(least) < 0 || value.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          "the lease's %s is %dms, but must be from %s to 1h"
              .formatted(setting, value.toMillis(), inWords));
    }
  }

  /**
   * Gives the time for which a holder trusts a successful command, counted from its sending. The
   * rest of the timeout is the margin for differences of clocks, and for stopping the holder's
   * work.
   */
  long trustedNanos() {
    return timeout.toNanos() - 2 * interval.toNanos();
  }
}
