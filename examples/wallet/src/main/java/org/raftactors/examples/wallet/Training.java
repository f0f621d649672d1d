package org.raftactors.examples.wallet;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Loads the classes that a node needs, so that the build can put them into a class archive, with
 * which nodes start sooner. It sends a few requests to two nodes with temporary data and free ports
 * on loopback. It takes no settings from your files or from system properties, because those name
 * your real data, nodes and backups.
 */
public final class Training {

  private static final String HOST = "127.0.0.1";
  private static final List<String> REQUESTS =
      List.of("POST /alice/deposit/9", "POST /alice/transfer/bob/1", "GET /alice");

  private Training() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    // A run that hangs must not hold up the build, since nodes also start without an archive.
    CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(1));
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              thread.getThreadGroup().uncaughtException(thread, failure);
              Runtime.getRuntime().halt(1); // A half-started node would keep the process alive.
            });
    Path data = Files.createTempDirectory("wallet-training");
    List<ActorSystem<Void>> nodes = new ArrayList<>();
    try {
      List<Integer> ports = freePorts(6);
      nodes.add(WalletService.start(config(0, ports, data)));
      nodes.add(WalletService.start(config(1, ports, data)));
      HttpClient http = HttpClient.newHttpClient();
      for (ActorSystem<Void> node : nodes) {
        for (String request : REQUESTS) {
          int status = send(http, node.settings().config().getInt("http-port"), request);
          System.out.println("Training for the class archive: " + request + " gave " + status);
        }
      }
    } finally {
      nodes.forEach(ActorSystem::terminate);
      nodes.forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
      try (var files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static Config config(int node, List<Integer> ports, Path data) {
    List<String> all =
        List.of("n0@" + HOST + ":" + ports.get(0), "n1@" + HOST + ":" + ports.get(1));
    Map<String, Object> settings =
        Map.ofEntries(
            Map.entry("raft-actors.node.node-id", "n" + node),
            Map.entry("raft-actors.node.initial-nodes", all),
            Map.entry("raft-actors.node.partitions", 2),
            Map.entry("raft-actors.persistence.rocksdb.store.directory", data + "/n" + node),
            Map.entry("pekko.remote.artery.canonical.hostname", HOST),
            Map.entry("pekko.remote.artery.canonical.port", ports.get(node)),
            Map.entry("raft-actors.admin.server.port", ports.get(2 + node)),
            Map.entry("http-host", HOST),
            Map.entry("http-max-requests", 256),
            Map.entry("http-port", ports.get(4 + node)));
    return ConfigFactory.parseMap(settings)
        .withFallback(ConfigFactory.parseResources("raft-node.conf"))
        .withFallback(ConfigFactory.defaultReferenceUnresolved())
        .resolve();
  }

  private static int send(HttpClient http, int port, String line)
      throws IOException, InterruptedException {
    String[] words = line.split(" ", 2);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + HOST + ":" + port + words[1]))
            .method(words[0], HttpRequest.BodyPublishers.noBody())
            .header("Idempotency-Key", line)
            .build();
    while (true) {
      try {
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
      } catch (ConnectException notReadyYet) {
        TimeUnit.MILLISECONDS.sleep(200);
      }
    }
  }

  /** Holds each port until all are chosen, so that they differ. */
  private static List<Integer> freePorts(int count) throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> ports = count == 1 ? new ArrayList<>() : freePorts(count - 1);
      ports.add(socket.getLocalPort());
      return ports;
    }
  }
}
