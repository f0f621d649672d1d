package org.raftactors.cluster.nodesim.money;

import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What differs between the builds of a {@link Bank}. Each build reads the encodings of all others.
 *
 * @param limit the most cents in one payment
 * @param reverses whether bookings are stored and answered backwards
 * @param padding the number of blanks after a message
 * @param stamps gives the {@link Booking#stamp}
 */
public record Rules(long limit, boolean reverses, int padding, Supplier<String> stamps) {

  /** The rules of a bank whose commands run on all replicas. */
  static final Rules FIXED = new Rules(Long.MAX_VALUE, false, 0, () -> "");

  public static Rules draw(RandomGenerator random, Supplier<String> stamps) {
    return new Rules(random.nextInt(50, 110), random.nextBoolean(), random.nextInt(3), stamps);
  }

  String encode(Booking booking) {
    return reverses ? booking.reversed() : booking.toString();
  }

  String encode(Order message) {
    return message + " ".repeat(padding);
  }
}
