package org.raftactors.examples.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Nodes of etcd with its defaults. Each write is a put, and each read is linearizable. */
public final class EtcdService extends ServiceWithLeaders {

  public static final String NAME = "etcd";

  private final ObjectMapper json = new ObjectMapper();

  /** Prepares a node on each host. Their data and logs go to a folder in the given one. */
  public EtcdService(Path program, List<? extends Host> hosts, int accounts, Path root) {
    super(NAME, accounts);
    Path home = root.resolve(NAME);
    List<String> urls =
        hosts.stream().map(host -> url(host.address(), FreePorts.find(1).get(0))).toList();
    List<String> peers =
        IntStream.range(0, hosts.size()).mapToObj(i -> "e" + i + "=" + urls.get(i)).toList();
    for (int port : FreePorts.find(hosts.size())) {
      int i = nodes.size();
      List<String> command =
          List.of(
              program.toString(),
              "--name=e" + i,
              "--data-dir=" + home.resolve("e" + i),
              "--listen-client-urls=" + url(Host.LOOPBACK, port),
              "--advertise-client-urls=" + url(Host.LOOPBACK, port),
              "--listen-peer-urls=" + urls.get(i),
              "--initial-advertise-peer-urls=" + urls.get(i),
              "--initial-cluster=" + String.join(",", peers));
      nodes.add(new Node("e" + i, hosts.get(i), port, command, home));
    }
  }

  private static String url(String address, int port) {
    return "http://" + address + ":" + port;
  }

  @Override
  String text(Request request, long timeoutMillis) {
    String key = "{\"key\":" + quoted(request.key());
    return switch (request.action()) {
      case READ, READ_TALLY -> Connection.request("POST /v3/kv/range", "", key + "}");
      case DEPOSIT, TRANSFER, WITHDRAW, COUNT ->
          Connection.request(
              "POST /v3/kv/put", "", key + ",\"value\":" + quoted("" + request.cents()) + "}");
    };
  }

  private static String quoted(String text) {
    return '"' + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + '"';
  }

  /** A put replaces the value, so there is no money to count. */
  @Override
  void record(Request request, Answer last) {}

  /** The version of a key is the number of its puts. */
  @Override
  long tally(Answer answer) throws IOException {
    return json.readTree(answer.text()).at("/kvs/0/version").asLong();
  }

  @Override
  int partitionOf(int account) {
    return 0;
  }

  @Override
  int partitionsLedBy(Node node) throws IOException {
    Answer answer = status(node);
    if (answer.status() != 200) {
      return 0;
    }
    JsonNode status = json.readTree(answer.text());
    return status.path("leader").equals(status.at("/header/member_id")) ? 1 : 0;
  }

  /** A node of etcd answers clients only after it has joined its cluster. */
  @Override
  boolean isReady(Node node) {
    return status(node).status() == 200;
  }

  private static Answer status(Node node) {
    return Connection.ask(node.http(), "POST /v3/maintenance/status", "{}");
  }
}
