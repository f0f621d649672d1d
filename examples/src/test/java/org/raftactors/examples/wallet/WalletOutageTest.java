package org.raftactors.examples.wallet;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.cluster.internal.client.ClientCounters;
import org.raftactors.fixtures.Await;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Without a majority, no answer of the starter denies a write that may still be applied. */
@Tag("release")
@Tag("nodes")
class WalletOutageTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String IMPATIENT = "Request-Timeout-Ms: 1000\r\n";

  private final List<Integer> ports = FreePorts.find(4);
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @TempDir private Path directory = Path.of("");

  @AfterEach
  void stopNodes() throws Exception {
    systems.forEach(ActorSystem::terminate);
    for (ActorSystem<Void> system : systems) {
      Await.get(system.getWhenTerminated());
    }
  }

  @Test
  void write_isNeverDenied_whenItsTimeOrItsServerEnds() throws Exception {
    ActorSystem<Void> first = start(0);
    ActorSystem<Void> second = start(1);
    awaitAnswer(0, "POST /alice/deposit/100", "balance 100");
    stop(second);

    String write = send(0, "POST /alice/deposit/7", IMPATIENT);
    assertThat(write).containsPattern("(?s)^HTTP/1.1 (504.*\nUnknown|503.*\nRejected)");
    assertThat(send(0, "GET /alice", IMPATIENT))
        .startsWith("HTTP/1.1 503")
        .contains("retry-after: 1");

    second = start(1);
    awaitAnswer(1, "POST /alice/deposit/0", "balance 10");
    if (write.contains("Rejected")) {
      awaitAnswer(1, "GET /alice", "balance 100");
    }
    awaitAnswer(1, "POST /alice/deposit/7", "balance 107");

    RaftNode node = RaftNode.get(first);
    var callers = new WebCallers<>(node.client(Wallet.application(first)), 1);
    Await.get(node.stop());
    var id = Map.of("Idempotency-Key", "POST /alice/deposit/7");
    WebReply retry =
        Await.get(new WalletRoutes(callers).all().answer("POST /alice/deposit/7", id, ""));
    assertThat(retry.status()).isEqualTo(503);
    assertThat(retry.body().toString()).startsWith("Rejected").contains("earlier attempt");

    try (Socket waiting = open(1, "POST /alice/deposit/1", "")) {
      ClientCounters counters = ClientCounters.get(second);
      await().atMost(PATIENCE).until(() -> counters.inFlight() > 0);
      second.terminate();
      assertThat(answer(waiting)).contains("HTTP/1.1 504");
    }
  }

  private void awaitAnswer(int node, String request, String text) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> send(node, request, ""), answer -> answer.contains(text));
  }

  private String send(int node, String request, String headers) throws IOException {
    try (Socket socket = open(node, request, headers)) {
      return answer(socket);
    }
  }

  private Socket open(int node, String request, String headers) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(2 + node));
    socket.setSoTimeout((int) PATIENCE.toMillis());
    String head =
        """
        %1$s HTTP/1.1\r
        Host: a\r
        Connection: close\r
        Idempotency-Key: %1$s\r
        %2$sContent-Length: 0\r
        \r
        """;
    socket.getOutputStream().write(head.formatted(request, headers).getBytes(US_ASCII));
    return socket;
  }

  private static String answer(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), US_ASCII);
  }

  /** The long deadline and the long phase let the server act before the node does. */
  private ActorSystem<Void> start(int node) {
    String own =
        """
        raft-actors.node {
          node-id = n%s
          initial-nodes = ["n0@127.0.0.1:%s", "n1@127.0.0.1:%s"]
          partitions = 1
          client.deadline = 10m
          client.exactly-once.deadline = 10m
          hand-over-timeout = 1s
        }
        pekko.remote.artery.canonical.port = %s
        http-port = %s
        raft-actors.admin.server.port = off
        raft-actors.persistence.rocksdb.store.directory = "%s"
        pekko.coordinated-shutdown.phases.service-requests-done.timeout = 3m
        """
            .formatted(
                node,
                ports.get(0),
                ports.get(1),
                ports.get(node),
                ports.get(2 + node),
                directory.resolve("n" + node));
    var defaults = ConfigFactory.parseResources("wallet.conf");
    var system =
        WalletService.start(
            ConfigFactory.load(ConfigFactory.parseString(own).withFallback(defaults)));
    systems.add(system);
    return system;
  }

  private static void stop(ActorSystem<Void> system) throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }
}
