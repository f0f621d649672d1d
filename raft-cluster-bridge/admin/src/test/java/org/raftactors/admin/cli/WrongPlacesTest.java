package org.raftactors.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator in a hurry names the wrong place or cluster, and is told what to name instead. */
class WrongPlacesTest {

  private static final String CLUSTER = "c27e565f-db05-4b70-9c24-bb06e8708c62--journalalone";
  private static final String SEGMENT =
      CLUSTER + ".segment.000001.0000000001.1798554687222.3a12c62a.00000000.fp";
  private static final String BACKUP =
      "20261229T143135.370Z_" + CLUSTER + "_fa2dcf6c45f0b99b-238b2f18.backup";

  @TempDir Path directory;

  private static String failure(String... line) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    assertThat(new AdminTool("admin", "NODES", "").run(List.of(line), out, out)).isOne();
    return bytes.toString(UTF_8);
  }

  private String restoreOfTheDirectory() throws InterruptedException {
    Path data = directory.resolve("data");
    String text = failure("restore", "--from", directory.toString(), "--data-dir", data.toString());
    assertThat(data.resolve("restored/backup")).doesNotExist();
    return text;
  }

  @Test
  void archiveInPlaceOfABackup_listsItsBackups() throws Exception {
    Files.createFile(directory.resolve(BACKUP));
    Files.createFile(directory.resolve(BACKUP + ".ok"));

    assertThat(List.of(restoreOfTheDirectory(), failure("verify", directory.toString())))
        .allSatisfy(text -> assertThat(text).contains("is an archive", directory + "/" + BACKUP));
  }

  @Test
  void logArchiveInPlaceOfABackup_namesItsCommands() throws Exception {
    Files.createFile(directory.resolve(SEGMENT));

    assertThat(restoreOfTheDirectory()).contains("is a log archive", "log-archive restore");
    assertThat(failure("verify", directory.toString())).contains("log-archive check");
  }

  @Test
  void otherDirectoryInPlaceOfABackup_isNamed() throws Exception {
    assertThat(restoreOfTheDirectory()).contains(directory + ": it is a directory");
  }

  @Test
  void shortenedClusterId_listsTheWholeIds() throws Exception {
    Files.createFile(directory.resolve(SEGMENT));

    assertThat(
            failure(
                "log-archive", "status", "--from", directory.toString(), "--cluster", "c27e565f"))
        .contains("the whole id", CLUSTER);
  }

  @Test
  void bucketWithOneSlash_isNotToBeCreatedAsADirectory() throws Exception {
    assertThat(failure("log-archive", "status", "--from", "s3:/bucket/log"))
        .contains("s3://bucket/prefix")
        .doesNotContain("create it");
  }

  @Test
  void placeWithoutALogArchive_namesTheSetting() throws Exception {
    assertThat(failure("log-archive", "status", "--from", directory.toString()))
        .contains("has no log archive", "raft-actors.log-archive.directory", "periodic backup");
  }
}
