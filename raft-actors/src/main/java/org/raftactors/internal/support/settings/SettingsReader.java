package org.raftactors.internal.support.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one section of the configuration. A value that cannot be parsed or breaks a rule is refused
 * with a message that names the setting, the value and the rule. Keys are relative to the section,
 * and a rule is a phrase that continues "must be". Not thread-safe.
 */
public final class SettingsReader {

  private static final String TIME_UNITS =
      ", written as one number and one of the units ms, s, m, h or d";
  private static final String SIZE_UNITS =
      ", written as a number and a unit such as B, KiB, MiB, GiB, MB or GB";

  private final Config root;
  private final String section;
  private final boolean throwsConfigException;
  private final Set<String> askedFor = new TreeSet<>();

  private SettingsReader(Config root, String section, boolean throwsConfigException) {
    this.root = root;
    this.section = section;
    this.throwsConfigException = throwsConfigException;
    if (!root.hasPath(section)) {
      throw throwsConfigException
          ? new ConfigException.Missing(root.origin(), section)
          : new IllegalArgumentException(
              "there is no section "
                  + section
                  + " in the configuration: is reference.conf on the path?");
    }
  }

  /** Returns a reader that refuses a value with an {@link IllegalArgumentException}. */
  public static SettingsReader of(Config root, String section) {
    return new SettingsReader(root, section, false);
  }

  /**
   * Returns a reader that refuses a value with a {@link ConfigException}, for the extensions that
   * replicas share.
   */
  public static SettingsReader ofExtension(Config root, String section) {
    return new SettingsReader(root, section, true);
  }

  /** Returns the full name of a setting. */
  public String path(String key) {
    return section + "." + key;
  }

  /** Returns whether the value is this word, such as {@code auto}. */
  public boolean is(String key, String word) {
    askedFor.add(key);
    return root.hasPath(path(key)) && word.equals(root.getValue(path(key)).unwrapped());
  }

  public String text(String key) {
    return text(key, value -> true, "a text");
  }

  public String text(String key, Predicate<String> valid, String rule) {
    return read(key, root::getString, valid, rule);
  }

  public List<String> texts(String key) {
    return read(key, root::getStringList, value -> true, "a list of texts");
  }

  public boolean flag(String key) {
    return flag(key, "on or off");
  }

  /** Reads a flag that also accepts other words, which the rule names. */
  public boolean flag(String key, String rule) {
    return read(key, root::getBoolean, value -> true, rule);
  }

  /** Reads a whole number. The bounds are inclusive, here and in the other methods. */
  public int number(String key, int min, int max) {
    String range = max == Integer.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max;
    return read(key, root::getInt, value -> value >= min && value <= max, "a number " + range);
  }

  /** Reads a whole number of at least 1. */
  public int number(String key) {
    return number(key, 1, Integer.MAX_VALUE);
  }

  /** Reads a whole number of at least 1 that may exceed the range of {@code int}. */
  public long count(String key) {
    return read(key, root::getLong, value -> value >= 1, "a number of at least 1");
  }

  public double decimal(String key, Predicate<Double> valid, String range) {
    return read(key, root::getDouble, valid, "a number " + range);
  }

  /** Reads a size in bytes. */
  public long size(String key, long min) {
    return read(key, root::getBytes, value -> value >= min, sizeRule(min));
  }

  public int size(String key, int min, int max) {
    String rule = "a size from " + min + " to " + max + " bytes" + SIZE_UNITS;
    return read(key, root::getBytes, value -> value >= min && value <= max, rule).intValue();
  }

  /** Reads a size in bytes, or returns {@code auto} if the value is that word. */
  public long sizeOrAuto(String key, long min, long auto) {
    return is(key, "auto")
        ? auto
        : read(key, root::getBytes, value -> value >= min, "auto, or " + sizeRule(min));
  }

  public Duration duration(String key, Duration min, Duration max) {
    return duration(
        key,
        value -> value.compareTo(min) >= 0 && value.compareTo(max) <= 0,
        "from " + written(min) + " to " + written(max));
  }

  private static String written(Duration time) {
    long ms = time.toMillis();
    if (ms == 0 || ms % 1000 != 0) {
      return ms + " ms";
    }
    return ms % 86_400_000 == 0 ? time.toDays() + " d" : time.toSeconds() + " s";
  }

  public Duration duration(String key, Predicate<Duration> valid, String range) {
    return read(key, root::getDuration, valid, "a duration " + range + TIME_UNITS);
  }

  /** Refuses the value of {@code key} unless a rule that relates it to other settings holds. */
  public void check(boolean holds, String key, String rule) {
    if (!holds) {
      throw refusal(key, rule, null);
    }
  }

  /**
   * Refuses the keys that nothing reads, since a typing error would leave the default in force.
   *
   * @param others valid keys that this reader has not been asked for
   */
  public void refuseOtherKeys(String... others) {
    askedFor.addAll(List.of(others));
    Set<String> unknown = new TreeSet<>(root.getObject(section).keySet());
    unknown.removeAll(askedFor);
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(noSetting(section, unknown, askedFor));
    }
  }

  /** Returns the message for keys of a section that are not settings. */
  public static String noSetting(String section, Set<String> unknown, Set<String> known) {
    return "%s.%s is no setting; the settings of %s are %s"
        .formatted(
            section, String.join(", ", unknown), section, String.join(", ", new TreeSet<>(known)));
  }

  private static String sizeRule(long min) {
    String least = min == 1 ? "1 byte" : min + " bytes";
    if (min > 0 && min % (1 << 10) == 0) {
      least = min % (1 << 20) == 0 ? (min >> 20) + " MiB" : (min >> 10) + " KiB";
    }
    return "a size of at least " + least + SIZE_UNITS;
  }

  private <T> T read(String key, Function<String, T> parser, Predicate<T> valid, String rule) {
    askedFor.add(key);
    T value;
    try {
      value = parser.apply(path(key));
    } catch (ConfigException e) {
      throw refusal(key, rule, e);
    }
    check(valid.test(value), key, rule);
    return value;
  }

  private RuntimeException refusal(String key, String rule, @Nullable Exception cause) {
    String path = path(key);
    boolean isSet = root.hasPath(path);
    String value = isSet ? String.valueOf(root.getValue(path).unwrapped()) : "(missing)";
    String problem = (value.isBlank() ? '"' + value + '"' : value) + " must be " + rule;
    return throwsConfigException
        ? new ConfigException.BadValue(
            isSet ? root.getValue(path).origin() : root.origin(), path, problem, cause)
        : new IllegalArgumentException(path + " = " + problem, cause);
  }
}
