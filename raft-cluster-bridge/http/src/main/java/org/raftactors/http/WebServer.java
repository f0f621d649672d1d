package org.raftactors.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.WebReply;
import org.raftactors.http.Connections.Connection;
import org.raftactors.internal.support.process.Threads;

/**
 * Serves {@link WebRoutes} over HTTP/1.1, with Vert.x. Open it in {@link
 * org.raftactors.cluster.RaftNode#serve}, which also closes it at the right moment.
 *
 * <p>The server has these limits, so that bad callers harm nobody else. A {@link WebPolicy} can
 * change some of them.
 *
 * <ul>
 *   <li>A request has a first line of at most 4 KiB (414), 100 headers with 16 KiB in all (431),
 *       and a body of 1 MiB (413).
 *   <li>There is one connection for each 128 KiB of the heap, or for each 384 KiB with TLS. There
 *       are at most 10,000, and at most half as many as file descriptors. A further connection
 *       replaces the one that has been without a complete request for the longest time. Such a
 *       connection is also closed after a minute.
 *   <li>Unfinished requests and unread replies take at most an eighth of the heap. Beyond that, the
 *       connections with the oldest of them are closed.
 *   <li>Requests under way take another eighth. Beyond that, large requests get 503.
 *   <li>Each MiB of a body must arrive within a minute (400).
 *   <li>When the server's one thread is fully busy, it prefers open connections. So in an extreme
 *       overload, some new connections time out instead of getting 503.
 * </ul>
 *
 * <p>The requests of one connection are answered one after the other. A connection ends with a
 * reply of 503, so that rejections cannot take all of the server's time. A reply has {@code
 * Cache-Control: no-store} and {@code X-Content-Type-Options: nosniff}, unless it sets them itself.
 * A header with a character beyond ISO-8859-1 is escaped as in a URL.
 *
 * <p>The body of a reply can also be a {@link Flow.Publisher} of {@code byte[]}. The server sends
 * its parts as fast as the caller reads them, and then ends the connection.
 */
public final class WebServer implements AutoCloseable {

  private static final int BACKLOG = 256; // In a longer queue, most callers would have gone.
  private static final WebPolicy USUAL = new WebPolicy() {};
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final WebReply LATE =
      WebReply.of(400, "The request is not valid: the body did not arrive in time.");
  private static final WebReply BUSY =
      WebReply.of(503, "Rejected: too many large requests are under way.")
          .withHeader("Retry-After", "1");
  private static final WebReply NO_OUTCOME =
      WebReply.of(504, "Unknown: there is no outcome yet. Retry with the same id.");

  private final Map<WebCall, CompletableFuture<WebReply>> underWay = new ConcurrentHashMap<>();
  private final Semaphore lateReplies = new Semaphore(0);
  private final SharedThread transport = new SharedThread(this::accept);
  private final ScheduledExecutorService thread = transport.thread;
  private final Vertx vertx = transport.newVertx();
  private final WebRoutes routes;
  private final @Nullable Supplier<SSLEngine> tls;
  private final WebPolicy policy;
  private final Connections connections;
  private long bytesForRequests;
  private volatile boolean closing;

  WebServer(
      String host,
      int port,
      WebRoutes routes,
      @Nullable Supplier<SSLEngine> tls,
      WebPolicy policy,
      long heap)
      throws IOException {
    this.routes = routes;
    this.tls = tls;
    this.policy = policy;
    this.connections = new Connections(heap, tls != null, policy);
    this.bytesForRequests = heap / 8;
    var options = new HttpServerOptions().setAcceptBacklog(BACKLOG).setHttp2ClearTextEnabled(false);
    options.setPerFrameWebSocketCompressionSupported(false);
    options.setPerMessageWebSocketCompressionSupported(false);
    try {
      var address = new InetSocketAddress(InetAddress.getByName(host), port);
      vertx
          .createHttpServer(options.setHandle100ContinueAutomatically(true))
          .connectionHandler(each -> each.exceptionHandler(WebServer::report))
          .invalidRequestHandler(request -> refuse(request, request.decoderResult().cause()))
          .requestHandler(this::receive)
          .listen(SocketAddress.inetSocketAddress(address))
          .await();
    } catch (Exception e) {
      Threads.withoutLocals(vertx::close).await();
      throw new IOException("cannot listen at " + host + ":" + port + ": " + e, e);
    }
    int pause = Connections.SWEEP_SECONDS;
    var unused = thread.scheduleWithFixedDelay(connections::sweep, pause, pause, SECONDS);
  }

  /**
   * Opens a port for plain HTTP.
   *
   * @param host the address at which the server listens, which is 0.0.0.0 for all addresses
   * @param port the port, or 0 for any free port
   * @param routes answer the requests
   * @return the server, whose thread keeps the process alive until it is closed
   * @throws IOException if the server cannot listen there
   */
  public static WebServer open(String host, int port, WebRoutes routes) throws IOException {
    return open(host, port, routes, null, USUAL);
  }

  /**
   * Opens a port for HTTPS.
   *
   * @param host the address at which the server listens, which is 0.0.0.0 for all addresses
   * @param port the port, or 0 for any free port
   * @param routes answer the requests
   * @param tls makes an engine in server mode for each connection. Those of {@code
   *     Security.httpsEngines} read PEM files, and follow their renewals.
   * @return the server, whose thread keeps the process alive until it is closed
   * @throws IOException if the server cannot listen there
   */
  public static WebServer open(String host, int port, WebRoutes routes, Supplier<SSLEngine> tls)
      throws IOException {
    return open(host, port, routes, tls, USUAL);
  }

  /**
   * Opens a port with a policy of its own.
   *
   * @param host the address at which the server listens, which is 0.0.0.0 for all addresses
   * @param port the port, or 0 for any free port
   * @param routes answer the requests
   * @param tls makes an engine in server mode for each connection, or is null for plain HTTP
   * @param policy has the limits, and checks each request before the routes
   * @return the server, whose thread keeps the process alive until it is closed
   * @throws IOException if the server cannot listen there
   */
  public static WebServer open(
      String host, int port, WebRoutes routes, @Nullable Supplier<SSLEngine> tls, WebPolicy policy)
      throws IOException {
    return new WebServer(host, port, routes, tls, policy, Runtime.getRuntime().maxMemory());
  }

  /** {@return the port at which the server listens} */
  public int port() {
    return ((InetSocketAddress) transport.listener.join().localAddress()).getPort();
  }

  /**
   * Stops listening, and tells {@linkplain org.raftactors.cluster.WebCallers#readWhen waiting}
   * callers to ask again. Each open connection may still get one reply, until a second passes
   * without any. Requests that have no reply after eight seconds get 504. This method blocks.
   */
  @Override
  public synchronized void close() {
    if (closing) {
      return;
    }
    long end = System.nanoTime() + SECONDS.toNanos(8);
    transport.listener.join().close().awaitUninterruptibly();
    closing = true;
    underWay.keySet().forEach(WebCall::endWaits);
    try {
      while (end - System.nanoTime() > SECONDS.toNanos(4) && lateReplies.tryAcquire(1, SECONDS)) {
        lateReplies.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    var all = CompletableFuture.allOf(underWay.values().toArray(CompletableFuture<?>[]::new));
    all.completeOnTimeout(null, end - System.nanoTime(), NANOSECONDS).join();
    underWay.values().forEach(reply -> reply.complete(NO_OUTCOME));
    transport.thread.submit(() -> {}).awaitUninterruptibly(); // Those replies are then written.
    Threads.withoutLocals(vertx::close).toCompletionStage().toCompletableFuture().join();
  }

  private void accept(Channel channel) {
    if (tls != null) {
      var handler = new SslHandler(tls.get());
      var peer = (InetSocketAddress) channel.remoteAddress();
      handler
          .handshakeFuture()
          .addListener(
              done -> {
                // A caller that stays silent, such as a check of the port, has not failed.
                if (done.cause() instanceof SSLException cause
                    && !(cause instanceof SslHandshakeTimeoutException)) {
                  policy.handshakeFailed(peer.getHostString(), cause);
                }
              });
      channel.pipeline().addFirst(handler);
    }
    connections.add(channel);
  }

  private void receive(HttpServerRequest request) {
    String length = request.getHeader("content-length");
    String method = request.method().name();
    long most = connections.mostBodyBytes(method);
    Optional<WebReply> refusal =
        policy.refusal(method, WebCall.withoutOrigin(targetOf(request)), request::getHeader);
    if (refusal.isPresent() || (length != null && Long.parseLong(length) > most)) {
      send(request, refusal.orElseGet(() -> tooLarge(most)), true);
      return;
    }
    Connection connection = connectionOf(request);
    connection.expect(most, () -> send(request.handler(null).endHandler(null), LATE, true));
    request.exceptionHandler(failure -> refuse(request, failure));
    request.handler(
        part -> {
          if (!connection.append(part)) {
            send(request.handler(null).endHandler(null), tooLarge(most), true);
          }
        });
    // The thread first reads on, and so notices a caller that has gone.
    request.endHandler(end -> thread.execute(() -> answer(request, connection)));
  }

  private static WebReply tooLarge(long most) {
    return WebReply.of(413, "The body may have at most " + most + " bytes.");
  }

  private static String targetOf(HttpServerRequest request) {
    return new String(request.uri().getBytes(ISO_8859_1), UTF_8);
  }

  private void answer(HttpServerRequest request, Connection connection) {
    // A request that was answered as late must have no effect.
    if (!SharedThread.channelOf(request).isActive() || request.response().ended()) {
      return;
    }
    String target = targetOf(request);
    long bytes = connection.held();
    var call =
        WebCall.of(request.method().name(), target, it -> header(request, it), connection.begin());
    var reply = new CompletableFuture<WebReply>();
    bytesForRequests -= bytes;
    underWay.put(call, reply);
    if (closing) {
      call.endWaits();
    }
    request
        .response()
        .closeHandler(
            gone -> {
              call.abandon();
              // A handler that never replies must not keep its memory for ever.
              var unusedEnd = reply.completeOnTimeout(NO_OUTCOME, 60, SECONDS);
            });
    boolean fits = bytesForRequests >= 0 || bytes <= Connections.SMALL_BYTES;
    var unused = (fits ? routes.answer(call) : completedFuture(BUSY)).thenAccept(reply::complete);
    var unusedSent =
        reply.thenAcceptAsync(
            result -> {
              underWay.remove(call);
              bytesForRequests += bytes;
              send(request, result, closing || result.status() == 503);
            },
            thread);
  }

  private static @Nullable String header(HttpServerRequest request, String name) {
    return name.equalsIgnoreCase("Idempotency-Key") && request.headers().contains(name)
        ? String.join("\n", request.headers().getAll(name))
        : request.getHeader(name);
  }

  private void refuse(HttpServerRequest request, Throwable fault) {
    int ofHeaders = fault instanceof TooLongHttpHeaderException ? 431 : 400;
    int status = fault instanceof TooLongHttpLineException ? 414 : ofHeaders;
    send(request, WebReply.of(status, "The request is not valid: " + fault.getMessage()), true);
  }

  private void send(HttpServerRequest request, WebReply given, boolean ends) {
    WebReply reply = policy.reword(request.method().name(), given);
    var response = request.response();
    if (!SharedThread.channelOf(request).isActive() || response.ended()) {
      if (reply.body() instanceof Flow.Publisher<?> parts) {
        parts.subscribe(
            new StreamedReply(request)); // It cancels them, so they free what they hold.
      }
      return;
    }
    byte[] body = {};
    try {
      String type = "application/octet-stream";
      if (reply.body() instanceof byte[] bytes) {
        body = bytes;
      } else if (reply.body() instanceof String text) {
        body = (text + "\n").getBytes(UTF_8);
        type = "text/plain; charset=UTF-8";
      } else if (!(reply.body() instanceof Flow.Publisher)) {
        body = (WebJson.MAPPER.writeValueAsString(reply.body()) + "\n").getBytes(UTF_8);
        type = "application/json";
      }
      response.setStatusCode(reply.status()).headers().clear().add("content-type", type);
      response.headers().add("cache-control", "no-store").add("x-content-type-options", "nosniff");
      response.headers().add("date", DATE.format(Instant.now()));
      reply
          .headers()
          .forEach((name, it) -> response.putHeader(name.toLowerCase(Locale.ROOT), escaped(it)));
    } catch (IOException | RuntimeException e) {
      send(request, WebRoutes.failed(e), ends);
      return;
    }
    if (ends || reply.body() instanceof Flow.Publisher) {
      response.putHeader("connection", "close");
    }
    if (closing) {
      lateReplies.release();
    }
    if (reply.body() instanceof Flow.Publisher<?> parts) {
      parts.subscribe(new StreamedReply(request));
    } else {
      if (request.method().equals(HttpMethod.HEAD) && body.length > 0) { // Vert.x leaves it out.
        response.putHeader("content-length", Integer.toString(body.length));
      }
      connectionOf(request).write(request, body, ends);
    }
  }

  /** A header has one byte for each character, so a text beyond that is escaped as in a URL. */
  private static String escaped(String value) {
    return value.chars().allMatch(each -> each <= 0xFF)
        ? value
        : NOT_ASCII.matcher(value).replaceAll(part -> URLEncoder.encode(part.group(), UTF_8));
  }

  private static Connection connectionOf(HttpServerRequest request) {
    return SharedThread.channelOf(request).pipeline().get(Connection.class);
  }

  /** A caller can cause the other failures at will. */
  private static void report(Throwable failure) {
    if (!(failure instanceof IOException || failure instanceof DecoderException)) {
      WebRoutes.LOG.warn("an HTTP connection has failed", failure);
    }
  }
}
