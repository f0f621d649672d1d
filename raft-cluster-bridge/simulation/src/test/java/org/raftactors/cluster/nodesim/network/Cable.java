package org.raftactors.cluster.nodesim.network;

/**
 * One direction of a narrow link, which all connections across it share. They take turns, as those
 * of TCP roughly do, so a backlog delays mostly the messages of its own connection.
 *
 * <p>A cable may have a {@linkplain #dropWhenFull queue that drops packets}. TCP keeps that queue
 * full during a transfer, so all messages are late, and each connection now and then loses the same
 * packet three times. The times are those of Linux with BBR behind a queue of 200 ms.
 */
public final class Cable {

  /** The most that a connection sends in one turn. */
  static final int TURN_BYTES = 4 << 10;

  /** The waits before three retransmissions, of which the first takes half a second. */
  static final long STALL_NANOS = 3_500_000_000L;

  private static final long FULL_QUEUE_NANOS = 250_000_000;

  private final Network.Fault fault;
  private boolean drops;
  private long fullUntil;
  private long busyUntil;
  private long carried;

  Cable(Network.Fault fault) {
    this.fault = fault;
  }

  /** Returns the fault whose removal ends the narrowness. */
  public Network.Fault fault() {
    return fault;
  }

  /** Returns the bytes of all turns so far. */
  public long carried() {
    return carried;
  }

  /** Gives the cable a queue of limited length. */
  public void dropWhenFull() {
    drops = true;
  }

  /** Returns the time that a message spends in the full queue, or 0 if the queue is not full. */
  long queueNanos(long now) {
    return drops && now < fullUntil ? FULL_QUEUE_NANOS : 0;
  }

  /** Queues a turn, and returns the nanoseconds until its end. */
  long carry(long bytes, long now) {
    carried += bytes;
    busyUntil = Math.max(busyUntil, now) + bytes * 1_000_000_000L / fault.bytesPerSecond();
    if (bytes == TURN_BYTES) { // The transfer goes on after a stall.
      fullUntil = busyUntil + STALL_NANOS + FULL_QUEUE_NANOS;
    }
    return busyUntil - now;
  }
}
