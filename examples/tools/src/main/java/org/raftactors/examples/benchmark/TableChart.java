package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;

/** The ratios of the table as bars that begin at 1, on a logarithmic axis. */
final class TableChart {

  private static final int WIDTH = 900;
  private static final int LEFT = 380;
  private static final int RIGHT = 820;
  private static final int TOP = 64;
  private static final int ROW = 26;
  private static final String RATE = "#1f6feb";
  private static final String TIME = "#d97706";

  private final StringBuilder svg = new StringBuilder();

  /** The ends of the axis, as powers of two. */
  private final int lowest;

  private final int highest;

  private TableChart(List<JsonNode> rows) {
    double min = rows.stream().mapToDouble(row -> log(row, "min")).min().orElse(0);
    double max = rows.stream().mapToDouble(row -> log(row, "max")).max().orElse(0);
    lowest = (int) Math.floor(Math.min(-1, min));
    highest = (int) Math.ceil(Math.max(1, max));
  }

  /** Draws all lines of the kind "row" that have a ratio. */
  static String svg(List<JsonNode> lines) {
    List<JsonNode> rows =
        lines.stream()
            .filter(line -> line.path("kind").asText().equals("row") && line.has("ratio"))
            .toList();
    return new TableChart(rows).draw(rows);
  }

  private static double log(JsonNode row, String name) {
    return Math.log(Math.max(0.001, row.path(name).asDouble())) / Math.log(2);
  }

  private double x(double log) {
    return LEFT + (log - lowest) / (highest - lowest) * (RIGHT - LEFT);
  }

  private String draw(List<JsonNode> rows) {
    int bottom = TOP + rows.size() * ROW;
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %1$d %2$d' font-family='sans-serif'"
            + " font-size='13'><rect width='%1$d' height='%2$d' fill='white'/>",
        WIDTH, bottom + 32);
    add(
        "<text x='16' y='24'>Ratios within one run. A bar is the median of the rounds, and a black"
            + " line is their range.</text>");
    String legend =
        "<rect x='%d' y='36' width='12' height='12' fill='%s'/><text x='%d' y='47'>%s</text>";
    add(legend, 16, RATE, 34, "Writes a second: higher is better");
    add(legend, 286, TIME, 304, "Time: lower is better");
    for (int power = lowest; power <= highest; power++) {
      add(
          "<line x1='%1$.1f' x2='%1$.1f' y1='%2$d' y2='%3$d' stroke='%4$s'/><text x='%1$.1f'"
              + " y='%5$d' text-anchor='middle'>%6$s</text>",
          x(power),
          TOP,
          bottom,
          power == 0 ? "#555" : "#ddd",
          bottom + 18,
          power < 0 ? "1/" + (1L << -power) : "" + (1L << power));
    }
    for (int i = 0; i < rows.size(); i++) {
      bar(rows.get(i), TOP + i * ROW + ROW / 2);
    }
    return svg.append("</svg>\n").toString();
  }

  private void bar(JsonNode row, int y) {
    double end = x(log(row, "ratio"));
    add(
        "<text x='16' y='%1$d'>%2$s</text><text x='%3$d' y='%1$d' text-anchor='end'"
            + " font-weight='bold'>%4$.2f</text>",
        y + 4, Chart.escaped(row.path("title").asText()), WIDTH - 16, row.path("ratio").asDouble());
    add(
        "<rect x='%.1f' y='%d' width='%.1f' height='16' fill='%s'/>",
        Math.min(end, x(0)),
        y - 8,
        Math.abs(end - x(0)),
        row.path("better").asText().equals("higher") ? RATE : TIME);
    add(
        "<line x1='%1$.1f' x2='%2$.1f' y1='%3$d' y2='%3$d' stroke='black' stroke-width='2'/>",
        x(log(row, "min")), x(log(row, "max")), y);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private void add(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}
