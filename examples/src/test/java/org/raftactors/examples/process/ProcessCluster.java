package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Three nodes for one test, under {@code target/process-tests}, and those that join them later.
 * After the test they are killed, and if it failed, the ends of their logs are printed. The
 * failure's message has a {@link ProcessReport}.
 */
final class ProcessCluster
    implements BeforeEachCallback, AfterEachCallback, TestExecutionExceptionHandler {

  static final String HOST = "127.0.0.1";
  static final int PARTITIONS = 3;

  /** Longest wait for a condition. A machine under load needs a multiple of the usual time. */
  static final Duration CEILING = Duration.ofMinutes(4);

  /** Setting for tests that hold wherever the leaders are. */
  static final String BALANCED = "raft-actors.leader-balancing.enabled=on";

  /**
   * Most tests strike a leader that they have looked up. On a busy machine it may still change,
   * since late hellos cause hand-overs too. Later settings win.
   */
  private static final String UNBALANCED = "raft-actors.leader-balancing.enabled=off";

  final NodeClient client = new NodeClient();
  private final ProcessReport report = new ProcessReport();
  private final String name;
  private Path root = Path.of("target", "process-tests");
  private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
  private final List<NodeProcess> started = new ArrayList<>();
  private final List<String> settings;
  private final Map<NodeProcess, String> addresses = new HashMap<>();
  private List<Integer> ports = List.of();

  /** Of nodes with further settings, each as {@code key=value}. */
  ProcessCluster(String... settings) {
    this("", List.of(settings));
  }

  /** One of several clusters of a test, with a name. */
  ProcessCluster(String name, List<String> settings) {
    this.name = name;
    this.settings = Stream.concat(Stream.of(UNBALANCED), settings.stream()).toList();
  }

  /**
   * Asks less often as a wait goes on, because each question takes processor time from the nodes.
   */
  static ConditionFactory awaiting(String what) {
    return await(what)
        .atMost(CEILING)
        .pollInterval((count, previous) -> Duration.ofMillis(Math.min(50L * count, 400)))
        .pollDelay(Duration.ZERO);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws Exception {

    root =
        Path.of(
            "target",
            "process-tests",
            context.getRequiredTestClass().getSimpleName(),
            context.getRequiredTestMethod().getName() + name);
    FileTrees.deleteIfExists(root);
    ports = FreePorts.find(6);
    for (int i = 1; i <= 3; i++) {
      NodeProcess node = process(i, dataDir(i), "n" + i);
      nodes.add(node);
      addresses.put(node, "n" + i + "@" + HOST + ":" + port(i));
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    report.handleTestExecutionException(context, failure);
  }

  private String stateOf(NodeProcess node) {
    if (!node.isAlive()) {
      return "not running";
    }
    if (node.standsStill()) {
      return "paused";
    }
    Reply reply = client.get(node, "/health/ready");
    return "alive, readiness %d %.500s".formatted(reply.status(), reply.body().strip());
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    for (NodeProcess node : started) {
      if (node.isAlive()) {
        node.kill();
      }
    }
    if (context.getExecutionException().isPresent()) {
      for (NodeProcess node : started) {
        System.err.println("==== the end of the log of " + node + " ====");
        System.err.println(node.outputTail(60));
      }
    } else {
      for (NodeProcess node : addresses.keySet()) {
        FileTrees.deleteIfExists(root.resolve("data-" + node));
      }
    }
  }

  /**
   * Prepares a node that joins through all that are here.
   *
   * @param i its number, which no other has or had
   * @param more further arguments
   */
  NodeProcess join(int i, String... more) throws IOException {
    List<Integer> free = FreePorts.find(2);
    List<String> arguments = new ArrayList<>(address(i, free.get(0), free.get(1), dataDir(i)));
    arguments.addAll(
        List.of("--join", String.join(",", nodes.stream().map(addresses::get).toList())));
    arguments.addAll(List.of(more));
    NodeProcess node = process("n" + i, HOST, free.get(1), arguments, "n" + i);
    addresses.put(node, "n" + i + "@" + HOST + ":" + free.get(0));
    nodes.add(node);
    return node;
  }

  /** Counts a node no more that has left the cluster, or is down for long. */
  void forget(NodeProcess node) {
    nodes.remove(node);
  }

  /** Counts a node again. */
  void remember(NodeProcess node) {
    nodes.add(node);
  }

  /** A further process with the command line of node {@code i}, but another directory and log. */
  NodeProcess process(int i, Path dataDir, String log) {
    int port = ports.get(i - 1);
    int httpPort = ports.get(i + 2);
    return process(i, port, httpPort, dataDir, log);
  }

  NodeProcess process(int i, int port, int httpPort, Path dataDir, String log) {
    String seeds =
        String.join(
            ",",
            IntStream.rangeClosed(1, 3)
                .mapToObj(n -> "n" + n + "@" + HOST + ":" + (n == i ? port : ports.get(n - 1)))
                .toList());
    List<String> arguments = new ArrayList<>(address(i, port, httpPort, dataDir));
    arguments.addAll(List.of("--seeds", seeds, "--partitions", Integer.toString(PARTITIONS)));
    arguments.addAll(List.of("--bind", HOST));
    return process("n" + i, HOST, httpPort, arguments, log);
  }

  private static List<String> address(int i, int port, int httpPort, Path dataDir) {
    return List.of(
        "--node-id",
        "n" + i,
        "--host",
        HOST,
        "--port",
        Integer.toString(port),
        "--http-port",
        Integer.toString(httpPort),
        "--data-dir",
        dataDir.toString());
  }

  /** A process with any command line, which is killed after the test. */
  NodeProcess process(String id, String host, int httpPort, List<String> arguments, String log) {
    NodeProcess node =
        new NodeProcess(
            Path.of("bin", "kv-node"),
            id,
            InetSocketAddress.createUnresolved(host, httpPort),
            settings,
            arguments,
            root.resolve(log + ".log"));
    started.add(node);
    report.watch(root.resolve(log + ".log"), () -> stateOf(node));
    return node;
  }

  /** Path for a test's own files about a node. They are kept until the test runs again. */
  Path file(String name) {
    return root.resolve(name).toAbsolutePath();
  }

  Path dataDir(int i) {
    return root.resolve("data-n" + i).toAbsolutePath();
  }

  int port(int i) {
    return ports.get(i - 1);
  }

  /** The node of that number: 1, 2 or 3 at first. */
  NodeProcess node(int i) {
    return nodes.stream().filter(node -> node.id().equals("n" + i)).findFirst().orElseThrow();
  }

  List<NodeProcess> nodes() {
    return List.copyOf(nodes);
  }

  List<NodeProcess> others(NodeProcess node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  void startAll() throws IOException {
    for (NodeProcess node : nodes) {
      node.start();
    }
    nodes.forEach(this::awaitReady);
  }

  void awaitReady(NodeProcess node) {
    awaiting(node + " is ready")
        .until(
            () -> {
              if (!node.isAlive()) {
                throw new IllegalStateException(node + " has ended");
              }
              return client.get(node, "/health/ready").status() == 200;
            });
  }

  /** Waits until each of these nodes knows that the cluster has today's format level. */
  void awaitLevel(List<NodeProcess> asked) {
    for (NodeProcess node : asked) {
      awaiting("the level on " + node)
          .untilAsserted(
              () ->
                  assertThat(Admin.at(List.of(node), 0, "nodes"))
                      .contains("level of the cluster: " + RollingUpgrade.LEVEL));
    }
  }

  /** A linearizable read. It is retried while it is refused, as during an election. */
  Reply read(NodeProcess node, String key) {
    return awaiting("an answer to the read of " + key)
        .pollInSameThread()
        .until(() -> client.get(node, "/kv/" + key), reply -> reply.status() != 503);
  }

  /** The node that leads a partition, as far as {@code asked} knows. */
  Optional<NodeProcess> leader(NodeProcess asked, int partition) {
    return status(asked, partition)
        .filter(status -> status.get("leaderPublished").asBoolean())
        .flatMap(
            status ->
                nodes.stream()
                    .filter(node -> node.id().equals(status.get("leader").asText()))
                    .findFirst());
  }

  Optional<JsonNode> status(NodeProcess asked, int partition) {
    Reply reply = client.get(asked, "/raft/partitions");
    if (reply.status() != 200) {
      return Optional.empty();
    }
    for (JsonNode status : reply.json().get("partitions")) {
      if (status.get("id").asInt() == partition) {
        return Optional.of(status);
      }
    }
    return Optional.empty();
  }

  /** Waits until the given nodes name the same leader, one of them. */
  NodeProcess awaitLeader(List<NodeProcess> among, int partition) {
    return awaiting(among + " agree on a leader of partition " + partition)
        .until(
            () -> {
              List<Optional<NodeProcess>> named =
                  among.stream().map(node -> leader(node, partition)).distinct().toList();
              return named.size() == 1 ? named.get(0) : Optional.<NodeProcess>empty();
            },
            leader -> leader.isPresent() && among.contains(leader.get()))
        .orElseThrow();
  }

  /** Waits until every node's Pekko cluster consists of all three, and all are up and reachable. */
  void awaitOneCluster() {
    awaitOneCluster(nodes);
  }

  /** Waits until the Pekko cluster of each of these nodes consists of them and of no others. */
  void awaitOneCluster(List<NodeProcess> of) {
    for (NodeProcess node : of) {
      awaiting(node + " sees one cluster of " + of.size())
          .untilAsserted(
              () -> {
                Reply reply = client.get(node, "/cluster/members");
                assertThat(reply.status()).isEqualTo(200);
                JsonNode members = reply.json().get("members");
                assertThat(members).hasSize(of.size());
                for (JsonNode member : members) {
                  assertThat(member.get("status").asText()).isEqualTo("up");
                  assertThat(member.get("reachable").asBoolean()).isTrue();
                }
              });
    }
  }

  /** Waits until the three replicas of every partition have the same state, to the last hash. */
  List<JsonNode> awaitAgreement() {
    List<JsonNode> agreed = new ArrayList<>();
    for (int partition = 1; partition <= PARTITIONS; partition++) {
      int asked = partition;
      awaiting("the replicas of partition " + partition + " agree")
          .untilAsserted(
              () -> {
                List<JsonNode> all = digests(asked);
                assertThat(all).hasSize(3).allMatch(all.get(0)::equals);
                agreed.add(all.get(0));
              });
    }
    return agreed;
  }

  private List<JsonNode> digests(int partition) {
    List<JsonNode> digests = new ArrayList<>();
    for (NodeProcess node : nodes) {
      if (status(node, partition).isPresent()) {
        Reply reply = client.get(node, "/kv-digest?partition=" + partition);
        assertThat(reply.status()).as("digest of %s: %s", node, reply).isEqualTo(200);
        digests.add(reply.json());
      }
    }
    return digests;
  }
}
