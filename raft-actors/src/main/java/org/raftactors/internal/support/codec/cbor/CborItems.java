package org.raftactors.internal.support.codec.cbor;

import static java.util.Map.entry;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The closed list of the stored CBOR items that may become a declared type. An item that is not
 * listed here is a {@link CborDoubt}, whatever Jackson would make of it.
 */
final class CborItems {

  /** Judges the item at which a parser stands, and does not move the parser. */
  @FunctionalInterface
  interface Rule {
    boolean admits(JsonParser in) throws IOException;
  }

  /** Jackson writes a {@code Duration}, and an instant of {@code CborCodec.of}, with this scale. */
  static final int SCALE_OF_SECONDS = 9;

  /** A time in September 2001, or 31 years. Fewer seconds are more likely a {@code Duration}. */
  private static final BigDecimal EARLIEST_OLD_INSTANT = BigDecimal.valueOf(1_000_000_000);

  private static final Rule LONG = in -> isWhole(in, Long.MIN_VALUE, Long.MAX_VALUE);
  static final Rule INT = in -> isWhole(in, Integer.MIN_VALUE, Integer.MAX_VALUE);
  private static final Rule DOUBLE = in -> isFloating(in, Number::doubleValue);
  private static final Rule BOOLEAN = in -> in.currentToken().isBoolean();
  private static final Rule TEXT = in -> in.hasToken(JsonToken.VALUE_STRING);
  private static final Rule BINARY = in -> in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT);

  private static final Map<Class<?>, Rule> RULES =
      Map.ofEntries(
          entry(Long.class, LONG),
          entry(OptionalLong.class, LONG),
          entry(AtomicLong.class, LONG),
          entry(Integer.class, INT),
          entry(OptionalInt.class, INT),
          entry(AtomicInteger.class, INT),
          entry(Year.class, in -> in.hasToken(JsonToken.VALUE_NUMBER_INT) && INT.admits(in)),
          entry(Short.class, in -> isWhole(in, Short.MIN_VALUE, Short.MAX_VALUE)),
          entry(Byte.class, in -> isWhole(in, Byte.MIN_VALUE, Byte.MAX_VALUE)),
          entry(BigInteger.class, in -> wholeOf(in) != null),
          entry(scala.math.BigInt.class, in -> wholeOf(in) != null),
          entry(scala.math.BigDecimal.class, in -> in.currentToken().isNumeric()),
          entry(Double.class, DOUBLE),
          entry(OptionalDouble.class, DOUBLE),
          entry(Float.class, in -> isFloating(in, Number::floatValue)),
          entry(BigDecimal.class, in -> in.currentToken().isNumeric()),
          entry(Number.class, in -> in.currentToken().isNumeric()),
          entry(Boolean.class, BOOLEAN),
          entry(AtomicBoolean.class, BOOLEAN),
          entry(Character.class, in -> TEXT.admits(in) && in.getTextLength() == 1),
          entry(String.class, TEXT),
          entry(CharSequence.class, TEXT),
          entry(char[].class, TEXT),
          entry(byte[].class, BINARY),
          entry(ByteBuffer.class, BINARY),
          entry(UUID.class, BINARY),
          entry(Duration.class, CborItems::isSeconds),
          entry(Instant.class, CborItems::isOldInstant),
          entry(OffsetDateTime.class, CborItems::isOldInstant),
          entry(ZonedDateTime.class, CborItems::isOldInstant));

  /** {@code CborCodec.of} writes these types as lists of whole numbers. */
  private static final Set<Class<?>> LISTS_OF_NUMBERS =
      Set.of(LocalDate.class, LocalDateTime.class, LocalTime.class, YearMonth.class);

  private static final Pattern MILLISECONDS_IN_UTC =
      Pattern.compile(".*T\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,3})?(Z|\\+00:00)");

  private CborItems() {}

  /** Returns the items that a type, which must not be primitive, takes without any doubt. */
  static Rule of(Class<?> type) {
    if (type == OffsetTime.class) { // Its list ends with a text, which no other time has.
      return JsonParser::isExpectedStartArrayToken;
    }
    return RULES.getOrDefault(type, in -> false);
  }

  /** Returns the items from which the constructors and factories of a class can make it. */
  static List<Rule> takenBy(ValueInstantiator makes) {
    return Stream.of(
            entry(TEXT, makes.canCreateFromString()),
            entry(BOOLEAN, makes.canCreateFromBoolean()),
            entry(INT, makes.canCreateFromInt()),
            entry(LONG, makes.canCreateFromLong()),
            entry(of(BigInteger.class), makes.canCreateFromBigInteger()),
            entry(DOUBLE, makes.canCreateFromDouble()),
            entry(of(BigDecimal.class), makes.canCreateFromBigDecimal()))
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .toList();
  }

  static boolean takesListOfNumbers(Class<?> type) {
    return LISTS_OF_NUMBERS.contains(type);
  }

  /** Tells whether {@link #keepsText} decides. Only Scala's big numbers are written as texts. */
  static boolean takesText(Class<?> type) {
    return !RULES.containsKey(type)
        || type == UUID.class
        || type.getName().matches("(java\\.time|scala)\\..*");
  }

  /** Tells whether a value, or the key of a map, has all that its stored text says. */
  static boolean keepsText(String text, Object read) {
    if (read instanceof Enum<?> constant) {
      return text.equals(constant.name()) || isName(text);
    } else if (read instanceof Instant) {
      return text.endsWith("Z") || text.endsWith("+00:00");
    } else if (read instanceof OffsetDateTime || read instanceof ZonedDateTime) {
      return text.indexOf('T') > 0;
    } else if (read instanceof LocalDateTime) {
      return text.indexOf('T') > 0 && !text.endsWith("Z");
    } else if (read instanceof LocalTime || read instanceof OffsetTime) {
      return text.indexOf('T') < 0;
    } else if (read instanceof Date || read instanceof Calendar) {
      return MILLISECONDS_IN_UTC.matcher(text).matches();
    } else if (read instanceof Double || read instanceof Float) { // the key of a map
      double number = ((Number) read).doubleValue();
      return text.equals(read.toString())
          || (Double.isFinite(number) && text.equals(new BigDecimal(number).toPlainString()));
    } else if (read instanceof Locale locale && text.equals(locale.toLanguageTag())) {
      return true;
    }
    return text.equals(read instanceof TimeZone zone ? zone.getID() : read.toString());
  }

  /** An annotation may give a constant any name, but Jackson takes a number for its position. */
  private static boolean isName(String text) {
    return !text.isEmpty() && !Character.isDigit(text.charAt(0)) && text.equals(text.trim());
  }

  private static boolean isWhole(JsonParser in, long least, long most) throws IOException {
    if (in.hasToken(JsonToken.VALUE_NUMBER_INT)
        && in.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
      long number = in.getLongValue();
      return number >= least && number <= most;
    }
    BigDecimal whole = wholeOf(in);
    return whole != null
        && whole.compareTo(BigDecimal.valueOf(least)) >= 0
        && whole.compareTo(BigDecimal.valueOf(most)) <= 0;
  }

  private static @Nullable BigDecimal wholeOf(JsonParser in) throws IOException {
    BigDecimal number = amountOf(in);
    return number != null && (number.scale() <= 0 || number.stripTrailingZeros().scale() <= 0)
        ? number
        : null;
  }

  /** A decimal fits if it is printed with the same digits, and any other number if it is equal. */
  private static boolean isFloating(JsonParser in, UnaryOperator<Number> narrowing)
      throws IOException {
    boolean isDecimal = in.hasToken(JsonToken.VALUE_NUMBER_FLOAT);
    if (isDecimal && in.getNumberType() != JsonParser.NumberType.BIG_DECIMAL) {
      Number stored = in.getNumberValue();
      return Double.compare(stored.doubleValue(), narrowing.apply(stored).doubleValue()) == 0;
    }
    BigDecimal number = amountOf(in);
    Number near = number == null ? Double.NaN : narrowing.apply(number);
    return number != null
        && Double.isFinite(near.doubleValue())
        && (number.compareTo(new BigDecimal(near.doubleValue())) == 0
            || (isDecimal && number.compareTo(new BigDecimal(near.toString())) == 0));
  }

  /** Returns the exact value of a finite number, unless it has the form of a time. */
  private static @Nullable BigDecimal amountOf(JsonParser in) throws IOException {
    if (!in.currentToken().isNumeric()) {
      return null;
    }
    Number number = in.getNumberValue();
    if (number instanceof BigDecimal decimal) {
      return decimal.scale() == SCALE_OF_SECONDS ? null : decimal;
    } else if (number instanceof BigInteger whole) {
      return new BigDecimal(whole);
    } else if (in.hasToken(JsonToken.VALUE_NUMBER_INT)) {
      return BigDecimal.valueOf(number.longValue());
    }
    return Double.isFinite(number.doubleValue()) ? new BigDecimal(number.doubleValue()) : null;
  }

  /** Jackson writes no seconds at all as 0.0. */
  private static boolean isSeconds(JsonParser in) throws IOException {
    return in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
        && in.getNumberValue() instanceof BigDecimal seconds
        && (seconds.scale() == SCALE_OF_SECONDS || (seconds.scale() == 1 && seconds.signum() == 0));
  }

  /** {@code CborCodec.of} writes an instant as the seconds since 1970. */
  private static boolean isOldInstant(JsonParser in) throws IOException {
    return isSeconds(in) && in.getDecimalValue().compareTo(EARLIEST_OLD_INSTANT) >= 0;
  }

  /** Tells whether {@code CborCodec.of} writes a type as such a number. */
  static boolean isOldFormOf(Class<?> type, JsonToken token) {
    return token == JsonToken.VALUE_NUMBER_INT
        ? Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type)
        : token == JsonToken.VALUE_NUMBER_FLOAT
            && Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class).contains(type);
  }

  /** Names the kind of an item, for a message that must not quote it. */
  static String kindOf(JsonToken token) {
    return switch (token) {
      case VALUE_NUMBER_INT -> "a whole number";
      case VALUE_NUMBER_FLOAT -> "a decimal number";
      case VALUE_STRING -> "a text";
      case VALUE_TRUE, VALUE_FALSE -> "a boolean";
      case VALUE_EMBEDDED_OBJECT -> "bytes";
      case VALUE_NULL -> "null";
      case START_ARRAY -> "a list";
      default -> "a record or map";
    };
  }

  /** Returns the content of a single item, to be compared with that of another one. */
  static String contentOf(JsonParser in) throws IOException {
    if (in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT)
        && in.getEmbeddedObject() instanceof byte[] bytes) {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
    // An object that a migration has embedded has no text.
    return String.valueOf(in.currentToken().isNumeric() ? in.getNumberValue() : in.getText());
  }
}
