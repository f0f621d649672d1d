package org.raftactors.internal.core.replication;

import java.util.ArrayDeque;

/**
 * The appends in flight to one follower, or the ranges of one snapshot that were asked for. The
 * times of their acknowledgements show how many bytes in flight suit the link.
 */
public final class InflightWindow {

  /** Takes a quarter of a second at 1 Mbit/s. */
  public static final long LEAST_BYTES = 32 << 10;

  /** The time for which the bytes in flight may hold up other messages. */
  private static final double QUEUE_NANOS = 500_000_000;

  /**
   * A measured round trip includes the queue of the other windows on the link. Without this bound,
   * they would lengthen that queue in turns.
   */
  private static final double LONGEST_ROUND_TRIP = 1_000_000_000;

  /** The bytes in flight count those of this flight, and of all before it when it was sent. */
  private record Flight(long last, long bytes, long inFlight, long sentAt) {}

  private final ArrayDeque<Flight> flights = new ArrayDeque<>();
  private long bytes;
  private long suitableBytes = LEAST_BYTES;

  /** The time of a flight that did not queue, so that a long way or a slow disk costs no speed. */
  private double roundTrip = LONGEST_ROUND_TRIP;

  int size() {
    return flights.size();
  }

  long bytes() {
    return bytes;
  }

  /** Returns the bytes in flight that keep the link busy, and wait at most half a second. */
  public long suitableBytes() {
    return suitableBytes;
  }

  /** Notes bytes that reach up to an index or an offset. */
  public void sent(long last, long size, long now) {
    bytes += size;
    flights.add(new Flight(last, size, bytes, now));
  }

  /** Notes that everything up to an index or an offset has arrived. */
  public void acknowledged(long upTo, long now) {
    while (!flights.isEmpty() && flights.getFirst().last() <= upTo) {
      Flight flight = flights.removeFirst();
      bytes -= flight.bytes();
      double took = (double) Math.max(1, now - flight.sentAt());
      roundTrip = Math.min(took, flight.inFlight() <= LEAST_BYTES ? LONGEST_ROUND_TRIP : roundTrip);
      double room = (roundTrip + QUEUE_NANOS) / took;
      // A flight that was in time may have been small only because there was no more to send.
      long least = room >= 1 ? suitableBytes : LEAST_BYTES;
      suitableBytes = Math.max(least, (long) (room * (double) flight.inFlight()));
    }
  }

  /** Forgets the flights, and also the speed of the link, which may have changed. */
  public void clear() {
    flights.clear();
    bytes = 0;
    suitableBytes = LEAST_BYTES;
    roundTrip = LONGEST_ROUND_TRIP;
  }
}
