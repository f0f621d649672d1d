package org.raftactors.codec.cbor;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** Tells the comparators that spell out the natural order from those with an order of their own. */
final class CborComparators {

  private static final List<Long> NUMBERS = List.of(-10L, -1L, 0L, 1L, 2L, 10L, 11L, 1_000_003L);

  /** Values of the usual types of keys, in their natural order. */
  private static final List<List<?>> SAMPLES =
      List.of(
          List.of(" b", "10", "9", "B", "a", "aa", "b"),
          NUMBERS,
          numbers(Long::intValue),
          numbers(number -> number / 1e3),
          numbers(number -> BigDecimal.valueOf(number, 3)),
          numbers(Instant.EPOCH::plusNanos),
          numbers(LocalDate::ofEpochDay),
          numbers(LocalDate.EPOCH.atStartOfDay()::plusNanos),
          numbers(number -> new UUID(number, 0)));

  private CborComparators() {}

  private static List<?> numbers(Function<Long, Object> convert) {
    return NUMBERS.stream().map(convert).toList();
  }

  /**
   * Tells whether a comparator, such as {@code Long::compare}, sorts like the natural order. The
   * elements of its collection cannot show that, because a new collection has too few.
   */
  @SuppressWarnings("unchecked") // A comparator of another type throws.
  static boolean sortsNaturally(Comparator<?> order) {
    int applicable = SAMPLES.size();
    for (List<?> rising : SAMPLES) {
      try {
        for (int i = 1; i < rising.size(); i++) {
          if (((Comparator<Object>) order).compare(rising.get(i - 1), rising.get(i)) >= 0) {
            return false;
          }
        }
      } catch (RuntimeException e) {
        applicable--;
      }
    }
    return applicable > 0;
  }
}
