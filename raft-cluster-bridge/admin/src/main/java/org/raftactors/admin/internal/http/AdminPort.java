package org.raftactors.admin.internal.http;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.NoLogging;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.stream.scaladsl.TLSPlacebo;
import org.apache.pekko.util.ByteString;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * The connections of the server for operators. Pekko's own binding limits neither the size nor the
 * time of a request's head, and lets a probe wait behind idle connections. Here, a new connection
 * displaces the one that has waited longest for a request. The port's lock guards all state.
 */
final class AdminPort {

  private static final int MAX_CONNECTIONS = 256;
  private static final int HEAP_PER_CONNECTION = 2 << 20;
  private static final int MAX_HEAD_BYTES = 64 << 10;
  private static final int HEAD_SECONDS = 10;
  private static final int IDLE_SECONDS = 60;
  private static final Duration LAST_REQUESTS = Duration.ofSeconds(1);

  /** Pekko's buffers count pieces, not bytes. */
  private static final int PIECE_BYTES = 2 << 10;

  private final long limit =
      Math.min(MAX_CONNECTIONS, Runtime.getRuntime().maxMemory() / HEAP_PER_CONNECTION);
  private final Set<Connection> byLastUse = new LinkedHashSet<>();
  private final ActorSystem<?> system;
  private final ServerSettings settings;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> routes;
  private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> protocol;

  AdminPort(
      ActorSystem<?> system,
      ServerSettings settings,
      Optional<Supplier<SSLEngine>> https,
      Route routes) {
    this.system = system;
    this.settings = settings;
    this.routes = routes.handler(system);
    BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> tls =
        https.isPresent()
            ? TLS.create(https.get(), TLSClosing.eagerClose())
            : TLSPlacebo.apply().asJava();
    // Without a log, because Pekko would quote malformed headers, and the tokens in them.
    this.protocol =
        Http.get(system).serverLayer(settings, Optional.empty(), NoLogging.getInstance()).atop(tls);
  }

  CompletionStage<Tcp.ServerBinding> bind(String address, int port) {
    Optional<Duration> idle = Optional.of(Duration.ofSeconds(IDLE_SECONDS));
    return Tcp.get(system)
        .bind(address, port, MAX_CONNECTIONS, List.of(), false, idle)
        .to(Sink.foreach(this::accept))
        .run(system);
  }

  /** Gives the last requests a moment, answers the rest, and closes all connections. */
  void terminate(Tcp.ServerBinding binding) {
    var unused = binding.unbind();
    HttpResponse unknown = settings.getTerminationDeadlineExceededResponse();
    after(LAST_REQUESTS, () -> all().forEach(each -> each.answer.complete(unknown)));
    after(LAST_REQUESTS.multipliedBy(2), () -> all().forEach(this::close));
  }

  private static final class Connection {
    final SharedKillSwitch end = KillSwitches.shared("operator");
    volatile CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
    Optional<Cancellable> deadline = Optional.empty();
    int headBytes;
    boolean isBusy;
  }

  private void accept(Tcp.IncomingConnection socket) {
    Connection connection = admit();
    var requests = Flow.of(HttpRequest.class).mapAsync(1, request -> answer(connection, request));
    var bytes =
        Flow.of(ByteString.class)
            .via(connection.end.flow())
            .mapConcat(AdminPort::pieces)
            .filter(piece -> hasRoom(connection, piece))
            // Starting TLS and HTTP is costly, and would hold up the connections behind this one.
            .via(Flow.lazyFlow(() -> requests.join(protocol)))
            .via(connection.end.flow())
            .watchTermination((none, ended) -> ended);
    var unused =
        socket.handleWith(bytes, system).whenComplete((done, failure) -> forget(connection));
  }

  private static List<ByteString> pieces(ByteString read) {
    return IntStream.iterate(0, at -> at < read.length(), at -> at + PIECE_BYTES)
        .mapToObj(at -> read.slice(at, at + PIECE_BYTES))
        .toList();
  }

  private synchronized Connection admit() {
    Connection connection = new Connection();
    byLastUse.add(connection);
    awaitHead(connection);
    if (byLastUse.size() > limit) {
      byLastUse.stream().filter(each -> !each.isBusy).findFirst().ifPresent(this::close);
    }
    return connection;
  }

  private void awaitHead(Connection connection) {
    if (connection.deadline.isEmpty() && !connection.isBusy) {
      Duration time = Duration.ofSeconds(HEAD_SECONDS);
      connection.deadline = Optional.of(after(time, () -> close(connection)));
    }
  }

  /** No route reads a body, so all bytes count for the next head. */
  private synchronized boolean hasRoom(Connection connection, ByteString piece) {
    awaitHead(connection);
    connection.headBytes += piece.length();
    if (connection.headBytes > MAX_HEAD_BYTES) {
      close(connection);
    }
    return connection.headBytes <= MAX_HEAD_BYTES;
  }

  private CompletionStage<HttpResponse> answer(Connection connection, HttpRequest request)
      throws Exception {
    use(connection, true);
    connection.answer = routes.apply(request).toCompletableFuture().thenApply(same -> same);
    // Only an operator gets a stream, such as a backup, and that must not be displaced.
    return connection.answer.whenComplete(
        (response, failure) -> use(connection, failure == null && response.entity().isChunked()));
  }

  private synchronized void use(Connection connection, boolean isBusy) {
    connection.isBusy = isBusy;
    connection.headBytes = 0;
    if (forget(connection)) {
      byLastUse.add(connection);
    }
  }

  private synchronized boolean forget(Connection connection) {
    connection.deadline.ifPresent(Cancellable::cancel);
    connection.deadline = Optional.empty();
    return byLastUse.remove(connection);
  }

  private void close(Connection connection) {
    forget(connection);
    connection.end.abort(new CancellationException("the server closes the connection"));
  }

  private synchronized List<Connection> all() {
    return List.copyOf(byLastUse);
  }

  private Cancellable after(Duration delay, Runnable task) {
    return system.scheduler().scheduleOnce(delay, task, OwnActors.executor(system));
  }
}
