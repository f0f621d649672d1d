package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.support.process.ProcessEnvironment;

class DoubtfulSettingsTest {
  private static List<String> doubts(String line) {
    String text =
        "raft-actors { persistence.rocksdb.store.directory = \"/data/n1\"\n" + line + " }";
    return DoubtfulSettings.warn(
        ConfigFactory.load(ConfigFactory.parseString(text)), ProcessEnvironment.real());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          node.client.exactly-once.id-time-to-live = 1m | applied again
          node.repair-after = 5s | loses its replicas
          partition.log-kept-for-readers-bytes = 1024 | unread entries
          partition.snapshot-min-free-disk = 512 KiB | fill the disk
          persistence.rocksdb.store.min-free-disk = 2048 | min-free-disk = 2048 is less than 32 MiB
          persistence.rocksdb.store.sync = off | power cut
          periodic-backups.directory = "/data" | overlaps
          log-archive.directory = "s3://b/a/?region=r", periodic-backups.directory = "s3://b/a/b" | overlaps
          """)
  void slip_isNamed(String line, String doubt) {
    assertThat(doubts(line)).singleElement().asString().contains(doubt);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          partition.snapshot-directory = "/data/n1/state/s" | may delete
          log-archive.directory = "/data/x/../n1/archive" | is lost with it
          log-archive.directory = "s3://bank/log&kms-key=x" | has an option in its prefix
          log-archive.directory = "s3://bank/log/kms-key=x" | has an option in its prefix
          log-archive.directory = "s3://bank/log&secret=x" | secret=*** has an option
          log-archive.directory = "s3://bank/${STAGE}/log" | not expanded
          log-archive.directory = "s3://bank/log ?region=r" | stray blank
          log-archive.directory = "s3:/bank/log" | names a local directory
          periodic-backups.directory = "/mnt/$(POD_NAME)" | not expanded
          periodic-backups.directory = "/mnt/ backups" | stray blank
          periodic-backups.work-directory = "%TEMP%/work" | not expanded
          partition.snapshot-directory = "~/snapshots" | not expanded
          persistence.rocksdb.store.directory = "/data/$NODE" | not expanded
          persistence.rocksdb.store.directory = "/data/n1 " | stray blank
          """)
  void placeThatWouldLoseData_isRefused(String line, String refusal) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> doubts(line))
        .withMessageContainingAll(line.split(" ", 2)[0], refusal);
  }

  @Test
  void directoryWithAnOddName_isAccepted_ifItExists(@TempDir Path parent) throws IOException {
    Path odd = Files.createDirectory(parent.resolve("$NODE"));
    assertThat(doubts("persistence.rocksdb.store.directory = \"" + odd + "\"")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "log-archive.keep = 1d",
        "log-archive.directory = none, periodic-backups.directory = none",
        "persistence.rocksdb.store.directory = \".\", log-archive.directory = \"s3://bank/log\"",
        "periodic-backups { every = 1m, keep = 60 }",
        "log-archive.directory = \"s3://bank/R&D/stage=live?region=r&kms-key=x\"",
        "log-archive.directory = \"/mnt/My Share/backups$/log\"",
        "log-archive.keep = 3mo",
        "log-archive.directory = \"/data/n1-archive\"",
        "partition.snapshot-directory = \"/data/n1/snapshots\"",
        "persistence.rocksdb.store.min-free-disk = 2147483648"
      })
  void soundOrInvalidValue_raisesNoDoubt(String line) {
    assertThat(doubts(line)).isEmpty();
  }
}
