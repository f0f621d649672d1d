package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.node.RemotingTls;
import org.raftactors.examples.ThrowAwayCa;
import scala.Option;

/** The end of an actor system whose remoting uses TLS. */
@Tag("release")
@Tag("nodes")
class TlsTerminationTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final String HOST = "127.0.0.1";

  /** The application's own TLS. The test's handshake never gets as far as the certificates. */
  public record OwnTls(ActorSystem system) implements SSLEngineProvider {
    @Override
    public SSLEngine createServerSSLEngine(String host, int port) {
      throw new AssertionError("nobody connects to this system");
    }

    @Override
    public SSLEngine createClientSSLEngine(String host, int port) {
      SSLEngine engine = assertDoesNotThrow(SSLContext::getDefault).createSSLEngine(host, port);
      engine.setUseClientMode(true);
      return engine;
    }

    @Override
    public Option<Throwable> verifyClientSession(String host, SSLSession session) {
      return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String host, SSLSession session) {
      return Option.empty();
    }
  }

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(classes = {RemotingTls.class, OwnTls.class})
  void system_terminatesAndClosesItsSockets_whenAConnectionNeverReportsItsEnd(Class<?> tls)
      throws Exception {
    ActorSystem system = start(tls);
    try (ServerSocket peer = new ServerSocket(0, 5, InetAddress.getAllByName(HOST)[0])) {
      peer.setSoTimeout((int) CEILING.toMillis());
      system
          .actorSelection("pekko://peer@%s:%d/user".formatted(HOST, peer.getLocalPort()))
          .tell("hello", ActorRef.noSender());
      try (Socket connection = peer.accept()) {
        connection.setSoTimeout((int) CEILING.toMillis());
        assertThat(connection.getInputStream().read()).isPositive();
        var tlsActors = system.actorSelection("/system/Materializers/*/TLS-for-*");
        assertThat(tlsActors.resolveOne(CEILING)).succeedsWithin(CEILING);
        tlsActors.tell(PoisonPill.getInstance(), ActorRef.noSender());

        system.terminate();

        assertThat(system.getWhenTerminated()).succeedsWithin(CEILING);
        Throwable end = catchThrowable(() -> connection.getInputStream().readAllBytes());
        assertThat(end instanceof SocketTimeoutException).as("the socket is open").isFalse();
      }
    } finally {
      system.terminate();
    }
  }

  private ActorSystem start(Class<?> tls) throws Exception {
    new ThrowAwayCa(directory).issue("web");
    Map<String, String> settings =
        Map.of(
            "pekko.remote.artery.ssl.ssl-engine-provider",
            tls.getName(),
            "pekko.actor.provider",
            "remote",
            "pekko.remote.artery.canonical.hostname",
            HOST,
            "pekko.remote.artery.canonical.port",
            "0",
            "pekko.remote.artery.bind.bind-timeout",
            "60s",
            "pekko.remote.artery.advanced.handshake-timeout",
            "1h",
            "raft-actors.security.tls.certificate",
            directory.resolve("web.crt").toString(),
            "raft-actors.security.tls.key",
            directory.resolve("web.key").toString(),
            "raft-actors.security.tls.ca",
            directory.resolve("ca.crt").toString());
    return ActorSystem.create(
        "web",
        ConfigFactory.parseMap(settings)
            .withFallback(ConfigFactory.parseResources("raft-remote-tls.conf")));
  }
}
