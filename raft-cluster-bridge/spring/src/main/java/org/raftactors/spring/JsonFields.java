package org.raftactors.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Names the field that is missing or wrong in a body. Spring's mappers fill a missing field with
 * null or zero, with which {@code apply} would throw at each retry, or do something else than the
 * caller has meant. The application owns these mappers, so the check looks at their results.
 */
final class JsonFields {

  private static final ObjectMapper TREES =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);
  private static final Instant LAST_YEAR = Instant.parse("9999-12-31T23:59:59Z");
  private static final Set<Class<?>> WHOLE =
      Set.of(
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          BigInteger.class,
          OptionalInt.class,
          OptionalLong.class);

  /** Java makes new components at each call, whose accessors are slow at their first use. */
  private static final ClassValue<List<RecordComponent>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> record) {
          return List.of(record.getRecordComponents());
        }
      };

  private JsonFields() {}

  /** Refuses a missing component that is not optional, and a fraction for a whole number. */
  static void requireAll(Object body, byte[] json) {
    if (body instanceof Record
        || body instanceof Collection
        || (ObjectUtils.isArray(body) && !(body instanceof byte[]))
        || body instanceof Map) {
      try {
        check("", body, TREES.readTree(json));
      } catch (MismatchedInputException repeated) {
        throw new Requests.Refusal(400, describeRepeated(json).orElseThrow());
      } catch (IOException anotherFormat) {
        if (body instanceof Record) { // Spring has converted it, but it cannot be checked.
          throw new Requests.Refusal(415, "The body must be JSON in UTF-8.");
        }
      }
    }
  }

  /** Describes a field that stands twice in one object. */
  static Optional<String> describeRepeated(byte[] json) {
    try {
      TREES.readTree(json);
      return Optional.empty();
    } catch (IOException e) {
      return e instanceof MismatchedInputException repeated
          ? Optional.of(repeated.getOriginalMessage().replaceFirst(" for `.*", " in the body."))
          : Optional.empty();
    }
  }

  private static void check(String path, @Nullable Object value, JsonNode json) {
    if (value == null) {
      throw missing(path);
    } else if (value instanceof Optional<?> optional) {
      optional.ifPresent(present -> check(path, present, json));
    } else if (WHOLE.contains(value.getClass()) && json.doubleValue() % 1 != 0) {
      throw refusal(path, "must be a whole number, but is " + json);
    } else if (value instanceof String text && !UTF_8.newEncoder().canEncode(text)) {
      throw refusal(path, "has half of a surrogate pair");
    } else if (value instanceof BigDecimal amount && Math.abs((long) amount.scale()) > 300) {
      // A sum could otherwise take hours.
      throw refusal(path, "must have an exponent between -300 and 300");
    } else if ((value instanceof Double || value instanceof Float)
        && !Double.isFinite(((Number) value).doubleValue())) {
      throw refusal(path, "must be finite");
    } else if (value instanceof Enum<?> constant && isOrdinal(constant, json)) {
      throw refusal(path, "must be a name, but is " + json);
    } else if (value instanceof TemporalAccessor time && isFarNumber(time, json)) {
      throw refusal(path, "must be a text in ISO 8601, because " + json + " would mean " + time);
    } else if (value instanceof Record && json.isObject()) {
      for (RecordComponent component : COMPONENTS.get(value.getClass())) {
        checkComponent(path.isEmpty() ? "" : path + ".", value, component, json);
      }
    } else if (value.getClass().isArray() && json.isArray()) {
      check(path, Arrays.asList(ObjectUtils.toObjectArray(value)), json);
    } else if (value instanceof Collection<?> elements && json.isArray()) {
      int index = 0;
      for (Object element : elements) {
        check(path + "[" + index + "]", element, json.path(index++));
      }
    } else if (value instanceof Map<?, ?> map && json.isObject()) {
      map.forEach(
          (key, each) -> {
            if (each != null) {
              check(path + "[" + key + "]", each, json.path(String.valueOf(key)));
            }
          });
    }
  }

  /** A position changes its meaning when the enum changes, unlike a number that the enum names. */
  @SuppressWarnings("EnumOrdinal")
  private static boolean isOrdinal(Enum<?> constant, JsonNode json) {
    Class<?> type = constant.getDeclaringClass();
    return json.asText().equals(Integer.toString(constant.ordinal()))
        && Stream.of(type.getDeclaredMethods(), type.getDeclaredFields())
            .flatMap(Stream::of)
            .flatMap(member -> Stream.of(member.getAnnotations()))
            .noneMatch(each -> each.annotationType().isAnnotationPresent(JacksonAnnotation.class));
  }

  /** The mapper chooses a number's unit, but after the year 9999 the caller has meant another. */
  private static boolean isFarNumber(TemporalAccessor time, JsonNode json) {
    return json.asDouble() > 0
        && time.isSupported(ChronoField.INSTANT_SECONDS)
        && Instant.from(time).isAfter(LAST_YEAR);
  }

  private static void checkComponent(
      String prefix, Object record, RecordComponent component, JsonNode json) {
    Method accessor = component.getAccessor();
    JsonProperty renamed = accessor.getAnnotation(JsonProperty.class);
    JsonAlias aliases = accessor.getAnnotation(JsonAlias.class);
    String name =
        renamed == null || renamed.value().isEmpty() ? component.getName() : renamed.value();
    List<String> names = new ArrayList<>(List.of(name));
    names.addAll(aliases == null ? List.of() : List.of(aliases.value()));
    JsonNode given = json.path(name);
    for (var fields = json.fieldNames(); fields.hasNext() && given.isMissingNode(); ) {
      String field = fields.next();
      // The application's mapper may spell names in another way, such as snake_case.
      if (names.stream().anyMatch(each -> plain(each).equalsIgnoreCase(plain(field)))) {
        given = json.path(field);
      }
    }
    ReflectionUtils.makeAccessible(accessor);
    Object value = ReflectionUtils.invokeMethod(accessor, record);
    boolean isZero =
        Boolean.FALSE.equals(value)
            || (value instanceof Number number && number.doubleValue() == 0);
    // Jackson 2 reads the texts "" and "null" as zero, too.
    boolean isAbsent = given.asText().isBlank() || given.asText().strip().equals("null");
    if (value != null && !(isAbsent && isZero && component.getType().isPrimitive())) {
      check(prefix + name, value, given);
    } else if (!accessor.isAnnotationPresent(JsonIgnore.class) && !isNullable(accessor)) {
      throw missing(prefix + name);
    }
  }

  private static String plain(String name) {
    return name.replaceAll("[._-]", "");
  }

  private static boolean isNullable(Method accessor) {
    return Stream.of(accessor.getAnnotations(), accessor.getAnnotatedReturnType().getAnnotations())
        .flatMap(Stream::of)
        .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  private static Requests.Refusal missing(String path) {
    return refusal(path, "is missing or null");
  }

  private static Requests.Refusal refusal(String path, String rule) {
    return new Requests.Refusal(400, "The field '" + path + "' " + rule + ".");
  }

  /** Describes the failure of a mapper. Jackson 2 and 3 have like methods, but no common types. */
  static String describe(Exception unreadable) {
    Throwable cause = unreadable.getCause();
    if (cause == null) {
      return "The request needs a body.";
    }
    var path = new StringBuilder();
    if (call(cause, "getPath") instanceof List<?> steps) {
      for (Object step : steps) {
        Object name = Objects.requireNonNullElse(call(step, "getPropertyName"), "");
        name = Objects.requireNonNullElse(call(step, "getFieldName"), name);
        String dot = path.isEmpty() ? "" : ".";
        path.append(name.equals("") ? "[" + call(step, "getIndex") + "]" : dot + name);
      }
    }
    Throwable root = NestedExceptionUtils.getMostSpecificCause(cause);
    Object reason = call(root, "getOriginalMessage");
    return (path.isEmpty() ? "The body" : "The field '" + path + "'")
        + " is not valid: "
        + (reason != null ? reason : root.getMessage());
  }

  private static @Nullable Object call(Object target, String name) {
    Method method = ReflectionUtils.findMethod(target.getClass(), name);
    return method == null ? null : ReflectionUtils.invokeMethod(method, target);
  }
}
