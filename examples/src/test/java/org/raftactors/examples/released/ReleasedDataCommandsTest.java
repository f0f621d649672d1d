package org.raftactors.examples.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.examples.embedding.TicketHistory;
import org.raftactors.examples.embedding.Tickets;

/** The commands for stopped nodes and for standbys, on the data and the backup of a release. */
class ReleasedDataCommandsTest {

  private static final Path RELEASED = Path.of("src/test/resources/released");
  private static final AdminTool TOOL =
      new AdminTool("admin", "NODES", "")
          .withGet(
              RaftApplication.of(Tickets.CODECS, partition -> new Tickets()),
              Tickets.Last::new,
              number -> number);

  @TempDir Path directory;
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @BeforeEach
  void unpack() throws IOException {
    try (InputStream data = Files.newInputStream(RELEASED.resolve("data-0.1.0.zip"))) {
      Zip.unpack(data, directory);
    }
  }

  /** Runs a command line, in which a tilde stands for the directory of the test. */
  private String run(int status, String line) throws InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    err.reset();
    List<String> arguments =
        Stream.of(line.split(" ", -1))
            .map(word -> word.replace("~", directory.toString()))
            .toList();
    assertThat(
            TOOL.run(
                arguments, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8)))
        .as(() -> line + ": " + out.toString(UTF_8) + err.toString(UTF_8))
        .isEqualTo(status);
    return out.toString(UTF_8);
  }

  private JsonNode json(int status, String line) throws Exception {
    return new ObjectMapper().readTree(run(status, line + " --json"));
  }

  @Test
  void verify_namesTheDamagedFile() throws Exception {
    assertThat(run(0, "verify ~/n1")).contains("is whole and undamaged");
    Path snapshot;
    try (Stream<Path> files = Files.walk(directory)) {
      snapshot =
          files
              .filter(file -> file.toString().endsWith(".snapshot"))
              .sorted()
              .findFirst()
              .orElseThrow();
    }
    Files.writeString(snapshot, "cut off");
    JsonNode report = json(1, "verify ~/n1");
    assertThat(report.at("/findings/0/file").asText()).isEqualTo(snapshot.toString());
    assertThat(report.at("/findings/0/partition").asLong()).isOne();
    Files.delete(directory.resolve("n1/CURRENT"));
    assertThat(json(1, "verify ~/n1").at("/findings/0/detail").asText()).contains("CURRENT");
  }

  @Test
  void inspect_showsPayloads_ifAsked() throws Exception {
    assertThat(run(0, "inspect ~/n1"))
        .contains("node n1 of cluster", "partition 2, replica r1", "voted for r1 on n1");
    assertThat(json(0, "inspect ~/n1").at("/replicas/1/voters/0/node").asText()).isEqualTo("n1");
    String entries =
        "inspect ~/n1 --partition "
            + json(0, "get meat --data-dir ~/n1").get("partition")
            + " --entries ";
    String payload =
        Base64.getEncoder()
            .encodeToString(Tickets.CODECS.command().encode(new Tickets.Take("meat")));
    assertThat(run(0, entries + "-"))
        .contains("no-op", "command", "unknown")
        .doesNotContain(payload);
    assertThat(run(0, entries + "- --json")).doesNotContain(payload);
    assertThat(run(0, entries + "2- --payloads")).contains(payload).doesNotContain("no-op");
    run(1, entries + "99-");
    assertThat(err.toString(UTF_8)).contains("has no entry 99");
  }

  @Test
  void get_readsAKeyAsOfEachIndex() throws Exception {
    JsonNode last = json(0, "get meat --data-dir ~/n1 --uncommitted");
    assertThat(last.get("result").asLong()).isEqualTo(3);
    assertThat(last.get("knownCommitted").asBoolean()).isFalse();
    assertThat(run(0, "get --data-dir ~/n1 -- meat")).contains("--uncommitted includes it");
    assertThat(json(0, "get meat --data-dir ~/n1 --as-of 1").get("result").asLong()).isZero();
    assertThat(TicketHistory.lastTicket(directory.resolve("n1"), "meat", 2)).isOne();
    run(1, "get meat --data-dir ~/n1 --as-of " + last.get("index"));
    assertThat(err.toString(UTF_8)).contains("not known here to be committed. Possible are 0 to");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "inspect ~/n1 --entries 1",
        "inspect ~/n1 --partition 1 --entries 5-2",
        "archive --to ~ --keep 0",
        "standby",
        "standby follow ~/s --from ftp://bucket",
        "standby status ~/s --max-age 10"
      })
  void badCommandLine_isRefused(String line) throws Exception {
    assertThat(run(2, line)).isEmpty();
  }

  @Test
  void standby_isPromotedWithWhatWasArchived() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/raft/backup",
        exchange -> {
          try (exchange) {
            byte[] backup = Files.readAllBytes(RELEASED.resolve("backup-0.1.0"));
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(backup, 0, requests.incrementAndGet() == 1 ? 100 : backup.length);
          }
        });
    node.start();
    try {
      String address = "http://127.0.0.1:" + node.getAddress().getPort();
      String archive = "archive --to ~/archive --work-dir ~ --nodes " + address + "," + address;
      run(1, archive);
      assertThat(err.toString(UTF_8)).contains("mount it, or create it");
      Files.createDirectory(directory.resolve("archive"));
      assertThat(run(0, archive)).startsWith("archived ");
      assertThat(requests).hasValue(2);
    } finally {
      node.stop(0);
    }
    assertThat(json(1, "standby status ~/s").get("newest").isNull()).isTrue();
    run(1, "standby follow ~/other --from ~/archive --cluster other");
    run(0, "standby follow ~/s --from ~/archive");
    JsonNode stale = json(1, "standby status ~/s --max-age 1s");
    assertThat(json(0, "standby promote ~/s --data-dir ~/m1"))
        .isEqualTo(stale.get("newest"))
        .isEqualTo(json(0, "verify ~/m1/restored/backup").get("backup"));
    assertThat(run(0, "standby follow ~/s --from ~/archive --every 1d"))
        .contains("follows no more");
  }

  @Test
  void restore_ignoresTheCarriageReturn_fromAWindowsScript() throws Exception {
    run(0, "restore --from " + RELEASED.resolve("backup-0.2.0") + " --data-dir ~/m1\r");
    assertThat(directory.resolve("m1/restored/backup")).exists();
  }

  @Test
  void unusableFiles_areRefused_withTheirCause() throws Exception {
    run(2, "backup --out - --nodes http://127.0.0.1:1");
    assertThat(err.toString(UTF_8)).contains("standard input and output cannot be used");
    run(1, "restore --from /dev/null --data-dir ~/m1");
    assertThat(err.toString(UTF_8)).contains("a pipe or a device");
    run(1, "verify ~/missing/backup");
    assertThat(err.toString(UTF_8)).contains("there is no directory");
  }
}
