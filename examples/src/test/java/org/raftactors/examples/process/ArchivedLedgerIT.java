package org.raftactors.examples.process;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.LedgerMember.OPENING;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.PlainCodecs;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.examples.recipes.Ledger;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.s3.testing.SeaweedFs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Three processes with a ledger of transfers are killed under load, and lose their directories.
 * Only their log archive in a bucket is left. A payer never gets money, so its balance says how
 * many of its payments the ledger has.
 */
@Tag("release")
@Tag("processes")
class ArchivedLedgerIT {

  private static final int PAYERS = 6;
  private static final int ACCOUNTS = 24;
  private static final AdminTool PLAIN = new AdminTool("admin", "NODES", "");
  private static final Path LOGS = Path.of("target", "process-tests", "ArchivedLedgerIT");

  /** A payment, with its number among those of its payer, or with 0 if it was not acknowledged. */
  private record Payment(int payer, Instant began, Instant ended, long number) {}

  @RegisterExtension final ProcessReport report = new ProcessReport();
  @TempDir private Path directory = Path.of("");
  private final SeaweedFs server = SeaweedFs.start();
  private final String archive = server.newLocation();
  private final BackupStore store = BackupStore.at(archive);

  /** For each node, the ports for remoting, for clients and for operators. */
  private final List<Integer> ports = FreePorts.find(9);

  private final List<Process> nodes = new ArrayList<>();
  private final Queue<Payment> payments = new ConcurrentLinkedQueue<>();
  private final ExecutorService payers = Executors.newFixedThreadPool(PAYERS);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  ArchivedLedgerIT() throws IOException {}

  @AfterEach
  void endAll() {
    try (server) {
      killAll();
    }
  }

  @Test
  void transfers_addUpWithoutRepair_afterARestoreFromABucket() throws Exception {
    FileTrees.deleteIfExists(LOGS);
    Instant killed = loseAClusterUnderLoad();

    String periods = onArchive(PLAIN, 0, "status");
    assertThat(periods).containsPattern("from 20.* to 20.*, \\d+ restore point");
    String old = find("cluster (\\S+)", periods);
    try (StateStore temporary = StateStore.temporary(directory)) {
      var ledger = RaftApplication.of(LedgerMember.CODECS, temporary.recording(new Ledger()));
      AdminTool tool = PLAIN.withApplications(ledger, List.of());
      checkTheArchive(tool, temporary);
      String backup = server.newLocation() + "/point.backup";
      String restore = "restore --out " + backup + " --at latest";
      String written = onArchive(tool, 0, restore);
      onArchive(tool, 1, restore);
      for (int node = 0; node < 3; node++) {
        admin(PLAIN, 0, "restore --from " + backup + " --data-dir " + dataOf(node));
      }
      startAll();

      checkTheSum();
      checkPayments(Instant.parse(find("backup of the restore point (\\S+)", written)), killed);
      assertThat(ask("open/a0")).as("the result for a retry").isEqualTo(OPENING);
      assertThat(count("(?!" + old + ").*\\.[fc]p")).as("the files of a held cluster").isZero();
      ask("resume");
      awaiting("the archive of the restored cluster")
          .until(() -> count("(?!" + old + ").*\\.[fc]p") > 0);
      assertThat(onArchive(tool, 2, "check")).contains("name one with --cluster", old);
      onArchive(tool, 0, "check --cluster " + old);
    }
  }

  /** Returns the time of the kill. */
  private Instant loseAClusterUnderLoad() throws IOException {
    startAll();
    IntStream.range(0, ACCOUNTS).forEach(account -> ask("open/a" + account));
    IntStream.range(0, PAYERS).forEach(payer -> payers.execute(() -> pay(payer)));
    awaiting("payments of all payers")
        .until(
            () ->
                payments.stream()
                        .filter(each -> each.number() > 0)
                        .map(Payment::payer)
                        .distinct()
                        .count()
                    == PAYERS);
    for (String partition : List.of("1", "2", "3")) {
      awaiting("a base of p" + partition)
          .until(() -> count(".*\\.base\\." + partition + "\\..*") > 0);
    }
    long points = count(".*\\.[fc]p");
    awaiting("further points").until(() -> count(".*\\.[fc]p") >= points + 3);
    Instant killed = Instant.now();
    killAll();
    for (int node = 0; node < 3; node++) {
      FileTrees.deleteIfExists(dataOf(node));
    }
    return killed;
  }

  private long count(String pattern) throws IOException {
    return store.list().stream().filter(name -> name.matches(pattern)).count();
  }

  private void pay(int payer) {
    for (int i = 0; !payers.isShutdown(); i++) {
      Instant began = Instant.now();
      long number = 0;
      try {
        String to = "a" + (PAYERS + (payer + i) % (ACCOUNTS - PAYERS));
        number = OPENING - send(payer % 3, "pay/a" + payer + "/" + to);
      } catch (IOException e) {
        // The payment may have been made or not.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      payments.add(new Payment(payer, began, Instant.now(), number));
    }
  }

  private void checkTheArchive(AdminTool tool, StateStore temporary) throws InterruptedException {
    assertThat(onArchive(PLAIN, 1, "check")).contains("AdminTool.withApplications");
    assertThat(onArchive(tool, 0, "check"))
        .contains("compared the writes of 3: 0 differ", "verified");
    assertThat(onArchive(PLAIN.withApplications(withAFee(temporary), List.of()), 1, "check"))
        .contains("have written other values");
    String restore = "restore --out " + directory.resolve("backup") + " --at ";
    assertThat(onArchive(tool, 2, restore + "2026-03-01T14:05:00")).contains("with its zone");
    assertThat(onArchive(tool, 2, restore + Instant.now() + " --uneven"))
        .contains("needs --at latest");
    assertThat(onArchive(tool, 1, restore + "2020-03-01T15:05+01:00"))
        .contains("The nearest points");
    onArchive(tool, 0, restore + "latest");
    assertThat(onArchive(tool, 1, restore + "latest")).contains("never written over");
  }

  /** A later version of the ledger, which applies the same commands differently. */
  private static RaftApplication<Ledger.Order, String, Long> withAFee(StateStore rows) {
    return RaftApplication.of(
        LedgerMember.CODECS,
        rows.recording(
            new DiskMachine<Ledger.Order, String, Long>() {
              @Override
              public Long apply(ApplyContext context, Ledger.Order order, DiskState state) {
                state.of(order.account()).put("fee", PlainCodecs.TEXT, "1");
                return new Ledger().apply(context, order, state);
              }

              @Override
              public Long query(String account, DiskState state) {
                return 0L;
              }
            }));
  }

  private void checkTheSum() {
    awaiting("the last credit")
        .untilAsserted(
            () ->
                assertThat(IntStream.range(0, ACCOUNTS).mapToLong(i -> ask("balance/a" + i)).sum())
                    .isEqualTo((long) ACCOUNTS * OPENING));
    HttpRequest audit = to(ports.get(6), "raft/stalled-pairs?audit=true").build();
    HttpResponse<String> stalled =
        awaiting("the audit")
            .until(
                () -> http.send(audit, HttpResponse.BodyHandlers.ofString()),
                answer -> answer.statusCode() == 200);
    assertThat(stalled.body()).containsPattern("\"pairs\": ?\\[\\s*]");
  }

  /** Checks the promise of a restore point, whose time is rounded down to a millisecond. */
  private void checkPayments(Instant point, Instant killed) {
    Instant oldestLost = killed;
    long lost = 0;
    for (int payer = 0; payer < PAYERS; payer++) {
      long restored = OPENING - ask("balance/a" + payer);
      long acknowledged = 0;
      long begun = 0;
      for (Payment each : payments) {
        if (each.payer() == payer) {
          acknowledged = Math.max(acknowledged, each.ended().isBefore(point) ? each.number() : 0);
          begun += each.began().isBefore(point.plusMillis(1)) ? 1 : 0;
          if (each.number() > restored) {
            lost++;
            oldestLost = each.ended().isBefore(oldestLost) ? each.ended() : oldestLost;
          }
        }
      }
      assertThat(restored)
          .as("the payments of a%d at %s", payer, point)
          .isPositive()
          .isBetween(acknowledged, begun);
    }
    System.out.printf(
        "The disaster has lost %d of %d transfers. The oldest was acknowledged %d ms before the"
            + " kill.%n",
        lost,
        payments.stream().filter(each -> each.number() > 0).count(),
        Duration.between(oldestLost, killed).toMillis());
  }

  private Path dataOf(int node) {
    return directory.resolve("n" + node);
  }

  /** Points and bases come more often than by default, and a pause allows for a slow machine. */
  private String settings(int node) {
    return """
    include required(classpath("application.conf"))
    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
    raft-actors {
      node { node-id = n%d, initial-nodes = [%s], partitions = 3, bootstrap = on }
      persistence.rocksdb.store.directory = "%s"
      admin.server.port = %d
      log-archive { directory = "%s", every = 2s, base-every = 4s, max-pause = 500ms }
    }
    """
        .formatted(
            ports.get(node),
            node,
            IntStream.range(0, 3)
                .mapToObj(i -> "\"n%d@127.0.0.1:%d\"".formatted(i, ports.get(i)))
                .collect(joining(", ")),
            dataOf(node),
            ports.get(6 + node),
            archive);
  }

  private void startAll() throws IOException {
    for (int node = 0; node < 3; node++) {
      Path own = Files.createDirectories(directory.resolve("process-" + node));
      List<String> line = new ArrayList<>();
      line.addAll(List.of(NodeProcess.SHORT_LIVED.split(" ", -1)));
      line.add("-Dconfig.file=" + Files.writeString(own.resolve("node.conf"), settings(node)));
      line.addAll(List.of("-Xmx256m", "-Dsun.net.httpserver.nodelay=true"));
      line.addAll(List.of("-cp", System.getProperty("java.class.path")));
      line.addAll(List.of(LedgerMember.class.getName(), ports.get(3 + node).toString()));
      Path log = Files.createDirectories(LOGS).resolve("n" + node + ".log");
      ProcessBuilder builder =
          ShippedJvm.java(line)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      server.configure(builder.environment());
      // A killed process would leave RocksDB's library among the temporary files.
      builder.environment().put("ROCKSDB_SHAREDLIB_DIR", own.toString());
      nodes.add(report.watch(log, builder.start()));
    }
    for (int node = 0; node < 3; node++) {
      int asked = node;
      awaiting("the start of n" + node).until(() -> send(asked, "balance/a0") >= 0);
    }
  }

  private void killAll() {
    nodes.forEach(Process::destroyForcibly);
    payers.shutdownNow();
    nodes.forEach(node -> node.onExit().join());
    nodes.clear();
    awaiting("the end of the load").until(payers::isTerminated);
  }

  private ConditionFactory awaiting(String what) {
    return ProcessCluster.awaiting(what + "; the logs are in " + LOGS)
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(IOException.class)
        .failFast("a node has ended", () -> !nodes.stream().allMatch(Process::isAlive));
  }

  /** Retries a request that has its effect at most once. */
  private long ask(String path) {
    return awaiting(path).until(() -> send(0, path), balance -> balance >= 0);
  }

  private long send(int node, String path) throws IOException, InterruptedException {
    // The client would retry a GET by itself, and could so make a payment twice.
    var request = to(ports.get(3 + node), path).POST(HttpRequest.BodyPublishers.noBody()).build();
    var answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 200) {
      throw new IOException(answer.body());
    }
    return Long.parseLong(answer.body());
  }

  private static HttpRequest.Builder to(int port, String path) {
    return new ClientCredentials(Map.of())
        .request(URI.create("http://127.0.0.1:" + port + "/" + path))
        .timeout(ProcessCluster.CEILING);
  }

  private String onArchive(AdminTool tool, int status, String line) throws InterruptedException {
    return admin(tool, status, "log-archive " + line + " --from " + archive);
  }

  private static String admin(AdminTool tool, int status, String line) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int exit = tool.run(List.of(line.split(" ", -1)), out, out);
    String text = bytes.toString(StandardCharsets.UTF_8);
    assertThat(exit).as("%s%n%s", line, text).isEqualTo(status);
    return text;
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as("%s in %s", pattern, text).isTrue();
    return found.group(1);
  }
}
