package org.raftactors.examples.billing.provider;

import static java.util.stream.Collectors.joining;

import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.examples.FailedMain;
import org.raftactors.examples.billing.provider.HttpServer.Reply;
import org.raftactors.examples.billing.provider.Records.Entry;

/** The provider's HTTP server on loopback. It answers 200 if a key was paid, and 402 if not. */
@SuppressWarnings("try") // Closing waits, and so may be interrupted.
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
  private static final Pattern MODE =
      Pattern.compile("PUT /mode/(works|declines|fails|hangs|loses-answers)");
  private static final String RULES =
      """
      POST /charge/PURPOSE/CENTS, GET /charge or POST /settle, with an Idempotency-Key without blanks
      GET /records
      PUT /mode/works, or declines, fails, hangs or loses-answers\
      """;

  private final Records records;
  private final HttpServer server;
  private volatile Function<String, Mode> modes;

  /** Opens the port. The function gets the idempotency key of each request. */
  public Provider(int port, Records records, Function<String, Mode> modes) throws IOException {
    this.records = records;
    this.modes = modes;
    this.server =
        new HttpServer(
            "127.0.0.1", port, HttpServer.affordableConnections(), thread -> this::handle);
  }

  /** Runs the provider, with its port and the file of its records as the arguments. */
  public static void main(String[] args) throws IOException {
    FailedMain.endsProcess();
    var unused =
        new Provider(Integer.parseInt(args[0]), Records.in(Path.of(args[1])), key -> Mode.WORKS);
  }

  private void handle(HttpRequest request, CompletableFuture<Reply> reply) {
    String line = request.method() + " " + request.uri();
    String key = request.headers().get("Idempotency-Key", "");
    Matcher charge = CHARGE.matcher(line);
    Matcher mode = MODE.matcher(line);
    if (key.matches("\\S+") && charge.matches()) {
      serve(
          key,
          reply,
          pays -> charge(new Entry(key, charge.group(1), Long.parseLong(charge.group(2)), pays)));
    } else if (key.matches("\\S+") && line.equals("POST /settle")) {
      serve(key, reply, pays -> answer(records.settle(key)));
    } else if (key.matches("\\S+") && line.equals("GET /charge")) {
      records
          .find(key)
          .ifPresentOrElse(
              found -> serve(key, reply, pays -> answer(found)),
              () -> reply.complete(new Reply(404, "No charge has the reference " + key + ".")));
    } else if (line.equals("GET /records")) {
      reply.complete(
          new Reply(200, records.all().stream().map(Entry::toString).collect(joining("\n"))));
    } else if (mode.matches()) {
      Mode chosen = Mode.valueOf(mode.group(1).toUpperCase(Locale.ROOT).replace('-', '_'));
      modes = any -> chosen;
      reply.complete(new Reply(200, "The provider " + mode.group(1).replace('-', ' ') + "."));
    } else {
      reply.complete(new Reply(400, "'" + line + "' is not one of these:\n" + RULES));
    }
  }

  private void serve(String key, CompletableFuture<Reply> reply, Function<Boolean, Reply> work) {
    Mode mode = modes.apply(key);
    if (mode == Mode.FAILS) {
      reply.complete(new Reply(503, "The provider is out of order."));
    } else if (mode != Mode.HANGS) {
      Reply answer = work.apply(mode != Mode.DECLINES);
      if (mode != Mode.LOSES_ANSWERS) {
        reply.complete(answer);
      }
    }
  }

  private Reply charge(Entry wanted) {
    Entry first = records.decide(wanted);
    boolean same = first.purpose().equals(wanted.purpose()) && first.cents() == wanted.cents();
    return same || first.purpose().equals(Records.CLOSED)
        ? answer(first)
        : new Reply(422, "This Idempotency-Key was used for another charge: " + first);
  }

  private static Reply answer(Entry entry) {
    return new Reply(entry.paid() ? 200 : 402, entry.toString());
  }

  @Override
  public void close() throws InterruptedException {
    server.close();
  }
}
