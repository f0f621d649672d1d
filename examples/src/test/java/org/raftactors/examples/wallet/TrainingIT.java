package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.process.Programs;

/** A build may run beside a real node, and inherit that node's JVM options. */
@Tag("release")
@Tag("processes")
class TrainingIT {

  @Test
  void training_leavesNoData_despiteTheSettingsOfARealNode(@TempDir Path directory)
      throws Exception {
    Path real = Files.createDirectory(directory.resolve("real"));
    Path temporary = Files.createDirectory(directory.resolve("temporary"));
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Programs.Result result =
          Programs.run(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseSerialGC",
              "-Xmx1g",
              "-Djava.io.tmpdir=" + temporary,
              "-Draft-actors.persistence.rocksdb.store.directory=" + real,
              "-Draft-actors.node.bootstrap=off",
              "-Draft-actors.replication-link.port=" + taken.getLocalPort(),
              "-Dpekko.remote.artery.bind.port=" + taken.getLocalPort(),
              "-cp",
              System.getProperty("java.class.path"),
              Training.class.getName());

      assertThat(result.status()).as(result.output()).isZero();
      assertThat(result.output())
          .contains(" gave HTTP/1.0 200")
          .doesNotContain(" gave HTTP/1.0 400");
    }
    assertThat(real).isEmptyDirectory();
    assertThat(temporary).isDirectoryNotContaining("glob:**/wallet-training*");
  }
}
