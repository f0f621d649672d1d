package org.raftactors.examples.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Nodes of the unchanged starter project. They are seen only through their ports for callers and
 * operators.
 */
public final class StarterService extends MoneyService {

  private static final Pattern WAITING = Pattern.compile("(?m)^raft_messages_waiting\\S* (\\S+)");

  private final ObjectMapper json = new ObjectMapper();
  private final Starter starter;
  private final Path home;
  private final List<Host> hosts;
  private final List<Integer> remotingPorts;
  private final List<Integer> adminPorts;
  private final List<SocketAddress> admins = new ArrayList<>();
  private final int[] partitions;

  /** A node in a namespace of its own runs as another user, so its local token is not found. */
  private final String token = UUID.randomUUID().toString();

  private final Path tokens;

  /** Prepares a node on each host. Their data and logs go to a folder in the given one. */
  public StarterService(Starter starter, List<? extends Host> hosts, int accounts, Path root)
      throws IOException {
    super(starter.name(), accounts);
    this.starter = starter;
    this.hosts = List.copyOf(hosts);
    home = root.resolve(starter.name());
    tokens = Files.createTempFile(Files.createDirectories(root), starter.name(), ".tokens");
    Files.writeString(tokens, "admin " + token);
    remotingPorts = FreePorts.find(hosts.size());
    adminPorts = FreePorts.find(hosts.size());
    partitions = new int[accounts];
    for (int port : FreePorts.find(hosts.size())) {
      int i = nodes.size();
      List<String> settings = settings(i);
      settings.add("-Dhttp-port=" + port);
      nodes.add(new Node("n" + (i + 1), hosts.get(i), port, starter.nodeCommand(settings), home));
      admins.add(hosts.get(i).reach(adminPorts.get(i)));
    }
  }

  private List<String> settings(int node) {
    String id = "n" + (node + 1);
    List<String> jvm = new ArrayList<>(List.of("-Draft-actors.node.node-id=" + id));
    jvm.add("-Draft-actors.node.bootstrap=on");
    jvm.add("-Draft-actors.node.partitions=4");
    jvm.add("-Dpekko.remote.artery.canonical.hostname=" + hosts.get(node).address());
    jvm.add("-Dpekko.remote.artery.canonical.port=" + remotingPorts.get(node));
    jvm.add("-Draft-actors.admin.server.port=" + adminPorts.get(node));
    jvm.add("-Draft-actors.security.tokens=" + tokens);
    jvm.add("-Draft-actors.security.plain-text=allowed"); // the hosts may have a private network
    jvm.add("-Draft-actors.persistence.rocksdb.store.directory=" + home.resolve(id));
    for (int i = 0; i < hosts.size(); i++) {
      String address = hosts.get(i).address() + ":" + remotingPorts.get(i);
      jvm.add("-Draft-actors.node.initial-nodes." + i + "=n" + (i + 1) + "@" + address);
    }
    return jvm;
  }

  /** Returns the JVM options with which another program can take the place of the first node. */
  public List<String> optionsOfFirstNode() throws IOException {
    return starter.options(settings(0));
  }

  /** Returns the folder with the data and the log of each node. */
  public Path home() {
    return home;
  }

  public List<Integer> remotingPorts() {
    return remotingPorts;
  }

  /** Makes a class archive, as the starter's build does. */
  public void train(Path archive) throws Exception {
    Node training = new Node("training", Host.LOCAL, 0, starter.trainingCommand(archive), home);
    launch(training, false);
    await("its class archive", () -> !training.process().isAlive());
    if (training.process().awaitExit() != 0 || !Files.exists(archive)) {
      throw new IllegalStateException(
          "no class archive was made: " + training.process().outputTail(5));
    }
  }

  /** Asks for the partition of each account, which the gaps need. */
  public void locateAccounts() throws Exception {
    for (int i = 0; i < partitions.length; i++) {
      int account = i;
      await(
          "the partition of an account",
          () -> {
            JsonNode found = list(0, "/cluster/partitions?key=account" + account);
            partitions[account] = found.at("/0/id").asInt();
            return found.size() == 1;
          });
    }
  }

  private Answer askAsOperator(int node, String path) {
    String header = "Authorization: Bearer " + token + "\r\n";
    return Connection.ask(admins.get(node), "GET " + path, header, "");
  }

  /** Returns the partitions that a route for operators lists, or none if it fails. */
  private JsonNode list(int node, String path) throws IOException {
    Answer answer = askAsOperator(node, path);
    return json.readTree(answer.status() == 200 ? answer.text() : "{}").path("partitions");
  }

  /** This also waits until the senders know of the credits. */
  @Override
  boolean hasCredited() {
    for (int node = 0; node < admins.size(); node++) {
      Matcher waiting = WAITING.matcher(askAsOperator(node, "/metrics").text());
      if (!waiting.find() || Double.parseDouble(waiting.group(1)) != 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  String text(Request request, long timeoutMillis) {
    String path = "/" + request.key();
    String line =
        switch (request.action()) {
          case DEPOSIT, COUNT -> "POST " + path + "/deposit/" + request.cents();
          case TRANSFER ->
              "POST "
                  + path
                  + "/transfer/account"
                  + request.payee(accounts())
                  + "/"
                  + request.cents();
          case WITHDRAW -> "POST " + path + "/withdraw/" + request.cents();
          case READ, READ_TALLY -> "GET " + path;
        };
    String id = "Idempotency-Key: " + Long.toHexString(request.id()) + "\r\n";
    return Connection.request(line, id + "Request-Timeout-Ms: " + timeoutMillis + "\r\n", "");
  }

  @Override
  long tally(Answer answer) {
    return Long.parseLong(answer.text().substring("balance ".length()).strip());
  }

  @Override
  int partitionOf(int account) {
    return partitions[account];
  }

  /** Partition 0 does not count, because it has no accounts. */
  @Override
  int partitionsLedBy(Node node) throws IOException {
    int led = 0;
    for (JsonNode each : list(nodes.indexOf(node), "/raft/partitions")) {
      led += each.path("id").asInt() != 0 && each.path("role").asText().equals("leader") ? 1 : 0;
    }
    return led;
  }

  /** Returns the index that a node has applied in each of its partitions. */
  Map<Integer, Long> appliedIndexes(Node node) throws IOException {
    Map<Integer, Long> indexes = new HashMap<>();
    for (JsonNode each : list(nodes.indexOf(node), "/raft/partitions")) {
      indexes.put(each.path("id").asInt(), each.path("appliedIndex").asLong());
    }
    return indexes;
  }

  /** The wallet opens its port when it is ready. */
  @Override
  boolean isReady(Node node) {
    return Connection.ask(node.http(), "GET /", "").status() != 0;
  }
}
