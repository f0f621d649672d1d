package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.testkit.ports.FreePorts;

/** A process rehearses, and leaves nothing behind. Two silent ports stand for the other nodes. */
@Tag("release")
@Tag("processes")
class RehearsalIT {

  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final List<Integer> ports = FreePorts.find(4);
  private final List<AutoCloseable> toClose = new ArrayList<>();

  @TempDir private Path directory = Path.of("");

  /** Runs only the rehearsal, so the process ends unless a thread of the rehearsal remains. */
  static final class OnlyRehearsal {
    public static void main(String[] args) throws InterruptedException {
      Rehearsal.run(WalletService.settings());
    }
  }

  @BeforeEach
  void prepare() throws IOException {
    Files.createDirectories(directory.resolve("tmp"));
    Files.createDirectories(directory.resolve("data/lost+found"));
    for (int port : ports.subList(1, 3)) {
      // Nobody accepts the connections, so the backlog must hold one for each second.
      toClose.add(new ServerSocket(port, 128, InetAddress.getLoopbackAddress()));
    }
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : toClose) {
      each.close();
    }
  }

  @Test
  void rehearsal_leavesNothingBehind_afterAKill() throws Exception {
    Process killed = start(OnlyRehearsal.class, "1m");
    await().atMost(PATIENCE).until(this::hasPrivateData);
    killed.destroyForcibly().waitFor();
    assertThat(hasPrivateData()).isTrue();

    Process process = start(OnlyRehearsal.class, "1m");

    assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).as(log()).isTrue();
    assertThat(process.exitValue()).as(log()).isZero();
    assertThat(log()).containsPattern("has had [1-9]\\d* answers and [1-9]\\d* hand-overs");
    assertThat(log().lines()).allMatch(line -> line.contains("wallet.Rehearsal"));
    assertThat(directory.resolve("tmp")).isDirectoryNotContaining("glob:**/wallet-*");
    assertThat(directory.toFile().list()).containsOnly("tmp", "data", "log");
    assertThat(directory.resolve("data").toFile().list()).containsOnly("lost+found");
  }

  @Test
  void node_starts_ifTheTimeEndsTheRehearsal() throws Exception {
    start(WalletService.class, "200ms");

    awaitTheRealNode();
    assertThat(log()).containsPattern("has had 0 answers|is late");
  }

  @Test
  void node_starts_ifTheRehearsalHasNoFolder() throws Exception {
    start(WalletService.class, "1m", "-Djava.io.tmpdir=" + directory.resolve("missing"));

    awaitTheRealNode();
    assertThat(log()).contains("The rehearsal has failed", "missing");
  }

  /** The node opens the server for operators before its store. */
  private void awaitTheRealNode() {
    await().atMost(PATIENCE).until(() -> log().contains("127.0.0.1:" + ports.get(3)));
  }

  private boolean hasPrivateData() throws IOException {
    try (var folders = Files.list(directory.resolve("tmp"))) {
      return folders.anyMatch(folder -> Files.exists(folder.resolve("n1")));
    }
  }

  private Process start(Class<?> main, String time, String... options) throws IOException {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("@wallet/jvm.options", "@wallet/small-machine.options", "-Xmx1g"));
    line.add("-Dlogback.configurationFile=wallet/src/main/resources/logback.xml");
    line.add("-Dconfig.file=wallet/src/main/resources/application.conf");
    line.add("-Djava.io.tmpdir=" + directory.resolve("tmp"));
    line.add("-Drehearsal-time=" + time);
    line.add("-Draft-actors.persistence.rocksdb.store.directory=" + directory.resolve("data"));
    line.add("-Draft-actors.log-archive.directory=" + directory.resolve("archive"));
    line.add("-Draft-actors.periodic-backups.directory=" + directory.resolve("backups"));
    line.add("-Dpekko.remote.artery.canonical.port=" + ports.get(0));
    line.add("-Draft-actors.admin.server.port=" + ports.get(3));
    for (int i = 0; i < 3; i++) {
      line.add(
          "-Draft-actors.node.initial-nodes.%s=n%s@127.0.0.1:%s".formatted(i, i + 1, ports.get(i)));
    }
    line.addAll(List.of(options));
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*OPTIONS"));
    Process process = builder.redirectOutput(directory.resolve("log").toFile()).start();
    toClose.add(() -> process.destroyForcibly().waitFor());
    return process;
  }

  private String log() throws IOException {
    return Files.readString(directory.resolve("log"));
  }
}
