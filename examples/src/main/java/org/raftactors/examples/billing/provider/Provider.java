package org.raftactors.examples.billing.provider;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.cluster.WebReply;
import org.raftactors.examples.FailedMain;
import org.raftactors.examples.billing.provider.Records.Entry;
import org.raftactors.http.WebCall;
import org.raftactors.http.WebRoutes;
import org.raftactors.http.WebServer;

/** The provider's HTTP server on loopback. It answers 200 if a key was paid, and 402 if not. */
public final class Provider implements AutoCloseable {

  /** How the provider treats a request to charge, to settle, or to show a charge that exists. */
  public enum Mode {
    WORKS,
    /** It declines the card. */
    DECLINES,
    /** It does nothing, and answers 503. */
    FAILS,
    /** It does nothing, and never answers. */
    HANGS,
    /** It does what was asked, but never answers. */
    LOSES_ANSWERS
  }

  private static final Pattern CHARGE = Pattern.compile("POST /charge/(\\S+)/(\\d{1,18})");
  private static final String RULES =
      """
      POST /charge/PURPOSE/CENTS, GET /charge or POST /settle, with an Idempotency-Key without blanks
      GET /records
      PUT /mode/works, or declines, fails, hangs or loses-answers\
      """;

  private final Records records;
  private final WebServer server;
  private volatile Function<String, Mode> modes;

  /** Opens the port. The function gets the idempotency key of each request. */
  public Provider(int port, Records records, Function<String, Mode> modes) throws IOException {
    this.records = records;
    this.modes = modes;
    var routes =
        new WebRoutes()
            .on("GET /records", call -> list())
            .on("PUT /mode/{mode:works|declines|fails|hangs|loses-answers}", this::setMode)
            .otherwise(this::withKey);
    this.server = WebServer.open("127.0.0.1", port, routes);
  }

  /** Runs the provider, with its port and the file of its records as the arguments. */
  public static void main(String[] args) throws IOException {
    FailedMain.endsProcess();
    var unused =
        new Provider(Integer.parseInt(args[0]), Records.in(Path.of(args[1])), key -> Mode.WORKS);
  }

  private CompletionStage<WebReply> list() {
    return reply(200, records.all().stream().map(Entry::toString).collect(joining("\n")));
  }

  private CompletionStage<WebReply> setMode(WebCall call) {
    Mode chosen = Mode.valueOf(call.path("mode").toUpperCase(Locale.ROOT).replace('-', '_'));
    modes = any -> chosen;
    return reply(200, "The provider " + call.path("mode").replace('-', ' ') + ".");
  }

  /** A purpose can have slashes, so these requests are matched as a whole. */
  private CompletionStage<WebReply> withKey(WebCall call) {
    String line = call.toString();
    String key = call.header("Idempotency-Key").orElse("");
    Matcher charge = CHARGE.matcher(line);
    if (key.matches("\\S+") && charge.matches()) {
      long cents = Long.parseLong(charge.group(2));
      return serve(call, key, pays -> charge(new Entry(key, charge.group(1), cents, pays)));
    } else if (key.matches("\\S+") && line.equals("POST /settle")) {
      return serve(call, key, pays -> answer(records.settle(key)));
    } else if (key.matches("\\S+") && line.equals("GET /charge")) {
      return records
          .find(key)
          .map(found -> serve(call, key, pays -> answer(found)))
          .orElseGet(() -> reply(404, "No charge has the reference " + key + "."));
    }
    return reply(400, "'" + line + "' is not one of these:\n" + RULES);
  }

  private CompletionStage<WebReply> serve(
      WebCall call, String key, Function<Boolean, WebReply> work) {
    Mode mode = modes.apply(key);
    if (mode == Mode.FAILS) {
      return reply(503, "The provider is out of order.");
    } else if (mode != Mode.HANGS) {
      WebReply answer = work.apply(mode != Mode.DECLINES);
      if (mode != Mode.LOSES_ANSWERS) {
        return completedStage(answer);
      }
    }
    return call.endOfWait().thenApply(end -> WebReply.of(504, "The provider has no answer."));
  }

  private static CompletionStage<WebReply> reply(int status, String text) {
    return completedStage(WebReply.of(status, text));
  }

  private WebReply charge(Entry wanted) {
    Entry first = records.decide(wanted);
    boolean same = first.purpose().equals(wanted.purpose()) && first.cents() == wanted.cents();
    return same || first.purpose().equals(Records.CLOSED)
        ? answer(first)
        : WebReply.of(422, "This Idempotency-Key was used for another charge: " + first);
  }

  private static WebReply answer(Entry entry) {
    return WebReply.of(entry.paid() ? 200 : 402, entry.toString());
  }

  @Override
  public void close() {
    server.close();
  }
}
