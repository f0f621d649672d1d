package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a key's recent commands, and then the period that they cover. */
final class HistoryCommand {

  private HistoryCommand() {}

  /** A page can be empty, so pages are read until one has an event. A search reads all of them. */
  @Command(name = "history")
  static boolean history(
      @Parameters(paramLabel = "KEY") String key,
      @Option(names = "--id", paramLabel = "ID") Optional<String> id,
      @Option(names = "--all") boolean all,
      @Option(names = "--page", paramLabel = "TOKEN") Optional<String> first,
      @Option(names = "--partition", paramLabel = "PARTITION") Optional<PartitionId> partition,
      @Mixin Target.Json target)
      throws InterruptedException {
    if (id.filter(String::isEmpty).isPresent()) {
      throw new BadArgumentException("--id is empty, but must be a request id");
    }
    Conversation cluster = new Conversation(target);
    String path = "/raft/history?key=" + Conversation.encode(key);
    path += partition.map(it -> "&partition=" + it).orElse("");
    path += id.map(it -> "&id=" + Conversation.encode(it)).orElse("");
    Period period = new Period();
    String page = first.orElse("");
    do {
      Conversation.Reply reply = cluster.get(path + "&page=" + Conversation.encode(page));
      if (!cluster.show(reply, any -> List.of())) {
        if (!period.ending.isEmpty()) {
          period.print(key, cluster);
        }
        return false;
      }
      JsonNode body = reply.body();
      body.path("events").forEach(event -> print(event, cluster, target.output()));
      period.add(body);
      page = body.path("next").asText();
    } while (!page.isEmpty()
        && (all || id.isPresent() || period.events == 0)
        && target.output().isRead());
    period.print(key, cluster);
    if (!page.isEmpty()) {
      cluster.remark("To see them, add --page " + page + ", or --all.");
    }
    id.filter(it -> !it.equals(period.foundHash))
        .ifPresent(it -> cluster.remark(period.idNote(it)));
    return true;
  }

  private static void print(JsonNode event, Conversation cluster, TextOutput output) {
    cluster.remark(event.path("time").asText() + " " + event.path("summary").asText());
    for (String part : List.of("command", "result")) {
      if (event.has(part)) {
        cluster.remark("  " + part + " = " + event.path(part).path("value").asText());
      }
    }
    event.path("effects").forEach(item -> cluster.remark("  " + RowsCommand.line(item, output)));
    if (event.path("omittedEffects").asInt() > 0) {
      cluster.remark("  effects that are not shown: " + event.path("omittedEffects"));
    }
  }

  /** What the pages so far have covered. */
  private static final class Period {
    private final Set<String> notes = new LinkedHashSet<>();
    private String ending = "";
    private String from = "";
    private String until = "";
    private String partition = "";
    private String idHash = "";
    private String foundHash = "";
    private long events;

    void add(JsonNode page) {
      events += page.path("events").size();
      partition = page.path("partition").asText();
      idHash = page.path("idHash").asText();
      foundHash = page.path("events").path(0).path("idHash").asText(foundHash);
      from = page.path("from").asText(from);
      until = until.isEmpty() ? page.path("until").asText() : until;
      ending = page.path("endNote").asText();
      page.path("warnings").forEach(note -> notes.add(note.asText()));
    }

    void print(String key, Conversation cluster) {
      String found = events == 0 ? "Nothing was found for %s" : "This is the history of %s";
      String period = until.isEmpty() ? "" : " from " + from + " to " + until;
      cluster.remark(found.formatted(Columns.key(key)) + " in p" + partition + period + ".");
      notes.forEach(cluster::remark);
      cluster.remark(ending);
    }

    String idNote(String id) {
      String text =
          "If %s is the id of a slow or failed request, the nodes' logs name it as id-hash %s.";
      return text.formatted(Columns.key(id), idHash);
    }
  }
}
