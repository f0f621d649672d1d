package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The waits of an open load's requests, each from the time at which it was due. Thread-safe. */
final class Waits {

  private record Wait(long due, long answered, int partition, boolean isWrite) {}

  private final List<Wait> waits = new ArrayList<>();
  private int errors;
  private String firstError = "";

  synchronized void add(long due, long answered, int partition, boolean isWrite) {
    waits.add(new Wait(due, answered, partition, isWrite));
  }

  synchronized void addError(String text) {
    if (errors++ == 0) {
      firstError = text;
    }
  }

  synchronized ObjectNode figures() {
    long[] nanos = waits.stream().mapToLong(each -> each.answered - each.due).sorted().toArray();
    ObjectNode figures = JsonNodeFactory.instance.objectNode().put("requests", nanos.length);
    if (nanos.length > 0) {
      figures
          .put("p50_ms", millis(nanos[nanos.length / 2]))
          .put("p99_ms", millis(nanos[(int) (nanos.length * 0.99)]))
          .put("slowest_ms", millis(nanos[nanos.length - 1]))
          .put("gap_ms", millis(longestGap()));
    }
    figures.put("errors", errors);
    return errors == 0 ? figures : figures.put("first_error", firstError);
  }

  /** A gap begins when a write is due, and ends when its partition answers it or a later write. */
  private long longestGap() {
    waits.sort(Comparator.comparingLong(Wait::due).reversed());
    Map<Integer, Long> nextAnswers = new HashMap<>();
    long longest = 0;
    for (Wait each : waits) {
      if (each.isWrite) {
        long answered = nextAnswers.merge(each.partition, each.answered, Math::min);
        longest = Math.max(longest, answered - each.due);
      }
    }
    return longest;
  }

  private static double millis(long nanos) {
    return Results.thousandths(nanos / 1e6);
  }
}
