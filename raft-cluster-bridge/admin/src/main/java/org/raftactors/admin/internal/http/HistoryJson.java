package org.raftactors.admin.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import org.raftactors.cluster.internal.runtime.post.KeyHistory;
import org.raftactors.internal.commands.history.HistoryPage;
import org.raftactors.internal.commands.history.KeyEvent;
import org.raftactors.internal.commands.post.KeyItems;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * A page of a key's history as JSON. Names and values have the fields of {@link RowsJson}. The
 * fields {@code summary}, {@code warnings} and {@code endNote} are for people.
 */
final class HistoryJson {

  private HistoryJson() {}

  static ObjectNode of(KeyHistory history) {
    HistoryPage page = history.page();
    ObjectNode json = Reports.object().put("partition", history.partition().value());
    json.put("node", history.node().value());
    putIfKnown(json, "idHash", history.idHash());
    ArrayNode events = json.putArray("events");
    page.events().forEach(event -> putEvent(events.addObject(), event));
    if (page.untilMillis() != 0) {
      json.put("from", time(page.fromMillis())).put("until", time(page.untilMillis()));
    }
    json.put("end", Reports.word(page.end()))
        .put("mayLag", page.mayLag())
        .put("keyless", page.keyless());
    ArrayNode notes = json.putArray("warnings");
    if (page.mayLag()) {
      notes.add("The latest commands may be missing, because this replica lags or has no leader.");
    }
    if (page.keyless() > 0) {
      notes.add(
          "Some commands of the partition are left out, because their key is unknown. The codecs"
              + " lack Codecs.withKeys, or cannot decode them.");
    }
    return json.put("endNote", ending(history)).put("next", history.next());
  }

  private static String ending(KeyHistory history) {
    String missing = "Earlier commands are missing, because ";
    return switch (history.page().end()) {
      case PAGE -> "Earlier commands may follow on the next page.";
      case START -> "That is the whole log of " + history.partition() + ".";
      case SPLIT -> missing + "a split has moved the key to " + history.partition() + ".";
      case MERGE -> missing + "a merge has moved the key to " + history.partition() + ".";
      case COMPACTED ->
          missing
              + "the log on "
              + history.node()
              + " begins there, as it does after a snapshot, a purge or a restore.";
    };
  }

  private static void putEvent(ObjectNode json, KeyEvent event) {
    json.put("index", event.index()).put("time", time(event.millis()));
    json.put("source", Reports.word(event.source()))
        .put("outcome", Reports.word(event.ending().outcome()));
    if (event.source() == KeyEvent.Source.MESSAGE) {
      json.put("sender", event.from()).put("number", event.number());
    } else {
      putIfKnown(json, "callId", event.from());
    }
    putIfKnown(json, "idHash", event.idHash());
    putIfKnown(json, "cause", event.ending().cause());
    putIfKnown(json, "exception", event.ending().exception());
    json.put("attempts", event.attempts()).put("summary", LogText.escape(summary(event)));
    ArrayNode effects = json.putArray("effects");
    for (Letter item : event.items()) {
      switch (item.from()) {
        case "command", "result" -> RowsJson.putValue(json.putObject(item.from()), item);
        default -> putEffect(effects.addObject(), item);
      }
    }
    json.put("omittedEffects", event.omitted());
  }

  private static void putEffect(ObjectNode json, Letter item) {
    RowsJson.putItem(json, item);
    String kind = item.from();
    if (!kind.equals("scheduled") && !kind.equals("deadline")) {
      json.remove("time");
    }
    if (kind.endsWith("-deleted") || kind.equals("cancelled")) {
      json.properties().removeIf(field -> field.getKey().startsWith("value"));
    }
    if (kind.equals("rows-deleted") && item.to().isEmpty()) {
      json.put("quotedName", "the first row");
    }
    if (kind.equals("rows-deleted") && item.body().length > 0) {
      Letter end = KeyItems.of("row", item.body(), 0, 0, new byte[0]);
      json.set("before", RowsJson.putItem(Reports.object(), end).get("quotedName"));
    }
  }

  private static String summary(KeyEvent event) {
    String source =
        switch (event.source()) {
          case MESSAGE ->
              "message "
                  + (event.number() == 0 ? "" : event.number() + " ")
                  + "from "
                  + LogText.key(event.from());
          case CALL -> "call " + LogText.key(event.from());
          case OTHER_KEY -> "command of another key";
          default -> Reports.word(event.source());
        };
    KeyEvent.Ending ending = event.ending();
    String outcome =
        switch (ending.outcome()) {
          case UNDONE -> "undone, because another command of its batch has failed";
          case REPEATED -> "a retry, which got the first result";
          case ANSWERED ->
              event.items().isEmpty()
                  ? "cancelled silently, or answered by its handler with null, so no command"
                      + " follows"
                  : "answered or cancelled, without effect if the call had already ended";
          case DROPPED -> "dropped by an operator, unless it was already applied";
          default -> Reports.word(ending.outcome());
        };
    return source
        + (event.idHash().isEmpty() ? "" : " with id-hash " + event.idHash())
        + ": "
        + outcome
        + (event.attempts() > 1 ? " " + event.attempts() + " times" : "")
        + (ending.cause().isEmpty() ? "" : " as " + ending.cause())
        + (ending.exception().isEmpty() ? "" : " with " + ending.exception());
  }

  private static void putIfKnown(ObjectNode json, String field, String text) {
    if (!text.isEmpty()) {
      json.put(field, text);
    }
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
