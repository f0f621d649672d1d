package org.raftactors.cluster.internal.runtime.explain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Figures and lists as parts of sentences. */
final class Words {

  private static final int MOST_NAMED = 6;

  private Words() {}

  /** As in "n1, n2 and n3". */
  static String all(List<?> items) {
    List<String> words = items.stream().map(Object::toString).toList();
    int last = words.size() - 1;
    return last < 1
        ? String.join("", words)
        : String.join(", ", words.subList(0, last)) + " and " + words.get(last);
  }

  /** The same, but a long list ends in "and 994 more". */
  static String some(List<?> items) {
    if (items.size() <= MOST_NAMED + 1) {
      return all(items);
    }
    List<Object> first = new ArrayList<>(items.subList(0, MOST_NAMED));
    first.add((items.size() - MOST_NAMED) + " more");
    return all(first);
  }

  static String entries(long count) {
    return count + (count == 1 ? " entry" : " entries");
  }

  static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  static String time(long millis) {
    Duration time = Duration.ofMillis(millis);
    if (time.toSeconds() < 2) {
      return millis + " ms";
    } else if (time.toMinutes() < 2) {
      return time.toSeconds() + " s";
    }
    return time.toHours() < 2 ? time.toMinutes() + " min" : time.toHours() + " h";
  }

  static String size(long bytes) {
    return bytes < 1L << 30
        ? String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20))
        : String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1 << 30));
  }
}
