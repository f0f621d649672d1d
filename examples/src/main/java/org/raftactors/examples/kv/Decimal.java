package org.raftactors.examples.kv;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Values that hold a number. Replicas decide by this syntax, so it can never change: ASCII digits
 * with an optional sign, and the white space around them that {@code echo} or an editor leaves.
 */
final class Decimal {

  /** The range, for messages. */
  static final String RULE = "a whole number from " + Long.MIN_VALUE + " to " + Long.MAX_VALUE;

  private static final int MAX_BYTES = 64;
  private static final Pattern NUMBER = Pattern.compile("\uFEFF?[ \t\r\n]*([+-]?[0-9]+)[ \t\r\n]*");

  private Decimal() {}

  /** Returns the number, or nothing if the value is none of 64 bits. */
  static OptionalLong parse(ByteString value) {
    if (value.length() > MAX_BYTES) {
      return OptionalLong.empty();
    }
    Matcher number = NUMBER.matcher(value.utf8String());
    try {
      return number.matches()
          ? OptionalLong.of(Long.parseLong(number.group(1)))
          : OptionalLong.empty();
    } catch (NumberFormatException outOfRange) {
      return OptionalLong.empty();
    }
  }

  static ByteString format(long number) {
    return ByteString.fromString(Long.toString(number));
  }
}
