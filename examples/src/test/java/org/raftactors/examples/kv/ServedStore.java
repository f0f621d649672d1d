package org.raftactors.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.http.WebRoutes;
import org.raftactors.testkit.internal.ports.FreePorts;

/** An actor system for HTTP servers of the service, and requests to them as plain text. */
final class ServedStore implements AutoCloseable {

  static final Duration CEILING = Duration.ofSeconds(60);

  final ActorSystem<Void> system;

  ServedStore(Config settings) {
    system =
        ActorSystem.create(
            Behaviors.empty(), "served", settings.withFallback(ConfigFactory.load()));
  }

  /** Starts a server on the loopback interface, and returns its port. */
  int serve(KvBackend backend, KvLimits limits) throws Exception {
    return serve(system, backend, limits);
  }

  static int serve(ActorSystem<?> system, KvBackend backend, KvLimits limits) throws Exception {
    int port = FreePorts.one();
    KvServer.open(system, "127.0.0.1", port, new WebRoutes(), backend, limits);
    return port;
  }

  static Socket connect(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout((int) CEILING.toMillis());
    return socket;
  }

  /** Sends text on a new connection, and returns all that the server sends until it closes. */
  static String exchange(int port, String text) throws IOException {
    try (Socket socket = connect(port)) {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  /** Returns the last request of a connection, with a {@code Host} unless the headers have one. */
  static String request(String methodAndTarget, String body, String... headers) {
    String fields = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
    return "%s HTTP/1.1\r\n%s%sConnection: close\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(
            methodAndTarget,
            fields.startsWith("Host:") ? "" : "Host: localhost\r\n",
            fields,
            body.length(),
            body);
  }

  @Override
  public void close() {
    system.terminate();
    assertThat(system.getWhenTerminated()).succeedsWithin(CEILING);
  }
}
