package org.raftactors.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import scala.concurrent.duration.FiniteDuration;

/** The server beneath the routes, as clients see it on their sockets. */
@Tag("release")
@Tag("nodes")
class KvServerTest {

  private static final int TIMEOUT_MILLIS = 60_000;

  private static ActorSystem<Void> system;

  private final FakeBackend backend = new FakeBackend();

  @BeforeAll
  static void start() {
    system = ActorSystem.create(Behaviors.empty(), "served", ConfigFactory.load());
  }

  @AfterAll
  static void stop() throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static ServerSettings settings() {
    return ServerSettings.create(system.classicSystem());
  }

  private static KvServer serve(FakeBackend backend, int connections) throws Exception {
    ServerSettings settings = settings().withMaxConnections(connections);
    return new KvServer(system, "127.0.0.1", 0, settings, backend, FakeBackend.limits());
  }

  private static Socket connect(KvServer server) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  private static void send(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(ISO_8859_1));
  }

  private static String request(String method, String target, String headers, String body) {
    return "%s %s HTTP/1.1\r\nHost: x\r\n%sContent-Length: %d\r\n\r\n%s"
        .formatted(method, target, headers, body.length(), body);
  }

  private static String put(String value) {
    return request("PUT", "/kv/a", "", value);
  }

  /** The head of one answer, without its date. */
  private static String head(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).as("the end after: " + head).isNotNegative();
      head.append((char) next);
    }
    return head.toString().replaceAll("Date: [A-Z][a-z]{2}, .{20} GMT", "Date");
  }

  private static String answer(Socket socket) throws IOException {
    String head = head(socket);
    int length = Integer.parseInt(head.replaceAll("(?s).*Content-Length: (\\d+).*", "$1"));
    return head + new String(socket.getInputStream().readNBytes(length), ISO_8859_1);
  }

  private static void assertEnd(Socket socket) throws IOException {
    assertThat(socket.getInputStream().read()).isNegative();
  }

  /** The phases that stop a server in order may have passed already. */
  @Test
  void server_doesNotStart_whileTheActorSystemShutsDown() throws Exception {
    ActorSystem<Void> ending = ActorSystem.create(Behaviors.empty(), "ending");
    ServerSettings settings = ServerSettings.create(ending.classicSystem());
    CompletableFuture<Done> reached = new CompletableFuture<>();
    CompletableFuture<Done> goOn = new CompletableFuture<>();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(ending);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
        "hold",
        () -> {
          reached.complete(Done.getInstance());
          return goOn;
        });
    CompletionStage<Done> ended = shutdown.runAll(CoordinatedShutdown.unknownReason());
    reached.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    try {
      assertThatIllegalStateException()
          .isThrownBy(
              () -> new KvServer(ending, "127.0.0.1", 0, settings, backend, FakeBackend.limits()))
          .withMessageContaining("shutting down");
    } finally {
      goOn.complete(Done.getInstance());
      ended.toCompletableFuture().get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  @Test
  void server_reportsTheEndOfItsThread() throws Exception {
    KvServer server = serve(backend, 9);
    CompletableFuture<Boolean> failed = new CompletableFuture<>();
    server.onFailure(() -> failed.complete(true));
    var unused =
        backend.asked.thenApply(
            command ->
                ThreadExecutorMap.currentExecutor()
                    .shutdownGracefully(0, 0, TimeUnit.SECONDS)
                    .isDone());
    try (Socket socket = connect(server)) {
      send(socket, put("value"));
      assertThat(failed).succeedsWithin(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  @Test
  void response_hasTheHeadersOfTheRelease() throws Exception {
    try (Socket socket = connect(serve(backend, 9))) {
      send(socket, put("value"));
      assertThat(answer(socket))
          .startsWith("HTTP/1.1 200 OK\r\n")
          .contains("Raft-Token: 1.1.5.1\r\n", "Server: pekko-http/", "Date\r\n")
          .contains("Content-Type: application/json\r\n", "Content-Length: 47\r\n")
          .doesNotContain("Connection")
          .endsWith("\r\n\r\n{\"index\":1,\"term\":5,\"partition\":1,\"version\":1}\n");
      send(socket, request("GET", "/kv/a", "", ""));
      assertThat(answer(socket))
          .contains("Kv-Index: 1\r\n", "Kv-Version: 1\r\n")
          .contains("Content-Type: application/octet-stream\r\n")
          .endsWith("\r\n\r\nvalue");
    }
  }

  @Test
  void requestsSentTogether_areAnsweredInTheirOrder() throws Exception {
    try (Socket socket = connect(serve(backend, 9))) {
      StringBuilder all = new StringBuilder();
      for (int i = 1; i <= 500; i++) {
        all.append(put("v" + i)).append(request("GET", "/kv/a", "", ""));
      }
      send(socket, all.toString());
      socket.shutdownOutput();
      for (int i = 1; i <= 500; i++) {
        assertThat(answer(socket)).contains("\"index\":" + i + ",");
        assertThat(answer(socket)).endsWith("\r\nv" + i);
      }
      assertEnd(socket);
    }
  }

  /** If it were dropped, the next request's response would be taken for its own. */
  @Test
  void requestInALaterPacket_waitsForTheOpenOne() throws Exception {
    KvServer server = serve(backend, 9);
    CompletableFuture<ProposalResult<KvResult>> open = new CompletableFuture<>();
    backend.nextProposal = open;
    try (Socket socket = connect(server);
        Socket other = connect(server)) {
      socket.setTcpNoDelay(true);
      send(socket, put("first"));
      assertThat(backend.asked).succeedsWithin(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      send(socket, request("GET", "/kv/a", "", "") + put("third"));
      send(other, request("GET", "/kv/a", "", "")); // gives the server time to read
      assertThat(answer(other)).startsWith("HTTP/1.1 404 ");
      backend.nextProposal = null;
      open.complete(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
      assertThat(answer(socket)).contains("result-lost");
      assertThat(answer(socket)).startsWith("HTTP/1.1 404 ");
      assertThat(answer(socket)).startsWith("HTTP/1.1 200 ");
    }
  }

  @Test
  void connection_ends_whenTheClientWantsIt() throws Exception {
    KvServer server = serve(backend, 9);
    String old = "GET /kv/a HTTP/1.0\r\nHost: x\r\n";
    for (String last :
        List.of(request("GET", "/kv/a", "Connection: close\r\n", ""), old + "\r\n")) {
      try (Socket socket = connect(server)) {
        send(socket, last);
        assertThat(answer(socket)).startsWith("HTTP/1.1 404 ").contains("Connection: close");
        assertEnd(socket);
      }
    }
    try (Socket socket = connect(server)) {
      send(socket, old + "Connection: keep-alive\r\n\r\n" + put("x"));
      assertThat(answer(socket)).contains("Connection: keep-alive");
      assertThat(answer(socket)).startsWith("HTTP/1.1 200 ");
    }
  }

  @Test
  void head_isAnsweredWithoutTheBody() throws Exception {
    try (Socket socket = connect(serve(backend, 9))) {
      send(socket, put("value") + "HEAD /kv/a HTTP/1.1\r\nHost: x\r\n\r\n" + put("next"));
      assertThat(answer(socket)).contains("\"index\":1,");
      assertThat(head(socket)).startsWith("HTTP/1.1 200 OK").contains("Content-Length: 5\r\n");
      assertThat(answer(socket)).contains("\"index\":2,");
    }
  }

  @Test
  void body_isAskedFor_unlessItIsTooLarge() throws Exception {
    KvServer server = serve(backend, 9);
    String head = "PUT /kv/a HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: ";
    try (Socket socket = connect(server)) {
      send(socket, head + "5\r\n\r\n");
      assertThat(head(socket)).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
      send(socket, "value" + request("GET", "/kv/a", "", ""));
      assertThat(answer(socket)).startsWith("HTTP/1.1 200 ");
      assertThat(answer(socket)).endsWith("\r\nvalue");
      send(socket, head + "101\r\n\r\n");
      assertThat(answer(socket)).startsWith("HTTP/1.1 413 ").contains("at most 100 bytes");
      assertEnd(socket);
    }
  }

  @Test
  void chunks_areOneBody() throws Exception {
    String head = "PUT /kv/a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
    try (Socket socket = connect(serve(backend, 9))) {
      send(socket, head + "3\r\nval\r\n2;x=y\r\nue\r\n0\r\n\r\n" + request("GET", "/kv/a", "", ""));
      assertThat(answer(socket)).startsWith("HTTP/1.1 200 ");
      assertThat(answer(socket)).endsWith("\r\nvalue");
    }
  }

  /** A proxy that reads them otherwise would take one client's request for another's. */
  @Test
  void ambiguousRequests_areRefusedWithAllThatFollows() throws Exception {
    KvServer server = serve(backend, 9);
    String head = "PUT /kv/a HTTP/1.1\r\nHost: x\r\n";
    for (String ambiguous :
        List.of(
            head + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
            head + "Content-Length: 1\r\nContent-Length: 0\r\n\r\n1",
            head + "Content-Length: +1\r\n\r\n1",
            head + "Content-Length : 1\r\n\r\n1",
            head + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
            head + "Transfer-Encoding: chunked, gzip\r\n\r\n0\r\n\r\n",
            head + "Transfer-Encoding: xchunked\r\n\r\n0\r\n\r\n",
            head + "Transfer-Encoding: chunked\r\n\r\n1\nv\r\n0\r\n\r\n",
            head + "Host: y\r\nContent-Length: 1\r\n\r\n1",
            head.replace("\r\n", "\n") + "Content-Length: 1\n\n1",
            request("GET", "/kv/a", "Sec-WebSocket-Key1: 1\r\nSec-WebSocket-Key2: 1\r\n", "")
                .replace("Content-Length: 0\r\n", ""),
            "PUT /kv/a HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n")) {
      try (Socket socket = connect(server)) {
        send(socket, ambiguous + put("smuggled"));
        assertThat(answer(socket))
            .as(ambiguous)
            .startsWith("HTTP/1.1 400 ")
            .contains("bad-request");
        assertEnd(socket);
      }
    }
    assertThat(backend.asked).as("a write").isNotDone();
  }

  @Test
  void connectionBeyondTheLimit_displacesIdleConnectionsButNoRequest() throws Exception {
    CompletableFuture<ProposalResult<KvResult>> outcome = new CompletableFuture<>();
    backend.nextProposal = outcome;
    backend.asked = new CompletableFuture<>();
    backend.adminRoutes = complete("live");
    KvServer server = serve(backend, 3);
    try (Socket busy = connect(server)) {
      send(busy, put("x"));
      backend.asked.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      try (Socket oldest = connect(server);
          Socket idle = connect(server);
          Socket probe = connect(server)) {
        send(probe, request("GET", "/health/live", "", ""));
        assertThat(answer(probe)).startsWith("HTTP/1.1 200 OK");
        assertEnd(oldest);
        assertEnd(idle);
      }
      outcome.complete(
          new ProposalResult.Committed<>(
              new KvResult.Deleted(true), new Token(new PartitionId(1), 1, 5, 9)));
      assertThat(answer(busy)).startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void streamedResponse_waitsForItsReader() throws Exception {
    ByteString piece = ByteString.fromArray(new byte[64 << 10]);
    AtomicInteger pieces = new AtomicInteger();
    backend.adminRoutes =
        complete(
            HttpResponse.create()
                .withEntity(
                    HttpEntities.create(
                        ContentTypes.APPLICATION_OCTET_STREAM,
                        Source.repeat(piece)
                            .map(
                                same -> {
                                  pieces.incrementAndGet();
                                  return same;
                                }))));
    KvServer server = serve(backend, 9);
    try (Socket reader = connect(server);
        Socket other = connect(server)) {
      send(reader, request("GET", "/endless", "", ""));
      reader.getInputStream().readNBytes(1 << 20);
      for (int i = 0; i < 1_000; i++) {
        send(other, put("x"));
        answer(other);
      }
      // The system's buffers take some MB.
      assertThat(pieces.get()).isLessThan(1_000);
    }
  }

  @Test
  void clientThatDoesNotRead_isHeldBack() throws Exception {
    KvServer server = serve(backend, 9);
    ByteBuffer gets =
        ByteBuffer.wrap(request("GET", "/kv/a", "", "").repeat(1_000).getBytes(UTF_8));
    try (SocketChannel greedy =
            SocketChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
        Socket other = connect(server)) {
      greedy.configureBlocking(false);
      long sent = 0;
      for (int refused = 0; refused < 1_000 && sent < 64 << 20; ) {
        int taken = greedy.write(gets.hasRemaining() ? gets : gets.rewind());
        sent += taken;
        refused = taken == 0 ? refused + 1 : 0;
        send(other, put("x"));
        answer(other);
      }
      // The system's buffers take some MB.
      assertThat(sent).isLessThan(64 << 20);
    }
  }

  @Test
  void silentConnection_isClosed() throws Exception {
    ServerSettings.Timeouts timeouts =
        settings().getTimeouts().withIdleTimeout(FiniteDuration.create(1, TimeUnit.SECONDS));
    KvServer server =
        new KvServer(
            system,
            "127.0.0.1",
            0,
            settings().withTimeouts(timeouts),
            backend,
            FakeBackend.limits());
    try (Socket silent = connect(server);
        Socket slow = connect(server)) {
      send(slow, put("x") + "PUT /kv/a");
      assertThat(answer(slow)).startsWith("HTTP/1.1 200 ");
      assertEnd(silent);
      assertEnd(slow);
    }
  }

  @Test
  void bodyThatDoesNotArrive_is400() throws Exception {
    Duration brief = Duration.ofMillis(50);
    KvLimits limits = new KvLimits(20, 100, brief, brief, brief);
    KvServer server = new KvServer(system, "127.0.0.1", 0, settings(), backend, limits);
    try (Socket socket = connect(server)) {
      send(socket, put("value").replace("value", "val"));
      assertThat(answer(socket))
          .startsWith("HTTP/1.1 400 ")
          .contains("\"error\":\"bad-request\"", "did not arrive");
    }
  }

  @Test
  void stoppingServer_answersRequestsInFlightAndClosesConnections() throws Exception {
    CompletableFuture<ProposalResult<KvResult>> outcome = new CompletableFuture<>();
    KvServer server = serve(backend, 9);
    try (Socket idle = connect(server);
        Socket busy = connect(server)) {
      backend.nextProposal = null;
      send(idle, put("x"));
      assertThat(answer(idle)).startsWith("HTTP/1.1 200 OK");
      backend.nextProposal = outcome;
      backend.asked = new CompletableFuture<>();
      send(busy, put("x"));
      backend.asked.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      CompletionStage<Done> stopped = server.terminate(Duration.ofMillis(TIMEOUT_MILLIS));
      assertEnd(idle);
      outcome.complete(
          new ProposalResult.Committed<>(
              new KvResult.Deleted(true), new Token(new PartitionId(1), 1, 5, 9)));
      assertThat(answer(busy)).startsWith("HTTP/1.1 200 OK").contains("Connection: close");
      assertEnd(busy);
      stopped.toCompletableFuture().get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  @Test
  void requestsThatDoNotEnd_are504_whenTheServerHasToStop() throws Exception {
    backend.nextProposal = new CompletableFuture<>();
    backend.asked = new CompletableFuture<>();
    KvServer server = serve(backend, 9);
    try (Socket busy = connect(server)) {
      send(busy, put("x"));
      backend.asked.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      CompletionStage<Done> stopped = server.terminate(Duration.ZERO);
      assertThat(answer(busy)).startsWith("HTTP/1.1 504 ").contains("Connection: close");
      stopped.toCompletableFuture().get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** The system drops what the client has not received if a socket closes with unread input. */
  @Test
  void stoppingServer_sendsTheWholeAnswer_whenAnotherRequestWaits() throws Exception {
    int length = 60 << 10;
    Duration ample = Duration.ofMillis(TIMEOUT_MILLIS);
    KvLimits limits = new KvLimits(20, length, ample, ample, ample);
    KvServer server = new KvServer(system, "127.0.0.1", 0, settings(), backend, limits);
    try (Socket writer = connect(server);
        Socket reader = new Socket()) {
      send(writer, put("v".repeat(length)));
      assertThat(answer(writer)).startsWith("HTTP/1.1 200 OK");
      KvResult value = backend.machine.query(new KvQuery.Get("a"));
      CompletableFuture<ReadResult<KvResult>> outcome = new CompletableFuture<>();
      backend.nextRead = outcome;
      reader.setReceiveBufferSize(4096);
      reader.setSoTimeout(TIMEOUT_MILLIS);
      reader.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
      String get = request("GET", "/kv/a", "", "");
      send(reader, get + get);
      await().atMost(ample).until(() -> outcome.getNumberOfDependents() > 0);
      CompletionStage<Done> stopped = server.terminate(ample);
      outcome.complete(new ReadResult.Answered<>(value, new Token(new PartitionId(1), 1, 5, 1)));
      assertThat(answer(reader)).contains("Connection: close").endsWith("v".repeat(length));
      assertEnd(reader);
      stopped.toCompletableFuture().get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
