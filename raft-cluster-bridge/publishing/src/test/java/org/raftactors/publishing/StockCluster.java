package org.raftactors.publishing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Three processes of the service in {@code spring.md}, and a caller that writes all the time. */
final class StockCluster implements AutoCloseable {

  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Path folder;
  private final int ports = FreePorts.findBlock(9);
  private final Map<Integer, Process> processes = new HashMap<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger attempts = new AtomicInteger();
  private CompletableFuture<?> caller = CompletableFuture.completedFuture(null);
  private volatile boolean writing = true;

  StockCluster(Path folder) {
    this.folder = folder;
  }

  int adminPort(int node) {
    return ports + 5 + node;
  }

  void start(int node) throws IOException {
    var builder =
        new ProcessBuilder(
            Programs.JDK.resolve("bin/java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "-Djava.io.tmpdir=" + folder,
            "-jar",
            "target/stock-1.jar",
            "--n=" + node,
            "--server.port=" + (ports - 1 + node),
            "--pekko.remote.artery.canonical.port=" + (ports + 2 + node),
            "--raft-actors.admin.server.port=" + adminPort(node));
    String nodes =
        IntStream.rangeClosed(1, 3)
            .mapToObj(each -> "n" + each + "@127.0.0.1:" + (ports + 2 + each))
            .collect(Collectors.joining(","));
    builder.environment().put("RAFT_ACTORS_NODE_INITIAL_NODES", nodes);
    builder.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log(node).toFile());
    processes.put(node, builder.start());
  }

  void awaitReadiness(int node, int status) {
    awaitOrShowLogs(() -> send(request(node, "/actuator/health/readiness")).statusCode() == status);
  }

  /** The logs are deleted with the test's folder, so a failure quotes them. */
  private void awaitOrShowLogs(Callable<Boolean> condition) {
    try {
      await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(condition);
    } catch (ConditionTimeoutException e) {
      String logs =
          processes.keySet().stream()
              .map(node -> "n" + node + ":\n" + contentOf(log(node).toFile(), UTF_8))
              .collect(Collectors.joining("\n"));
      throw new AssertionError("The nodes have not reached the expected state.\n" + logs, e);
    }
  }

  void kill(int node) {
    Objects.requireNonNull(processes.get(node)).destroyForcibly().onExit().join();
  }

  void stop(int node) throws IOException {
    Process process = Objects.requireNonNull(processes.get(node));
    process.destroy();
    process.onExit().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    assertThat(Files.readString(log(node)))
        .containsSubsequence("Graceful shutdown complete", "Running CoordinatedShutdown")
        .doesNotContain(" ERROR ");
  }

  /** Sends each write to two nodes, and expects that it is the only one since the last write. */
  void beginWrites() {
    caller =
        CompletableFuture.runAsync(
            () -> {
              while (writing) {
                int id = acknowledged.get() + 1;
                String expected = "{\"accepted\":true,\"count\":" + id + "}";
                assertThat(List.of(write(id), write(id))).containsOnly(expected);
                acknowledged.set(id);
              }
            },
            task -> new Thread(task, "caller").start());
  }

  private String write(int id) {
    return await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () ->
                send(
                    request(attempts.incrementAndGet() % 3 + 1, "/items/pen")
                        .headers("Idempotency-Key", "" + id, "Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"by\":1}"))),
            response -> response.statusCode() < 500)
        .body();
  }

  void awaitMoreWrites() {
    int goal = acknowledged.get() + 5;
    awaitOrShowLogs(() -> caller.isDone() || acknowledged.get() >= goal);
    assertThat(caller).isNotDone();
  }

  void endWrites() {
    writing = false;
    caller.join();
  }

  private HttpRequest.Builder request(int node, String path) {
    URI uri = URI.create("http://127.0.0.1:" + (ports - 1 + node) + path);
    return HttpRequest.newBuilder(uri).timeout(PATIENCE);
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private Path log(int node) {
    return folder.resolve("n" + node + ".log");
  }

  @Override
  public void close() {
    writing = false;
    processes.keySet().forEach(this::kill);
  }
}
