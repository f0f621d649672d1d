package org.raftactors.internal.support.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds values in the section {@code raft-actors} that are valid but probably do not mean what
 * their author intended. The default of a setting shows which kind of value it takes.
 *
 * <p>Such values are a duration without a unit, which means milliseconds, a small size without a
 * unit, unless the setting's name says bytes, and a fraction where a whole number is expected.
 */
final class SettingValues {

  private static final String ROOT = "raft-actors";

  /** The store can be used without this module, so it checks its own settings. */
  private static final String OF_THE_STORE = "raft-actors.persistence.rocksdb.store.";

  /** The durations whose default is a word, such as auto. */
  private static final Set<String> OTHER_DURATIONS =
      Set.of(
          "raft-actors.node.founding-delay",
          "raft-actors.node.exit-grace",
          "raft-actors.node.client.linger");

  private static final Pattern DURATION =
      Pattern.compile("[0-9.]+ ?(ns|us|ms|s|m|h|d)|[0-9.]+ [a-z]*(second|minute|hour|day)s?");
  private static final Pattern WITHOUT_UNIT = Pattern.compile("[0-9.]*[1-9][0-9.]*");
  private static final Pattern WHOLE = Pattern.compile("[0-9]+");

  /** Matches 4.5, and 1.000, in which the point may be meant to group digits; but not 4.0. */
  private static final Pattern FRACTION = Pattern.compile("[0-9]+\\.([0-9]*[1-9][0-9]*|000)");

  private static final Pattern SIZE = Pattern.compile("[0-9]+ ?[KMG]iB");
  private static final Pattern FEW_BYTES = Pattern.compile("[1-9][0-9]{0,5}");

  private SettingValues() {}

  /**
   * Describes each such value.
   *
   * @param reference the defaults of all settings
   */
  static List<String> mistakes(Config config, Config reference) {
    Map<String, String> byPath = new TreeMap<>();
    compare(List.of(ROOT), config.root().get(ROOT), reference.root().get(ROOT), byPath);
    List<String> doubts = new ArrayList<>(byPath.values());
    wideNames(config.root()).stream().distinct().forEach(doubts::add);
    return doubts;
  }

  /** Goes by the keys, since parsing each path and hashing each section would slow down a start. */
  private static void compare(
      List<String> keys,
      @Nullable ConfigValue value,
      @Nullable ConfigValue byDefault,
      Map<String, String> doubts) {
    if (value instanceof ConfigObject section && byDefault instanceof ConfigObject defaults) {
      for (String key : defaults.keySet()) {
        List<String> inner = new ArrayList<>(keys);
        inner.add(key);
        compare(inner, section.get(key), defaults.get(key), doubts);
      }
    } else if (value != null && byDefault != null && isText(value) && isText(byDefault)) {
      String given = text(value).strip();
      String usual = text(byDefault);
      if (!given.equals(usual) && !isConverted(value)) {
        String path = ConfigUtil.joinPath(keys);
        String doubt = path.startsWith(OF_THE_STORE) ? "" : doubt(path, given, usual);
        if (!doubt.isEmpty()) {
          doubts.put(path, path + " = " + given + " " + doubt + placeOf(value));
        }
      }
    }
  }

  /** A {@code Duration} or a size that a program has put into a map arrives as such a number. */
  private static boolean isConverted(ConfigValue value) {
    return value.unwrapped() instanceof Long
        && value.origin().description().equals("hardcoded value");
  }

  /** Returns a number as it was written. */
  private static String text(ConfigValue value) {
    return value.atKey("value").getString("value");
  }

  /** Names the file and line of a value, as the end of a message. */
  static String placeOf(ConfigValue value) {
    if (value instanceof ConfigObject section && section.size() == 1) {
      // A section that was made for one variable or property has no place of its own.
      return placeOf(section.values().iterator().next());
    }
    return " (" + value.origin().description() + ")";
  }

  private static String doubt(String path, String given, String byDefault) {
    boolean isDuration = DURATION.matcher(byDefault).matches() || OTHER_DURATIONS.contains(path);
    if (isDuration && WITHOUT_UNIT.matcher(given).matches()) {
      return "has no unit, and would mean milliseconds: add one of the units ms, s, m, h or d";
    } else if (WHOLE.matcher(byDefault).matches() && FRACTION.matcher(given).matches()) {
      return "must be a whole number, written without a point";
    } else if (FEW_BYTES.matcher(given).matches()
        && !path.contains("bytes")
        && (SIZE.matcher(byDefault).matches() || path.matches(".*(memory|free-disk)"))) {
      return "has no unit, and would mean bytes: add one of the units B, KiB, MiB or GiB";
    }
    return "";
  }

  /** The parser reads UTF-16 as names with a NUL character between their letters. */
  private static List<String> wideNames(ConfigObject root) {
    return root.keySet().stream()
        .filter(key -> key.indexOf('\0') >= 0)
        .map(
            key ->
                "The configuration has text in UTF-16, whose settings have no effect (%s): save the file as UTF-8"
                    .formatted(Objects.requireNonNull(root.get(key)).origin().description()))
        .toList();
  }

  private static boolean isText(ConfigValue value) {
    return value.valueType() == ConfigValueType.STRING
        || value.valueType() == ConfigValueType.NUMBER;
  }
}
