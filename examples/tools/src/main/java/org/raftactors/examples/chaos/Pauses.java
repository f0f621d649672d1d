package org.raftactors.examples.chaos;

/** Times at which all clients pause, so that partitions fall asleep and faults strike them then. */
record Pauses(ChaosOptions options, Clock clock) {

  /**
   * Ends of the spans of one cycle: load, pause, load, ... The last outlasts a node's detection.
   */
  private static final long[] ENDS_MILLIS = {
    2_000, 2_500, 3_000, 4_500, 6_000, 8_000, 10_000, 16_000
  };

  /** Milliseconds until the load goes on; 0 while it does. */
  long left() {
    long now = clock.nowMillis();
    long inCycle = now % ENDS_MILLIS[ENDS_MILLIS.length - 1];
    int span = 0;
    while (inCycle >= ENDS_MILLIS[span]) {
      span++;
    }
    boolean pauses = options.sleep() && span % 2 == 1 && now < options.seconds() * 1_000L;
    return pauses ? ENDS_MILLIS[span] - inCycle : 0;
  }
}
