package org.raftactors.examples.benchmark;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The options that only the scenario {@code state} has.
 *
 * @param cases the measurements, in order
 * @param largeMebibytes the size of the data in the case {@code large}
 * @param valueBytes the size of each value in that case
 */
record StateOptions(List<Case> cases, int largeMebibytes, int valueBytes) {

  /** A measurement with nodes of its own. */
  enum Case {
    RATES,
    SPLIT,
    SLEEP,
    LARGE,
    TRANSFERS;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static List<Case> cases(String list) {
    return Stream.of(list.split(",", -1)).map(StateOptions::caseOf).toList();
  }

  private static Case caseOf(String word) {
    return Stream.of(Case.values())
        .filter(each -> each.word().equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "--cases has '"
                        + word
                        + "', but there are rates, split, sleep, large and transfers"));
  }
}
