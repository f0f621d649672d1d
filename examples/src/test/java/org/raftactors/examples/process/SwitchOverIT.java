package org.raftactors.examples.process;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.LedgerMember.OPENING;

import java.io.ByteArrayOutputStream;
import java.io.File;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * A ledger of release 0.8.0 without recording is upgraded node by node and goes back, under load.
 * Each payer retries a payment of one cent until it is answered, and never gets money. So the
 * number of a payment says what its answer must be, however often it is retried.
 */
@Tag("release")
@Tag("upgrades")
class SwitchOverIT {

  private static final int PAYERS = 4;
  private static final String FINISH = "purge --finish-switch --grace 1s";
  private static final Path LOGS =
      Path.of("target", "process-tests", "SwitchOverIT").toAbsolutePath();

  private enum Build {
    /** Release 0.8.0 with its {@code StateStore.factory}. */
    RELEASED,
    RECORDING
  }

  @RegisterExtension final ProcessReport report = new ProcessReport();
  @TempDir private Path directory = Path.of("");

  /** For each node, the ports for remoting, for clients and for operators. */
  private final List<Integer> ports = FreePorts.find(9);

  private final Map<Integer, Process> nodes = new TreeMap<>();
  private final AtomicIntegerArray paid = new AtomicIntegerArray(PAYERS);
  private final Queue<String> wrongAnswers = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService load = Executors.newScheduledThreadPool(PAYERS);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  SwitchOverIT() throws IOException {}

  @AfterEach
  void endAll() {
    load.shutdownNow();
    List.copyOf(nodes.keySet()).forEach(this::kill);
  }

  @Test
  void releasedService_keepsMoneyAndAnswers_whenItSwitchesToRecordingAndBack() throws Exception {
    beginWithTheRelease();
    finishTheSwitch();

    killLeaderAndGoBack(0);
    killLeaderAndGoBack(1);
    restart(2, Build.RELEASED);

    assertThat(admin(FINISH)).contains("not known to record on [n0, n1, n2]", "exit 1");
    checkTheMoney();
  }

  private void beginWithTheRelease() throws Exception {
    FileTrees.deleteIfExists(LOGS);
    Files.createDirectory(directory.resolve("archive"));
    for (int node = 0; node < 3; node++) {
      start(node, Build.RELEASED);
    }
    for (int i = 0; i < PAYERS; i++) {
      int payer = i;
      assertThat(ask("open/a" + payer)).isEqualTo(ask("open/b" + payer));
      var unused = load.scheduleWithFixedDelay(() -> pay(payer), 0, 250, TimeUnit.MILLISECONDS);
    }
    awaitService();
  }

  private void finishTheSwitch() throws Exception {
    restart(0, Build.RECORDING);
    restart(2, Build.RECORDING);
    for (int leader = 0; leader < 2; leader++) { // Both releases take turns on the same ids.
      succeed("transfer " + ask("partition/a0") + " --to n" + leader);
      awaitPayments();
    }
    assertThat(admin(FINISH)).contains("not known to record on [n1]", "exit 1");
    stop(1);
    assertThat(admin(FINISH)).contains("cannot be reached", "exit 1");
    start(1, Build.RECORDING);
    awaitService();
    String check = "log-archive check --from " + directory.resolve("archive");
    succeed("log-archive point");
    assertThat(admin(check)).contains("has a bare command", "exit 1");

    assertThat(succeed(FINISH)).contains("the switch to recording is complete");

    awaitPayments();
    succeed("log-archive point");
    assertThat(admin(check)).contains("restored and verified", "exit 0");
  }

  private void killLeaderAndGoBack(int node) throws Exception {
    succeed("transfer " + ask("partition/a0") + " --to n" + node);
    awaitPayments();
    kill(node);
    start(node, Build.RELEASED);
    awaitService();
  }

  private void checkTheMoney() {
    load.shutdown();
    awaiting("the end of the load").until(load::isTerminated);
    assertThat(wrongAnswers).isEmpty();
    for (int payer = 0; payer < PAYERS; payer++) {
      int last = paid.get(payer) + 1; // It may be in doubt.
      for (int number = last; number > 0; number -= 1 + last / 20) {
        assertThat(ask(payment(payer, number))).isEqualTo(OPENING - number);
      }
      assertThat(ask("open/a" + payer)).isEqualTo(OPENING);
      assertThat(ask("balance/a" + payer)).isEqualTo(OPENING - last);
      String payee = "balance/b" + payer;
      assertThat(awaiting("the last credit").until(() -> ask(payee), it -> it >= OPENING + last))
          .isEqualTo(OPENING + last);
    }
  }

  private static String payment(int payer, int number) {
    return "%d/a%d/b%d".formatted(number, payer, payer);
  }

  /** Makes the next payment, and retries any earlier payment. */
  private void pay(int payer) {
    var random = ThreadLocalRandom.current();
    int next = paid.get(payer) + 1;
    try {
      for (int number : List.of(next, 1 + random.nextInt(next))) {
        String answer = send(random.nextInt(3), payment(payer, number));
        if (!answer.equals(String.valueOf(OPENING - number))) {
          wrongAnswers.add(payment(payer, number) + " got " + answer);
        }
        paid.set(payer, next);
      }
    } catch (IOException e) {
      // The next turn retries the payment.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitStart(int node) {
    awaiting("n" + node).until(() -> !send(node, "balance/a0").isEmpty());
  }

  private void awaitReadiness() {
    nodes.keySet().forEach(this::awaitStart);
    succeed("ready");
  }

  private void awaitService() {
    awaitReadiness();
    awaitPayments();
  }

  private void awaitPayments() {
    int[] before = IntStream.range(0, PAYERS).map(paid::get).toArray();
    awaiting("payments of all payers")
        .until(() -> IntStream.range(0, PAYERS).allMatch(i -> paid.get(i) > before[i] + 1));
    assertThat(wrongAnswers).isEmpty();
  }

  private void restart(int node, Build build) throws Exception {
    stop(node);
    start(node, build);
    awaitService();
  }

  private void stop(int node) {
    succeed("ready --without n" + node);
    Process process = Objects.requireNonNull(nodes.get(node));
    process.destroy();
    ProcessCluster.awaiting("the end of n" + node).until(() -> !process.isAlive());
    nodes.remove(node);
  }

  private void kill(int node) {
    Objects.requireNonNull(nodes.remove(node)).destroyForcibly().onExit().join();
  }

  private String settings(int node) {
    return """
    include required(classpath("raft-node.conf"))
    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
    raft-actors {
      node { node-id = n%d, initial-nodes = [%s], partitions = 2, bootstrap = on }
      node.client.exactly-once { id-time-to-live = 1h, deadline = 2s }
      leader-balancing.enabled = off
      persistence.rocksdb.store.directory = "%s"
      admin.server.port = %d
      log-archive { directory = "%s", every = 2s, max-pause = 500ms }
    }
    """
        .formatted(
            ports.get(node),
            node,
            IntStream.range(0, 3)
                .mapToObj(i -> "\"n%d@127.0.0.1:%d\"".formatted(i, ports.get(i)))
                .collect(joining(", ")),
            directory.resolve("n" + node),
            ports.get(6 + node),
            directory.resolve("archive"));
  }

  private void start(int node, Build build) throws Exception {
    String classPath =
        build == Build.RELEASED
            ? String.join(
                File.pathSeparator,
                EarlierRelease.EIGHTH.classPath(),
                "target/test-classes",
                EarlierRelease.EIGHTH.examples().toString())
            : System.getProperty("java.class.path");
    Path own = Files.createDirectories(directory.resolve("process-" + node));
    List<String> line = new ArrayList<>();
    line.addAll(List.of(NodeProcess.SHORT_LIVED.split(" ", -1)));
    line.add("-Dconfig.file=" + Files.writeString(own.resolve("node.conf"), settings(node)));
    line.addAll(List.of("-Xmx256m", "-Dsun.net.httpserver.nodelay=true", "-cp", classPath));
    line.addAll(List.of(SwitchingMember.class.getName(), ports.get(3 + node).toString()));
    line.add(String.valueOf(build == Build.RECORDING));
    Path log = Files.createDirectories(LOGS).resolve("n" + node + ".log");
    ProcessBuilder builder =
        ShippedJvm.java(line)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    // A killed process would leave RocksDB's library among the temporary files.
    builder.environment().put("ROCKSDB_SHAREDLIB_DIR", own.toString());
    nodes.put(node, report.watch(log, builder.start()));
  }

  private ConditionFactory awaiting(String what) {
    return ProcessCluster.awaiting(what + "; the logs are in " + LOGS)
        .atMost(Duration.ofMinutes(5))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250))
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(IOException.class)
        .failFast("a node has ended", () -> !nodes.values().stream().allMatch(Process::isAlive));
  }

  private long ask(String path) {
    return Long.parseLong(awaiting(path).until(() -> send(2, path), any -> true));
  }

  private String send(int node, String path) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + ports.get(3 + node) + "/" + path);
    var request = HttpRequest.newBuilder(uri).timeout(ProcessCluster.CEILING).build();
    var answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 200) {
      throw new IOException(answer.body());
    }
    return answer.body();
  }

  private String succeed(String line) {
    return awaiting(line).until(() -> admin(line), text -> text.endsWith("exit 0"));
  }

  private String admin(String line) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    String all =
        ports.stream().skip(6).map(port -> "http://127.0.0.1:" + port).collect(joining(","));
    int exit = new AdminTool("admin", "NODES", all).run(List.of(line.split(" ", -1)), out, out);
    return bytes.toString(StandardCharsets.UTF_8) + "exit " + exit;
  }
}
