package org.raftactors.examples.benchmark;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options that only the scenario {@code features} has.
 *
 * @param rows the chosen rows, in the order of the table
 * @param smoke true if sizes and times shrink so much that the figures say nothing
 * @param profile the directory for the profiles, or null for none
 */
record FeatureOptions(List<FeatureRow> rows, boolean smoke, @Nullable Path profile) {

  static final String ALL_ROWS = "all";

  /** Reads the value of {@code --rows}, whose names are rows, their beginnings, or groups. */
  static List<FeatureRow> choose(String list) {
    List<FeatureRow> all = FeatureRows.all();
    List<String> names = List.of(list.split(",", -1));
    for (String name : names) {
      if (all.stream().noneMatch(row -> row.isIn(name))) {
        throw new IllegalArgumentException(
            "--rows has '%s', but the scenario features has no such row or group".formatted(name));
      }
    }
    return all.stream().filter(row -> names.stream().anyMatch(row::isIn)).toList();
  }
}
