package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the lines of the table of features, as Markdown. */
final class FeatureLines {

  static final String HEAD =
      """
      | Row | Case | Result (range) | Latency: median, 99 % | Peer | Peer's result | Ratio (range) | Goal | Remarks |
      |---|---|---|---|---|---|---|---|---|\
      """;

  static final String COMPILER_CORES = "jit_cores";

  /** A side is still warming up if its JIT compilers use more cores than this. */
  private static final double COLD = 0.2;

  private static final int LONGEST_CELL = 300;

  private FeatureLines() {}

  /**
   * Returns a measured row. Two figures are divided only if they are from the same round.
   *
   * @param turns the figures of each side, by its name and then by the round
   */
  static String of(FeatureRow row, Map<String, Map<Integer, JsonNode>> turns, String remark) {
    Map<Integer, JsonNode> ours = turns.getOrDefault(row.ours().name(), Map.of());
    String peer = row.peer() == null ? "" : row.peer().name();
    Map<Integer, JsonNode> theirs = turns.getOrDefault(peer, Map.of());
    String figure = row.unit().figure();
    List<Double> ratios =
        ours.entrySet().stream()
            .filter(turn -> theirs.containsKey(turn.getKey()))
            .map(
                turn ->
                    turn.getValue().path(figure).asDouble()
                        / Objects.requireNonNull(theirs.get(turn.getKey())).path(figure).asDouble())
            .toList();
    return line(
        row.name(),
        row.title(),
        spread(values(ours, figure), row.unit().symbol()),
        latency(ours),
        peer,
        theirs.isEmpty()
            ? ""
            : number(Results.median(values(theirs, figure))) + row.unit().symbol(),
        spread(ratios, ""),
        row.goal(),
        String.join(" ", remarks(ours, ""), remarks(theirs, "Peer: "), remark));
  }

  static String withoutFigures(String name, String title, String result, String remark) {
    return line(name, title, result, "", "", "", "", "", remark);
  }

  private static List<Double> values(Map<Integer, JsonNode> turns, String figure) {
    return turns.values().stream()
        .filter(it -> it.has(figure))
        .map(it -> it.path(figure).asDouble())
        .toList();
  }

  private static String spread(List<Double> values, String symbol) {
    if (values.size() < 2) {
      return values.isEmpty() ? "" : number(values.getFirst()) + symbol;
    }
    return "%s%s (%s to %s)"
        .formatted(
            number(Results.median(values)),
            symbol,
            number(Collections.min(values)),
            number(Collections.max(values)));
  }

  private static String latency(Map<Integer, JsonNode> turns) {
    double median = Results.median(values(turns, "p50_us")) / 1e3;
    double high = Results.median(values(turns, "p99_us")) / 1e3;
    return Double.isNaN(median) ? "" : number(median) + " ms, " + number(high) + " ms";
  }

  /** Returns the remark of the last turn that has one, and the reasons to doubt the figures. */
  private static String remarks(Map<Integer, JsonNode> turns, String prefix) {
    List<JsonNode> all = List.copyOf(turns.values());
    long errors = Results.sum(all, "errors");
    String text = last(all, FeatureRow.REMARK);
    if (errors > 0) {
      text += " " + errors + " attempts were repeated: " + last(all, Callers.FIRST_ERROR);
    }
    double cores = Results.median(values(turns, COMPILER_CORES));
    if (cores > COLD) {
      text = "The JIT used " + number(cores) + " cores. " + text;
    }
    return text.isEmpty() ? "" : prefix + text;
  }

  private static String last(List<JsonNode> turns, String field) {
    return turns.reversed().stream()
        .filter(it -> it.has(field))
        .map(it -> it.path(field).asText())
        .findFirst()
        .orElse("");
  }

  static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
  }

  private static String line(String... cells) {
    return Stream.of(cells)
        .map(cell -> cell.replaceAll("[\\s|]+", " ").strip())
        .map(cell -> cell.length() > LONGEST_CELL ? cell.substring(0, LONGEST_CELL) + "..." : cell)
        .collect(Collectors.joining(" | ", "| ", " |"));
  }
}
