package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.monitoring.LogText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints what a key holds, one page after the other, for as long as the output is read. */
final class RowsCommand {

  private RowsCommand() {}

  @Command(name = "rows")
  static boolean rows(
      @Parameters(paramLabel = "KEY") String key,
      @Option(names = "--partition", paramLabel = "PARTITION") Optional<PartitionId> partition,
      @Mixin Target.Json target)
      throws InterruptedException {
    Conversation cluster = new Conversation(target);
    String path = "/raft/rows?key=" + Conversation.encode(key);
    path += partition.map(id -> "&partition=" + id).orElse("");
    String page = "";
    do {
      Conversation.Reply reply = cluster.get(path + "&page=" + page);
      JsonNode body = reply.body();
      if (!cluster.show(reply, any -> List.of())) {
        return false;
      } else if (page.isEmpty()) {
        String rest = body.has("marks") ? "only the marks of its past messages" : "nothing";
        String end = body.path("items").isEmpty() ? ", and holds " + rest + "." : ".";
        cluster.remark(Columns.key(key) + " belongs to p" + body.path("partition") + end);
      }
      for (JsonNode item : body.path("items")) {
        cluster.remark(line(item, target.output()));
      }
      page = body.path("next").asText();
    } while (!page.isEmpty() && target.output().isRead());
    return true;
  }

  /** Returns the line for an item of a key, or for an effect in its history. */
  static String line(JsonNode item, TextOutput output) {
    String line = item.path("kind").asText() + " ";
    line += item.has("callKind") ? LogText.escape(item.path("callKind").asText()) + " " : "";
    line += item.has("number") ? item.path("number") + " " : "";
    line += item.path("kind").asText().equals("message") ? "to " : "";
    line += item.path("kind").asText().equals("rows-deleted") ? "from " : "";
    line += item.path(item.has("quotedName") ? "quotedName" : "name").asText();
    line += readable(item.path("plainName").asText(), line, output);
    line += item.has("before") ? " until before " + item.path("before").asText() : "";
    line += item.has("time") ? " at " + item.path("time").asText() : "";
    return line + (item.has("value") ? " = " + item.path("value").asText() : "");
  }

  /** Repeats a name without its escapes, if a shell would read that as the same name. */
  private static String readable(String name, String line, TextOutput output) {
    boolean isExact = !name.contains("'") && (!output.isLossy() || name.matches("[ -~]*"));
    return isExact && !line.contains(name) ? " ('" + name + "')" : "";
  }
}
