package org.raftactors.state;

import java.time.Duration;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;

/** Makes calls, and notes in one row of each key what comes of them. A query reads that row. */
final class Caller implements DiskMachine<Caller.Command, String, String> {

  static final Codecs<Command, String, String> CODECS =
      Codecs.of(Command.class, String.class, String.class).withKeys(Command::key, key -> key);

  sealed interface Command {
    String key();
  }

  /** Calls, with a deadline unless the seconds are 0. */
  record Ask(String key, String text, long seconds) implements Command {}

  /** Cancels the key's latest call. */
  record Cancel(String key) implements Command {}

  /** Is noted, except that "again" calls again, and that "bad" throws. */
  record Told(String key, String text) implements Command {}

  record Request(String text) {}

  static Calls<Command> calls(Calls.Handler<Request, Command> handler) {
    return Calls.of(Command.class).on("ask", Request.class, handler);
  }

  static Told echo(Calls.Attempt call, Request request) {
    return new Told(call.key(), request.text());
  }

  @Override
  public String apply(ApplyContext context, Command command, DiskState state) {
    String key = command.key();
    Rows rows = state.of(key);
    if (command instanceof Ask ask) {
      var request = new Request(ask.text());
      var deadline = context.timestamp().plus(Duration.ofSeconds(ask.seconds()));
      String id =
          ask.seconds() == 0
              ? rows.call(request)
              : rows.call(request, deadline, new Told(key, "no " + ask.text()));
      rows.put("id", String.class, id);
    } else if (command instanceof Told told) {
      switch (told.text()) {
        case "again" -> rows.call(new Request("again"));
        case "bad" -> throw new IllegalStateException("a bad outcome");
        default -> rows.put("notes", String.class, query(key, state) + told.text() + ";");
      }
    } else {
      rows.get("id", String.class).ifPresent(rows::cancel);
    }
    return query(key, state);
  }

  @Override
  public String query(String key, DiskState state) {
    return state.of(key).get("notes", String.class).orElse("");
  }
}
