package org.raftactors.admin.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.event.Logging;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Tcp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of the port for operators, with the server's own settings. */
@Tag("release")
@Tag("nodes")
class AdminPortTest {

  /** Less than the time after which any idle connection is closed. */
  private static final Duration CEILING = Duration.ofSeconds(50);

  private static final String GET = "GET / HTTP/1.1\r\nHost: x\r\n";
  private static final String SLOW = "GET /slow HTTP/1.1\r\nHost: x\r\n\r\n";

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "port");
  private final CompletableFuture<Boolean> asked = new CompletableFuture<>();
  private final CompletableFuture<HttpResponse> slowAnswer = new CompletableFuture<>();
  private final AdminPort port =
      new AdminPort(
          system,
          AdminServer.settings(system.settings().config()),
          Optional.empty(),
          concat(path("slow", this::slow), complete("live")));
  private final Tcp.ServerBinding binding = port.bind("127.0.0.1", 0).toCompletableFuture().join();
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    system.terminate();
  }

  @Test
  void probe_displacesIdleConnectionsButNoRequest() throws IOException {
    Socket busy = send(SLOW);
    assertThat(asked).succeedsWithin(CEILING);
    for (int i = 0; i < 300; i++) {
      assertThat(status(send(GET + "\r\n"))).endsWith("200");
    }

    assertReset(sockets.get(1));
    slowAnswer.complete(HttpResponse.create());
    assertThat(status(busy)).endsWith("200");
  }

  @Test
  void silentConnections_getNoTlsEngine() throws Exception {
    SSLContext context = SSLContext.getDefault();
    AtomicInteger made = new AtomicInteger();
    Supplier<SSLEngine> engines =
        () -> {
          made.incrementAndGet();
          return context.createSSLEngine();
        };
    var settings = AdminServer.settings(system.settings().config());
    var secure = new AdminPort(system, settings, Optional.of(engines), complete("live"));
    var address = secure.bind("127.0.0.1", 0).toCompletableFuture().join().localAddress();
    for (int i = 0; i < 300; i++) {
      sockets.add(new Socket(address.getAddress(), address.getPort()));
    }
    sockets.get(0).setSoTimeout((int) CEILING.toMillis());
    assertReset(sockets.get(0));
    assertThat(made).hasValue(0);

    Socket caller = new Socket(address.getAddress(), address.getPort());
    sockets.add(caller);
    caller.getOutputStream().write(0);
    await().atMost(CEILING).until(() -> made.get() == 1);
  }

  @Test
  void head_isLimitedInSize() throws IOException {
    String field = "A: " + "a".repeat(8_000) + "\r\n";
    assertThat(status(send(GET + field.repeat(7) + "\r\n"))).endsWith("200");
    assertThat(status(send(GET + "A: a\r\n".repeat(101) + "\r\n"))).matches(".* (400|431)");
    assertThatThrownBy(() -> status(send(GET + field.repeat(9) + "\r\n")))
        .isInstanceOf(SocketException.class);
  }

  @Test
  void head_isLimitedInTimeUnlikeAnAnswer() throws IOException {
    Socket busy = send(SLOW);
    Socket used = send(GET + "\r\n");
    assertThat(status(used)).endsWith("200");
    used.getOutputStream().write(GET.getBytes(UTF_8));

    List.of(send(""), send(GET), used).forEach(AdminPortTest::assertReset);
    slowAnswer.complete(HttpResponse.create());
    assertThat(status(busy)).endsWith("200");
  }

  @Test
  void malformedHeader_isNotLogged() throws IOException {
    List<String> lines = new CopyOnWriteArrayList<>();
    var listener =
        system.systemActorOf(
            Behaviors.receiveMessage(
                event -> {
                  lines.add(event.toString());
                  return Behaviors.same();
                }),
            "listener",
            Props.empty());
    system
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(listener), Logging.Warning.class);

    assertThat(status(send(GET + "Authorization: Bearer \"secret\"\r\n\r\n"))).endsWith("200");
    assertThat(status(send("GET /?token=secret%% HTTP/1.1\r\n\r\n"))).endsWith("400");

    listener.tell("end");
    await().atMost(CEILING).until(() -> lines.contains("end"));
    assertThat(lines).containsExactly("end");
  }

  @Test
  void requestInFlight_hasAnUnknownOutcome_whenTheServerStops() throws IOException {
    Socket busy = send(SLOW);
    assertThat(asked).succeedsWithin(CEILING);

    port.terminate(binding);

    assertThat(status(busy)).endsWith("504");
    assertReset(busy);
  }

  private Route slow() {
    asked.complete(true);
    return completeWithFuture(slowAnswer);
  }

  private Socket send(String text) throws IOException {
    Socket socket =
        new Socket(binding.localAddress().getAddress(), binding.localAddress().getPort());
    sockets.add(socket);
    socket.setSoTimeout((int) CEILING.toMillis());
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  private static String status(Socket socket) throws IOException {
    return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
  }

  private static void assertReset(Socket socket) {
    assertThatThrownBy(() -> socket.getInputStream().readAllBytes())
        .isInstanceOf(SocketException.class);
  }
}
