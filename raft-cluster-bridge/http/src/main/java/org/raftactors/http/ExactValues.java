package org.raftactors.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Set;
import java.util.regex.Pattern;

/** Refuses values that Jackson accepts, but that a caller has hardly meant or no codec stores. */
@SuppressWarnings("serial")
final class ExactValues extends DelegatingDeserializer {

  private static final Pattern NUMBER = Pattern.compile("\\s*-?[\\d.]+\\s*");

  /** Jackson would guess the unit of a number, even of one in quotes. */
  private static final Set<Class<?>> TIMES =
      Set.of(
          Instant.class,
          OffsetDateTime.class,
          ZonedDateTime.class,
          LocalDate.class,
          Duration.class);

  private static final Set<Class<?>> FRACTIONS =
      Set.of(Double.class, double.class, Float.class, float.class, BigDecimal.class);

  private ExactValues(JsonDeserializer<?> reader) {
    super(reader);
  }

  static SimpleModule module() {
    return new SimpleModule()
        .setDeserializerModifier(
            new BeanDeserializerModifier() {
              @Override
              public JsonDeserializer<?> modifyDeserializer(
                  DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
                Class<?> type = bean.getBeanClass();
                boolean checks =
                    type == String.class || TIMES.contains(type) || FRACTIONS.contains(type);
                return checks ? new ExactValues(reader) : reader;
              }

              @Override
              public KeyDeserializer modifyKeyDeserializer(
                  DeserializationConfig config, JavaType type, KeyDeserializer reader) {
                return !FRACTIONS.contains(type.getRawClass())
                    ? reader
                    : new KeyDeserializer() {
                      @Override
                      public Object deserializeKey(String key, DeserializationContext context)
                          throws IOException {
                        return checked(reader.deserializeKey(key, context), true, context);
                      }
                    };
              }
            });
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
    return new ExactValues(reader);
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    boolean isText =
        parser.hasToken(JsonToken.VALUE_STRING) && !NUMBER.matcher(parser.getText()).matches();
    return checked(super.deserialize(parser, context), isText, context);
  }

  private static Object checked(Object value, boolean isText, DeserializationContext context)
      throws IOException {
    String rule;
    if (value instanceof BigDecimal amount && Math.abs((long) amount.scale()) > 300) {
      rule = "the exponent must be between -300 and 300."; // A sum could otherwise take hours.
    } else if (value instanceof Number number && !Double.isFinite(number.doubleValue())) {
      rule = "the number must be finite.";
    } else if (value instanceof String text && !UTF_8.newEncoder().canEncode(text)) {
      rule = "the text has half of a surrogate pair.";
    } else if (value != null && !isText && TIMES.contains(value.getClass())) {
      rule = "a time must be a text in ISO 8601.";
    } else {
      return value;
    }
    throw ValueInstantiationException.from(
        context.getParser(),
        rule,
        context.constructType(value.getClass()),
        new IllegalArgumentException(rule));
  }
}
