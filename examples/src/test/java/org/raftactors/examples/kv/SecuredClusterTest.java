package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Started;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.examples.ThrowAwayCa;
import org.raftactors.internal.support.security.NodeDirectory;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.PeerEngine;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Nodes of the service with TLS and tokens, in this JVM. */
@Tag("long")
class SecuredClusterTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final String HOST = "127.0.0.1";
  private static final List<String> ROLES = List.of("", "monitor", "read", "write", "admin");
  private static final String OPERATORS = "raft-actors.admin.server.port";
  private static final String QUICK =
      """
      raft-actors.security.reload-interval = 200ms
      pekko.cluster.jmx.enabled = off
      pekko.remote.artery.advanced { outbound-restart-backoff = 500ms, shutdown-flush-timeout = 100ms }
      pekko.coordinated-shutdown {
        run-by-actor-system-terminate = off
        reason-overrides {
          "org.raftactors.cluster.RaftNode$Refused".exit-jvm = off
          "org.raftactors.cluster.RaftNode$OtherCluster".exit-jvm = off
          "org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$".exit-jvm = off
        }
      }
      """;

  private record Node(ActorSystem<Void> system, int port, CompletionStage<Started> started) {

    void stop() {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    void awaitRefusal(String reason, String detail) {
      await()
          .atMost(CEILING)
          .untilAsserted(
              () ->
                  assertThat(NodeSecurity.get(system).status().refusals())
                      .anyMatch(
                          each -> each.reason().equals(reason) && each.detail().contains(detail)));
    }
  }

  @TempDir Path directory;
  private final List<Integer> ports = FreePorts.find(3);
  private final List<Node> nodes = new ArrayList<>();
  private String settings = "";
  private ThrowAwayCa ca;
  private HttpClient http;

  @BeforeEach
  void makeCa() throws Exception {
    ca = new ThrowAwayCa(directory);
    ca.writeTokens();
    http = new ClientCredentials(Map.of("RAFT_CA", file("ca.crt"))).client().build();
  }

  @AfterEach
  void stop() {
    nodes.forEach(node -> node.system().terminate());
    nodes.forEach(Node::stop);
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private String seed(int place) {
    return "n" + place + "@" + HOST + ":" + ports.get(place - 1);
  }

  private Node start(String id, int place, String... more) throws Exception {
    ca.issue(id);
    List<String> line = new ArrayList<>(List.of(more));
    Collections.addAll(line, "--node-id", id, "--data-dir", file(id), "--http-port", "1");
    Collections.addAll(line, "--host", HOST, "--port", ports.get(place - 1).toString());
    Collections.addAll(line, "--tls-cert", file(id + ".crt"), "--tls-key", file(id + ".key"));
    Collections.addAll(line, "--tls-ca", file("ca.crt"), "--tls-crl", file("ca.crl"));
    Collections.addAll(line, "--tokens", file("tokens"));
    Config config =
        ConfigFactory.parseString(QUICK + settings)
            .withFallback(NodeArguments.parse(line.toArray(String[]::new)).config());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "kv", config);
    var application = RaftApplication.of(KvCodecs.ALL, partition -> new KvStateMachine());
    RaftNode raft = RaftNode.get(system);
    KvBackend backend =
        new RaftBackend(system, raft, raft.client(application), Duration.ofSeconds(3));
    Node node =
        new Node(
            system,
            ServedStore.serve(system, backend, KvLimits.from(config)),
            raft.start(application));
    nodes.add(node);
    return node;
  }

  private HttpResponse<String> send(int port, String role, String request, String... ids)
      throws Exception {
    String[] words = request.split(" ", 3);
    var credentials =
        new ClientCredentials(
            Map.of("RAFT_TOKEN_FILE", role.isEmpty() ? "" : file(role + ".token")));
    HttpRequest.Builder builder =
        credentials.request(URI.create("https://" + HOST + ":" + port + words[1]));
    for (String id : ids) {
      builder.header("idempotency-key", id);
    }
    return http.send(
        builder
            .timeout(CEILING)
            .method(words[0], HttpRequest.BodyPublishers.ofString(words.length > 2 ? words[2] : ""))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private String awaitStatus(Node node, String role, String request, int status, String... ids) {
    return await(request)
        .atMost(CEILING)
        .pollInterval(Duration.ofMillis(250))
        .until(() -> send(node.port(), role, request, ids), answer -> answer.statusCode() == status)
        .body();
  }

  private void assertNeeds(int port, String needed, String... requests) throws Exception {
    for (String request : requests) {
      for (String role : ROLES.subList(0, ROLES.indexOf(needed))) {
        HttpResponse<String> answer = send(port, role, request);
        assertThat(answer.statusCode() + answer.body())
            .as("%s as '%s'", request, role)
            .startsWith(
                role.isEmpty() ? "401{\"error\":\"unauthorized\"" : "403{\"error\":\"forbidden\"");
      }
      assertThat(send(port, needed, request).statusCode()).as(request).isNotIn(401, 403);
    }
  }

  @Test
  void cluster_admitsOnlyCertifiedNodesAndClientsWithTokens() throws Exception {
    String[] founding = {"--partitions", "1", "--seeds", seed(1) + "," + seed(2) + "," + seed(3)};
    settings = OPERATORS + " = " + FreePorts.one();
    Node n1 = start("n1", 1, founding);
    settings = "";
    Node n2 = start("n2", 2, founding);
    Node n3 = start("n3", 3, founding);
    awaitStatus(n3, "write", "PUT /kv/a first", 200);
    checkNodePorts(n1);
    checkRoles(n1);
    checkRepeatedWrites(n1, n2);
    String added = awaitStatus(n3, "write", "POST /kv/d/add {\"by\":1}", 200, "kept");
    checkTokensChange(n1);

    ca.revoke("n3");
    n1.awaitRefusal("revoked", "node n3");
    n2.awaitRefusal("revoked", "node n3");
    assertThat(awaitStatus(n1, "monitor", "GET /cluster/explain", 200))
        .contains("connection-refused", "(revoked)");
    awaitStatus(n1, "write", "PUT /kv/a second", 200);
    assertThat(send(n3.port(), "read", "GET /kv/a").statusCode()).isEqualTo(503);
    assertThat(send(n3.port(), "read", "GET /kv/a?level=stale&maxLagMs=999999").body())
        .isNotEqualTo("second");
    ca.issue("n3");
    assertThat(awaitStatus(n3, "read", "GET /kv/a", 200)).isEqualTo("second");

    await().atMost(CEILING).until(() -> haveToldTheirRelease(n1));
    n3.stop();
    Node n4 = start("n4", 3, "--join", seed(1), "--replaces", "n3");
    n1.awaitRefusal("wrong-name", "does not name node n3");
    ca.issue("n4", "n3");
    assertThat(awaitStatus(n4, "read", "GET /kv/a", 200)).isEqualTo("second");
    assertThat(awaitStatus(n4, "write", "POST /kv/d/add {\"by\": 1}", 200, "kept"))
        .isEqualTo(added);
  }

  private void checkRepeatedWrites(Node one, Node other) {
    List<String> writes =
        List.of(
            "PUT /kv/c x",
            "POST /kv/c/add {\"by\":1}",
            "DELETE /kv/c",
            "POST /kv/c/cas {\"expect\":null,\"update\":\"5\"}",
            "POST /kv/c/add {\"by\":2}");
    List<Integer> statuses = List.of(200, 409, 200, 200, 200);
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      answers.add(awaitStatus(one, "write", writes.get(i), statuses.get(i), "id-" + i));
    }
    for (int i = writes.size() - 1; i >= 0; i--) {
      assertThat(awaitStatus(other, "write", writes.get(i), statuses.get(i), "\"id-" + i + "\""))
          .isEqualTo(answers.get(i));
    }
    assertThat(awaitStatus(other, "write", "PUT /kv/c y", 422, "id-0"))
        .contains("idempotency-key-reused");
    awaitStatus(other, "write", "PUT /kv/c y", 400, "\"id-0");
    assertThat(awaitStatus(other, "write", "POST /kv/c/add {\"by\":0}", 200, "last"))
        .startsWith("{\"value\":7,");
  }

  /** No node can be replaced before that. */
  private boolean haveToldTheirRelease(Node asked) throws IOException {
    JsonNode report =
        new ObjectMapper().readTree(awaitStatus(asked, "monitor", "GET /cluster/nodes", 200));
    return !report.required("nodes").findValuesAsText("level").contains("0");
  }

  private static String exchange(Socket socket, String request) throws IOException {
    try (socket) {
      socket.setSoTimeout((int) CEILING.toMillis());
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void checkNodePorts(Node n1) throws IOException {
    try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), ports.get(0))) {
      plain.getOutputStream().write('A');
      n1.awaitRefusal("plain-text", "does not speak TLS");
    }
    String cluster = n1.started().toCompletableFuture().join().clusterId();
    PeerEngine nobody = NodeSecurity.get(n1.system()).tls().orElseThrow().accepting("link", "");
    long group = NodeDirectory.group(cluster, new PartitionId(1));
    await().atMost(CEILING).until(() -> !nobody.mayHost(group, new ReplicaId(2)));
    n1.awaitRefusal("wrong-name", "a replica of node n2");
  }

  @Test
  void node_isRefused_ifRemotingStaysPlain() throws Exception {
    settings = "pekko.remote.artery.transport = tcp";
    Node node = start("n1", 1, "--seeds", seed(1));
    assertThatThrownBy(() -> node.started().toCompletableFuture().join())
        .hasMessageContaining("raft-node-tls.conf");
  }

  @Test
  void node_starts_withTheTlsOfPekko() throws Exception {
    settings =
        """
        raft-actors.security.tls { certificate = "", key = "", ca = "", crl = "" }
        pekko.remote.artery.ssl.ssl-engine-provider = %s
        """
            .formatted("org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider");
    Node node = start("n1", 1, "--partitions", "1", "--seeds", seed(1));
    assertThat(node.started()).succeedsWithin(CEILING);
  }

  private void checkRoles(Node node) throws Exception {
    int embedded = node.system().settings().config().getInt(OPERATORS);
    for (int port : List.of(node.port(), embedded)) {
      assertNeeds(port, "", "GET /health/live", "GET /");
      assertNeeds(port, "monitor", "GET /raft/partitions", "GET /cluster/members");
      assertNeeds(port, "admin", "GET /raft/%62ackup", "POST /cluster/drain", "GET /unknown");
      for (String way : List.of("", "/health/..", "/ui/%2e%2E", "/kv/..", "/cluster/.%2e")) {
        assertThat(send(port, "write", "GET " + way + "/raft/backup?/health/").statusCode())
            .as(way)
            .isEqualTo(403);
      }
      assertThat(send(port, "", "GET /ui/..%2Fraft%2Fbackup").statusCode()).isEqualTo(404);
    }
    assertNeeds(node.port(), "read", "GET /kv/a", "GET /kv/a%20b", "GET /kv-digest?partition=1");
    assertNeeds(
        node.port(),
        "write",
        "PUT /kv/b 1",
        "DELETE /kv/b",
        "POST /kv/b/cas {}",
        "POST /kv/b/add {}");
    assertNeeds(node.port(), "monitor", "GET /metrics", "GET /cluster/plans/1");
    assertNeeds(node.port(), "admin", "POST /cluster/split", "POST /cluster/remove");
    assertThat(
            exchange(
                http.sslContext().getSocketFactory().createSocket(HOST, node.port()),
                "PUT /kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n"))
        .as("before the body has come")
        .startsWith("HTTP/1.1 401")
        .contains("www-authenticate: Bearer");
    URI plain = URI.create("http://" + HOST + ":" + node.port() + "/health/live");
    assertThatThrownBy(
            () ->
                http.send(
                    HttpRequest.newBuilder(plain).build(), HttpResponse.BodyHandlers.discarding()))
        .isInstanceOf(IOException.class);
    node.awaitRefusal("plain-text", "https://");
  }

  private void checkTokensChange(Node node) throws IOException {
    Files.copy(directory.resolve("admin.token"), directory.resolve("old.token"));
    ca.writeTokens();
    awaitStatus(node, "old", "GET /cluster/members", 401);
    nodes.forEach(each -> awaitStatus(each, "admin", "GET /cluster/members", 200));
  }
}
