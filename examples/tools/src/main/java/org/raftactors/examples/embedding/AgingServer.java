package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.WebReply;

/** The HTTP server of a node in an aging run. It serves the load, and measures its own process. */
final class AgingServer {

  private final HttpServer http;

  /** Answers a method with a path. The id is empty if the request has none. */
  interface Api {
    CompletionStage<WebReply> answer(String request, String id);
  }

  AgingServer(String host, int port) throws IOException {
    http = HttpServer.create(new InetSocketAddress(host, port), 1_024);
  }

  /**
   * Adds the route that tells how long the JVM has needed until now. Call it before any data is
   * read.
   */
  void noteLaunch() {
    String millis = Long.toString(ManagementFactory.getRuntimeMXBean().getUptime());
    http.createContext("/-/launch", exchange -> send(exchange, WebReply.of(200, millis)));
  }

  /** Serves until the actor system has ended. */
  void start(ActorSystem<?> system, Api api) {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    http.setExecutor(threads);
    http.createContext(
        "/",
        exchange -> {
          String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
          String id = exchange.getRequestHeaders().getFirst("Idempotency-Key");
          var reply = api.answer(request, Objects.requireNonNullElse(id, ""));
          send(exchange, reply.toCompletableFuture().join());
        });
    http.createContext("/-/process", exchange -> send(exchange, WebReply.of(200, process())));
    http.createContext("/-/classes", exchange -> send(exchange, classes()));
    http.start();
    system.getWhenTerminated().thenRun(() -> http.stop(0)).thenRun(threads::shutdown);
  }

  private static void send(HttpExchange exchange, WebReply reply) throws IOException {
    try (exchange) {
      byte[] body = reply.body().toString().getBytes(UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Returns one line with a name and a number for each measure. */
  private static String process() throws IOException {
    ManagementFactory.getMemoryMXBean().gc();
    long heap =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .map(pool -> pool.getCollectionUsage())
            .filter(Objects::nonNull)
            .mapToLong(usage -> usage.getUsed())
            .sum();
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      return String.join(
          "\n",
          "cpu/millis "
              + ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis(),
          "heap " + heap,
          "resident " + (status("VmRSS:") << 10),
          "threads " + status("Threads:"),
          "files " + files.count());
    }
  }

  private static long status(String field) throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }

  private static WebReply classes() throws IOException {
    try {
      Object histogram =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
      return WebReply.of(200, histogram.toString());
    } catch (JMException e) {
      throw new IOException("this JVM gives no histogram of its heap", e);
    }
  }
}
