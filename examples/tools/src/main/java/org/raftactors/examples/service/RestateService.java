package org.raftactors.examples.service;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Three servers of Restate with all roles, and one process with the handlers of the wallet in
 * {@code examples/tools/restate}. They run only in a network that has nothing but loopback.
 */
public final class RestateService extends MoneyService {

  public static final String NAME = "restate";

  /**
   * What the script {@code benchmark} has prepared.
   *
   * @param folder has the programs of Restate, and the jars of its SDK in {@code lib}
   * @param java the program that runs the handlers
   * @param wallet the source file of the handlers
   */
  public record Installation(Path folder, Path java, Path wallet) {}

  private static final int NODES = 3;
  private static final int PARTITIONS = 4;
  private static final String JSON = "Content-Type: application/json\r\n";
  private static final String SETTINGS =
      """
      node-name = "n{number}"
      force-node-id = {number}
      base-dir = "data"
      auto-provision = {provisions}
      default-num-partitions = {partitions}
      default-replication = 2
      default-journal-retention = "0s"
      disable-telemetry = true
      log-filter = "warn"
      listen-mode = "tcp"
      bind-ip = "127.0.0.1"
      advertised-host = "127.0.0.1"
      bind-address = "127.0.0.1:{fabric}"
      advertised-address = "http://127.0.0.1:{fabric}"
      metadata-client.addresses = [{all}]
      ingress.bind-address = "127.0.0.1:{ingress}"
      admin.bind-address = "127.0.0.1:{admin}"
      admin.disable-web-ui = true
      """;

  private final ObjectMapper json = new ObjectMapper();
  private final List<Integer> fabricPorts = FreePorts.find(NODES);
  private final List<Integer> adminPorts = FreePorts.find(NODES);
  private final int handlersPort = FreePorts.find(1).get(0);
  private final Path programs;
  private final Path home;
  private final Node handlers;

  /** Prepares the processes. Their data and logs go to a folder in the given one. */
  public RestateService(Installation installed, int accounts, Path root) throws IOException {
    super(NAME, accounts);
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (each.isUp() && !each.isLoopback()) {
        throw new IllegalStateException(
            "Restate may run only in a network with nothing but loopback, but this one has "
                + each.getName());
      }
    }
    programs = installed.folder();
    home = Files.createDirectories(root.resolve(NAME)).toAbsolutePath();
    for (int port : FreePorts.find(NODES)) {
      String id = "n" + (nodes.size() + 1);
      Path file = Files.writeString(home.resolve(id + ".toml"), settings(nodes.size(), port));
      List<String> command =
          command(programs.resolve("restate-server"), "--no-logo", "--config-file", file + "");
      nodes.add(new Node(id, Host.LOCAL, port, command, home));
    }
    int creditsPort = FreePorts.find(1).get(0);
    List<String> command =
        command(
            installed.java(),
            "-Xmx1g",
            "-XX:+UseParallelGC",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.io.tmpdir=" + home,
            "-cp",
            programs.resolve("lib") + "/*",
            installed.wallet().toString(),
            Integer.toString(handlersPort),
            Integer.toString(creditsPort));
    handlers = new Node("handlers", Host.LOCAL, creditsPort, command, home);
  }

  private String settings(int node, int ingressPort) {
    String all =
        fabricPorts.stream().map(port -> '"' + url(port) + '"').collect(Collectors.joining(", "));
    return SETTINGS
        .replace("{number}", Integer.toString(node + 1))
        .replace("{provisions}", Boolean.toString(node == 0))
        .replace("{partitions}", Integer.toString(PARTITIONS))
        .replace("{fabric}", fabricPorts.get(node).toString())
        .replace("{all}", all)
        .replace("{ingress}", Integer.toString(ingressPort))
        .replace("{admin}", adminPorts.get(node).toString());
  }

  private static String url(int port) {
    return "http://" + Host.LOOPBACK + ":" + port;
  }

  /** The program inherits no variables, sends no telemetry, and seeks no cloud credentials. */
  private List<String> command(Path program, String... arguments) {
    List<String> words = new ArrayList<>(List.of("env", "-i", "-C", home + "", "HOME=" + home));
    words.addAll(List.of("DO_NOT_TRACK=1", "AWS_EC2_METADATA_DISABLED=true", program + ""));
    words.addAll(List.of(arguments));
    return words;
  }

  /** Starts the cluster, and registers the handlers. Only one start is possible. */
  @Override
  public void start() throws Exception {
    launch(handlers, false);
    super.start();
    await("its leaders", () -> count("partitions", "list", leaderOn("\\d+")) == PARTITIONS);
    await("its metadata", () -> count("metadata-server", "list-servers", "Member") == NODES);
    SocketAddress admin = Host.LOCAL.reach(adminPorts.get(0));
    String deployment = "{\"uri\":\"" + url(handlersPort) + "\"}";
    await(
        "its handlers",
        () -> {
          requireAllAlive();
          return credits().status() == 200
              && Connection.ask(admin, "POST /deployments", JSON, deployment).status() / 100 == 2;
        });
    for (Node node : nodes) {
      await(node + " to know the handlers", () -> health(node).text().contains("Wallet"));
    }
  }

  /** Counts the matches in a table of restatectl. */
  private int count(String subject, String verb, String pattern) throws IOException {
    requireAllAlive();
    List<String> words =
        command(
            programs.resolve("restatectl"), "--address", url(fabricPorts.get(0)), subject, verb);
    String table = Commands.outputOf(Commands.start(words));
    return (int) Pattern.compile(pattern).matcher(table).results().count();
  }

  private static String leaderOn(String nodeNumber) {
    return "(?m)^\\s*\\d+\\s+N" + nodeNumber + ":\\d+\\s+Leader";
  }

  @Override
  public void requireAllAlive() throws IOException {
    super.requireAllAlive();
    requireAlive(handlers);
  }

  @Override
  String text(Request request, long timeoutMillis) {
    String line = "POST /Wallet/" + request.key();
    String headers = "Idempotency-Key: " + Long.toHexString(request.id()) + "\r\n" + JSON;
    return switch (request.action()) {
      case DEPOSIT -> Connection.request(line + "/deposit", headers, "" + request.cents());
      case TRANSFER ->
          Connection.request(
              line + "/transfer",
              headers,
              "{\"to\":\"account"
                  + request.payee(accounts())
                  + "\",\"cents\":"
                  + request.cents()
                  + "}");
      case READ -> Connection.request(line + "/balance", "", "");
      case WITHDRAW, COUNT, READ_TALLY ->
          throw new IllegalArgumentException("Restate's wallet has no handler for " + request);
    };
  }

  @Override
  long tally(Answer answer) throws IOException {
    return json.readTree(answer.text()).path("balance").asLong();
  }

  /** A credit counts when its handler has run, which is one commit early. */
  @Override
  boolean hasCredited() {
    Answer answer = credits();
    return answer.status() == 200 && Long.parseLong(answer.text()) >= acceptedTransfers();
  }

  private Answer credits() {
    return Connection.ask(handlers.http(), "GET /credits", "");
  }

  /** No case with gaps runs on Restate, so its partitions need not be told apart. */
  @Override
  int partitionOf(int account) {
    return 0;
  }

  @Override
  int partitionsLedBy(Node node) throws IOException {
    return count("partitions", "list", leaderOn(Integer.toString(nodes.indexOf(node) + 1)));
  }

  @Override
  boolean isReady(Node node) {
    return health(node).status() == 200;
  }

  private static Answer health(Node node) {
    return Connection.ask(node.http(), "GET /restate/health", "");
  }
}
