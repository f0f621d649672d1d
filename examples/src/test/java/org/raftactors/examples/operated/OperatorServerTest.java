package org.raftactors.examples.operated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.raftactors.examples.operated.Systems.ask;
import static org.raftactors.examples.operated.Systems.await;
import static org.raftactors.fixtures.Await.done;

import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.admin.http.AdminRoutes;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.ThrowAwayCa;
import org.raftactors.examples.embedding.Counters;
import org.raftactors.metrics.RaftMetrics;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The server for operators on a node that waits for a second initial node. */
@Tag("release")
@Tag("nodes")
class OperatorServerTest {

  @TempDir private Path directory = Path.of("");
  private final Systems systems = new Systems();
  private final List<Integer> ports = FreePorts.find(3);
  private final int port = ports.get(2);

  @AfterEach
  void stop() {
    systems.close();
  }

  @Test
  void server_answersUntilTheNodeStops_whileTheNodeWaits() throws Exception {
    ActorSystem<Void> system = waitingNode("");

    assertThat(ask(port, "GET /health/ready")).startsWith("503").contains("has not started");
    assertThat(ask(port, "GET /cluster/explain")).startsWith("200").contains("n2");
    assertThat(ask(port, "GET /cluster/explain")).contains("\"ready\":false");
    assertThat(ask(port, "GET /raft/rows?key=a&page=zz")).startsWith("400").contains("'zz'");
    assertThat(ask(port, "GET /")).startsWith("200").contains("<html");
    assertThat(ask(port, "GET /metrics"))
        .contains("raft_leaders{node=\"n1\"} 0", "raft_backup_overdue_seconds{node=\"n1\"} NaN");
    assertThat(rawStatus("GET /health/live HTTP/1.0")).contains(" 200 ");
    String foreign = " HTTP/1.0\r\nHost: rebound.example:" + port;
    assertThat(rawStatus("GET /health/live" + foreign)).contains(" 200 ");
    assertThat(rawStatus("GET /cluster/members" + foreign)).contains(" 401 ");

    done(RaftNode.get(system).stop());

    await()
        .until(() -> catchThrowable(() -> rawStatus("GET / HTTP/1.0")) instanceof ConnectException);
    assertThat(system.getWhenTerminated()).isNotDone();
  }

  @Test
  void server_leavesTheServerAndTheRegistryOfTheApplicationAlone() throws Exception {
    ActorSystem<Void> system = waitingNode("pekko.http.parsing.max-uri-length = 12");
    var own = done(Http.get(system).newServerAt("127.0.0.1", 0).bind(AdminRoutes.of(system)));
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    RaftMetrics.of(system).bindTo(registry);

    assertThat(ask(port, "GET /cluster/members")).startsWith("200");
    assertThat(ask(port, "GET /metrics")).contains("raft_leaders", "jvm_memory_used_bytes");
    assertThat(ask(own.localAddress().getPort(), "GET /cluster/members")).startsWith("414");
    assertThat(ask(own.localAddress().getPort(), "GET /health/live")).startsWith("200");
    assertThat(registry.find("raft.leaders").gauge()).isNotNull();
    assertThat(registry.find("jvm.memory.used").gauge()).isNull();
    assertThat(Metrics.globalRegistry.find("raft.leaders").gauge()).isNull();
  }

  @Test
  void server_checksTheRoles_withTokensAndHttps() throws Exception {
    ThrowAwayCa ca = new ThrowAwayCa(directory);
    ca.issue("web");
    ca.writeTokens();
    var unused =
        start(
            node(
                """
                raft-actors.admin.server.https { certificate = "DIR/web.crt", key = "DIR/web.key" }
                raft-actors.security.tokens = "DIR/tokens"
                """));

    await().untilAsserted(() -> assertThat(askSecurely("", "/health/live")).startsWith("200"));
    assertThat(askSecurely("", "/metrics")).startsWith("401");
    assertThat(askSecurely("monitor", "/metrics")).startsWith("200");
    assertThat(askSecurely("write", "/raft/rows?key=a")).startsWith("403");
    assertThat(askSecurely("write", "/raft/history?key=a")).startsWith("403");
    assertThat(askSecurely("monitor", "/raft/backup")).startsWith("403");
    assertThat(askSecurely("admin", "/raft/backup")).startsWith("503").contains("has not started");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          admin.server.port = 0 | raft-actors.admin.server.port = 0 must be a number from 1 to 65535
          admin.server.interface = "" | raft-actors.admin.server.interface = "" must be an address
          admin.server.https.enabled = on | https.enabled = on needs raft-actors.security.tls or
          admin.server.https { certificate = "DIR/text", key = "DIR/text" } | raft-actors.admin.server.https.certificate = DIR/text
          admin.server.interface = 203.0.113.7, security.tokens = "DIR/text" | would speak plain text beyond loopback
          admin.server.interface = 203.0.113.7 | would speak plain text beyond loopback
          periodic-backups.directory = "tape://a" | raft-actors.periodic-backups.directory: The location is 'tape://a', but
          periodic-backups { directory = "DIR", every = 0s } | raft-actors.periodic-backups.every = 0s must be
          """)
  void node_isRefusedBeforeItHasData_forAWrongSetting(String setting, String message)
      throws IOException {
    Files.writeString(directory.resolve("text"), "admin 0123456789abcdef");

    assertRefused("raft-actors { " + setting + " }", message.replace("DIR", directory.toString()));
  }

  @Test
  void node_isRefusedBeforeItHasData_ifThePortIsInUse() throws IOException {
    try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertRefused("", "cannot listen at 127.0.0.1:" + other.getLocalPort());
    }
  }

  private void assertRefused(String settings, String message) {
    CompletionStage<?> started = start(node(settings));
    assertThatThrownBy(() -> done(started))
        .cause()
        .hasMessageContaining(message)
        .hasMessageNotContaining("\n");
    assertThat(directory.resolve("data")).doesNotExist();
  }

  private ActorSystem<Void> waitingNode(String settings) {
    ActorSystem<Void> system = node(settings);
    var unused = start(system);
    await().untilAsserted(() -> assertThat(ask(port, "GET /health/live")).startsWith("200"));
    return system;
  }

  private ActorSystem<Void> node(String settings) {
    String all =
        """
        include required(classpath("raft-node.conf"))
        pekko.remote.artery.canonical.port = %1$d
        raft-actors.node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%1$d", "n2@127.0.0.1:%2$d"] }
        raft-actors.persistence.rocksdb.store.directory = "DIR/data"
        raft-actors.admin.server.port = %3$d
        %4$s
        """
            .formatted(ports.get(0), ports.get(1), port, settings);
    return systems.start(all.replace("DIR", directory.toString()));
  }

  private static CompletionStage<?> start(ActorSystem<Void> system) {
    return RaftNode.get(system).start(RaftApplication.of(Counters.CODECS, any -> new Counters()));
  }

  private String askSecurely(String role, String path) throws IOException, InterruptedException {
    String token = role.isEmpty() ? "" : directory.resolve(role + ".token").toString();
    var credentials =
        new ClientCredentials(
            Map.of("RAFT_CA", directory.resolve("ca.crt").toString(), "RAFT_TOKEN_FILE", token));
    return Systems.send(
        credentials.client().build(),
        credentials.request(URI.create("https://127.0.0.1:" + port + path)));
  }

  /** The JDK's client cannot choose or leave out the Host header. */
  private String rawStatus(String head) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write((head + "\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readNBytes("HTTP/1.1 200 ".length()), UTF_8);
    }
  }
}
