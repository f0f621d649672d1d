package org.raftactors.examples.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The service in a process of its own, because only a signal runs the JVM's shutdown hooks. */
@Tag("release")
@Tag("publishing")
class GracefulShutdownTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String CONTINUE = "HTTP/1.1 100 \r\n\r\n";

  @TempDir private Path directory = Path.of("");
  private int port;

  @AfterEach
  void killTheService() {
    ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void requestInFlight_isCommitted_afterTheSignal() throws Exception {
    Process service = start("raft-actors.node.bootstrap = on", "20s");
    await().atMost(PATIENCE).ignoreExceptions().until(this::isReady);

    // The server has accepted the request and waits for its body when the signal arrives.
    try (Socket request =
        send(
            "POST /counters",
            """
            Idempotency-Key: 1\r
            Content-Type: text/plain\r
            Content-Length: 1\r
            Expect: 100-continue\r
            """)) {
      assertThat(request.getInputStream().readNBytes(CONTINUE.length()))
          .asString(US_ASCII)
          .isEqualTo(CONTINUE);
      service.destroy();
      await().atMost(PATIENCE).until(() -> log().contains("Commencing graceful shutdown"));
      request.getOutputStream().write('a');

      assertThat(answer(request)).startsWith("HTTP/1.1 200").contains("count 1");
    }
    assertThat(service.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(log())
        .containsSubsequence("Graceful shutdown complete", "Running CoordinatedShutdown");
  }

  @Test
  void process_endsWith78_whenItsNodeIsRefused() throws Exception {
    // The node has no data, and may not create a cluster.
    Process service = start("raft-actors.node.bootstrap = off", "20s");

    assertThat(service.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).as(log()).isTrue();
    assertThat(service.exitValue()).as(log()).isEqualTo(78);
  }

  @Test
  void write_isNotDenied_whenSpringGivesUpFirst() throws Exception {
    start(
        """
        raft-actors.node.initial-nodes = [
          "n1@127.0.0.1:"${pekko.remote.artery.canonical.port}, "n2@127.0.0.1:%s"
        ]
        raft-actors.node.client.exactly-once.deadline = 10m
        """
            .formatted(FreePorts.one()),
        "200ms");
    await().atMost(PATIENCE).until(() -> log().contains("Started CounterService"));

    String headers = "Idempotency-Key: 1\r\nContent-Type: text/plain\r\nContent-Length: 1\r\n";
    try (Socket request = send("POST /counters", headers)) {
      request.getOutputStream().write('a');
      assertThat(answer(request)).startsWith("HTTP/1.1 504").contains("no outcome yet");
    }
    try (Socket request = send("POST /counters", headers + "Request-Timeout-Ms: 0\r\n")) {
      request.getOutputStream().write('a');
      assertThat(answer(request)).startsWith("HTTP/1.1 400").contains("Request-Timeout-Ms");
    }
  }

  @Test
  void write_isRejectedWithAPause_withinItsCallersTimeout() throws Exception {
    start(
        """
        raft-actors.node.initial-nodes = [
          "n1@127.0.0.1:"${pekko.remote.artery.canonical.port}, "n2@127.0.0.1:%s"
        ]
        raft-actors.node.client.exactly-once.deadline = 10m
        """
            .formatted(FreePorts.one()),
        "10m");
    await().atMost(PATIENCE).until(() -> log().contains("Started CounterService"));

    String headers = "Idempotency-Key: 1\r\nContent-Type: text/plain\r\nContent-Length: 1\r\n";
    try (Socket request = send("POST /counters", headers + "Request-Timeout-Ms: 500\r\n")) {
      request.getOutputStream().write('a');
      assertThat(answer(request)).startsWith("HTTP/1.1 503").contains("Retry-After: 1");
    }
  }

  private Process start(String settings, String timeout) throws IOException {
    Path file = Files.writeString(directory.resolve("production.conf"), settings);
    port = FreePorts.one();
    int remoting = FreePorts.one();
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Dserver.port=" + port,
            "-Dpekko.remote.artery.canonical.port=" + remoting,
            "-Draft-actors.persistence.rocksdb.store.directory=" + directory.resolve("n1"),
            "-Dconfig.file=" + file,
            "-Dspring.mvc.async.request-timeout=" + timeout,
            "-cp",
            System.getProperty("java.class.path"),
            CounterService.class.getName())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("log").toFile())
        .start();
  }

  private boolean isReady() throws IOException {
    try (Socket probe = send("GET /actuator/health/readiness", "")) {
      return answer(probe).startsWith("HTTP/1.1 200");
    }
  }

  private Socket send(String request, String headers) throws IOException {
    Socket socket = new Socket(LOOPBACK, port);
    socket.setSoTimeout((int) PATIENCE.toMillis());
    String head =
        request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers + "\r\n";
    socket.getOutputStream().write(head.getBytes(US_ASCII));
    return socket;
  }

  private static String answer(Socket request) throws IOException {
    return new String(request.getInputStream().readAllBytes(), US_ASCII);
  }

  private String log() throws IOException {
    return Files.readString(directory.resolve("log"));
  }
}
