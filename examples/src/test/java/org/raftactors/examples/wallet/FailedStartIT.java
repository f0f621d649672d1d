package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A starter that cannot start ends its process, with the exit code that the manual gives. */
@Tag("release")
@Tag("processes")
class FailedStartIT {

  private final List<Integer> ports = FreePorts.find(3);

  @TempDir private Path directory = Path.of("");

  /** The ports are those of remoting, of callers and of operators. */
  @ParameterizedTest
  @CsvSource({"0, 1", "1, 75", "2, 75"})
  void process_asksForARestart_ifAPortIsInUse(int port, int code) throws Exception {
    try (var taken = new ServerSocket(ports.get(port), 1, InetAddress.getLoopbackAddress())) {
      assertEnds(code, ":" + taken.getLocalPort(), fileWith(""));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          raft-actors.node.bootstrap = off                    | 78 | finds no
          raft-actors.node.node-id = n9                       | 78 | n9 must be one of
          http-max-requests = 0                               | 78 | 0 is less than 1
          raft-actors.node {                                  | 78 | production.conf
          pekko.actor.default-dispatcher.type = NoDispatcher  | 1  | NoDispatcher
          """)
  void process_ends_ifItsFileForbidsTheStart(String line, int code, String reason)
      throws Exception {
    assertEnds(code, reason, fileWith(line));
  }

  @Test
  void process_ends_ifItsFileIsMissing() throws Exception {
    assertEnds(78, "missing.conf", directory.resolve("missing.conf"));
  }

  @Test
  void process_ends_ifAnOptionFollowsTheClassName() throws Exception {
    assertEnds(78, "'-Dhttp-port=1' follows the class name", fileWith(""), "-Dhttp-port=1");
  }

  private Path fileWith(String line) throws IOException {
    String text =
        """
        pekko.remote.artery.canonical.port = %1$s
        raft-actors.node.initial-nodes = ["n1@127.0.0.1:%1$s"]
        raft-actors.node.partitions = 1
        http-port = %2$s
        raft-actors.admin.server.port = %3$s
        raft-actors.persistence.rocksdb.store.directory = "%4$s"
        """
            .formatted(ports.get(0), ports.get(1), ports.get(2), directory.resolve("volume"));
    return Files.writeString(directory.resolve("production.conf"), text + line);
  }

  private void assertEnds(int code, String reason, Path file, String... arguments)
      throws Exception {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    line.add("-Dlogback.configurationFile=wallet/src/main/resources/logback.xml");
    line.addAll(List.of("-Dconfig.file=" + file, "-cp", System.getProperty("java.class.path")));
    line.add(WalletService.class.getName());
    line.addAll(List.of(arguments));
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(Files.readString(log)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(log)).isEqualTo(code);
      assertThat(Files.readString(log)).contains(reason).doesNotContain("no setting has come");
    } finally {
      process.destroyForcibly();
    }
  }
}
