package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Answers about partitions as lines for people. */
final class PartitionText {

  private static final List<String> HEAD =
      List.of(
          "PARTITION",
          "RANGE OR NAME",
          "SHARE",
          "SIZE",
          "REQUESTS/S",
          "FACTOR",
          "LEADER",
          "REPLICAS");

  private PartitionText() {}

  static List<String> table(JsonNode report) {
    List<List<String>> rows = new ArrayList<>(List.of(HEAD));
    report.path("partitions").forEach(each -> rows.add(row(each)));
    List<String> lines = new ArrayList<>(Columns.aligned(rows, 2, 5));
    report.findValues("plan").stream().map(PartitionText::plan).distinct().forEach(lines::add);
    lines.addAll(doubt(report));
    return lines;
  }

  /** The warning for a list that the system partition has not confirmed. */
  static List<String> doubt(JsonNode report) {
    return report.path("confirmed").asBoolean()
        ? List.of()
        : List.of(
            "This may be out of date: %s does not reach the system partition."
                .formatted(report.path("node").asText()));
  }

  private static List<String> row(JsonNode partition) {
    String first = partition.path("first").asText();
    String last = partition.path("last").asText();
    return List.of(
        "p" + partition.path("id").asText(),
        Columns.key(partition.path("name").asText(first + ".." + last)),
        first.isEmpty() ? "-" : share(first, last),
        partition.has("bytes") ? size(partition.path("bytes").asLong()) : "?",
        partition.path("requestsPerSecond").asText("?"),
        partition.path("replicationFactor").asText(),
        partition.path("leader").asText("-"),
        JsonArrays.stream(partition.path("replicas"))
            .map(PartitionText::replica)
            .sorted()
            .collect(Collectors.joining(" ")));
  }

  private static String share(String first, String last) {
    double percent =
        new BigInteger(last, 16).subtract(new BigInteger(first, 16)).doubleValue() / 0x1p64 * 100;
    return percent < 0.005 ? "<0.01%" : String.format(Locale.ROOT, "%.2f%%", percent);
  }

  private static String size(long bytes) {
    int power = bytes < 1L << 20 ? 1 : bytes < 1L << 30 ? 2 : 3;
    return String.format(
        Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, power), "KMG".charAt(power - 1));
  }

  private static String replica(JsonNode replica) {
    String role = replica.path("role").asText();
    return replica.path("node").asText()
        + (replica.has("zone") ? "@" + Columns.key(replica.path("zone").asText()) : "")
        + (role.equals("voter") ? "" : "(" + role + ")");
  }

  static String plan(JsonNode plan) {
    return "plan %s, %s%s: %s%s"
        .formatted(
            plan.path("id").asText(),
            plan.path("stage").asText().replace('-', ' '),
            plan.has("totalBytes")
                ? " %s of %s"
                    .formatted(
                        size(plan.path("receivedBytes").asLong()),
                        size(plan.path("totalBytes").asLong()))
                : "",
            plan.path("text").asText(),
            plan.has("failure") ? "; " + plan.path("failure").asText() : "");
  }

  static List<String> placement(JsonNode placement) {
    List<String> lines = new ArrayList<>();
    placement.path("plans").forEach(each -> lines.add(plan(each)));
    placement.path("steps").forEach(each -> lines.add(step(each)));
    if (placement.path("more").asBoolean()) {
      lines.add("more moves follow these");
    }
    placement.path("waits").forEach(each -> lines.add("waits: " + each.path("text").asText()));
    if (lines.isEmpty()) {
      lines.add("no replica needs to move");
    }
    if (!placement.path("balancing").asBoolean()) {
      lines.add("balancing is off: 'balance' switches it on");
    }
    return lines;
  }

  private static String step(JsonNode step) {
    String from = step.path("from").asText();
    String to = step.path("to").asText();
    String change =
        from.isEmpty()
            ? "gets a replica on " + to
            : to.isEmpty() ? "gives up its replica on " + from : "moves from " + from + " to " + to;
    return "next: p%s %s, since %s"
        .formatted(step.path("partition").asText(), change, step.path("reason").asText());
  }
}
