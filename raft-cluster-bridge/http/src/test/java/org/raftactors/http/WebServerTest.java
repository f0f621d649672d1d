package org.raftactors.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.http.Sockets.head;
import static org.raftactors.http.Sockets.post;
import static org.raftactors.http.Sockets.rest;

import java.io.IOException;
import java.net.BindException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.SubmissionPublisher;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.WebReply;

/** A server that assumes a heap of 32 MiB, and so has 256 connections and twice 4 MiB. */
@Tag("long")
class WebServerTest {

  private static final int CONNECTIONS = 256;
  private static final String CLOSE = "Connection: close";

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final CompletableFuture<WebReply> slowReply = new CompletableFuture<>();
  private final SubmissionPublisher<byte[]> parts = new SubmissionPublisher<>(Runnable::run, 1);
  private final WebServer server =
      new WebServer(
          "127.0.0.1",
          0,
          new WebRoutes().otherwise(this::answer),
          null,
          new WebPolicy() {},
          32 << 20);
  private final Sockets callers = new Sockets(server.port());

  WebServerTest() throws IOException {}

  private CompletionStage<WebReply> answer(WebCall call) {
    calls.add(call.toString());
    var plain = WebReply.of(200, call + " " + call.body().length);
    return switch (call.toString().split("/", -1)[1]) {
      case "slow" -> slowReply;
      case "never" -> new CompletableFuture<>();
      case "throws" -> throw new IllegalStateException("broken");
      case "bytes" -> completedFuture(WebReply.of(200, new byte[] {65}));
      case "parts" -> completedFuture(WebReply.of(200, parts));
      case "busy" -> completedFuture(WebReply.of(503, "busy"));
      case "large" -> completedFuture(WebReply.of(200, "x".repeat(16 << 20)));
      case "json" -> completedFuture(WebReply.of(201, Map.of("a", 1)).withHeader("Location", "/b"));
      case "cached" -> completedFuture(plain.withHeader("Cache-Control", "max-age=5"));
      case "wide" -> completedFuture(plain.withHeader("Location", "/é/ж?a=1"));
      case "split" -> completedFuture(plain.withHeader("A", "b\r\nC: d"));
      default -> CompletableFuture.supplyAsync(() -> plain);
    };
  }

  @AfterEach
  void close() throws IOException {
    slowReply.complete(WebReply.of(200, ""));
    callers.close();
    server.close();
  }

  @Test
  void reply_isNeitherStoredNorSniffed_unlessItSaysSo() throws IOException {
    assertThat(callers.ask("GET /json"))
        .contains("cache-control: no-store\r\n", "x-content-type-options: nosniff\r\n");
    assertThat(callers.ask("GET /cached"))
        .contains("cache-control: max-age=5\r\n", "nosniff")
        .doesNotContain("no-store");
  }

  @Test
  void reply_hasItsStatusHeadersAndType() throws IOException {
    assertThat(callers.ask("GET /json"))
        .startsWith("HTTP/1.1 201")
        .contains("location: /b\r\n", "content-type: application/json\r\n")
        .endsWith("\r\n\r\n{\"a\":1}\n");
    assertThat(callers.ask("GET /größe")).contains("text/plain").endsWith("GET /größe 0\n");
    assertThat(callers.ask("GET /wide"))
        .contains("location: /%C3%A9/%D0%B6?a=1\r\n")
        .containsPattern("date: \\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT\r\n");
    assertThat(callers.ask("GET /split")).startsWith("HTTP/1.1 500").doesNotContain("\r\na: b");
    assertThat(callers.ask("GET /throws")).startsWith("HTTP/1.1 500").doesNotContain("broken");
    assertThat(callers.ask("GET /bytes")).contains("octet-stream").endsWith("\r\n\r\nA");
    assertThat(callers.ask("HEAD /bytes")).contains("content-length: 1\r\n").endsWith("\r\n\r\n");
  }

  private Socket askForParts() throws IOException {
    Socket socket = callers.send(head("GET /parts"));
    assertThat(socket.getInputStream().read()).isEqualTo('H');
    parts.submit(new byte[] {65});
    return socket;
  }

  @Test
  void streamedReply_endsWithTheLastChunk() throws IOException {
    Socket socket = askForParts();
    parts.submit(new byte[0]);
    parts.submit(new byte[] {66});
    parts.close();

    assertThat(rest(socket)).endsWith("\r\n\r\n1\r\nA\r\n1\r\nB\r\n0\r\n\r\n");
  }

  @Test
  void streamedReply_lacksTheLastChunk_ifItsPartsFail() throws IOException {
    Socket socket = askForParts();
    parts.closeExceptionally(new IOException("broken"));

    assertThat(rest(socket)).contains("chunked").doesNotEndWith("0\r\n\r\n");
  }

  @Test
  void streamedReply_isCancelled_whenItsCallerHasGone() throws IOException {
    askForParts().close();

    await().atMost(Duration.ofMinutes(1)).until(() -> !parts.hasSubscribers());
  }

  @Test
  void policy_refusesBeforeTheBodyAndEndsALateOne() throws IOException {
    var policy =
        new WebPolicy() {
          @Override
          public Duration bodyTimeout() {
            return Duration.ZERO;
          }

          @Override
          public Optional<WebReply> refusal(
              String method, String target, Function<String, @Nullable String> headers) {
            return Optional.of(WebReply.of(401, target)).filter(any -> method.equals("PUT"));
          }
        };
    var routes = new WebRoutes().otherwise(this::answer);
    try (var strict = WebServer.open("127.0.0.1", 0, routes, null, policy);
        var slow = new Sockets(strict.port())) {
      Socket late = slow.send(head("POST /a", "Content-Length: 9") + "half");
      assertThat(slow.ask("PUT http://a/b?c", "Content-Length: 9"))
          .startsWith("HTTP/1.1 401")
          .endsWith("\n/b?c\n");
      assertThat(rest(late)).startsWith("HTTP/1.1 400").contains("did not arrive");
    }
    assertThat(calls).isEmpty();
  }

  @Test
  void rejection_endsItsConnectionAndTheRequestsBehindIt() throws IOException {
    assertThat(rest(callers.send(head("GET /busy") + head("GET /next"))))
        .startsWith("HTTP/1.1 503")
        .contains("connection: close")
        .endsWith("busy\n");
    assertThat(calls).containsExactly("GET /busy");
  }

  @Test
  void pipelinedRequests_areAnsweredInOrder() throws IOException {
    String all = head("GET /slow") + post("/b", 4).repeat(300) + head("GET /c", CLOSE);
    Socket socket = callers.send(all);
    awaitCalls(1);
    slowReply.complete(WebReply.of(200, "first"));

    List<String> lines = rest(socket).lines().toList();
    assertThat(lines).containsSubsequence("first", "POST /b 4", "GET /c 0");
    assertThat(lines).filteredOn("POST /b 4"::equals).hasSize(300);
  }

  @Test
  void badRequests_getTheirStatusAndReachNoHandler() throws IOException {
    String chunked = head("POST /a", "Transfer-Encoding: chunked");
    String chunks = ("10000\r\n" + "x".repeat(1 << 16) + "\r\n").repeat(17) + "0\r\n\r\n";

    assertThat(rest(callers.send("nonsense\r\n\r\n"))).contains(" 400 ");
    assertThat(rest(callers.send(chunked + "zz\r\n"))).startsWith("HTTP/1.1 400");
    assertThat(callers.ask("POST /a", "Content-Length: x")).startsWith("HTTP/1.1 400");
    assertThat(callers.ask("GET /" + "a".repeat(5_000))).contains(" 414 ");
    assertThat(callers.ask("GET /a", "B: " + "a".repeat(17_000))).startsWith("HTTP/1.1 431");
    assertThat(callers.ask("GET /a", "B: c\r\n".repeat(100) + "D: e")).startsWith("HTTP/1.1 431");
    assertThat(callers.ask("POST /a", "Content-Length: 9999999999")).startsWith("HTTP/1.1 413");
    assertThat(rest(callers.send(chunked + chunks)))
        .startsWith("HTTP/1.1 413")
        .contains("1048576 bytes");
    assertThat(calls).isEmpty();

    String largest = post("/a", 1 << 20).replace("Host:", "Expect: 100-continue\r\nHost:");
    assertThat(rest(callers.send(largest + head("GET /b", CLOSE))))
        .startsWith("HTTP/1.1 100")
        .contains("POST /a 1048576", "GET /b 0");
  }

  @Test
  void newCaller_replacesTheLongestIdleConnection() throws IOException {
    Socket working = callers.send(head("GET /slow", CLOSE));
    awaitCalls(1);
    List<String> halves = List.of("", "GET /a HT", head("POST /a", "Content-Length: 9") + "half");
    Socket longestIdle = callers.send("");
    for (int i = 2; i < CONNECTIONS; i++) {
      callers.send(halves.get(i % halves.size()));
    }

    assertThat(callers.ask("GET /new")).startsWith("HTTP/1.1 200");
    assertThat(rest(longestIdle)).isEmpty();
    slowReply.complete(WebReply.of(200, "late"));
    assertThat(rest(working)).endsWith("late\n");
  }

  @Test
  void newCaller_isServed_afterMethodsThatLookLikeEscapes() throws IOException {
    for (int i = 0; i < CONNECTIONS; i++) {
      callers.send(head("% /a"));
    }

    awaitCalls(CONNECTIONS);
    assertThat(callers.ask("GET /new")).startsWith("HTTP/1.1 200");
  }

  @Test
  void halfSentBodies_makeRoomForNewOnes_whileSmallOnesStay() throws IOException {
    Socket small = callers.send(head("POST /a", "Content-Length: 1", CLOSE));
    List<Socket> large = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      large.add(callers.send(head("POST /a", "Content-Length: 999999") + "x".repeat(200_000)));
    }

    assertThat(rest(large.get(0))).isEmpty();
    small.getOutputStream().write('x');
    assertThat(rest(small)).endsWith("POST /a 1\n");
  }

  @Test
  void largeRequests_areRejected_whileOthersTakeTheMemory() throws IOException {
    Socket first = callers.send(post("/slow", 900_000) + head("GET /b", CLOSE));
    awaitCalls(1);

    assertThat(rest(callers.send(post("/a", 900_000)))).startsWith("HTTP/1.1 503");
    assertThat(callers.ask("GET /small")).startsWith("HTTP/1.1 200");
    slowReply.complete(WebReply.of(200, "late"));
    assertThat(rest(first)).contains("late");
    assertThat(rest(callers.send(post("/a", 900_000) + head("GET /b", CLOSE)))).contains("900000");
  }

  @Test
  void callerThatDoesNotRead_getsNoFurtherWorkAndIsDropped() throws IOException {
    Socket deaf = callers.send(head("GET /large").repeat(5));
    assertThat(deaf.getInputStream().read()).isEqualTo('H');

    assertThat(callers.ask("GET /large")).hasSizeGreaterThan(16 << 20);
    assertThat(rest(deaf)).hasSizeLessThan(16 << 20);
    assertThat(calls).hasSize(2);
  }

  @Test
  void close_waitsForRepliesAndThenAnswersUnknown() throws IOException {
    Socket slow = callers.send(head("GET /slow"));
    Socket never = callers.send(head("GET /never"));
    awaitCalls(2);

    var closed = CompletableFuture.runAsync(server::close);
    await().atMost(Duration.ofMinutes(1)).until(this::refuses);
    slowReply.complete(WebReply.of(200, "late"));

    assertThat(rest(slow)).endsWith("late\n");
    assertThat(rest(never)).startsWith("HTTP/1.1 504").contains("connection: close");
    closed.join();
  }

  @Test
  void open_namesTheAddress_whenThePortIsInUse() {
    assertThatThrownBy(() -> WebServer.open("127.0.0.1", server.port(), new WebRoutes()))
        .hasMessageContaining("127.0.0.1:" + server.port())
        .hasCauseInstanceOf(BindException.class);
  }

  @Test
  void rehearsal_sendsOnlyReadsAndEndsAfterItsRequestsOrItsTime() {
    var routes = new WebRoutes().otherwise(this::answer);
    WebRehearsal.run(routes, Duration.ZERO, List.of("/a"));
    assertThat(calls).isEmpty();

    WebRehearsal.run(routes, Duration.ofHours(1), List.of("/a", "/busy"));
    assertThat(calls).hasSize(1_000).containsOnly("GET /a", "GET /busy");

    WebRehearsal.run(routes, Duration.ofMillis(500), List.of("/never"));
    assertThat(calls).hasSizeLessThan(1_002);
  }

  private boolean refuses() {
    try {
      callers.send("").close();
      return false;
    } catch (IOException refused) {
      return true;
    }
  }

  private void awaitCalls(int count) {
    await().atMost(Duration.ofMinutes(1)).until(() -> calls.size() == count);
  }
}
