package org.raftactors.admin.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.fixtures.Await;

/** The routes over a real socket, with a node behind them that is as the test wants it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdminRoutesTest {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http = HttpClient.newHttpClient();
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "routes",
          ConfigFactory.parseString("pekko.http.server.request-timeout = 2s")
              .withFallback(ConfigFactory.load()));
  private FakeNode node = new FakeNode();
  private String address = "";

  @BeforeEach
  void serve() throws Exception {
    node = new FakeNode();
    address = node.serve(system);
  }

  @AfterAll
  void stop() throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }

  @Test
  void metrics_nameTheirArtifact_ifItIsMissing() throws Exception {
    var binding =
        Http.get(system).newServerAt("127.0.0.1", 0).bind(UnguardedRoutes.metrics(system));
    address = "http://127.0.0.1:" + binding.toCompletableFuture().join().localAddress().getPort();

    HttpResponse<byte[]> answer = send("GET", "/metrics");

    assertThat(answer.statusCode()).isEqualTo(404);
    assertThat(answer.body()).asString().contains("the artifact raft-cluster-metrics");
  }

  private HttpResponse<byte[]> send(String method, String path, String... headers)
      throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path));
    return http.send(
        (headers.length == 0 ? request : request.headers(headers))
            .timeout(Duration.ofSeconds(60))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofByteArray());
  }

  private void answers(int status, String body, String method, String path) throws Exception {
    HttpResponse<byte[]> response = send(method, path);
    assertThat(response.body()).asString(StandardCharsets.UTF_8).isEqualTo(body + "\n");
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.headers().firstValue("Content-Type")).contains("application/json");
  }

  @Test
  void change_isRefused_ifAPageOfAnotherOriginAsks() throws Exception {
    for (String path : List.of("/raft/scrub", "/raft/snapshot", "/cluster/leave?node=n2")) {
      assertThat(send("POST", path, "Origin", "http://site.test").statusCode()).isEqualTo(403);
    }
    assertThat(send("POST", "/raft/scrub", "Origin", address).statusCode()).isEqualTo(202);
    assertThat(
            send("POST", "/raft/scrub", "Origin", "http://site.test", "Authorization", "Bearer t")
                .statusCode())
        .isEqualTo(202);
    assertThat(send("POST", "/cluster/own-route", "Origin", "http://site.test").statusCode())
        .as("a path of the application")
        .isEqualTo(404);
  }

  /** The header arrives as text, as it does from a server that does not parse it. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          identity           | false
          br                 | false
          gzip;q=0           | false
          *, gzip; q=0.000   | false
          *;q=0              | false
          gzip               | true
          br, GZIP;q=0.01    | true
          gzip;q=1.0, br;q=0 | true
          *                  | true
          """)
  void explanation_isCompressed_ifTheClientAcceptsGzip(String accepted, boolean compressed)
      throws Exception {
    var request =
        org.apache.pekko.http.javadsl.model.HttpRequest.GET("/cluster/explain")
            .addHeader(RawHeader.create("Accept-Encoding", accepted));
    var response = BasicRoutes.of(node).handler(system).apply(request).toCompletableFuture().get();
    assertThat(response.getHeader("Content-Encoding").isPresent()).isEqualTo(compressed);
  }

  @Test
  void answers_forbidCaching() throws Exception {
    for (String path : List.of("/health/ready", "/raft/backup", "/cluster/explain")) {
      assertThat(send("GET", path).headers().allValues("Cache-Control"))
          .containsExactly("no-store");
    }
  }

  /** Programs read these fields: there may be more of them, but none changes or goes. */
  @Test
  void releasedFields_areStillThere() throws Exception {
    List<String> lines = released();
    assertThat(lines).isNotEmpty();
    for (String line : lines) {
      String[] parts = line.split(" ", 4);
      HttpResponse<byte[]> answer = send(parts[1], parts[2]);
      assertThat(answer.statusCode()).as(line).isEqualTo(Integer.parseInt(parts[0]));
      assertThat(missing("", JSON.readTree(parts[3]), JSON.readTree(answer.body())))
          .as(line)
          .isEmpty();
    }
  }

  private static List<String> released() throws IOException {
    String file = "/released/answers-0.8.0.txt";
    try (InputStream stream =
        Objects.requireNonNull(AdminRoutesTest.class.getResourceAsStream(file), file)) {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }

  private static List<String> missing(String path, JsonNode released, JsonNode today) {
    List<String> missing = new ArrayList<>();
    if (released.isObject()) {
      for (Map.Entry<String, JsonNode> field : released.properties()) {
        String name = path + "/" + field.getKey();
        missing.addAll(missing(name, field.getValue(), today.path(field.getKey())));
      }
    } else if (released.isArray() && released.size() == today.size()) {
      for (int i = 0; i < released.size(); i++) {
        missing.addAll(missing(path + "/" + i, released.get(i), today.get(i)));
      }
    } else if (!released.equals(today)) {
      missing.add(path + " is " + today);
    }
    return missing;
  }

  @Test
  @Tag("long")
  void readiness_countsLeaderlessPartitions_unlessAskedToIgnoreThem() throws Exception {
    node.ready = false;
    answers(503, "{\"ready\":false,\"problems\":[\"not yet\"]}", "GET", "/health/ready");
    assertThat(send("GET", "/health/ready?ignore=leaderless").statusCode()).isEqualTo(200);
    var misspelt = send("GET", "/health/ready?ignore=leaderles");
    assertThat(misspelt.statusCode()).isEqualTo(400);
    assertThat(misspelt.body()).asString().contains("'leaderles', but must be 'leaderless'");
  }

  @Test
  void routes_saySo_untilTheNodeHasStarted() throws Exception {
    node.ready = false;
    node.started = false;
    node.silent = true;
    answers(200, "{\"live\":true,\"problems\":[\"not yet\"]}", "GET", "/health/live");
    answers(503, "{\"ready\":false,\"problems\":[\"not yet\"]}", "GET", "/health/ready");
    String noStore = "{\"error\":\"not-started\",\"message\":\"the node has no store yet\"}";
    answers(503, noStore, "GET", "/raft/storage");
    answers(503, noStore, "POST", "/raft/scrub");
    answers(
        503, "{\"error\":\"not-started\",\"message\":\"no cluster yet\"}", "GET", "/cluster/nodes");
    answers(
        503,
        "{\"error\":\"rejected\",\"reason\":\"unavailable\",\"retryAfterMs\":0}",
        "GET",
        "/raft/partitions");
  }

  @Test
  void snapshot_isTriedAgainOrNot_whenItWasNotTaken() throws Exception {
    for (SnapshotResult.Reason reason : SnapshotResult.Reason.values()) {
      node.nextSnapshot =
          CompletableFuture.completedFuture(new SnapshotResult.NotTaken(reason, "because"));
      String word = Reports.word(reason);
      boolean never =
          reason == SnapshotResult.Reason.UNSUPPORTED || reason == SnapshotResult.Reason.FAILED;
      answers(
          never ? 500 : 503,
          "{\"partition\":1,\"error\":\"%s\",\"reason\":\"%s\",\"message\":\"because\"}"
              .formatted(never ? word : "rejected", word),
          "POST",
          "/raft/snapshot?partition=1");
    }
    node.nextSnapshot = CompletableFuture.failedFuture(new TimeoutException());
    answers(
        504,
        "{\"error\":\"unknown\",\"reason\":\"the replica has not answered in time\"}",
        "POST",
        "/raft/snapshot?partition=1");
  }

  /** The server's own answer, a 503, would say that there will be none. */
  @Test
  @Tag("long")
  void snapshot_mayTakeLongerThanTheServerWaits() throws Exception {
    SnapshotResult taken = node.nextSnapshot.toCompletableFuture().join();
    node.nextSnapshot =
        CompletableFuture.supplyAsync(
            () -> taken, CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS));
    assertThat(send("POST", "/raft/snapshot?partition=1").statusCode()).isEqualTo(200);
  }

  @Test
  void backup_isStreamed() throws Exception {
    byte[] bytes = "x".repeat(1_000_000).getBytes(StandardCharsets.UTF_8);
    node.nextBackup = new ByteArrayInputStream(bytes);
    HttpResponse<byte[]> streamed = send("GET", "/raft/backup");
    assertThat(streamed.statusCode()).isEqualTo(200);
    assertThat(streamed.body()).isEqualTo(bytes);
  }

  @Test
  void nodes_areShownWithWhatTheySaidAndSinceWhenTheyAreSilent() throws Exception {
    node.nodes = List.of(FakeNode.up("n1"), FakeNode.silent("n2"), FakeNode.gone("n3"));
    HttpResponse<byte[]> answer = send("GET", "/cluster/nodes");
    assertThat(answer.statusCode()).isEqualTo(200);
    JsonNode report = JSON.readTree(answer.body());
    assertThat(report.path("node").asText()).isEqualTo("n1");
    JsonNode all = report.path("nodes");
    assertThat(all.get(0))
        .hasToString(
            "{\"id\":\"n1\",\"host\":\"10.0.0.1\",\"port\":2551,\"state\":\"up\",\"mayLead\":true,\"level\":1,\"replicas\":4,\"leaders\":2,\"caughtUp\":4,\"entriesBehind\":0}");
    assertThat(Instant.parse(all.get(1).path("unreachableSince").asText()))
        .isBefore(Instant.now().minusSeconds(60));
    assertThat(all.get(1).has("leaders")).isFalse();
    assertThat(all.get(2).path("state").asText()).isEqualTo("gone");
    assertThat(all.get(2).has("unreachableSince")).isFalse();
  }

  @Test
  void changes_areRequestedOfTheCluster() throws Exception {
    String accepted = "{\"node\":\"n2\",\"accepted\":true}";
    answers(200, accepted, "POST", "/cluster/leave?node=n2");
    answers(200, accepted, "POST", "/cluster/leave?node=n2&force=true");
    answers(200, accepted, "POST", "/cluster/stay?node=n2");
    answers(200, accepted, "POST", "/cluster/drain?node=n2");
    answers(200, accepted, "POST", "/cluster/undrain?node=n2");
    answers(200, "{\"factor\":5,\"accepted\":true}", "POST", "/cluster/replicate?factor=5");
    assertThat(node.changes)
        .containsExactly(
            "leave n2", "leave n2 anyway", "stay n2", "drain n2", "undrain n2", "replicate 5");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "leave | node id '' must be",
        "stay?node= | node id '' must be",
        "drain?node=n%202 | node id 'n 2' must be",
        "leave?node=n2&force=yes | parameter force is 'yes', but must be true or false",
        "raise-level?level=new | parameter level is 'new', but must be the number",
        "replicate | parameter factor is missing",
        "resume?kind=mail | kind",
        "replicate?factor=-1 | parameter factor is '-1', but must be a number"
      })
  void badRequests_changeNothing(String request, String message) throws Exception {
    HttpResponse<byte[]> answer = send("POST", "/cluster/" + request);
    assertThat(answer.statusCode()).isEqualTo(400);
    JsonNode body = JSON.readTree(answer.body());
    assertThat(body.path("error").asText()).isEqualTo("bad-request");
    assertThat(body.path("message").asText()).contains(message);
    assertThat(node.changes).isEmpty();
  }

  /** The cluster's refusals are final; any other node may do what this one cannot. */
  @Test
  void refusals_differFromWhatOneNodeCannotTell() throws Exception {
    node.nextChange = new ClusterChange.Refused(ClusterChange.Reason.NEEDED, "too few others");
    answers(
        409,
        "{\"error\":\"refused\",\"reason\":\"needed\",\"message\":\"too few others\"}",
        "POST",
        "/cluster/leave?node=n2");
    node.nextChange = new ClusterChange.Refused(ClusterChange.Reason.OTHER, "has not started");
    answers(
        503,
        "{\"error\":\"refused\",\"reason\":\"other\",\"message\":\"has not started\"}",
        "POST",
        "/cluster/drain?node=n2");
    node.nextChange = new ClusterChange.Unknown("no answer");
    answers(
        504, "{\"error\":\"unknown\",\"message\":\"no answer\"}", "POST", "/cluster/stay?node=n2");
    assertThat(send("GET", "/cluster/leave?node=n2").statusCode()).isEqualTo(405);
  }

  @Test
  void otherRequests_areLeftToTheApplication() throws Exception {
    assertThat(send("GET", "/orders").statusCode()).isEqualTo(404);
    assertThat(send("GET", "/raft/scrub").statusCode()).isEqualTo(405);
  }
}
