package org.raftactors.examples.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The series of an aging run. Each sample is appended to a file at once. Thread-safe. */
final class AgingSamples {

  private final Path file;
  private final Clock clock;
  private final Map<String, List<Long>> series = new TreeMap<>();

  AgingSamples(Path file, Clock clock) throws IOException {
    this.file = file;
    this.clock = clock;
    Files.writeString(file, "second,source,measure,value\n");
  }

  synchronized void add(String source, Map<String, Long> values) throws IOException {
    StringBuilder lines = new StringBuilder();
    long second = clock.nowMillis() / 1_000;
    values.forEach(
        (measure, value) -> {
          series.computeIfAbsent(source + "." + measure, any -> new ArrayList<>()).add(value);
          lines.append(second + "," + source + "," + measure + "," + value + "\n");
        });
    Files.writeString(file, lines, StandardOpenOption.APPEND);
  }

  synchronized List<Long> of(String source, Measure measure) {
    return List.copyOf(series.getOrDefault(source + "." + measure.label(), List.of()));
  }

  /** Returns the bytes below a folder, in all and by the folder and kind of each file. */
  static Map<String, Long> disk(Path home) {
    Map<String, Long> bytes = new TreeMap<>();
    count(home.toFile(), Measure.DISK.label(), bytes);
    return bytes;
  }

  /** A file that is deleted meanwhile counts as empty. */
  private static void count(File file, String kind, Map<String, Long> bytes) {
    File[] children = file.listFiles();
    if (children == null) {
      long length = file.length();
      bytes.merge(kind, length, Long::sum);
      boolean isBookkeeping = file.getName().matches("LOG.*|MANIFEST-.*");
      bytes.merge((isBookkeeping ? Measure.BOOKKEEPING : Measure.DISK).label(), length, Long::sum);
      return;
    }
    for (File child : children) {
      count(child, kind + "/" + child.getName().replaceAll("[0-9a-f-]{8,}|\\d+", "N"), bytes);
    }
  }
}
