package org.raftactors.examples.process;

import static org.raftactors.examples.process.ProcessCluster.HOST;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Three processes of the wallet for one test, under {@code target/process-tests}. They are killed
 * after the test. The message of a failure has a {@link ProcessReport}.
 */
final class WalletCluster
    implements BeforeEachCallback, AfterEachCallback, TestExecutionExceptionHandler {

  /**
   * Tests strike a leader that they have looked up, so leaders are not moved for balance. A
   * rehearsal would only make each restart longer.
   */
  private static final List<String> SETTINGS =
      List.of(
          "raft-actors.node.partitions=2",
          "raft-actors.leader-balancing.enabled=off",
          "rehearsal-time=0s");

  final NodeClient client = new NodeClient();
  private final HttpClient operator = HttpClient.newHttpClient();
  private final ProcessReport report = new ProcessReport();
  private final List<NodeProcess> nodes = new ArrayList<>();
  private int firstAdminPort;

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    Path root =
        Path.of(
            "target",
            "process-tests",
            context.getRequiredTestClass().getSimpleName(),
            context.getRequiredTestMethod().getName());
    FileTrees.deleteIfExists(root);
    int port = FreePorts.findBlock(9);
    firstAdminPort = port + 6;
    for (int i = 1; i <= 3; i++) {
      List<String> line = new ArrayList<>(List.of("--node", "" + i, "--port", "" + port));
      line.addAll(List.of("--http-port", "" + (port + 3), "--admin-port", "" + firstAdminPort));
      line.addAll(List.of("--data-dir", root.resolve("data").toAbsolutePath().toString()));
      var http = InetSocketAddress.createUnresolved(HOST, port + 2 + i);
      Path log = root.resolve("n" + i + ".log");
      var node = new NodeProcess(Path.of("bin", "wallet"), "n" + i, http, SETTINGS, line, log);
      node.javaOptions("-XX:-UseParallelGC"); // Nodes of tests use the serial collector.
      nodes.add(node);
      report.watch(log, () -> node.isAlive() ? "running" : "not running");
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    report.handleTestExecutionException(context, failure);
  }

  @Override
  public void afterEach(ExtensionContext context) throws InterruptedException {
    for (NodeProcess node : nodes) {
      if (node.isAlive()) {
        node.kill();
      }
    }
  }

  List<NodeProcess> nodes() {
    return List.copyOf(nodes);
  }

  List<NodeProcess> others(NodeProcess node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  /** Starts these nodes, and waits until each of them answers a read. */
  void start(List<NodeProcess> stopped) throws IOException {
    for (NodeProcess node : stopped) {
      node.start();
    }
    stopped.forEach(node -> balance(node, "nobody"));
  }

  /** Reads a balance linearizably, and retries until the node answers. */
  long balance(NodeProcess node, String account) {
    Reply reply =
        awaiting(node + " answers a read of " + account)
            .pollInSameThread()
            .failFast(node + " has ended", () -> !node.isAlive())
            .until(() -> client.get(node, "/" + account), each -> each.status() == 200);
    return Long.parseLong(reply.body().strip().substring("balance ".length()));
  }

  /** Waits until a node says that it leads the first partition. */
  NodeProcess awaitLeader() {
    return awaiting("a leader of partition 1")
        .until(() -> nodes.stream().filter(this::leads).findFirst(), Optional::isPresent)
        .orElseThrow();
  }

  /** Asks a running node whether it leads the first partition. */
  boolean leads(NodeProcess node) {
    int port = firstAdminPort + nodes.indexOf(node);
    var request =
        new ClientCredentials(Map.of())
            .request(URI.create("http://" + HOST + ":" + port + "/raft/partitions"))
            .timeout(Duration.ofMinutes(1))
            .build();
    try {
      String body = operator.sendAsync(request, BodyHandlers.ofString()).join().body();
      for (JsonNode status : new ObjectMapper().readTree(body).path("partitions")) {
        if (status.path("id").asInt() == 1) {
          return status.path("role").asText().equals("leader");
        }
      }
      return false;
    } catch (IOException e) {
      throw new IllegalStateException(node + " has not described its partitions in JSON", e);
    }
  }
}
