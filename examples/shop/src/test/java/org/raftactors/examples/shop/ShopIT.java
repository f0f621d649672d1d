package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Runs {@code examples/bin/shop}, and does what the script tells its user to try: a {@code kill
 * -9}, the loss of all data, and a very short benchmark. With {@code -Dshop.second-disaster=true},
 * it also loses and restores the restored shop.
 */
@Tag("release")
@Tag("processes")
class ShopIT {

  private static final Path SCRIPT = Path.of("..", "bin", "shop").toAbsolutePath();
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int CARTS = 12;
  private static final String TEA = "/carts/bob/items/tea";

  /** A program, and the file with its output. */
  private record Run(Process process, Path log) {
    String output() throws IOException {
      return Files.readString(log);
    }

    int status() throws InterruptedException {
      assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      return process.exitValue();
    }

    /** Lists the commands that the script offers to its user. */
    List<String> commands() throws IOException {
      return output().lines().filter(line -> line.matches(" {2}\\D.*")).map(String::strip).toList();
    }
  }

  @TempDir private Path directory = Path.of("");
  private final List<Run> runs = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port = FreePorts.findBlock(9);

  @RegisterExtension
  final TestExecutionExceptionHandler report =
      (context, failure) -> {
        throw LastWarnings.addedTo(
            failure, Stream.of(1, 2, 3).map(i -> directory.resolve("the data/n" + i + ".log")));
      };

  @AfterEach
  void endAll() throws InterruptedException {
    for (Run run : runs) {
      List<ProcessHandle> children = run.process().descendants().toList();
      run.process().destroyForcibly().waitFor();
      children.forEach(ProcessHandle::destroyForcibly);
      children.forEach(child -> child.onExit().join());
    }
  }

  @Test
  void shop_keepsCartsAndCountsEachSaleOnce_throughAKillAndARestart() throws Exception {
    Run shop = startShop();
    Iterator<String> printed = shop.commands().iterator();
    // So many carts that the killed process has some of them.
    for (int cart = 0; cart < CARTS; cart++) {
      assertThat(send(1, "POST /carts/c" + cart + "/items/fig")).isEqualTo("200 {\"fig\": 1}");
    }
    assertThat(send(2, "POST /carts/c0/checkout")).isEqualTo("200 {\"fig\": 1}");
    assertThat(send(3, "POST /carts/c0/checkout")).isEqualTo("409 The cart is empty.");
    assertThat(send(3, "GET /carts/c0/checkout")).startsWith("404 The shop has these routes.");
    awaitAnswer(1, "GET /sales", "200 {\"fig\": 1}");
    Run second = run(shopWith("--fresh"));
    assertThat(second.status()).isEqualTo(1);
    assertThat(second.output()).contains("process 1 of the shop", "is running");

    String alice = "{\"apple\": 1, \"pear\": 1}";
    assertThat(outputOf(printed.next())).contains("{\"apple\": 1}");
    assertThat(outputOf(printed.next())).contains(alice);
    assertThat(outputOf(printed.next())).as("the output of kill -9").isEmpty();
    awaitOutput(printed.next(), alice);
    awaitOutput(printed.next(), "node-unreachable");
    assertThat(outputOf(printed.next())).contains(alice);
    for (int cart = 1; cart < CARTS; cart++) {
      awaitAnswer(2, "GET /carts/c" + cart, "200 {\"fig\": 1}");
      assertThat(send(2, "POST /carts/c" + cart + "/checkout")).isEqualTo("200 {\"fig\": 1}");
    }
    awaitOutput(printed.next(), sales(1));
    assertThat(shop.output()).contains("Process 1 has ended");
    Run again = run(List.of("bash", "-c", "exec " + printed.next().replace(" &", "")));
    awaitOutput(printed.next(), sales(1));
    awaitOutput(printed.next(), "raft_journal_events_written_total{node=\"n2\"}");
    awaitOutput(printed.next(), ".backup.ok");
    assertThat(printed.next()).as("the first step of the disaster").endsWith(TEA);
    assertThat(outputOf("curl -s http://127.0.0.1:" + (port + 6) + "/")).contains("<html");
    awaitAnswer(1, "GET /carts/c1", "200 {}");
    assertThat(send(1, "POST /carts/c1/items/pear")).isEqualTo("200 {\"pear\": 1}");

    shop.process().destroy();
    assertThat(shop.status()).isEqualTo(143);
    assertThat(again.status())
        .as("the script also stops a process that --only started")
        .isNotZero();
    startShop();
    assertThat(send(3, "POST /carts/c1/checkout")).isEqualTo("200 {\"pear\": 1}");
    for (int process = 1; process <= 3; process++) {
      awaitAnswer(process, "GET /sales", "200 " + sales(2));
    }
  }

  @Test
  void shop_isRestoredToOneInstant_afterItLostAllDataUnderLoad() throws Exception {
    Run shop = startShop();
    Iterator<String> printed = disasterOf(shop);
    assertThat(outputOf(printed.next())).contains("{\"tea\": 1}");
    sell("fig");
    Shoppers shoppers = new Shoppers("first", this::send);
    try (shoppers) {
      Instant wanted = awaitPoint(shoppers.awaitWrites()).plusSeconds(61);
      awaiting("that point is a minute old").until(() -> Instant.now().isAfter(wanted));
      awaitPoint(Instant.now().minusSeconds(20));
      sell("pear");
      awaitAnswer(1, "GET /sales", "200 {\"fig\": 1, \"pear\": 1}");
      assertThat(outputOf(printed.next())).contains("\"mistake\": 1");
      destroy(shop, printed, shoppers);
    }
    Instant point = restore(printed.next(), printed.next());
    shop = awaitReady(run(List.of("bash", "-c", "exec " + printed.next())));

    assertThat(outputOf(printed.next())).contains("{\"tea\": 1}");
    succeed(printed.next());
    assertThat(printed).isExhausted();
    shoppers.checkRestoredTo(point);
    sell("plum");
    for (int process = 1; process <= 3; process++) {
      awaitAnswer(process, "GET /sales", "200 {\"fig\": 1, \"plum\": 1}");
    }
    awaitOutput("ls '" + directory.resolve("the data/backups") + "'", ".backup.ok");
    if (Boolean.getBoolean("shop.second-disaster")) {
      restoreTheLastPointAfterASecondDisaster(shop);
    }
  }

  private void restoreTheLastPointAfterASecondDisaster(Run shop) throws Exception {
    Iterator<String> printed = disasterOf(shop);
    assertThat(outputOf(printed.next())).contains("{\"tea\": 2}");
    Shoppers shoppers = new Shoppers("second", this::send);
    try (shoppers) {
      // A kill just before the next point loses the most.
      Instant late = awaitPoint(shoppers.awaitWrites()).plusSeconds(9);
      awaiting("the next point is nearly due").until(() -> Instant.now().isAfter(late));
      assertThat(outputOf(printed.next())).contains("\"mistake\": 1");
      destroy(shop, printed, shoppers);
    }
    Run refused = run(shopWith());
    assertThat(refused.status()).as("a start without data").isEqualTo(1);
    assertThat(refused.commands()).hasSize(3).isSubsetOf(shop.commands());

    Instant point =
        restore(printed.next().replaceFirst("--at \".*\"", "--at latest"), printed.next());
    awaitReady(run(List.of("bash", "-c", "exec " + printed.next())));

    assertThat(outputOf(printed.next())).contains("\"tea\": 2");
    shoppers.checkRestoredTo(point);
  }

  private static Iterator<String> disasterOf(Run shop) throws IOException {
    return shop.commands().stream().dropWhile(line -> !line.endsWith(TEA)).iterator();
  }

  private void sell(String item) throws IOException, InterruptedException {
    assertThat(send(1, "POST /carts/carol/items/" + item)).startsWith("200");
    assertThat(send(1, "POST /carts/carol/checkout")).startsWith("200");
  }

  /** Waits until the source of the status page names a restore point after a time. */
  private Instant awaitPoint(Instant after) {
    String explain =
        ("sed 's/^/Authorization: Bearer /' /tmp/raft-actors-*/127.0.0.1-%1$s.token"
                + " | curl -s -H @- http://127.0.0.1:%1$s/cluster/explain")
            .formatted(port + 6);
    return awaiting("a restore point after " + after)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> timeAfter("\"restorePoint\": ?\"", outputOf(explain)), after::isBefore);
  }

  private static Instant timeAfter(String words, String text) {
    Matcher time = Pattern.compile(words + "(\\d\\S*?Z)").matcher(text);
    return time.find() ? Instant.parse(time.group(1)) : Instant.MIN;
  }

  private void destroy(Run shop, Iterator<String> printed, Shoppers shoppers) throws Exception {
    succeed(printed.next());
    shoppers.noteKill();
    succeed(printed.next());
    assertThat(shop.status()).isEqualTo(1);
    assertThat(shop.output()).contains("All three data directories are gone");
  }

  private Instant restore(String writeBackup, String fillDirectories) throws Exception {
    Instant point = timeAfter("is a backup of the restore point ", succeed(writeBackup));
    succeed(fillDirectories);
    return point;
  }

  private String succeed(String command) throws IOException, InterruptedException {
    Run run = run(List.of("bash", "-ec", command));
    int status = run.status();
    assertThat(status).as("%s%n%s", command, run.output()).isZero();
    return run.output();
  }

  @Test
  void bench_printsEachFigure_withoutLeavingFiles() throws Exception {
    String brief = "--warm 1 --measure 1 --recover-entities 20 --recover-events 3";

    Run bench = run(shopWith(("bench " + brief).split(" ", -1)));

    assertThat(bench.status()).as(bench.output()).isZero();
    assertThat(bench.output().replaceAll("(_ms|_second|seconds)\": [0-9.]+", "$1\": X"))
        .endsWith(
            """
            {"kind": "write", "entities": 1, "events_per_second": X, "p50_ms": X, "p99_ms": X}
            {"kind": "write", "entities": 256, "events_per_second": X, "p50_ms": X, "p99_ms": X}
            {"kind": "recover", "entities": 20, "events_each": 3, "seconds": X}
            {"kind": "query", "events": 100, "p50_ms": X, "p99_ms": X}
            """);
    assertThat(directory.resolve("the data")).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --port x         | a port is 'x'
          --admin-port 0   | a port is '0'
          --only 4         | --only is '4'
          --only           | --only needs a value
          --only 1 --fresh | cannot be used with --only
          --only 1         | there is no shop in
          --nodes 5        | is not an argument of shop
          bench --fresh    | is not an argument of shop bench
          bench --warm 0   | --warm is '0', but must be a number
          bench --journal x | there is no such file
          """)
  void wrongCommandLine_isRefused(String arguments, String message) throws Exception {
    Run refused = run(shopWith(arguments.split(" ", -1)));

    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.output()).contains(message);
  }

  private static String sales(int pears) {
    return "{\"apple\": 1, \"fig\": %d, \"pear\": %d}".formatted(CARTS, pears);
  }

  private String outputOf(String command) throws IOException, InterruptedException {
    Run run = run(List.of("bash", "-c", command));
    run.status();
    return run.output();
  }

  private void awaitOutput(String command, String expected) {
    awaiting(command).untilAsserted(() -> assertThat(outputOf(command)).contains(expected));
  }

  private Run startShop() throws IOException {
    return awaitReady(run(shopWith()));
  }

  private static Run awaitReady(Run shop) throws IOException {
    awaiting("the shop is ready")
        .until(() -> shop.output().contains("Ctrl-C stops") || !shop.process().isAlive());
    assertThat(shop.output()).contains("The shop is ready");
    return shop;
  }

  private List<String> shopWith(String... more) {
    List<String> line = new ArrayList<>(List.of(SCRIPT.toString()));
    line.addAll(List.of(more));
    boolean isBench = line.contains("bench");
    line.addAll(isBench ? 2 : 1, List.of("--data-dir", directory.resolve("the data").toString()));
    line.addAll(isBench ? 2 : 1, List.of("--port", String.valueOf(port)));
    line.addAll(
        1,
        isBench
            ? List.of()
            : List.of(
                "--http-port", String.valueOf(port + 3), "--admin-port", String.valueOf(port + 6)));
    return line;
  }

  private Run run(List<String> line) throws IOException {
    Path log = directory.resolve("output-" + runs.size());
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("KV_BUILD", "never");
    // A slow machine must neither get a running process downed, nor stop the restore points.
    builder
        .environment()
        .put(
            "JAVA_OPTS",
            "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=160m"
                + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
                + " -Draft-actors.log-archive.max-pause=500ms"
                + " -Dpekko.cluster.failure-detector.acceptable-heartbeat-pause=10s"
                + " -Dpekko.cluster.split-brain-resolver.down-all-when-unstable=off");
    runs.add(new Run(builder.start(), log));
    return runs.get(runs.size() - 1);
  }

  private void awaitAnswer(int process, String request, String answer) {
    awaiting(request)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertThat(send(process, request)).isEqualTo(answer));
  }

  private String send(int process, String request) throws IOException, InterruptedException {
    String[] parts = request.split(" ", 2);
    URI uri = URI.create("http://127.0.0.1:" + (port + 2 + process) + parts[1]);
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(uri)
                .method(parts[0], HttpRequest.BodyPublishers.noBody())
                .timeout(PATIENCE)
                .build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body().strip();
  }

  private static ConditionFactory awaiting(String what) {
    return Awaitility.await(what)
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250))
        .pollInSameThread();
  }
}
