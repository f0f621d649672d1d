package org.raftactors.examples.wallet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.wallet.WalletApi.Reply;

/** The starter's server with one place for requests, in front of an API that repeats its input. */
@Tag("long")
class HttpServerTest {

  private static final int MAX_CONNECTIONS = 2_100;
  private static final String PATIENT = "Request-Timeout-Ms: 1000000";

  private record Call(String request, Optional<Duration> within) {}

  private final List<Call> calls = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private final CompletableFuture<Reply> slowReply = new CompletableFuture<>();
  private final HttpServer server;

  HttpServerTest() throws IOException {
    server =
        new HttpServer(
            "127.0.0.1",
            0,
            MAX_CONNECTIONS,
            thread -> new WalletHandler(this::answer, account -> "one partition", 1, thread));
  }

  private CompletionStage<Reply> answer(String request, String id, Optional<Duration> within) {
    calls.add(new Call(request, within));
    return switch (request) {
      case "GET /slow" -> slowReply;
      case "GET /throws" -> throw new IllegalStateException("broken");
      default -> CompletableFuture.completedStage(new Reply(200, request + " [" + id + "]"));
    };
  }

  @AfterEach
  void close() throws Exception {
    for (Socket socket : sockets) {
      socket.close();
    }
    server.close();
  }

  @Test
  void callersTimeout_reachesTheApi_unlessItIsBad() throws IOException {
    assertThat(ask("GET /a")).startsWith("HTTP/1.1 200");
    assertThat(ask("GET /a", PATIENT)).startsWith("HTTP/1.1 200");
    for (String bad : List.of("0", "-1", "1.5", "1s", "", "100000000", "9".repeat(30))) {
      assertThat(ask("GET /a", "request-timeout-ms: " + bad))
          .startsWith("HTTP/1.1 400")
          .contains("Request-Timeout-Ms", "from 1 to 99999999", "'" + bad + "'");
    }

    assertThat(calls).hasSize(2);
    assertThat(calls.get(0).within()).isEmpty();
    assertThat(calls.get(1).within().orElseThrow().toSeconds()).isBetween(800L, 900L);
  }

  @Test
  void excessAndGoneCallers_causeNoWork() throws IOException {
    Socket slow = send(head("GET /slow", "Connection: close"));
    await().until(() -> calls.size() == 1);
    Socket patient = send(head("GET /patient", PATIENT, "Connection: close"));
    Socket gone = send(head("GET /gone", PATIENT));
    gone.shutdownOutput();
    assertThat(rest(gone)).isEmpty();

    assertThat(rest(send(head("POST /excess"))))
        .startsWith("HTTP/1.1 503")
        .contains("retry-after: 1\r\n", "connection: close", "\r\n\r\nRejected");

    slowReply.complete(new Reply(200, "late"));
    assertThat(rest(slow)).endsWith("late\n").doesNotContain("retry-after");
    assertThat(rest(patient)).startsWith("HTTP/1.1 200");
    assertThat(ask("GET /last", PATIENT)).startsWith("HTTP/1.1 200");
    assertThat(calls)
        .extracting(Call::request)
        .containsExactly("GET /slow", "GET /patient", "GET /last");
  }

  @Test
  void idleAndHalfSentConnections_makeRoomForNewCallers() throws IOException {
    List<String> halves = List.of("", "GET /a HT", head("POST /a", "Content-Length: 9") + "half");
    for (int i = 0; i < MAX_CONNECTIONS; i++) {
      send(halves.get(i % halves.size()));
    }

    assertThat(ask("GET /new")).startsWith("HTTP/1.1 200");
    assertThat(rest(sockets.get(0))).isEmpty();
    assertThat(calls).extracting(Call::request).containsExactly("GET /new");
  }

  @Test
  void pipelinedRequests_areAnsweredInOrder() throws IOException {
    String many = (head("POST /b", "Content-Length: 4") + "body").repeat(300);
    Socket socket = send(head("GET /slow") + many + head("GET /c", "Connection: close"));
    await().until(() -> calls.size() == 1);
    slowReply.complete(new Reply(200, "first"));

    List<String> lines = rest(socket).lines().toList();
    assertThat(lines).containsSubsequence("first", "POST /b []", "GET /c []");
    assertThat(lines).filteredOn("POST /b []"::equals).hasSize(300);
  }

  @Test
  void pathAndId_areDecodedExceptForAnEscapedSlash() throws IOException {
    assertThat(ask("POST /%61/b?c=|", "Idempotency-Key: größe")).endsWith("POST /a/b [größe]\n");
    assertThat(ask("GET http://wallet:1/a")).endsWith("GET /a []\n");
    assertThat(ask("GET /a%2fb")).endsWith("GET /a%2fb []\n");
    assertThat(ask("GET /a%z")).endsWith("GET /a%z []\n");
    assertThat(ask("OPTIONS *")).endsWith("OPTIONS * []\n");
  }

  @Test
  void id_isRefused_ifItIsNotUtf8() throws IOException {
    Socket socket = send("");
    String request = head("POST /a", "Idempotency-Key: Bär-1", "Connection: close");
    socket.getOutputStream().write(request.getBytes(ISO_8859_1));

    assertThat(rest(socket)).startsWith("HTTP/1.1 400").contains("Idempotency-Key", "UTF-8");
    assertThat(calls).isEmpty();
  }

  @Test
  void brokenRequests_getAnErrorAndKeepNoPlace() throws IOException {
    assertThat(rest(send("nonsense\r\n\r\n"))).startsWith("HTTP/1.1 400");
    assertThat(rest(send(head("POST /a", "Transfer-Encoding: chunked") + "zz\r\n")))
        .startsWith("HTTP/1.1 400");
    assertThat(ask("GET /" + "a".repeat(5_000))).startsWith("HTTP/1.1 414");
    assertThat(ask("GET /a", "Large: " + "a".repeat(17_000))).startsWith("HTTP/1.1 431");
    assertThat(calls).isEmpty();

    assertThat(ask("GET /throws")).startsWith("HTTP/1.1 500").contains("broken");
    assertThat(ask("GET /a")).startsWith("HTTP/1.1 200");
  }

  private String ask(String request, String... headers) throws IOException {
    return rest(send(head(request, headers).replace("Host:", "Connection: close\r\nHost:")));
  }

  private static String head(String request, String... headers) {
    var head = new StringBuilder(request + " HTTP/1.1\r\nHost: a\r\n");
    List.of(headers).forEach(header -> head.append(header).append("\r\n"));
    return head + "\r\n";
  }

  private Socket send(String text) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    sockets.add(socket);
    socket.setSoTimeout(50_000); // The server itself closes an idle connection after a minute.
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  private static String rest(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }
}
