package org.raftactors.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.monitoring.LogText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and resumes the pairs of keys whose messages need an operator. */
final class MessageCommands {

  private static final List<String> COLUMNS =
      List.of("partition", "from", "to", "cause", "sent", "settled", "received", "next", "command");

  private static final String LIST = "/raft/stalled-pairs";
  private static final String TOO_OLD = "too-old";

  private MessageCommands() {}

  @Command(name = "stalled-pairs")
  static boolean list(
      @Option(names = "--audit") boolean audit,
      @Option(names = "--page", paramLabel = "PAGE") Optional<String> page,
      @Option(names = "--limit", paramLabel = "N") Optional<Long> limit,
      @Mixin Target.Json target)
      throws InterruptedException {
    Conversation cluster = new Conversation(target);
    String path = LIST + "?audit=" + audit;
    path += page.map(token -> "&page=" + Conversation.encode(token)).orElse("");
    path += limit.map(pairs -> "&limit=" + pairs).orElse("");
    return cluster.show(cluster.get(path), MessageCommands::table);
  }

  private static List<String> table(JsonNode answer) {
    List<JsonNode> pairs = new ArrayList<>();
    List.of("pairs", "held", "cycling", "late")
        .forEach(list -> answer.path(list).forEach(pairs::add));
    long total = answer.path("total").asLong();
    int shown = answer.path("pairs").size() + answer.path("held").size();
    if (pairs.isEmpty() && total == 0) {
      return List.of("No pair is stalled.");
    }
    List<String> lines = new ArrayList<>(lines(pairs));
    if (total > shown) {
      String next =
          answer.hasNonNull("next")
              ? "For the next page, run: stalled-pairs --page " + answer.path("next").asText()
              : "It is the last page.";
      lines.add("This page has %s of %s stalled or held pairs. %s".formatted(shown, total, next));
    }
    return lines;
  }

  private static List<String> lines(Iterable<JsonNode> pairs) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(COLUMNS.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList());
    for (JsonNode pair : pairs) {
      rows.add(
          COLUMNS.stream()
              .map(
                  name ->
                      name.matches("from|to")
                          ? Columns.key(pair.path(name).asText())
                          : LogText.escape(cell(pair, name).asText("-")))
              .toList());
    }
    return Columns.aligned(rows, 4, 7);
  }

  private static JsonNode cell(JsonNode pair, String column) {
    boolean isUnreadable = column.equals("command") && pair.hasNonNull("storedCommand");
    return pair.path(isUnreadable ? "storedCommand" : column);
  }

  @Command(name = "resume-key")
  static boolean resume(
      @Parameters(paramLabel = "PARTITION") PartitionId partition,
      @Option(names = "--key", paramLabel = "KEY", required = true) String key,
      @Option(names = "--grant", paramLabel = "TIME") Optional<Duration> grant,
      @Mixin Target.Json target)
      throws InterruptedException {
    String path = "/raft/resume-key?partition=" + partition.value();
    path += "&key=" + Conversation.encode(key);
    path += grant.map(time -> "&grant-millis=" + time.toMillis()).orElse("");
    return post(
        target, path, "The key is resumed. Its waiting messages are retried automatically.");
  }

  @Command(name = "hold-pair")
  static boolean hold(
      @Parameters(paramLabel = "PARTITION") PartitionId partition,
      @Option(names = "--from", paramLabel = "KEY", required = true) String from,
      @Option(names = "--to", paramLabel = "KEY", required = true) String to,
      @Mixin Target.Json target)
      throws InterruptedException {
    return post(target, "/raft/hold-pair" + pair(partition, from, to), "The pair is held.");
  }

  @Command(name = "redeliver")
  static boolean redeliver(
      @Parameters(paramLabel = "PARTITION") PartitionId partition,
      @Option(names = "--from", paramLabel = "KEY", required = true) String from,
      @Option(names = "--to", paramLabel = "KEY", required = true) String to,
      @Option(names = "--reused") boolean reused,
      @Option(names = "--sent", paramLabel = "N") Optional<Long> sent,
      @Mixin Target.Json target)
      throws InterruptedException {
    String path = "/raft/redeliver" + pair(partition, from, to) + "&reused=" + reused;
    path += sent.map(number -> "&sent=" + number).orElse("");
    return post(target, path, "The pair goes on.");
  }

  @Command(name = "redeliver-refused")
  static boolean redeliverRefused(@Mixin Target.Json target) throws InterruptedException {
    Conversation cluster = new Conversation(target);
    return redeliverAll(cluster, allPages(cluster), "refused");
  }

  @Command(name = "old-messages")
  static boolean oldMessages(
      @Option(names = "--deliver", paramLabel = "CODE") Optional<String> confirmed,
      @Mixin Target.Json target)
      throws InterruptedException {
    Conversation cluster = new Conversation(target);
    Conversation.Reply list = allPages(cluster);
    List<JsonNode> pairs = withCause(list, TOO_OLD);
    if (confirmed.isEmpty() || !list.isSuccess()) {
      return cluster.show(list, body -> tableOfOld(pairs));
    } else if (!confirmed.get().equals(codeOf(pairs))) {
      cluster.remark(
          "Nothing was delivered, because the list has changed. Run old-messages again.");
      return false;
    }
    return redeliverAll(cluster, list, TOO_OLD);
  }

  /** Returns the last page with the stalled and held pairs of all pages, or the first failure. */
  private static Conversation.Reply allPages(Conversation cluster) throws InterruptedException {
    Conversation.Reply all = cluster.get(LIST);
    while (all.isSuccess() && all.body().hasNonNull("next")) {
      JsonNode earlier = all.body();
      all = cluster.get(LIST + "?page=" + earlier.path("next").asText());
      for (String list : all.isSuccess() ? List.of("pairs", "held") : List.<String>of()) {
        ((ArrayNode) all.body().path(list)).addAll((ArrayNode) earlier.path(list));
      }
    }
    return all;
  }

  /** Pairs stall one after the other, so a confirmation covers only the list that was seen. */
  private static String codeOf(List<JsonNode> pairs) {
    CRC32C code = new CRC32C();
    pairs.stream()
        .map(MessageCommands::queryOf)
        .sorted()
        .forEach(pair -> code.update(pair.getBytes(UTF_8)));
    return "%08x".formatted(code.getValue());
  }

  private static List<String> tableOfOld(List<JsonNode> pairs) {
    if (pairs.isEmpty()) {
      return List.of("No message is too old.");
    }
    List<String> lines = new ArrayList<>(lines(pairs));
    lines.add(
        "These messages may have arrived before a restore or a recovery. Use drop-message for"
            + " those whose effect the target has.");
    lines.add("To deliver all of this list, run: old-messages --deliver " + codeOf(pairs));
    return lines;
  }

  private static List<JsonNode> withCause(Conversation.Reply list, String cause) {
    List<JsonNode> pairs = new ArrayList<>();
    list.body().path("pairs").forEach(pairs::add);
    pairs.removeIf(pair -> !pair.path("cause").asText().equals(cause));
    return pairs;
  }

  private static String queryOf(JsonNode pair) {
    PartitionId partition = new PartitionId(pair.path("partition").asLong());
    return pair(partition, pair.path("from").asText(), pair.path("to").asText());
  }

  private static boolean redeliverAll(Conversation cluster, Conversation.Reply list, String cause)
      throws InterruptedException {
    List<JsonNode> pairs = withCause(list, cause);
    String confirmation = cause.equals(TOO_OLD) ? "&reused=true" : "";
    Conversation.Reply last = list;
    for (int i = 0; i < pairs.size() && last.isSuccess(); i++) {
      last = cluster.post("/raft/redeliver" + queryOf(pairs.get(i)) + confirmation);
    }
    return cluster.show(last, body -> List.of("Pairs that go on: " + pairs.size() + "."));
  }

  @Command(name = "drop-message")
  static boolean drop(
      @Parameters(paramLabel = "PARTITION") PartitionId partition,
      @Option(names = "--from", paramLabel = "KEY", required = true) String from,
      @Option(names = "--to", paramLabel = "KEY", required = true) String to,
      @Option(names = "--number", paramLabel = "N", required = true) long number,
      @Mixin Target.Json target)
      throws InterruptedException {
    String path = "/raft/drop-message" + pair(partition, from, to) + "&number=" + number;
    return post(target, path, "Message " + number + " is dropped, and the pair goes on.");
  }

  private static String pair(PartitionId partition, String from, String to) {
    return "?partition=%s&from=%s&to=%s"
        .formatted(partition.value(), Conversation.encode(from), Conversation.encode(to));
  }

  static boolean post(Target.Json target, String path, String done) throws InterruptedException {
    Conversation cluster = new Conversation(target);
    return cluster.show(cluster.post(path), body -> List.of(done));
  }
}
