package org.raftactors.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.fixtures.Await;

/** The routes over a real socket, with a store of one replica behind them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
@Tag("nodes")
class KvRoutesTest {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http = HttpClient.newHttpClient();
  private ActorSystem<Void> system = startSystem();
  private FakeBackend backend = new FakeBackend();
  private String base = "";

  private static ActorSystem<Void> startSystem() {
    return ActorSystem.create(Behaviors.empty(), "routes");
  }

  @BeforeEach
  void bind() throws Exception {
    backend = new FakeBackend();
    bind(FakeBackend.limits());
  }

  private void bind(KvLimits limits) throws Exception {
    base = "http://127.0.0.1:" + ServedStore.serve(system, backend, limits);
  }

  @AfterAll
  void stop() throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }

  @Test
  void key_isWrittenReadAndDeleted() throws Exception {
    HttpResponse<byte[]> put = put("/kv/a", "value");
    assertThat(put.statusCode()).isEqualTo(200);
    assertThat(json(put).get("index").asLong()).isEqualTo(1);
    assertThat(json(put).get("term").asLong()).isEqualTo(5);
    assertThat(json(put).get("partition").asLong()).isEqualTo(1);

    HttpResponse<byte[]> got = get("/kv/a");
    assertThat(got.statusCode()).isEqualTo(200);
    assertThat(got.body()).asString(StandardCharsets.UTF_8).isEqualTo("value");
    assertThat(Token.parse(header(got, "Raft-Token")))
        .isEqualTo(new Token(new PartitionId(1), 1, 5, 1));
    assertThat(header(got, "Kv-Index")).isEqualTo("1");
    assertThat(header(got, "Kv-Version")).isEqualTo("1");

    HttpResponse<byte[]> deleted = send("DELETE", "/kv/a", "");
    assertThat(deleted.statusCode()).isEqualTo(200);
    assertThat(json(deleted).get("deleted").asBoolean()).isTrue();
    HttpResponse<byte[]> absent = get("/kv/a");
    assertThat(absent.statusCode()).isEqualTo(404);
    assertThat(header(absent, "Raft-Token")).isEqualTo("1.1.5.2");
  }

  @Test
  void get_passesItsReadLevelOn() throws Exception {
    assertThat(get("/kv/a").statusCode()).isEqualTo(404);
    assertThat(get("/kv/a?level=linearizable").statusCode()).isEqualTo(404);
    assertThat(get("/kv/a?level=stale").statusCode()).isEqualTo(404);
    assertThat(get("/kv/a?level=stale&maxLagMs=250").statusCode()).isEqualTo(404);
    assertThat(backend.levels)
        .containsExactly(
            ReadLevel.LINEARIZABLE,
            ReadLevel.LINEARIZABLE,
            ReadLevel.stale(Duration.ofSeconds(10)),
            ReadLevel.stale(Duration.ofMillis(250)));
    badRequest(get("/kv/a?level=fresh"), "'fresh'");
    badRequest(get("/kv/a?maxLagMs=1"), "maxLagMs");
    badRequest(get("/kv/a?level=stale&maxLagMs=soon"), "'soon'");
  }

  @Test
  void get_takesALeaseOrAToken() throws Exception {
    get("/kv/a?level=lease");
    get("/kv/a?level=at-least&token=1.1.5.7");
    assertThat(backend.levels)
        .containsExactly(ReadLevel.LEASE, ReadLevel.atLeast(Token.parse("1.1.5.7")));
    badRequest(get("/kv/a?level=at-least"), "Raft-Token");
    badRequest(get("/kv/a?level=at-least&token=7"), "'7'");
    badRequest(get("/kv/a?level=stale&token=1.1.5.7"), "level=at-least");
    badRequest(get("/kv/a?level=lease&maxLagMs=1"), "level=stale");

    backend.nextRead =
        CompletableFuture.completedFuture(
            new ReadResult.Rejected<>(RejectReason.TOO_LARGE, Optional.empty(), Duration.ZERO));
    HttpResponse<byte[]> foreign = get("/kv/a?level=at-least&token=1.1.5.7");
    assertThat(foreign.statusCode()).isEqualTo(400);
    assertThat(json(foreign).toString()).contains("unknown-token", "1.1.5.7");
  }

  @Test
  void add_beginsAtZeroAndLeavesDecimalText() throws Exception {
    assertThat(json(add("a%2Fadd", "{\"by\":5}")).toString())
        .isEqualTo("{\"value\":5,\"version\":1,\"index\":1,\"term\":5,\"partition\":1}");
    add("a%2Fadd", "\uFEFF{ \"by\": -17.0 }\r\n");
    add("a%2Fadd", "{\"by\":1e1}");
    assertThat(get("/kv/a%2Fadd").body()).asString(UTF_8).isEqualTo("-2");

    put("/kv/add", "+041\r\n");
    assertThat(json(add("add", "{\"by\":1}")).get("value").asLong()).isEqualTo(42);
  }

  @Test
  void add_isRefusedWith409_whereNoSumCanBeStored() throws Exception {
    for (String value : List.of("", "one", "1.5", "1 2", "٣", "9223372036854775808")) {
      assertConflict(value, 1, "not-a-number");
    }
    assertConflict(Long.toString(Long.MAX_VALUE), 1, "overflow");
    assertConflict("-1", Long.MIN_VALUE, "overflow");
  }

  private void assertConflict(String value, long by, String error) throws Exception {
    put("/kv/a", value);
    HttpResponse<byte[]> response = add("a", "{\"by\":" + by + "}");
    assertThat(response.statusCode()).as(value).isEqualTo(409);
    assertThat(json(response).get("error").asText()).isEqualTo(error);
    assertThat(get("/kv/a").body()).asString(UTF_8).isEqualTo(value);
  }

  @Test
  void badAddBody_isRefusedWith400AndTheReason() throws Exception {
    for (String by :
        List.of("1.5", "\"1\"", "null", "9223372036854775808", "1e999999999", "1e-999999999")) {
      badRequest(add("a", "{\"by\":" + by + "}"), "must be a whole number");
    }
    badRequest(add("a", "{}"), "'by' is missing");
    badRequest(add("a", "{\"bye\":1}"), "'bye'");
    badRequest(add("a", "1"), "object");
    badRequest(add("a/b", "{\"by\":1}"), "%2F");
    assertThat(backend.asked).isNotDone();
  }

  private HttpResponse<byte[]> add(String key, String body) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(base + "/kv/" + key + "/add"))
            .header("Idempotency-Key", UUID.randomUUID().toString())
            .POST(BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofByteArray());
  }

  @Test
  void badEnd_isRefusedByName() throws Exception {
    var put = HttpRequest.newBuilder(URI.create(base + "/kv/a")).PUT(BodyPublishers.ofString("x"));
    var bytes = HttpResponse.BodyHandlers.ofByteArray();
    put.header("Idempotency-Until", "noon");
    badRequest(http.send(put.build(), bytes), "needs the header Idempotency-Key");
    badRequest(http.send(put.header("Idempotency-Key", "1").build(), bytes), "'noon'");
  }

  @Test
  void encodedSlash_isPartOfTheKey() throws Exception {
    put("/kv/a%2Fcas", "slash");
    put("/kv/gr%C3%BCn", "umlaut");
    assertThat(backend.machine.query(new KvQuery.Get("a/cas"))).isInstanceOf(KvResult.Found.class);
    assertThat(backend.machine.query(new KvQuery.Get("grün"))).isInstanceOf(KvResult.Found.class);
    badRequest(put("/kv/%FF", "x"), "UTF-8");
    badRequest(put("/kv/", "x"), "missing");
  }

  @Test
  void value_isRefusedWith413_whenOneByteTooLarge() throws Exception {
    assertThat(put("/kv/" + "k".repeat(20), "v".repeat(100)).statusCode()).isEqualTo(200);
    assertThat(put("/kv/" + "k".repeat(21), "v").statusCode()).isEqualTo(413);
    assertThat(get("/kv/" + "%C3%BC".repeat(11)).statusCode()).isEqualTo(413);
    HttpResponse<byte[]> value = put("/kv/a", "v".repeat(101));
    assertThat(value.statusCode()).isEqualTo(413);
    assertThat(json(value).get("message").asText()).contains("at most 100 bytes");
    assertThat(cas("a", "{\"expect\":null,\"update\":\"" + "ü".repeat(51) + "\"}").statusCode())
        .isEqualTo(413);
    assertThat(get("/kv/a").statusCode()).isEqualTo(404);
  }

  @Test
  void chunkedBody_isRefusedWith413_whenTooLarge() throws Exception {
    HttpRequest chunked =
        HttpRequest.newBuilder(URI.create(base + "/kv/a"))
            .PUT(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[101])))
            .build();
    assertThat(http.send(chunked, HttpResponse.BodyHandlers.ofByteArray()).statusCode())
        .isEqualTo(413);
  }

  @Test
  void body_isRefusedWith413_whileTheClientStillSends() throws Exception {
    HttpResponse<byte[]> huge = put("/kv/a", "v".repeat(9 << 20));
    assertThat(huge.statusCode()).isEqualTo(413);
    assertThat(json(huge).get("message").asText()).contains("at most 100 bytes");
  }

  @Test
  void value_isStored_withinItsLimitAndAboveTheServersDefault() throws Exception {
    Duration patience = Duration.ofSeconds(30);
    bind(new KvLimits(20, 10 << 20, patience, patience, patience));
    assertThat(put("/kv/a", "v".repeat(9 << 20)).statusCode()).isEqualTo(200);
  }

  @Test
  void unreadableAddress_isAnsweredAsJson() throws Exception {
    HttpResponse<byte[]> endless = get("/kv/" + "a".repeat(9_000));
    assertThat(endless.statusCode()).isEqualTo(413);
    assertThat(json(endless).get("error").asText()).isEqualTo("too-large");
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), URI.create(base).getPort())) {
      socket.getOutputStream().write("GET /kv/%zz HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
      assertThat(
              new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine())
          .isEqualTo("HTTP/1.1 400 Bad Request");
    }
  }

  @Test
  void unknownRoute_isAnsweredAsJson() throws Exception {
    badRequest(put("/kv/a/b", "x"), "%2F");
    badRequest(get("/kv/a/b/cas"), "%2F");
    badRequest(get("/kv-digest"), "[1]");
    HttpResponse<byte[]> nothing = get("/health/nothing");
    assertThat(nothing.statusCode()).isEqualTo(404);
    assertThat(json(nothing).get("error").asText()).isEqualTo("no-such-path");
    HttpResponse<byte[]> posted = send("POST", "/kv/a", "x");
    assertThat(posted.statusCode()).isEqualTo(405);
    assertThat(header(posted, "Allow")).startsWith("GET");
    assertThat(header(posted, "Content-Type")).isEqualTo("application/json");
    assertThat(json(posted).get("error").asText()).isEqualTo("method-not-allowed");
    assertThat(get("/kv/a/cas").statusCode()).isEqualTo(405);
  }

  @Test
  void cas_swapsOrReturnsTheCurrentValue() throws Exception {
    JsonNode created = json(cas("a", "{\"expect\":null,\"update\":\"1\"}"));
    assertThat(created.get("swapped").asBoolean()).isTrue();
    assertThat(created.get("actual").isNull()).isTrue();
    JsonNode refused = json(cas("a", "{\"expect\":\"0\",\"update\":\"2\"}"));
    assertThat(refused.get("swapped").asBoolean()).isFalse();
    assertThat(refused.get("actual").asText()).isEqualTo("1");
    JsonNode swapped = json(cas("a", "{\"expect\":\"1\",\"update\":\"2\"}"));
    assertThat(swapped.get("swapped").asBoolean()).isTrue();
    assertThat(get("/kv/a").body()).asString(StandardCharsets.UTF_8).isEqualTo("2");
  }

  @Test
  void cas_isRefusedWith409_onABinaryValue() throws Exception {
    http.send(
        HttpRequest.newBuilder(URI.create(base + "/kv/a"))
            .PUT(BodyPublishers.ofByteArray(new byte[] {(byte) 0xFF}))
            .build(),
        HttpResponse.BodyHandlers.ofByteArray());
    assertThat(cas("a", "{\"expect\":null,\"update\":\"1\"}").statusCode()).isEqualTo(409);
  }

  @Test
  void badSwapBody_isRefusedWith400AndTheReason() throws Exception {
    badRequest(cas("a", ""), "object");
    badRequest(cas("a", "{"), "not JSON");
    badRequest(cas("a", "[]"), "object");
    badRequest(cas("a", "{\"update\":\"1\"}"), "'expect'");
    badRequest(cas("a", "{\"expect\":1,\"update\":\"1\"}"), "'expect'");
    badRequest(cas("a", "{\"expect\":null}"), "'update'");
    badRequest(cas("a", "{\"expect\":null,\"update\":null}"), "'update'");
    badRequest(cas("a", "{\"expect\":null,\"update\":\"1\",\"ttl\":1}"), "'ttl'");
    badRequest(cas("a", "{\"expect\":null,\"update\":\"1\"} x"), "not JSON");
    badRequest(cas("a", "{\"expect\":null,\"update\":\"1\",\"update\":\"2\"}"), "not JSON");
    badRequest(cas("a", "{\"expect\":null,\"update\":\"\\ud800\"}"), "surrogate");
    assertThat(get("/kv/a").statusCode()).isEqualTo(404);
  }

  @Test
  void rejection_is503AndAnUnknownOutcomeIs504() throws Exception {
    backend.nextProposal =
        CompletableFuture.completedFuture(
            new ProposalResult.Rejected<>(
                RejectReason.NOT_LEADER, Optional.empty(), Duration.ofMillis(150)));
    HttpResponse<byte[]> rejected = put("/kv/a", "x");
    assertThat(rejected.statusCode()).isEqualTo(503);
    assertThat(header(rejected, "Retry-After")).isEqualTo("1");
    assertThat(releasedFields(rejected))
        .isEqualTo("{\"error\":\"rejected\",\"reason\":\"not-leader\",\"retryAfterMs\":150}");

    backend.nextProposal =
        CompletableFuture.completedFuture(
            new ProposalResult.Unknown<>(UnknownReason.LEADERSHIP_LOST));
    HttpResponse<byte[]> unknown = put("/kv/a", "x");
    assertThat(unknown.statusCode()).isEqualTo(504);
    assertThat(json(unknown).toString())
        .isEqualTo("{\"error\":\"unknown\",\"reason\":\"leadership-lost\"}");

    backend.nextProposal =
        CompletableFuture.completedFuture(
            new ProposalResult.Rejected<>(RejectReason.TOO_LARGE, Optional.empty(), Duration.ZERO));
    assertThat(put("/kv/a", "x").statusCode()).isEqualTo(413);

    backend.nextProposal = CompletableFuture.failedFuture(new IllegalStateException("broken"));
    assertThat(put("/kv/a", "x").statusCode()).isEqualTo(504);
  }

  @Test
  void rejection_namesItsCauseAndWhetherARetryCanHelp() throws Exception {
    for (RejectCause cause : RejectCause.known()) {
      Rejection rejection =
          ProposalResult.Rejected.of(cause, "The detail.", Optional.empty(), Duration.ZERO);
      backend.nextProposal = CompletableFuture.completedFuture(rejection.asProposalResult());
      backend.nextRead = CompletableFuture.completedFuture(rejection.asReadResult());
      for (JsonNode body : List.of(json(put("/kv/a", "x")), json(get("/kv/a")))) {
        assertThat(body.path("cause").asText()).isEqualTo(cause.code());
        assertThat(body.path("message").asText()).isEqualTo("The detail.");
        assertThat(body.get("retryCanHelp").booleanValue()).isEqualTo(cause.retryCanHelp());
      }
    }
  }

  private static String releasedFields(HttpResponse<byte[]> rejection) throws Exception {
    return ((ObjectNode) json(rejection)).retain("error", "reason", "retryAfterMs").toString();
  }

  @Test
  void failedOrRejectedRead_is503() throws Exception {
    backend.nextRead = CompletableFuture.failedFuture(new IllegalStateException("broken"));
    HttpResponse<byte[]> read = get("/kv/a");
    assertThat(read.statusCode()).isEqualTo(503);
    assertThat(json(read).get("error").asText()).isEqualTo("rejected");
    backend.nextRead =
        CompletableFuture.completedFuture(
            new ReadResult.Rejected<>(
                RejectReason.RESTORING, Optional.empty(), Duration.ofMillis(9)));
    assertThat(releasedFields(get("/kv/a")))
        .isEqualTo("{\"error\":\"rejected\",\"reason\":\"restoring\",\"retryAfterMs\":9}");
  }

  @Test
  void digest_isThatOfTheReplica() throws Exception {
    put("/kv/a", "x");
    JsonNode digest = json(get("/kv-digest?partition=1"));
    assertThat(digest.get("keys").asLong()).isEqualTo(1);
    assertThat(digest.get("lastCommandIndex").asLong()).isEqualTo(1);
    badRequest(get("/kv-digest?partition=2"), "[1]");
  }

  private void badRequest(HttpResponse<byte[]> response, String inMessage) throws Exception {
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(json(response).get("error").asText()).isEqualTo("bad-request");
    assertThat(json(response).get("message").asText()).contains(inMessage);
  }

  private HttpResponse<byte[]> put(String path, String body) throws Exception {
    return send("PUT", path, body);
  }

  private HttpResponse<byte[]> get(String path) throws Exception {
    return send("GET", path, "");
  }

  private HttpResponse<byte[]> cas(String key, String body) throws Exception {
    return send("POST", "/kv/" + key + "/cas", body);
  }

  private HttpResponse<byte[]> send(String method, String path, String body) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(base + path))
            .timeout(Duration.ofSeconds(60))
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofByteArray());
  }

  private static JsonNode json(HttpResponse<byte[]> response) throws Exception {
    return JSON.readTree(response.body());
  }

  private static String header(HttpResponse<byte[]> response, String name) {
    return response.headers().firstValue(name).orElse("");
  }
}
