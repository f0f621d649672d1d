package org.raftactors.examples.benchmark;

import static org.raftactors.examples.benchmark.Results.OURS;
import static org.raftactors.examples.benchmark.Results.thousandths;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.raftactors.examples.benchmark.TableOptions.Row;

/**
 * Makes the lines of the kind "row". Two figures are divided only if they are from the same round,
 * because a machine's speed drifts, and a row has the median of these ratios.
 */
final class TableRatios {

  private static final String RATE = "ops_s";
  private static final String RANGE = "_range";

  /** Other processes that use more cores than this disturb a measurement. */
  private static final double DISTURBED = 0.2;

  private final List<JsonNode> lines;
  private final int rounds;

  TableRatios(List<JsonNode> lines, int rounds) {
    this.lines = lines;
    this.rounds = rounds;
  }

  List<ObjectNode> of(TableOptions table) {
    List<ObjectNode> all = new ArrayList<>();
    for (Row row : table.rows()) {
      all.addAll(
          switch (row) {
            case PEERS_1, PEERS_64, PEERS_1024 ->
                table.peers().keySet().stream().flatMap(peer -> besidePeer(row, peer)).toList();
            case ETCD_1, ETCD_64, ETCD_256 ->
                List.of(
                    compare(
                        row.word(),
                        "Key-value service beside etcd, " + inFlight(row),
                        RATE,
                        cell("kv", "service", 1, row),
                        cell("etcd", "service", 1, row)));
            case PARTITIONS_16 ->
                List.of(
                    compare(
                        row.word(), "16 partitions beside one", RATE, ours(16, row), ours(1, row)));
            case PARTITIONS_1024 ->
                List.of(
                    compare(
                        row.word(),
                        "1,024 partitions beside plain persistent actors",
                        RATE,
                        ours(1_024, row),
                        cell(OURS, "plain", 1_024, row)));
            case SPLIT ->
                List.of(
                    compare(
                        row.word(),
                        "Longest wait in the first split beside later splits",
                        "longest_wait_ms",
                        round -> splits(round).stream().limit(1).toList(),
                        round -> splits(round).stream().skip(1).toList()));
          });
    }
    return all;
  }

  /** PostgreSQL counts with its best rate up to the window, as it would behind a pool. */
  ObjectNode ofWallet(String kind, int window, String peer) {
    return compare(
        kind + "-" + window,
        "The wallet beside " + peer,
        RATE,
        best(OURS, kind, window, window),
        best(peer, kind, peer.equals(PostgresWallet.NAME) ? 1 : window, window));
  }

  /** The row has no errors, because those of each system are a result of their own. */
  ObjectNode ofService(String kind, String figure, String peer, String base) {
    return compare(
            kind,
            figure + " of " + peer + " beside " + base,
            figure,
            round -> printed(peer, kind, round).toList(),
            round -> printed(base, kind, round).toList())
        .without("errors");
  }

  List<JsonNode> inAllRounds(String kind, String peer) {
    return IntStream.rangeClosed(1, rounds)
        .boxed()
        .flatMap(round -> printed(peer, kind, round))
        .toList();
  }

  /**
   * Returns a line with the medians and ranges of a system's rounds, and the sum of their errors.
   */
  ObjectNode medians(String kind, String peer, List<String> figures) {
    List<JsonNode> all = inAllRounds(kind, peer);
    ObjectNode line = Results.line("median", peer).put("of", kind);
    for (String figure : figures) {
      var values =
          all.stream().mapToDouble(each -> each.path(figure).asDouble()).summaryStatistics();
      line.put(figure, Math.round(Results.median(all, figure) * 1e4) / 1e4);
      line.putArray(figure + RANGE).add(values.getMin()).add(values.getMax());
    }
    long errors = all.stream().mapToLong(each -> each.path("errors").asLong()).sum();
    return all.stream().anyMatch(each -> each.has("errors")) ? line.put("errors", errors) : line;
  }

  private IntFunction<List<JsonNode>> best(String peer, String kind, int least, int most) {
    return round ->
        printed(peer, kind, round)
            .filter(line -> line.path("window").asInt() >= least)
            .filter(line -> line.path("window").asInt() <= most)
            .max(Comparator.comparingDouble(line -> line.path(RATE).asDouble()))
            .stream()
            .toList();
  }

  /** A lone write also has its 99th percentile compared. */
  private Stream<ObjectNode> besidePeer(Row row, String peer) {
    String title = "RaftClient beside " + peer + ", " + inFlight(row);
    IntFunction<List<JsonNode>> theirs = cell(peer, "bench", 1, row);
    ObjectNode rate = compare(row.word(), title, RATE, ours(1, row), theirs);
    return row.window > 1
        ? Stream.of(rate)
        : Stream.of(rate, compare(row.word(), title + ", p99", "p99_us", ours(1, row), theirs));
  }

  private static String inFlight(Row row) {
    return String.format(Locale.ROOT, "%,d in flight", row.window);
  }

  private IntFunction<List<JsonNode>> ours(int partitions, Row row) {
    return cell(OURS, "bench", partitions, row);
  }

  private IntFunction<List<JsonNode>> cell(String peer, String kind, int partitions, Row row) {
    return round ->
        printed(peer, kind, round)
            .filter(line -> line.path("groups").asInt(1) == partitions)
            .filter(line -> line.path("window").asInt() == row.window)
            .filter(line -> line.path("replicas_agree").asBoolean(true))
            .toList();
  }

  private List<JsonNode> splits(int round) {
    return printed(OURS, "split", round).toList();
  }

  private Stream<JsonNode> printed(String peer, String kind, int round) {
    return lines.stream()
        .filter(line -> line.path("round").asInt() == round)
        .filter(line -> line.path("peer").asText().equals(peer))
        .filter(line -> line.path("kind").asText().equals(kind));
  }

  private ObjectNode compare(
      String row,
      String title,
      String figure,
      IntFunction<List<JsonNode>> ours,
      IntFunction<List<JsonNode>> base) {
    ObjectNode line = JsonNodeFactory.instance.objectNode().put("kind", "row");
    line.put("row", row).put("title", title).put("figure", figure);
    line.put("better", figure.equals(RATE) || figure.startsWith("timely") ? "higher" : "lower");
    ArrayNode ourFigures = line.putArray("ours");
    ArrayNode baseFigures = line.putArray("base");
    List<Double> ratios = new ArrayList<>();
    List<JsonNode> used = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      double above = Results.median(ours.apply(round), figure);
      double below = Results.median(base.apply(round), figure);
      if (above > 0 && below > 0) {
        ourFigures.add(above);
        baseFigures.add(below);
        ratios.add(above / below);
        used.addAll(ours.apply(round));
        used.addAll(base.apply(round));
      }
    }
    line.put("rounds", ratios.size());
    if (!ratios.isEmpty()) {
      ratios.sort(null);
      line.put("ratio", thousandths(Results.median(ratios)))
          .put("min", thousandths(ratios.get(0)))
          .put("max", thousandths(ratios.get(ratios.size() - 1)))
          .put("errors", used.stream().mapToLong(each -> each.path("errors").asLong()).sum());
      used.stream()
          .filter(each -> each.has("other_cpu_cores"))
          .mapToDouble(each -> each.path("other_cpu_cores").asDouble())
          .max()
          .ifPresent(cores -> line.put("other_cpu_cores", cores));
    }
    return line;
  }

  /** Returns a line of {@link #medians} for a terminal. */
  static String textOfMedians(JsonNode line, List<String> figures) {
    List<String> parts = new ArrayList<>();
    for (String figure : figures) {
      JsonNode range = line.path(figure + RANGE);
      parts.add("%s %s (%s to %s)".formatted(figure, line.get(figure), range.get(0), range.get(1)));
    }
    return "%-16s %s: %s"
        .formatted(line.path("of").asText(), line.path("peer").asText(), String.join(", ", parts));
  }

  /** Returns a row for a terminal, with each reason to doubt it. */
  static String text(JsonNode row, int rounds) {
    String start =
        "%-16s %-56s ".formatted(row.path("row").asText(), row.path("title").asText() + ":");
    int measured = row.path("rounds").asInt();
    if (measured == 0) {
      return start + "no round has " + row.path("figure").asText() + " above 0 for both sides";
    }
    return start
        + String.format(
            Locale.ROOT,
            "%5.2f (%.2f to %.2f), %s is better",
            row.path("ratio").asDouble(),
            row.path("min").asDouble(),
            row.path("max").asDouble(),
            row.path("better").asText())
        + (measured < rounds ? "; only " + measured + " of " + rounds + " rounds" : "")
        + (row.path("errors").asLong() > 0 ? "; " + row.path("errors") + " writes failed" : "")
        + (row.path("other_cpu_cores").asDouble() > DISTURBED
            ? "; other processes used " + row.path("other_cpu_cores") + " cores"
            : "");
  }
}
