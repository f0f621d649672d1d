package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import org.raftactors.examples.chaos.HttpConnection;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.examples.wallet.Training;
import org.raftactors.examples.wallet.WalletService;
import org.raftactors.testkit.ports.FreePorts;

/**
 * Nodes of the unchanged starter project, with the JVM options and the class archive that the first
 * service teaches. The benchmark sees them only through their ports for callers and operators.
 */
final class StarterService extends Service {

  private static final Path PROJECT =
      Path.of(System.getProperty("benchmark.bin", "examples/bin")).resolveSibling("wallet");
  private static final String LOGGING =
      "-Dlogback.configurationFile=" + PROJECT.resolve("src/main/resources/logback.xml");

  /** The class path has the application.conf of the key-value service. */
  private static final String SETTINGS =
      "-Dconfig.file=" + PROJECT.resolve("src/main/resources/application.conf");

  private static final String USE_ARCHIVE = "-XX:SharedArchiveFile=";
  private static final int AUDIT_SECONDS = 120;
  private static final int FILL_STEP = 500_000;

  private final ObjectMapper json = new ObjectMapper();
  private final Options options;
  private final Path root;
  private final NodeLauncher launcher;
  private final List<Integer> adminPorts;
  private final int[] partitions;
  private final LongAdder paidIn = new LongAdder();

  StarterService(String name, int size, Options options, Path root) {
    super(name);
    this.options = options;
    this.root = root;
    launcher = new NodeLauncher(root.resolve(name), size, options.partitions());
    adminPorts = FreePorts.find(size);
    partitions = new int[options.service().accounts()];
    for (int port : FreePorts.find(size)) {
      List<String> line = jvm(nodes.size());
      if (options.jvm().stream().noneMatch(option -> option.startsWith("-Dconfig."))) {
        line.add(SETTINGS);
      }
      line.addAll(List.of("-Dhttp-port=" + port, "-cp", ServerProcess.classPath()));
      line.add(WalletService.class.getName());
      nodes.add(process(ServerProcess.JAVA, "n" + (nodes.size() + 1), port, line, launcher.home()));
    }
  }

  private List<String> jvm(int node) {
    String id = "n" + (node + 1);
    List<String> jvm = new ArrayList<>(List.of("@" + PROJECT.resolve("jvm.options"), LOGGING));
    jvm.add("-Xmx1g");
    if (needsArchive()) {
      jvm.add(USE_ARCHIVE + archive());
    }
    if (options.jvm().stream().anyMatch(OptionsParser::isCollector)) {
      jvm.add("-XX:-UseParallelGC");
    }
    jvm.add("-Draft-actors.node.node-id=" + id);
    jvm.add("-Dpekko.remote.artery.canonical.port=" + launcher.ports().get(node));
    jvm.add("-Draft-actors.admin.server.port=" + adminPorts.get(node));
    jvm.add("-Draft-actors.persistence.rocksdb.store.directory=" + launcher.home().resolve(id));
    for (int i = 0; i < launcher.ports().size(); i++) {
      jvm.add("-Draft-actors.node.initial-nodes." + i + "=" + launcher.seeds().get(i));
    }
    jvm.addAll(options.jvm());
    return jvm;
  }

  private boolean needsArchive() {
    return options.jvm().stream().noneMatch(option -> option.startsWith(USE_ARCHIVE));
  }

  private Path archive() {
    return root.resolve("wallet.jsa");
  }

  /** Makes the archive for all clusters as the starter's build does, unless the user names one. */
  void makeClassArchive() throws Exception {
    if (!needsArchive()) {
      return;
    }
    System.err.println("benchmark: making the wallet's class archive");
    List<String> line = new ArrayList<>(List.of("-XX:ArchiveClassesAtExit=" + archive(), LOGGING));
    line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseParallelGC", "-Xmx1g"));
    line.addAll(List.of("-cp", ServerProcess.classPath(), Training.class.getName()));
    NodeProcess training = process(ServerProcess.JAVA, "training", 0, line, root);
    launch(training);
    await("its class archive", () -> !training.isAlive());
    if (training.awaitExit() != 0 || !Files.exists(archive())) {
      throw new IllegalStateException("no class archive was made: " + training.outputTail(5));
    }
  }

  /** Stores deposits in the only node, which must be stopped. That is much faster without HTTP. */
  void fill(int ids) throws Exception {
    List<String> jvm = jvm(0);
    jvm.add("-D" + WalletServer.ACCOUNTS + "=" + partitions.length);
    ServerProcess filler = launcher.start(1, jvm, WalletServer.class);
    try {
      filler.await("ready", PATIENCE_SECONDS);
      for (int from = 0; from < ids; from += FILL_STEP) {
        int to = Math.min(ids, from + FILL_STEP);
        filler.ask("fill 1024 0 " + from + " " + to, "done", PATIENCE_SECONDS);
        System.err.println("benchmark: " + to + " request ids are stored");
      }
    } finally {
      filler.stop();
    }
    paidIn.add(ids);
  }

  /** Asks for the partition of each account. */
  void locateAccounts() throws Exception {
    try (var admin = new HttpConnection(HOST, adminPorts.get(0))) {
      for (int i = 0; i < partitions.length; i++) {
        int account = i;
        await(
            "the partition of an account",
            () -> {
              JsonNode found = list(admin, "/cluster/partitions?key=account" + account);
              partitions[account] = found.at("/0/id").asInt();
              return found.size() == 1;
            });
      }
    }
  }

  /** Returns the partitions that a route for operators lists, or none if it fails. */
  private JsonNode list(HttpConnection admin, String path) throws IOException {
    HttpConnection.Answer answer = admin.send("GET " + path, "", "");
    return json.readTree(answer.status() == 200 ? answer.text() : "{}").path("partitions");
  }

  /** Returns the cents that were paid in, minus all balances. Waits for credits on their way. */
  long missingCents() {
    LongPredicate inTime = Callers.during(AUDIT_SECONDS);
    long missing;
    do {
      var balances = ServiceLoad.forEachAccount(this, partitions.length, Action.READ, 0);
      missing = paidIn.sum() - balances.stream().mapToLong(HttpConnection.Answer::number).sum();
    } while (missing > 0 && inTime.test(0));
    return missing;
  }

  @Override
  HttpConnection.Answer send(HttpConnection connection, Request request) {
    String account = "/account" + request.account();
    long payee = (request.account() + 1 + (request.id() & 1)) % partitions.length;
    String line =
        switch (request.action()) {
          case DEPOSIT -> "POST " + account + "/deposit/" + request.cents();
          case TRANSFER -> "POST " + account + "/transfer/account" + payee + "/" + request.cents();
          case WITHDRAW -> "POST " + account + "/withdraw/" + request.cents();
          case READ -> "GET " + account;
        };
    HttpConnection.Answer answer = connection.send(line, Long.toHexString(request.id()), "");
    if (answer.status() == 200 && request.action() == Action.DEPOSIT) {
      paidIn.add(request.cents());
    } else if (answer.status() == 200 && request.action() == Action.WITHDRAW) {
      paidIn.add(-request.cents());
    }
    return answer;
  }

  @Override
  int partitionOf(int account) {
    return partitions[account];
  }

  /** Partition 0 does not count, because it has no accounts. */
  @Override
  int partitionsLedBy(NodeProcess node) throws IOException {
    int led = 0;
    try (var admin = new HttpConnection(HOST, adminPorts.get(nodes.indexOf(node)))) {
      for (JsonNode each : list(admin, "/raft/partitions")) {
        led += each.path("id").asInt() != 0 && each.path("role").asText().equals("leader") ? 1 : 0;
      }
    }
    return led;
  }

  /** The wallet opens its port when it is ready. */
  @Override
  boolean isReady(NodeProcess node) {
    try (var socket = new Socket(node.host(), node.httpPort())) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }
}
