package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.get;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.NodeConfig;
import org.raftactors.examples.released.Released;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Requests and command lines of operators, to a real node of the service. */
@Tag("release")
@Tag("nodes")
class OperatorRoutesTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private static Path directory;
  private static ActorSystem<Void> system;
  private static String node = "";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @BeforeAll
  static void start() throws Exception {
    int port = FreePorts.one();
    String host = "127.0.0.1";
    List<String> nodes = List.of("n1@" + host + ":" + port);
    NodeConfig config = new NodeConfig("n1", host, port, host, nodes, directory.resolve("n1"), 1);
    system = ActorSystem.create(Behaviors.empty(), "operated", config.load(Map.of()));
    RaftApplication<KvCommand, KvQuery, KvResult> application =
        RaftApplication.of(KvCodecs.ALL, partition -> new KvStateMachine());
    RaftNode raft = RaftNode.get(system);
    KvBackend backend = new RaftBackend(system, raft, raft.client(application), LONG);
    node = "http://127.0.0.1:" + ServedStore.serve(system, backend, FakeBackend.limits());
    get(raft.start(application));
    await().atMost(LONG).until(() -> send("GET", "/health/ready", "").statusCode() == 200);
  }

  @AfterAll
  static void stop() throws Exception {
    system.terminate();
    get(system.getWhenTerminated());
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    return HTTP.send(
        new ClientCredentials(Map.of())
            .request(URI.create(node + path))
            .header("Idempotency-Key", UUID.randomUUID().toString())
            .timeout(LONG)
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1));
  }

  private PrintStream stream(ByteArrayOutputStream into) {
    into.reset();
    return new PrintStream(into, true, StandardCharsets.UTF_8);
  }

  @Test
  void releasedRequests_areAnswered() throws Exception {
    for (String line : Released.ofLastRelease("requests")) {
      String[] parts = line.split(" ", 4);
      String body = parts.length == 4 ? parts[3] : parts[1].equals("PUT") ? "a body" : "";
      assertThat(send(parts[1], parts[2], body).statusCode())
          .as(line)
          .isEqualTo(Integer.parseInt(parts[0]));
    }
  }

  @Test
  void unknownRequests_areAnsweredInTheFormOfTheService() throws Exception {
    for (String path : List.of("/health/live", "/raft/partitions")) {
      HttpResponse<String> posted = send("POST", path, "x");
      assertThat(posted.statusCode()).isEqualTo(405);
      assertThat(posted.headers().firstValue("Allow").orElse("")).startsWith("GET");
      assertThat(posted.body()).startsWith("{\"error\":\"method-not-allowed\"");
    }
    HttpResponse<String> head = send("HEAD", "/health/ready", "");
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.body()).isEmpty();
  }

  @Test
  void status_showsEveryNodeAndNamesTheUnreachable() throws Exception {
    assertThat(status(node)).as(err::toString).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith("n1 at " + node)
        .contains("partition 1: leader", "voters [\"n1\"]");
    assertThat(status("http://127.0.0.1:" + FreePorts.one() + "," + node)).isEqualTo(3);
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("partition 1: leader");
    assertThat(err.toString(StandardCharsets.UTF_8)).containsOnlyOnce("cannot be reached");
  }

  private int status(String nodes) throws Exception {
    return new KvClient(nodes, InputStream.nullInputStream(), stream(out), stream(err))
        .run(List.of("status"));
  }

  @Test
  void everyReleasedCommandLineOfKvAdmin_isObeyed() throws Exception {
    assertThat(send("PUT", "/kv/for-a-snapshot", "x").statusCode()).isEqualTo(200);
    for (String[] arguments : Released.commandLines("kv-admin")) {
      String line =
          String.join(" ", arguments).replace("NODE", node).replace("DIR", directory.toString());
      assertThat(KvAdmin.run("", List.of(line.split(" ", -1)), stream(out), stream(err)))
          .as(line + "\n" + err.toString(StandardCharsets.UTF_8))
          .isZero();
    }
  }
}
