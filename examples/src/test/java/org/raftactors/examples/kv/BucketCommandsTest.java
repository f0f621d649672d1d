package org.raftactors.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupName;
import org.raftactors.s3.testing.SeaweedFs;

/** The commands for backups, with a bucket of a real server in place of files and directories. */
@Tag("release")
@Tag("nodes")
class BucketCommandsTest {

  private static final Path BACKUP = Path.of("src/test/resources/released/backup-0.1.0");
  private static @Nullable SeaweedFs server;

  @TempDir Path directory;
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private @Nullable HttpServer node;
  private String nodes = "";
  private String location = "";
  private byte[] served = new byte[0];

  @BeforeEach
  void start() throws IOException {
    if (server == null) {
      server = SeaweedFs.start();
    }
    location = server.newLocation();
    served = Files.readAllBytes(BACKUP);
    Files.createDirectory(directory.resolve("work"));
    node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/raft/backup",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(served);
          }
        });
    node.start();
    nodes = "http://127.0.0.1:" + node.getAddress().getPort();
  }

  @AfterEach
  void stopTheNode() {
    if (node != null) {
      node.stop(0);
      assertThat(directory.resolve("work")).isEmptyDirectory();
    }
  }

  @AfterAll
  static void stopTheServer() {
    if (server != null) {
      server.close();
    }
  }

  /** Runs a command line, in which S3 is the location and a tilde is the test's directory. */
  private String run(int status, String line) throws InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    err.reset();
    List<String> arguments =
        Stream.of(line.split(" ", -1))
            .map(word -> word.replace("S3", location).replace("~", directory.toString()))
            .toList();
    int found =
        new AdminTool("admin", "NODES", nodes)
            .run(arguments, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    assertThat(found).as("%s: %s", line, err.toString(UTF_8)).isEqualTo(status);
    return out.toString(UTF_8);
  }

  @Test
  void backup_isWrittenOnceAndThenVerifiedAndRestored() throws Exception {
    assertThat(run(0, "backup --out S3/one?timeout=90s --work-dir ~/work"))
        .contains(" to " + location + "/one\n");
    run(1, "backup --out S3/one --work-dir ~/work");
    assertThat(err.toString(UTF_8)).contains(location + "/one: it exists");

    assertThat(run(0, "verify S3/one")).startsWith(location + "/one is whole");
    run(0, "restore --from S3/one --data-dir ~/n1 --work-dir ~/work");

    assertThat(directory.resolve("n1/restored/backup")).hasSameBinaryContentAs(BACKUP);
  }

  @Test
  void archive_keepsItsNewestBackupsForAStandbyAndARestore() throws Exception {
    for (int i = 0; i < 3; i++) {
      run(0, "archive --to S3 --keep 2 --work-dir ~/work");
    }
    List<BackupName> kept = BackupArchive.list(BackupStore.at(location));
    assertThat(kept).hasSize(2);

    run(0, "standby follow ~/standby --from S3");
    run(0, "standby promote ~/standby --data-dir ~/n1");
    run(1, "restore --from S3 --data-dir ~/n2 --work-dir ~/work");
    assertThat(err.toString(UTF_8)).contains("is an archive", location + "/" + kept.get(0));
    run(0, "restore --from S3/" + kept.get(0) + " --data-dir ~/n2 --work-dir ~/work");

    assertThat(directory.resolve("n1/restored/backup")).hasSameBinaryContentAs(BACKUP);
    assertThat(directory.resolve("n2/restored/backup")).hasSameBinaryContentAs(BACKUP);
  }

  @Test
  void damagedBackup_isNeitherUploadedNorRestored() throws Exception {
    served[served.length / 2] ^= 1;
    run(1, "backup --out S3/bad --work-dir ~/work");
    run(1, "verify S3/bad --work-dir ~/work");
    assertThat(err.toString(UTF_8)).endsWith(location + "/bad: there is no such object\n");
    BackupStore.at(location).put("bad", new ByteArrayInputStream(served), served.length);

    JsonNode report = new ObjectMapper().readTree(run(1, "verify S3/bad --json --work-dir ~/work"));
    run(1, "restore --from S3/bad --data-dir ~/n1 --work-dir ~/work");

    assertThat(report.get("path").asText()).isEqualTo(location + "/bad");
    assertThat(report.get("sound").asBoolean()).isFalse();
    assertThat(err.toString(UTF_8)).contains("backup " + location + "/bad is unusable");
    assertThat(directory.resolve("n1/restored").toFile().list()).containsExactly("pending");
  }

  @ParameterizedTest
  @CsvSource({
    "backup --out s3://backups, must end with the name of one backup",
    "verify S3/, must end with the name of one backup",
    "backup --out S3/10:00, must end with the name of one backup",
    "archive --to S3?keep=1, none of the options",
    "restore --from S3/a --data-dir S3, must be a local path",
    "standby status S3, must be a local path"
  })
  void badLocation_isRefused(String line, String rule) throws Exception {
    run(2, line);

    assertThat(err.toString(UTF_8)).contains(rule);
  }
}
