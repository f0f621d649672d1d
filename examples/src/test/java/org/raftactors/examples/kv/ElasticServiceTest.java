package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Token;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.testkit.internal.ports.FreePorts;

/** An operator reshapes two nodes of the service, which run in this JVM, with {@code kv-admin}. */
@Tag("release")
@Tag("nodes")
class ElasticServiceTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final String HOST = "127.0.0.1";
  private static final String QUICK =
      """
      pekko.cluster.jmx.enabled = off
      pekko.remote.artery.advanced.shutdown-flush-timeout = 100ms
      raft-actors.node { form-cluster = off, hand-over-timeout = 100ms }
      raft-actors.reshaping.merge-max-bytes = 64 KiB
      """;

  @TempDir Path directory;

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeEach
  void start() throws Exception {
    List<Integer> ports = FreePorts.find(2);
    String seeds = "n1@%s:%d,n2@%s:%d".formatted(HOST, ports.get(0), HOST, ports.get(1));
    for (int i = 1; i <= 2; i++) {
      String line =
          "--node-id n%d --zone z%d --host %s --port %d --http-port 1 --partitions 1 --seeds %s --data-dir"
              .formatted(i, i, HOST, ports.get(i - 1), seeds);
      String[] arguments =
          Stream.concat(
                  Stream.of(line.split(" ")), Stream.of(directory.resolve("n" + i).toString()))
              .toArray(String[]::new);
      Config config =
          ConfigFactory.parseString(QUICK).withFallback(NodeArguments.parse(arguments).config());
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "kv", config);
      systems.add(system);
      var application = RaftApplication.of(KvCodecs.ALL, partition -> new KvStateMachine());
      RaftNode node = RaftNode.get(system);
      KvBackend backend =
          new RaftBackend(system, node, node.client(application), Duration.ofSeconds(5));
      int httpPort = ServedStore.serve(system, backend, KvLimits.from(config));
      addresses.add("http://" + HOST + ":" + httpPort);
      node.start(application);
    }
  }

  @AfterEach
  void stop() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(
        each ->
            each.getWhenTerminated().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join());
  }

  @Test
  void key_keepsValueVersionAndTokens_throughSplitMoveAndMerge() throws Exception {
    HttpResponse<String> first = send("PUT /kv/a one", 200);
    assertThat(admin(0, "split --key a --watch")).contains("p2 holds the upper part");
    assertThat(admin(0, "split --key a")).contains("p2 holds the upper part");
    assertReads(first, "one", 1);
    HttpResponse<String> second =
        send("POST /kv/a/cas {\"expect\":\"one\",\"update\":\"two\"}", 200);
    assertThat(second.body()).contains("\"swapped\":true", "\"partition\":2");
    awaitAnswer("GET /kv-digest?partition=2", "\"keys\":1");
    awaitAnswer("GET /kv-digest?partition=1", "\"keys\":0");

    transferTheLeadershipOfP2();
    moveTheOnlyReplicaOfP2();
    assertThat(admin(0, "merge p2 1 --watch --json"))
        .endsWith("{\"outcome\":\"done\",\"partition\":1}");
    assertReads(second, "two", 2);
    assertThat(send("PUT /kv/a three", 200).body()).contains("\"version\":3", "\"partition\":1");
    assertThat(admin(1, "split 2")).contains("there is no partition p2: it was merged into p1");

    refuseALargeMerge();
    createAndRemoveByName();
    for (String bad :
        List.of(
            "split?partition=1&att=0",
            "split?partition=1&at=8",
            "split?partition=1&key=a",
            "split?partition=1&wait=1",
            "merge?partition=1",
            "remove?name=a&name=b",
            "replicate?factor=1&partition=1")) {
      assertThat(send("POST /cluster/" + bad, 400).body()).contains("parameter");
    }
  }

  private void transferTheLeadershipOfP2() {
    admin(0, "transfer p2 --to n1");
    assertThat(admin(0, "transfer p2 --to n2")).startsWith("n2 leads p2");
    assertThat(send("POST /cluster/transfer?partition=2&to=n1", 200).body())
        .contains("\"partition\":2", "\"leader\":\"n1\"");
    assertThat(send("POST /cluster/transfer?partition=9&to=n1", 409).body())
        .contains("\"reason\":\"no-such-partition\"");
    send("POST /cluster/transfer?partition=2", 400);
  }

  private void moveTheOnlyReplicaOfP2() throws Exception {
    awaitAnswer("GET /cluster/partitions", "z1", "z2");
    assertThat(admin(0, "balance off")).contains("balancing is off");
    admin(0, "replication-factor 1 --partition p2 --watch");
    assertThat(admin(0, "replication-factor")).contains("cluster is 2", "p2: factor 1, voters 1");
    int from = admin(0, "partitions --key a").contains("n1@z1") ? 1 : 2;
    admin(0, "move 2 --from n%d --to n%d --watch".formatted(from, 3 - from));
    assertThat(admin(0, "partitions --key a"))
        .contains("@z" + (3 - from))
        .doesNotContain("@z" + from);
    assertThat(admin(0, "balance --watch")).endsWith("no replica needs to move");
  }

  private void refuseALargeMerge() throws Exception {
    send("POST /cluster/split?key=a&wait=true", 200);
    send("PUT /kv/a " + "x".repeat(100_000), 200);
    await()
        .atMost(CEILING)
        .until(() -> admin(0, "partitions --key a --json").matches(".*\"bytes\":1[0-9]{5}.*"));
    assertThat(admin(1, "merge 1 3 --json")).contains("too-large", "merge-max-bytes = 65536");
  }

  private void createAndRemoveByName() throws Exception {
    assertThat(admin(0, "create a&b=ü%")).endsWith("is p4");
    assertThat(admin(0, "partitions"))
        .containsSubsequence(
            "p1", "0000000000000000..", "p3", "..ffffffffffffffff", "p4", "$'a&b=\\xc3\\xbc%'");
    awaitAnswer("GET /kv-digest?partition=4", "\"keys\":0");
    assertThat(admin(0, "remove a&b=ü% --yes --watch")).endsWith("p4 is removed");
  }

  private void assertReads(HttpResponse<String> write, String value, long version) {
    String token = write.headers().firstValue("Raft-Token").orElseThrow();
    HttpResponse<String> read = send("GET /kv/a?level=at-least&token=" + token, 200);
    assertThat(read.body()).isEqualTo(value);
    assertThat(read.headers().firstValueAsLong("Kv-Version")).hasValue(version);
    assertThat(read.headers().firstValueAsLong("Kv-Index")).hasValue(Token.parse(token).index());
  }

  private void awaitAnswer(String request, String... parts) {
    await()
        .atMost(CEILING)
        .untilAsserted(() -> assertThat(send(request, 200).body()).contains(parts));
  }

  /** Repeats a request at the second node, under one idempotency key, until it gets the status. */
  private HttpResponse<String> send(String line, int status) {
    String[] words = line.split(" ", 3);
    HttpRequest request =
        new ClientCredentials(Map.of())
            .request(URI.create(addresses.get(1) + words[1]))
            .header("Idempotency-Key", UUID.randomUUID().toString())
            .method(words[0], HttpRequest.BodyPublishers.ofString(words.length > 2 ? words[2] : ""))
            .build();
    return await(words[1])
        .atMost(CEILING)
        .pollDelay(Duration.ZERO)
        .until(
            () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
            answer -> answer.statusCode() == status);
  }

  /** Repeats a command until it ends with the status: a node that stalls makes it fail. */
  private String admin(int status, String line) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    await(line)
        .atMost(CEILING)
        .pollDelay(Duration.ZERO)
        .untilAsserted(
            () -> {
              bytes.reset();
              int ended =
                  KvAdmin.run(String.join(",", addresses), List.of(line.split(" ")), out, out);
              assertThat(ended).as("%s", bytes.toString(StandardCharsets.UTF_8)).isEqualTo(status);
            });
    return bytes.toString(StandardCharsets.UTF_8).strip();
  }
}
