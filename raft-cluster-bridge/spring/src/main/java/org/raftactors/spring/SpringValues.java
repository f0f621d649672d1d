package org.raftactors.spring;

import com.typesafe.config.ConfigValue;
import java.io.File;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.unit.DataSize;

/** Spells a value from Spring's sources so that HOCON reads what Spring would read. */
final class SpringValues {

  private SpringValues() {}

  /** Converts flags, durations and sizes. A number without a unit stays, and is refused later. */
  static String inHocon(String path, String typed, @Nullable ConfigValue known) {
    String text = typed.strip();
    if (!text.equals(typed) && new File(typed).exists()) {
      throw new IllegalArgumentException(
          "the value begins or ends with a blank, and so does the name of an existing file or"
              + " directory. Remove the blank, and rename that one if it has the data");
    }
    String usual = known == null ? "" : String.valueOf(known.unwrapped());
    // A name or a path has no such default. Our sections without defaults are those of stores.
    boolean isTyped = usual.matches("-?\\d.*|[a-z]+") || path.endsWith("-free-disk");
    if (known == null ? !path.startsWith("raft-actors.") : !isTyped) {
      return text;
    } else if (text.matches("(?i)true|false|on|off|yes|no")) {
      Boolean flag = DefaultConversionService.getSharedInstance().convert(text, Boolean.class);
      String word = Boolean.TRUE.equals(flag) ? "on" : "off"; // Some settings take off or a number.
      return usual.matches("true|false") ? String.valueOf(flag) : word;
    } else if (text.matches("(?i)PT?\\d[\\d.DTHMS]*[DHMS]")) {
      long nanos = DurationStyle.ISO8601.parse(text).toNanos();
      return nanos % 1_000_000 == 0 ? nanos / 1_000_000 + " ms" : nanos + " ns";
    }
    return text.matches("\\d+ ?[KMGT]B") ? DataSize.parse(text).toKilobytes() + " KiB" : text;
  }
}
