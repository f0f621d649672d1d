package org.raftactors.examples.chaos;

import java.util.List;

/**
 * Greatest possible age of the message from which a replica learned its leader's position. A stale
 * read's bound counts from when that message was handled. A message that a fault held up may have
 * been sent at the beginning of the fault.
 */
final class Lateness {

  /** A machine with more processes than cores, slow connections, connections made again. */
  static final long GRACE_NANOS = 5_000_000_000L;

  private final List<Strike> strikes;

  Lateness(List<Strike> strikes) {

    this.strikes = strikes.stream().filter(strike -> strike.fault().kind().isScheduled()).toList();
  }

  /**
   * When the oldest message may have been sent that was handled between two times.
   *
   * @param from the earliest time that it can have been handled
   * @param to the latest
   */
  long oldest(long from, long to) {
    long oldest = from - GRACE_NANOS;
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Strike strike : strikes) {
        // One that is not over yet lets nothing through.
        if (strike.ended() <= to && lastDelivery(strike) >= oldest && strike.began() < oldest) {
          oldest = strike.began();
          moved = true;
        }
      }
    }
    return oldest;
  }

  /** After a black hole, the next retransmission can take as long as the fault has lasted. */
  private static long lastDelivery(Strike strike) {
    boolean backsOff = strike.fault().manner() == Link.Mode.BLACK_HOLE;
    return strike.ended() + (backsOff ? strike.ended() - strike.began() : 0);
  }
}
