package org.raftactors.codec.cbor;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes differences between a value and its copy that correct programs have. They resemble
 * losses of data, and no test can tell the two apart in general, so each rule is narrow.
 */
final class CborEquivalents {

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

  private static final Pattern BLANKS = Pattern.compile("(?U)\\s+");

  private CborEquivalents() {}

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

  /** Tells whether two values differ only in case, blanks, scale, or the order of elements. */
  static boolean differOnlyInForm(@Nullable Object written, @Nullable Object read) {
    if (written instanceof String one && read instanceof String other) {
      return BLANKS
          .matcher(one)
          .replaceAll("")
          .equalsIgnoreCase(BLANKS.matcher(other).replaceAll(""));
    } else if (written instanceof List<?> one && read instanceof Collection<?> other) {
      return one.size() == other.size() && new HashSet<>(one).equals(new HashSet<>(other));
    }
    return written instanceof BigDecimal one
        && read instanceof BigDecimal other
        && one.compareTo(other) == 0;
  }

  /**
   * Lets a copy compute a cached field again, by calling only methods that are meant to observe.
   *
   * @return false if one of them throws, as it may if the field has held data, or if the method
   *     with the field's name is a fluent setter
   */
  @SuppressWarnings("ReferenceEquality") // A fluent setter returns its own object.
  static boolean fillCache(Object copy, String field) {
    String observers = "(get|is)[A-Z].*|hashCode|toString|" + Pattern.quote(field);
    try {
      for (Method method : copy.getClass().getMethods()) {
        if (method.getParameterCount() == 0
            && !Modifier.isStatic(method.getModifiers())
            && method.getReturnType() != void.class
            && method.getName().matches(observers)
            && method.trySetAccessible()
            && method.invoke(copy) == copy
            && method.getName().equals(field)) {
          return false;
        }
      }
      return true;
    } catch (ReflectiveOperationException e) {
      return false;
    }
  }
}
