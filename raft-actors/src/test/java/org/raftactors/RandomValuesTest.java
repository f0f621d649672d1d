package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ClassForms.Form;
import org.raftactors.internal.support.codec.ValueCheck;

/**
 * Crosses the forms of a class with the types that the manual names, also within options and
 * collections. The one rule is that the default codec accepts each value, and gives it back as it
 * was written. The property {@code values.seeds} sets the number of values for each form.
 */
@Tag("long")
@SuppressWarnings({"JavaUtilDate", "NullAway"}) // Users store old dates and nulls.
public class RandomValuesTest {

  private static final int SEEDS = Integer.getInteger("values.seeds", 40);

  /** A row of the application within another. */
  public record Line(String text, Optional<Long> cents) {}

  private record Type(String name, Function<Random, @Nullable Object> draw) {}

  private static final List<Type> PRIMITIVES =
      List.of(
          new Type("long", RandomValuesTest::number),
          new Type("int", random -> (int) number(random)),
          new Type("double", Random::nextGaussian),
          new Type("boolean", Random::nextBoolean));

  private static final List<Type> KEYS =
      List.of(
          new Type("String", RandomValuesTest::text),
          new Type("Long", RandomValuesTest::number),
          new Type("DayOfWeek", random -> DayOfWeek.of(1 + random.nextInt(7))),
          new Type("UUID", random -> new UUID(number(random), number(random))));

  private static final List<Type> OTHERS =
      List.of(
          new Type("Boolean", Random::nextBoolean),
          new Type("Double", random -> random.nextBoolean() ? -0.0 : random.nextGaussian()),
          new Type("BigDecimal", random -> BigDecimal.valueOf(number(random), random.nextInt(12))),
          new Type("BigInteger", random -> BigInteger.valueOf(number(random)).pow(3)),
          new Type("Duration", RandomValuesTest::duration),
          new Type("Period", random -> Period.of(random.nextInt(-9, 9), 0, random.nextInt(-9, 9))),
          new Type("Instant", random -> time(random).toInstant()),
          new Type("ZonedDateTime", RandomValuesTest::time),
          new Type("OffsetDateTime", random -> time(random).toOffsetDateTime()),
          new Type("LocalDateTime", random -> time(random).toLocalDateTime()),
          new Type("LocalDate", random -> time(random).toLocalDate()),
          new Type("LocalTime", random -> time(random).toLocalTime()),
          new Type("YearMonth", random -> YearMonth.from(time(random))),
          new Type("Year", random -> Year.from(time(random))),
          new Type("Date", random -> Date.from(time(random).toInstant())),
          new Type(Line.class.getCanonicalName(), it -> new Line(text(it), Optional.empty())));

  private static final List<Type> WHOLE =
      List.of(
          new Type("byte[]", random -> BigInteger.valueOf(number(random)).toByteArray()),
          new Type("long[]", random -> random.longs(random.nextInt(3)).toArray()),
          new Type("String[]", random -> new String[] {text(random), null}),
          new Type("OptionalInt", random -> random.ints(random.nextInt(2)).findFirst()),
          new Type("OptionalLong", random -> random.longs(random.nextInt(2)).findFirst()),
          new Type("OptionalDouble", random -> random.doubles(random.nextInt(2)).findFirst()));

  private static long number(Random random) {
    return random.nextLong() >> random.nextInt(64);
  }

  private static String text(Random random) {
    return List.of("", " a ", "5", "null", "ü\n😀").get(random.nextInt(5));
  }

  /** Half of them are negative, and the longest have about three hundred years. */
  private static Duration duration(Random random) {
    return Duration.ofNanos(number(random));
  }

  private static ZonedDateTime time(Random random) {
    String zone = List.of("Z", "-03:30", "Europe/Berlin").get(random.nextInt(3));
    return Instant.EPOCH.plus(duration(random).dividedBy(4)).atZone(ZoneId.of(zone));
  }

  private static List<Type> allTypes() {
    List<Type> all = new ArrayList<>(PRIMITIVES);
    all.addAll(WHOLE);
    for (Type each : Stream.concat(KEYS.stream(), OTHERS.stream()).toList()) {
      Type nullable = new Type(each.name, it -> it.nextBoolean() ? each.draw.apply(it) : null);
      all.addAll(List.of(nullable, optional(each), list(nullable)));
    }
    for (Type key : KEYS) {
      Type optional = optional(key);
      all.addAll(List.of(list(optional), optional(list(key))));
      all.add(new Type("Set<" + key.name + ">", it -> new LinkedHashSet<>(some(key, it))));
      all.add(new Type("SortedSet<" + key.name + ">", it -> new TreeSet<>(some(key, it))));
      String arguments = "<" + key.name + ", " + optional.name + ">";
      all.add(new Type("Map" + arguments, it -> map(key, optional, it)));
      all.add(new Type("SortedMap" + arguments, it -> new TreeMap<>(map(key, optional, it))));
    }
    return all;
  }

  private static Type optional(Type of) {
    return new Type(
        "Optional<" + of.name + ">",
        random -> Optional.ofNullable(random.nextBoolean() ? of.draw.apply(random) : null));
  }

  private static Type list(Type of) {
    return new Type("List<" + of.name + ">", random -> some(of, random));
  }

  private static List<@Nullable Object> some(Type of, Random random) {
    List<@Nullable Object> elements = new ArrayList<>();
    for (int left = random.nextInt(3); left > 0; left--) {
      elements.add(of.draw.apply(random));
    }
    return elements;
  }

  private static Map<@Nullable Object, @Nullable Object> map(Type key, Type value, Random random) {
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    some(key, random).forEach(each -> map.put(each, value.draw.apply(random)));
    return map;
  }

  @Test
  void everyValue_comesBackAsItWasWritten_inEveryFormOfAClass(@TempDir Path folder)
      throws IOException, ReflectiveOperationException {
    List<Type> types = allTypes();
    List<String> names = types.stream().map(Type::name).toList();
    try (URLClassLoader loader = ClassForms.compile(names, folder)) {
      for (Form form : Form.values()) {
        Class<?> type = loader.loadClass(form.name());
        Class<?> root = form.name().startsWith("SEALED") ? loader.loadClass("Sealed") : type;
        for (int seed = 0; seed < SEEDS; seed++) {
          Random random = new Random(seed);
          Object[] written = types.stream().map(it -> it.draw.apply(random)).toArray();

          Object copy = stored(root, call(type, "of", Object[].class, written));

          Object[] read = (Object[]) call(type, "values", Object.class, copy);
          for (int i = 0; i < written.length; i++) {
            assertThat(read[i])
                .as("the %s of %s with the seed %s", names.get(i), form, seed)
                .isEqualTo(written[i]);
          }
        }
      }
    }
  }

  private static <T> T stored(Class<T> type, Object value) {
    byte[] bytes = ValueCheck.REFUSE.encodeCommand(Codec.of(type), type.cast(value));
    return Codec.of(type).decode(bytes, 0, bytes.length);
  }

  private static Object call(Class<?> type, String name, Class<?> parameter, Object argument)
      throws ReflectiveOperationException {
    Method method = type.getDeclaredMethod(name, parameter);
    method.setAccessible(true);
    return method.invoke(null, argument);
  }
}
