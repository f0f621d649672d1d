package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The lines of JSON that were printed, ours and those of a peer, and what they come to. */
final class Results {

  /** Our name in them. */
  static final String OURS = "raft-actors";

  /** Fields that are equal in all lines of the same measurement. */
  private static final List<String> SAME = List.of("kind", "groups", "payload", "window");

  /** Figures to compare, where both have them, that are better if larger. */
  private static final List<String> LARGER = List.of("ops_s");

  /** Figures to compare, where both have them, that are better if smaller. */
  private static final List<String> SMALLER =
      List.of(
          "p50_us",
          "p99_us",
          "cpu_s_per_1000",
          "kill_to_first_commit_ms",
          "cluster_applied_ms",
          "cpu_pct_total",
          "rss_mb_total");

  private final ObjectMapper json = new ObjectMapper();
  private final PrintStream out;
  private final List<JsonNode> lines = new ArrayList<>();
  private int round;

  Results(PrintStream out) {
    this.out = out;
  }

  /** The beginning of a line of ours. */
  static ObjectNode line(String kind, Options options) {
    return line(kind, OURS)
        .put("groups", options.partitions())
        .put("tls", options.tls())
        .put("sync", options.sync());
  }

  /** The beginning of a line about any system. */
  static ObjectNode line(String kind, String peer) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("ts", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())
        .put("peer", peer)
        .put("kind", kind);
  }

  static ObjectNode figures() {
    return JsonNodeFactory.instance.objectNode();
  }

  static long highest(List<JsonNode> parts, String figure) {
    return parts.stream().mapToLong(part -> part.path(figure).asLong()).max().orElse(0);
  }

  static long sum(List<JsonNode> parts, String figure) {
    return parts.stream().mapToLong(part -> part.path(figure).asLong()).sum();
  }

  static double thousandths(double value) {
    return Math.round(value * 1000) / 1000.0;
  }

  /** Further lines get the number of this round, or none if it is 0. */
  void beginRound(int number) {
    round = number;
  }

  void add(ObjectNode line) {
    lines.add(round == 0 ? line : line.put("round", round));
    out.println(line);
  }

  /** Reports the count of a system's money, and returns true if it adds up. */
  boolean addMoney(String peer, long missingCents) {
    add(line("money", peer).put("missing_cents", missingCents));
    if (missingCents != 0) {
      System.err.printf(
          "benchmark: the balances of %s differ from its deposits by %s cents%n",
          peer, -missingCents);
    }
    return missingCents == 0;
  }

  /** Takes a line that another program printed, if it is one of these. */
  void addText(String text) {
    parse(text).filter(line -> line.has("kind") && line.has("peer")).ifPresent(this::add);
  }

  /** Reads a line that another program printed, if it is an object of JSON. */
  Optional<ObjectNode> parse(String text) {
    try {
      return text.startsWith("{")
          ? Optional.of((ObjectNode) json.readTree(text))
          : Optional.empty();
    } catch (JsonProcessingException e) {
      System.err.println("benchmark: not a line of JSON: " + text);
      return Optional.empty();
    }
  }

  List<JsonNode> lines() {
    return List.copyOf(lines);
  }

  /**
   * Prints a line for each thing that we and a peer have measured: the median of ours to that of
   * the peer, such that more than 1 is better for us.
   */
  void compare() {
    TreeSet<String> peers = new TreeSet<>();
    lines.forEach(line -> peers.add(line.path("peer").asText()));
    peers.remove(OURS);
    List<JsonNode> ours = of(OURS, lines);
    List<List<JsonNode>> seen = new ArrayList<>();
    for (JsonNode line : ours) {
      List<JsonNode> key = key(line);
      if (!seen.contains(key) && !line.path("kind").asText().equals("prewarm")) {
        seen.add(key);
        peers.forEach(peer -> compare(line, peer));
      }
    }
  }

  private void compare(JsonNode like, String peer) {
    List<JsonNode> ours = same(like, of(OURS, lines));
    List<JsonNode> theirs = same(like, of(peer, lines));
    if (theirs.isEmpty()) {
      return;
    }
    ObjectNode ratio = json.createObjectNode().put("kind", "ratio").put("peer", peer);
    ratio.set("of", like.path("kind"));
    SAME.stream().skip(1).filter(like::has).forEach(name -> ratio.set(name, like.get(name)));
    ratio.put("rounds", Math.min(ours.size(), theirs.size()));
    LARGER.forEach(name -> put(ratio, name, median(ours, name) / median(theirs, name)));
    SMALLER.forEach(name -> put(ratio, name, median(theirs, name) / median(ours, name)));
    out.println(ratio);
  }

  private static void put(ObjectNode ratio, String name, double value) {
    if (Double.isFinite(value)) {
      ratio.put(name, thousandths(value));
    }
  }

  private static List<JsonNode> key(JsonNode line) {
    return SAME.stream().map(line::path).toList();
  }

  private static List<JsonNode> same(JsonNode like, List<JsonNode> among) {
    return among.stream().filter(line -> key(line).equals(key(like))).toList();
  }

  private static List<JsonNode> of(String peer, List<JsonNode> lines) {
    return lines.stream().filter(line -> line.path("peer").asText().equals(peer)).toList();
  }

  static double median(List<JsonNode> lines, String name) {
    return median(lines.stream().map(line -> value(line, name)).toList());
  }

  static double median(List<Double> figures) {
    List<Double> values = figures.stream().filter(Double::isFinite).sorted().toList();
    int size = values.size();
    return size == 0 ? Double.NaN : (values.get((size - 1) / 2) + values.get(size / 2)) / 2;
  }

  /** A figure; of figures of several nodes, the largest, or their sum if the name says so. */
  private static double value(JsonNode line, String name) {
    if (name.equals("cpu_s_per_1000")
        && line.has("cpu_cores")
        && line.path("ops_s").asDouble() > 0) {
      // Rounded to thousandths, the figure itself would be one digit.
      return line.path("cpu_cores").asDouble() * 1000 / line.path("ops_s").asDouble();
    }
    JsonNode node = line.path(name);
    if (node.isNumber()) {
      return node.asDouble();
    }
    double result = Double.NaN;
    if (node.isArray()) {
      for (JsonNode each : node) {
        result = Double.isNaN(result) ? each.asDouble() : Math.max(result, each.asDouble());
      }
    } else if (name.endsWith("_total")) {
      for (JsonNode each : line.path(name.substring(0, name.length() - "_total".length()))) {
        result = (Double.isNaN(result) ? 0 : result) + each.asDouble();
      }
    }
    return result;
  }
}
