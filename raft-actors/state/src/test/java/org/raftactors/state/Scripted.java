package org.raftactors.state;

import static org.assertj.core.api.Assertions.catchThrowable;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;

/**
 * A machine whose requests are texts of the form "KEY VERB REST". Each key has one row of notes.
 */
final class Scripted implements DiskMachine<String, String, String> {

  static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(Scripted::keyOf, Scripted::keyOf);

  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static String keyOf(String request) {
    return request.split(" ", 2)[0];
  }

  @Override
  @SuppressWarnings("NullAway") // Returning null is one of the mistakes.
  public String apply(ApplyContext context, String command, DiskState state) {
    String[] words = command.split(" ", 3);
    String rest = words.length > 2 ? words[2] : "";
    Rows rows = state.of(words[0]);
    switch (words[1]) {
      case "note" -> note(rows, rest);
      case "uuid" -> note(rows, UUID.randomUUID().toString());
      case "draw" -> note(rows, context.random().nextLong() + " " + context.random().nextLong());
      case "sender" -> note(rows, context.sender().orElse("caller"));
      case "send" -> rows.send(keyOf(rest), rest);
      case "later" -> rows.schedule("later", context.timestamp().plusSeconds(60), rest);
      case "cancel" -> rows.cancel("later");
      case "clear" -> rows.deleteRange(RowRange.all());
      case "loop" -> rows.schedule("loop", context.timestamp(), command);
      case "renew" -> rows.schedule("renew", Instant.now().plus(Duration.ofDays(30)), command);
      case "place" -> {
        note(rows, context.index() + "/" + state.clock() + ";");
        state.raiseClock(state.clock() + 1);
      }
      case "tick" -> {
        note(rows, context.timestamp().getEpochSecond() + ";");
        rows.schedule("tick", context.timestamp().plus(Duration.ofSeconds(10)), command);
      }
      case "needs" -> {
        note(rows, "!");
        if (!notes(rows).contains(rest)) {
          throw new Refused();
        }
      }
      case "touch" -> note(state.of(rest), "touched");
      case "hide" -> note(rows, String.valueOf(catchThrowable(() -> state.of(rest))));
      case "null" -> {
        return null;
      }
      default -> throw new AssertionError("unknown verb");
    }
    return notes(rows);
  }

  @Override
  public String query(String query, DiskState state) {
    if (query.equals("all")) {
      return state.keys(100).stream().map(key -> notes(state.of(key))).sorted().toList().toString();
    } else if (query.equals("refused")) {
      throw new Refused();
    }
    return notes(state.of(query.substring(query.indexOf(' ') + 1)));
  }

  private static String notes(Rows rows) {
    return rows.get("notes", TEXT).orElse("");
  }

  private static void note(Rows rows, String text) {
    rows.put("notes", TEXT, notes(rows) + text);
  }
}
