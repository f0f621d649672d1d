package org.raftactors.testkit.internal.ports;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds ports that stay {@linkplain PortReservation reserved} until this JVM ends. */
public final class FreePorts {
  private static final PortReservation RESERVATION = new PortReservation(15_000, 31_999);

  private FreePorts() {}

  /** Returns one port. */
  public static int one() {
    return findBlock(1);
  }

  /** Returns a new list of different ports. */
  public static List<Integer> find(int count) {
    return new ArrayList<>(Stream.generate(FreePorts::one).limit(count).toList());
  }

  /** Returns the first of consecutive ports. */
  public static int findBlock(int count) {
    return RESERVATION.reserve(count);
  }
}
