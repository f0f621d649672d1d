package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.LightArrayRevolverScheduler;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.internal.node.RemotingTls;
import org.raftactors.examples.ThrowAwayCa;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** Connections as remoting opens them, with their deadlines in the test's hand. */
class StalledHandshakeTest {

  /** Keeps the tasks that are due in an hour. */
  public static final class Deadlines extends LightArrayRevolverScheduler {
    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();

    public Deadlines(Config config, LoggingAdapter log, ThreadFactory threads) {
      super(config, log, threads);
    }

    @Override
    public Cancellable scheduleOnce(
        FiniteDuration delay, Runnable task, ExecutionContext executor) {
      if (delay.toHours() == 1) {
        tasks.add(task);
      }
      return super.scheduleOnce(delay, task, executor);
    }
  }

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();
  private static final ByteString DATA = ByteString.fromString("x");

  private ActorSystem system;
  private RemotingTls tls;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    new ThrowAwayCa(directory).issue("n1");
    Map<String, String> settings =
        Map.of(
            "pekko.scheduler.implementation",
            Deadlines.class.getName(),
            "pekko.remote.artery.advanced.handshake-timeout",
            "1h",
            "raft-actors.security.tls.certificate",
            directory.resolve("n1.crt").toString(),
            "raft-actors.security.tls.key",
            directory.resolve("n1.key").toString(),
            "raft-actors.security.tls.ca",
            directory.resolve("ca.crt").toString());
    system = ActorSystem.create("handshakes", ConfigFactory.parseMap(settings));
    tls = new RemotingTls(system);
  }

  @AfterEach
  void stop() {
    system.terminate();
    assertThat(system.getWhenTerminated()).succeedsWithin(CEILING);
  }

  private Flow<ByteString, ByteString, ?> connection(int port) {
    return Tcp.get(system)
        .outgoingConnectionWithTls(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            () -> tls.createClientSSLEngine(HOST, port));
  }

  private void passTheDeadline() {
    ((Deadlines) system.scheduler()).tasks.forEach(Runnable::run);
  }

  @Test
  void connection_fails_ifItsHandshakeGetsNoAnswer() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout((int) CEILING.toMillis());
      CompletionStage<?> ended =
          Source.repeat(DATA).via(connection(silent.getLocalPort())).run(system);
      try (Socket accepted = silent.accept()) {
        accepted.setSoTimeout((int) CEILING.toMillis());
        assertThat(accepted.getInputStream().read()).isPositive();
        passTheDeadline();
        assertThat(ended)
            .failsWithin(CEILING)
            .withThrowableThat()
            .withMessageContaining("TLS handshake");
      }
    }
  }

  @Test
  void establishedConnection_outlivesTheDeadline() {
    int port =
        Tcp.get(system)
            .bindWithTls(HOST, 0, () -> tls.createServerSSLEngine(HOST, 0))
            .to(Sink.foreach(echo -> echo.handleWith(Flow.create(), system)))
            .run(system)
            .toCompletableFuture()
            .join()
            .localAddress()
            .getPort();
    var ends =
        Source.<ByteString>queue(1)
            .via(connection(port))
            .toMat(Sink.queue(), Keep.both())
            .run(system);
    for (int round = 0; round < 2; round++) {
      ends.first().offer(DATA);
      assertThat(ends.second().pull().thenApply(echo -> echo.orElseThrow().utf8String()))
          .succeedsWithin(CEILING)
          .isEqualTo("x");
      passTheDeadline();
    }
  }
}
