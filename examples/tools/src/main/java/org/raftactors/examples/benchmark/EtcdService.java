package org.raftactors.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.chaos.HttpConnection;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.testkit.ports.FreePorts;

/** Three nodes of etcd with its defaults. Each write is a put, and each read is linearizable. */
final class EtcdService extends Service {

  static final String NAME = "etcd";

  private static final int NODES = 3;

  private final ObjectMapper json = new ObjectMapper();

  EtcdService(Path program, Path root) {
    super(NAME);
    Path home = root.resolve(NAME);
    List<Integer> ports = FreePorts.find(2 * NODES);
    List<String> urls = ports.stream().map(port -> "http://" + HOST + ":" + port).toList();
    List<String> peers =
        IntStream.range(0, NODES).mapToObj(i -> "e" + i + "=" + urls.get(NODES + i)).toList();
    for (int i = 0; i < NODES; i++) {
      List<String> arguments =
          List.of(
              "--name=e" + i,
              "--data-dir=" + home.resolve("e" + i),
              "--listen-client-urls=" + urls.get(i),
              "--advertise-client-urls=" + urls.get(i),
              "--listen-peer-urls=" + urls.get(NODES + i),
              "--initial-advertise-peer-urls=" + urls.get(NODES + i),
              "--initial-cluster=" + String.join(",", peers));
      nodes.add(process(program, "e" + i, ports.get(i), arguments, home));
    }
  }

  /** Looks for the program in the given directory, or without one on the PATH. */
  static Optional<Path> find(@Nullable Path given) {
    return (given == null ? Machine.searchPath() : Stream.of(given))
        .map(directory -> directory.resolve(NAME))
        .filter(Files::isExecutable)
        .findFirst();
  }

  @Override
  HttpConnection.Answer send(HttpConnection connection, Request request) {
    String key = "{\"key\":" + quoted("account" + request.account());
    return request.action() == Action.READ
        ? connection.send("POST /v3/kv/range", "", key + "}")
        : connection.send(
            "POST /v3/kv/put", "", key + ",\"value\":" + quoted("" + request.cents()) + "}");
  }

  private static String quoted(String text) {
    return '"' + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + '"';
  }

  @Override
  int partitionOf(int account) {
    return 0;
  }

  @Override
  int partitionsLedBy(NodeProcess node) throws IOException {
    HttpConnection.Answer answer = status(node);
    if (answer.status() != 200) {
      return 0;
    }
    JsonNode status = json.readTree(answer.text());
    return status.path("leader").equals(status.at("/header/member_id")) ? 1 : 0;
  }

  /** A node of etcd answers clients only after it has joined its cluster. */
  @Override
  boolean isReady(NodeProcess node) {
    return status(node).status() == 200;
  }

  private static HttpConnection.Answer status(NodeProcess node) {
    try (var connection = new HttpConnection(HOST, node.httpPort())) {
      return connection.send("POST /v3/maintenance/status", "", "{}");
    }
  }
}
