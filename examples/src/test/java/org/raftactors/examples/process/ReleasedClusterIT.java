package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.cluster.Restore;
import org.raftactors.fixtures.Installed;

/**
 * Opens the data and the backup of a cluster of each release. That cluster has been through two
 * splits, a merge, and the join and leave of a fourth node. It has a named partition and 48 request
 * ids.
 */
@Tag("release")
@Tag("upgrades")
class ReleasedClusterIT {

  private static final Path RELEASED = Path.of("src/test/resources/released");
  private static final List<String> AT_LEVEL_8 = List.of("0.7.0", "0.8.0");
  private static final ObjectMapper JSON = new ObjectMapper();

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  private final HttpClient http = HttpClient.newHttpClient();

  static List<String> releases() {
    return List.of("0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void cluster_hasAllKeysAndRequestIds_withTheDataOfARelease(String release) throws Exception {
    assertContents(release, prepare(unpack(release), 3));
  }

  /** Each kill strikes all nodes that run, and the next start goes on from what it has left. */
  @ParameterizedTest
  @MethodSource("releases")
  void cluster_hasAllKeysAndRequestIds_afterKillsDuringTheRaise(String release) throws Exception {
    Path data = unpack(release);
    List<NodeProcess> nodes = prepare(data, 3);

    if (!AT_LEVEL_8.contains(release)) {
      Map<String, String> before = FileHashes.of(data);
      List<NodeProcess> majority = nodes.subList(0, 2);
      start(majority);
      for (NodeProcess node : majority) {
        awaiting(node + " waits").until(() -> node.output().contains("It waits for [n3]"));
      }
      kill(majority);
      assertThat(FileHashes.of(data)).isEqualTo(before);
    }

    start(nodes);
    awaiting("the first node opens its store")
        .pollInterval(Duration.ofMillis(5))
        .until(() -> nodes.stream().anyMatch(it -> Files.exists(data.resolve(it.id(), "LEVEL-8"))));
    kill(nodes);

    start(nodes);
    cluster.awaitLevel(nodes.subList(0, 1));
    kill(nodes);

    assertContents(release, nodes);
  }

  private Path unpack(String release) throws IOException, InterruptedException {
    Installed.program("tar");
    Path data = Files.createDirectories(cluster.file("data"));
    String archive = RELEASED.resolve("kv-cluster-" + release + ".tar.gz").toString();
    assertThat(Programs.run("tar", "-xzf", archive, "-C", data.toString()).status()).isZero();
    return data;
  }

  @ParameterizedTest
  @MethodSource("releases")
  void newCluster_hasAllKeysAndRequestIds_withTheBackupOfARelease(String release) throws Exception {
    Path data = cluster.file("data");
    Restore.restore(RELEASED.resolve("kv-backup-" + release), data.resolve("n1"));
    assertContents(release, prepare(data, 1));
  }

  private List<NodeProcess> prepare(Path data, int count) {
    String host = cluster.node(1).host();
    String seeds =
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> "n%d@%s:%d".formatted(i, host, cluster.port(i)))
            .collect(Collectors.joining(","));
    List<NodeProcess> nodes = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      String id = "n" + i;
      int httpPort = cluster.node(i).httpPort();
      List<String> arguments =
          List.of(
              "--node-id",
              id,
              "--host",
              host,
              "--port",
              "" + cluster.port(i),
              "--http-port",
              "" + httpPort,
              "--seeds",
              seeds,
              "--data-dir",
              data.resolve(id).toString());
      nodes.add(cluster.process(id, host, httpPort, arguments, "released-" + id));
    }
    return nodes;
  }

  private static void start(List<NodeProcess> nodes) throws IOException {
    for (NodeProcess node : nodes) {
      node.start();
    }
  }

  private static void kill(List<NodeProcess> nodes) throws InterruptedException {
    for (NodeProcess node : nodes) {
      node.kill();
    }
  }

  private void assertContents(String release, List<NodeProcess> nodes) throws IOException {
    start(nodes);
    nodes.forEach(cluster::awaitReady);
    JsonNode expected =
        JSON.readTree(RELEASED.resolve("kv-contents-" + release + ".json").toFile());
    int turn = 0;
    for (Map.Entry<String, JsonNode> add : expected.get("adds").properties()) {
      NodeProcess node = nodes.get(turn++ % nodes.size());
      String path = "/kv/" + add.getValue().get(0).asText() + "/add";
      String answer =
          awaiting("an answer to " + add.getKey())
              .until(
                  () ->
                      cluster.client.post(
                          node, path, "{\"by\":3}", Map.of("Idempotency-Key", add.getKey())),
                  reply -> reply.status() == 200)
              .body();
      assertThat(JSON.readTree(answer).get("value"))
          .as(add.getKey())
          .isEqualTo(add.getValue().get(1));
    }
    for (Map.Entry<String, JsonNode> value : expected.get("values").properties()) {
      assertThat(read(nodes.get(turn++ % nodes.size()), value.getKey()))
          .as(value.getKey())
          .isEqualTo(value.getValue().asText());
    }
    JsonNode listed = JSON.readTree(cluster.client.get(nodes.get(0), "/cluster/partitions").body());
    assertThat(listed.get("partitions"))
        .map(partition -> partition.get("id"))
        .containsExactlyElementsOf(
            expected.get("partitions").valueStream().map(each -> each.get(0)).toList());
    cluster.awaitLevel(nodes);
  }

  private String read(NodeProcess node, String key) {
    String encoded = URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    URI address = URI.create("http://%s:%d/kv/%s".formatted(node.host(), node.httpPort(), encoded));
    HttpResponse<byte[]> answer =
        awaiting("an answer for " + key)
            .until(
                () ->
                    http.send(
                        HttpRequest.newBuilder(address).build(),
                        HttpResponse.BodyHandlers.ofByteArray()),
                each -> each.statusCode() < 500);
    return answer.statusCode() == 200 ? HexFormat.of().formatHex(answer.body()) : "absent";
  }
}
