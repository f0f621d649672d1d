package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The program as a process of its own: its last words, and the traces that it leaves. */
@Tag("release")
@Tag("nodes")
class KvNodeTest {

  private static final Duration LONG = Duration.ofSeconds(90);

  @TempDir Path directory;

  private Process start(int port, int httpPort) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-cp",
                System.getProperty("java.class.path"),
                KvNode.class.getName()));
    command.addAll(List.of("--node-id", "n1", "--host", "127.0.0.1", "--partitions", "1"));
    command.addAll(List.of("--port", "" + port, "--http-port", "" + httpPort));
    command.addAll(List.of("--seeds", "n1@127.0.0.1:" + port));
    command.addAll(List.of("--data-dir", directory.resolve("data").toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile());
    Path unpacked = Files.createDirectories(directory.resolve("unpacked"));
    builder.environment().put("ROCKSDB_SHAREDLIB_DIR", unpacked.toString());
    return builder.start();
  }

  private String log() throws IOException {
    return Files.readString(directory.resolve("log"));
  }

  private int exitOf(Process process) throws Exception {
    assertThat(process.waitFor(LONG.toSeconds(), TimeUnit.SECONDS)).as(log()).isTrue();
    return process.exitValue();
  }

  private static ServerSocket anyPort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private static boolean isReady(int httpPort) throws IOException, InterruptedException {
    URI ready = URI.create("http://127.0.0.1:" + httpPort + "/health/ready");
    return HttpClient.newHttpClient()
            .send(HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.discarding())
            .statusCode()
        == 200;
  }

  @Test
  void portInUse_isReportedInOneSentence() throws Exception {
    try (ServerSocket taken = anyPort()) {
      int port = FreePorts.one();
      assertThat(exitOf(start(taken.getLocalPort(), port))).isEqualTo(1);
      assertThat(log().lines())
          .singleElement()
          .asString()
          .startsWith("kv-node: ")
          .contains("127.0.0.1:" + taken.getLocalPort(), "--port");
      assertThat(exitOf(start(port, taken.getLocalPort()))).isEqualTo(1);
      assertThat(log().lines()).singleElement().asString().contains("--http-port");
    }
  }

  @Test
  void orderlyStop_leavesNoNativeLibraryBehind() throws Exception {
    int port = FreePorts.one();
    int httpPort = FreePorts.one();
    Process node = start(port, httpPort);
    try {
      await()
          .atMost(LONG)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> isReady(httpPort));
      node.destroy();
      assertThat(exitOf(node)).as(log()).isZero();
    } finally {
      node.destroyForcibly();
    }
    assertThat(directory.resolve("unpacked")).isEmptyDirectory();
  }
}
