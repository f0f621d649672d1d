package org.raftactors.examples.kv;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RequestId;

/**
 * A client without a replica that keeps incrementing a counter, and checks each sum. It also runs
 * with the classes of the last release. {@code /count} and {@code /stop} answer with the number of
 * increments.
 */
public final class CountingClient {

  private static final String KEY = "counted";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final RaftClient<KvCommand, KvQuery, KvResult> client;
  private volatile long count;
  private volatile boolean stopping;

  private CountingClient(RaftClient<KvCommand, KvQuery, KvResult> client) {
    this.client = client;
  }

  /** Takes its HTTP port, and then the nodes. */
  public static void main(String[] arguments) throws IOException {
    Map<String, Object> settings =
        Map.of(
            "pekko.actor.provider",
            "remote",
            "pekko.remote.artery.canonical.hostname",
            "127.0.0.1",
            "pekko.remote.artery.canonical.port",
            0,
            "raft-actors.remote.nodes",
            List.of(arguments).subList(1, arguments.length));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "kv",
            ConfigFactory.load(
                ConfigFactory.parseMap(settings).withFallback(RaftRemote.defaults())));
    CountingClient counter = new CountingClient(RaftRemote.get(system).client(KvCodecs.ALL));
    CompletableFuture<Long> total = counter.countOn();
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])),
            0);
    server.createContext("/", exchange -> counter.serve(exchange, total));
    server.start();
  }

  private CompletableFuture<Long> countOn() {
    if (stopping) {
      return CompletableFuture.completedFuture(count);
    }
    long next = count + 1;
    return client
        .proposeOnce(KEY, new KvCommand.Add(KEY, 1), RequestId.of("count-" + next, ""), PATIENCE)
        .toCompletableFuture()
        .thenComposeAsync(
            outcome -> {
              if (!outcome.resultOrThrow().equals(new KvResult.Added(next, next))) {
                throw new IllegalStateException("increment " + next + " gave " + outcome);
              }
              count = next;
              return countOn();
            },
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
  }

  private void serve(HttpExchange exchange, CompletableFuture<Long> total) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    CompletableFuture<?> answer =
        switch (path[1]) {
          case "stop" -> {
            stopping = true;
            yield total;
          }
          default -> total.isDone() ? total : CompletableFuture.completedFuture(count);
        };
    String text =
        answer.handle((value, failure) -> String.valueOf(failure == null ? value : failure)).join();
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
