package org.raftactors.cluster.nodesim.network;

/**
 * One direction of a narrow link, which all connections across it share. They take turns, as those
 * of TCP roughly do, so a backlog delays mostly the messages of its own connection.
 */
public final class Cable {

  /** The most that a connection sends in one turn. */
  static final int TURN_BYTES = 4 << 10;

  private final Network.Fault fault;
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

  /** Queues a turn, and returns the nanoseconds until its end. */
  long carry(long bytes, long now) {
    carried += bytes;
    busyUntil = Math.max(busyUntil, now) + bytes * 1_000_000_000L / fault.bytesPerSecond();
    return busyUntil - now;
  }
}
