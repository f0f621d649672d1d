package org.raftactors.s3.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A server on the loopback interface that answers each request with the next step of a script. */
final class ScriptedServer implements AutoCloseable {

  /** A request that has arrived. */
  static final class Request {
    final String line;
    final byte[] body;
    private final Headers headers;

    Request(HttpExchange exchange) throws IOException {
      line = exchange.getRequestMethod() + " " + exchange.getRequestURI();
      headers = exchange.getRequestHeaders();
      body = exchange.getRequestBody().readAllBytes();
    }

    @Nullable String header(String name) {
      return headers.getFirst(name);
    }
  }

  static final String THREAD = "scripted-server";

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, THREAD));
  private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  final List<Request> requests = new CopyOnWriteArrayList<>();

  ScriptedServer() throws IOException {
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          requests.add(new Request(exchange));
          HttpHandler step = script.poll();
          (step == null ? error(418, "UnexpectedRequest") : step).handle(exchange);
          exchange.close();
        });
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  String endpoint() {
    return "http://127.0.0.1:" + port();
  }

  void answer(HttpHandler... steps) {
    script.addAll(List.of(steps));
  }

  List<String> lines() {
    return requests.stream().map(request -> request.line).toList();
  }

  List<String> headers(String name) {
    return requests.stream().map(request -> String.valueOf(request.header(name))).toList();
  }

  /** Answers with 200. The headers are names and values in turn. */
  static HttpHandler ok(String body, String... headers) {
    return reply(200, body.getBytes(UTF_8), headers);
  }

  static HttpHandler error(int status, String code) {
    String body = "<Error><Code>%s</Code><Message>Refused.</Message></Error>".formatted(code);
    return reply(status, body.getBytes(UTF_8));
  }

  static HttpHandler reply(int status, byte[] body, String... headers) {
    return exchange -> {
      for (int i = 0; i < headers.length; i += 2) {
        exchange.getResponseHeaders().add(headers[i], headers[i + 1]);
      }
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      if (body.length > 0) {
        exchange.getResponseBody().write(body);
      }
    };
  }

  /** Promises an object from one byte to its end, sends it up to another byte, and goes on. */
  static HttpHandler portion(byte[] object, int from, int to, HttpHandler then) {
    return exchange -> {
      exchange.getResponseHeaders().add("ETag", "\"v1\"");
      if (from > 0) {
        String range = "bytes %d-%d/%d".formatted(from, object.length - 1, object.length);
        exchange.getResponseHeaders().add("Content-Range", range);
      }
      exchange.sendResponseHeaders(from > 0 ? 206 : 200, object.length - from);
      exchange.getResponseBody().write(object, from, to - from);
      exchange.getResponseBody().flush();
      then.handle(exchange);
    };
  }

  static HttpHandler hangUp() {
    return exchange -> {
      throw new IOException("the script closes the connection");
    };
  }

  HttpHandler silence() {
    return exchange -> {
      try {
        closed.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    };
  }

  @Override
  public void close() {
    closed.countDown();
    server.stop(0);
    threads.shutdown();
  }
}
