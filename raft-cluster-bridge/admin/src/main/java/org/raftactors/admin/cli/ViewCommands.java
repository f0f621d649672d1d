package org.raftactors.admin.cli;

import static org.raftactors.admin.cli.CallCommands.parameter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, searches, rebuilds and drops views. */
final class ViewCommands {
  private ViewCommands() {}

  @Command(name = "views")
  static boolean list(@Mixin Target.Json target) throws InterruptedException {
    Conversation cluster = new Conversation(target);
    return cluster.show(cluster.get("/raft/views"), ViewCommands::table);
  }

  private static List<String> table(JsonNode body) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("VIEW", "STATE", "NODE", "BUILT", "ROWS", "MIB"));
    for (JsonNode view : body.path("views")) {
      rows.add(
          List.of(
              view.path("name").asText(),
              view.path("state").asText(),
              view.path("node").asText(),
              view.path("percent") + "%",
              view.path("rows").asText(),
              String.valueOf(view.path("bytes").asLong() >> 20)));
    }
    return rows.size() == 1 ? List.of("The cluster has no views.") : Columns.aligned(rows, 3, 5);
  }

  @Command(name = "find")
  static boolean find(
      @Parameters(paramLabel = "VIEW") String view,
      @Parameters(paramLabel = "PART", arity = "0..*") @Nullable List<String> parts,
      @Option(names = "--starting-with", paramLabel = "TEXT") Optional<String> prefix,
      @Option(names = "--from", paramLabel = "PART") Optional<String> from,
      @Option(names = "--before", paramLabel = "PART") Optional<String> before,
      @Option(names = "--descending") boolean descending,
      @Option(names = "--limit", paramLabel = "N", defaultValue = "100") int limit,
      @Option(names = "--page", paramLabel = "PAGE") Optional<String> page,
      @Mixin Target.Json target)
      throws InterruptedException {
    String path = "/raft/find?view=" + Conversation.encode(view) + "&limit=" + limit;
    path += parameter("term", Optional.ofNullable(parts).map(new ObjectMapper()::valueToTree));
    path += parameter("starting-with", prefix) + parameter("from", from);
    path += parameter("before", before) + parameter("page", page) + "&descending=" + descending;
    Conversation cluster = new Conversation(target);
    return cluster.show(cluster.get(path), ViewCommands::lines);
  }

  private static List<String> lines(JsonNode page) {
    List<String> lines = new ArrayList<>();
    for (JsonNode row : page.path("rows")) {
      String place = Columns.key(row.path("key").asText()) + " ";
      place += Columns.key(row.path("name").asText());
      lines.add(place + " = " + row.path("value").asText());
    }
    if (page.path("next").isTextual()) {
      lines.add("For more, add --page " + page.path("next").asText());
    }
    return lines.isEmpty() ? List.of("No row has such a term.") : lines;
  }

  @Command(name = "rebuild-view")
  static boolean rebuild(@Parameters(paramLabel = "VIEW") String view, @Mixin Target.Json target)
      throws InterruptedException {
    String path = "/raft/rebuild-view?view=" + Conversation.encode(view);
    return MessageCommands.post(
        target, path, "The view is empty. The command views shows its progress.");
  }

  @Command(name = "drop-view")
  static boolean drop(@Parameters(paramLabel = "VIEW") String view, @Mixin Target.Json target)
      throws InterruptedException {
    String path = "/raft/drop-view?view=" + Conversation.encode(view);
    return MessageCommands.post(target, path, "The view is deleted.");
  }
}
