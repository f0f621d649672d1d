package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The seconds of an {@link OverloadScenario} as SVG: throughput, latency and memory. */
final class OverloadChart {

  private static final int WIDTH = 900;
  private static final int MARGIN = 80;
  private static final int PANEL = 150;
  private static final int GAP = 50;
  private static final int HEIGHT = 3 * (PANEL + GAP) + GAP;
  private static final List<String> COLOURS = List.of("#1f6feb", "#d1242f", "#777");

  private record Series(String label, List<Double> values) {}

  private final StringBuilder svg = new StringBuilder();
  private final List<JsonNode> steps;

  private OverloadChart(List<JsonNode> steps) {
    this.steps = steps;
  }

  /** Draws all lines of kind "overload". */
  static String svg(List<JsonNode> lines) {
    return new OverloadChart(
            lines.stream().filter(line -> line.path("kind").asText().equals("overload")).toList())
        .draw();
  }

  private String draw() {
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif'"
            + " font-size='12'>",
        WIDTH, HEIGHT);
    add("<rect width='%d' height='%d' fill='white'/>", WIDTH, HEIGHT);
    panel(
        0,
        "/s",
        List.of(
            series("committed", "ops_s", 1),
            series("refused as overloaded", "overloaded_s", 1),
            series("offered", "offered_s", 1)));
    panel(
        1,
        " ms",
        List.of(
            series("median latency", "p50_us", 1000), series("99th percentile", "p99_us", 1000)));
    List<Double> heap =
        steps.stream().map(step -> step.path("live_heap_mb").path(0).asDouble()).toList();
    panel(2, " MiB", List.of(new Series("live heap of the leader", heap)));
    for (int i = 0; i < steps.size(); i++) {
      JsonNode step = steps.get(i);
      add(
          "<text x='%1$.1f' y='%2$d' text-anchor='middle'>%3$.1f x peak for %4$d s<tspan x='%1$.1f'"
              + " dy='16'>%5$d elections</tspan></text>",
          x(i, steps.size()),
          HEIGHT - GAP + 20,
          step.path("times_peak").asDouble(),
          step.path("seconds").size(),
          step.path("elections").asLong());
    }
    return svg.append("</svg>\n").toString();
  }

  private Series series(String label, String name, double divisor) {
    List<Double> values = new ArrayList<>();
    for (JsonNode step : steps) {
      step.path("seconds").forEach(second -> values.add(second.path(name).asDouble() / divisor));
    }
    return new Series(label, values);
  }

  private void panel(int row, String unit, List<Series> all) {
    double bottom = (row + 1.0) * (PANEL + GAP);
    double largest = all.stream().flatMap(each -> each.values().stream()).reduce(10.0, Math::max);
    double magnitude = Math.pow(10, Math.floor(Math.log10(largest)));
    double top = Math.ceil(largest / magnitude) * magnitude;
    for (double share : new double[] {0, 0.5, 1}) {
      add(
          "<line x1='%2$d' x2='%3$d' y1='%1$.1f' y2='%1$.1f' stroke='#ddd'/><text x='%2$d' dx='-6'"
              + " y='%1$.1f' text-anchor='end'>%4$,.0f%5$s</text>",
          bottom - share * PANEL, MARGIN, WIDTH - MARGIN, share * top, unit);
    }
    for (int i = 0; i < all.size(); i++) {
      List<Double> values = all.get(i).values();
      add(
          "<text x='%d' y='%.1f' fill='%s'>%s</text>",
          MARGIN + 180 * i, bottom - PANEL - 10, COLOURS.get(i), all.get(i).label());
      add("<polyline fill='none' stroke-width='2' stroke='%s' points='", COLOURS.get(i));
      for (int at = 0; at < values.size(); at++) {
        add("%.1f,%.1f", x(at, values.size()), bottom - values.get(at) / top * PANEL);
      }
      add("'/>");
    }
  }

  private static double x(int place, int places) {
    return MARGIN + (place + 0.5) / places * (WIDTH - 2 * MARGIN);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private void add(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}
