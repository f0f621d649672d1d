package org.raftactors.examples.wallet;

import static java.net.http.HttpRequest.BodyPublishers.noBody;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.fixtures.Await;
import org.raftactors.testkit.ports.FreePorts;

/** The service of src-docs/first-service.md, with its configuration, as a cluster of one node. */
@Tag("long")
class WalletServerTest {

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Integer> ports = FreePorts.find(3);

  @TempDir private Path directory = Path.of("");

  @Test
  void requests_areAppliedOnce_acrossARestart() throws Exception {
    ActorSystem<Void> system = start();
    try {
      assertThat(post("alice/deposit/100", "order-1")).isEqualTo("200 balance 100");
      assertThat(post("alice/deposit/100", "order-1")).isEqualTo("200 balance 100");
      assertThat(post("alice/deposit/999", "order-1")).startsWith("422");
      assertThat(post("alice/withdraw/30", "order-2")).isEqualTo("200 balance 70");
      for (String refused : List.of("withdraw/71", "transfer/bob/71", "deposit/0")) {
        assertThat(post("alice/" + refused, refused)).isEqualTo("409 balance 70");
      }
      for (String bad : List.of("withdraw/-1", "deposit/4294967297", "steal/1", "transfer/1")) {
        assertThat(post("alice/" + bad, bad)).startsWith("400").contains(bad, "1 to 9 digits");
      }
      assertThat(send(request("alice/deposit/1").POST(noBody())))
          .startsWith("400")
          .contains("Idempotency-Key");

      assertThat(post("alice/transfer/bob/20", "order-3")).isEqualTo("200 balance 50");
      awaitBalance("alice", 70); // Bob has no account yet.
      assertThat(post("bob/deposit/5", "order-4")).isEqualTo("200 balance 5");
      assertThat(post("alice/transfer/bob/30", "order-5")).isEqualTo("200 balance 40");
      assertThat(post("alice/transfer/eve/30", "order-5")).startsWith("422");
      awaitBalance("bob", 35);
    } finally {
      stop(system);
    }

    system = start();
    try {
      assertThat(post("alice/deposit/100", "order-1")).isEqualTo("200 balance 100");
      assertThat(send(request("alice"))).isEqualTo("200 balance 40");
      assertThat(send(request("bob"))).isEqualTo("200 balance 35");
    } finally {
      stop(system);
    }
  }

  private ActorSystem<Void> start() throws Exception {
    ActorSystem<Void> system = WalletService.start(configuration());
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> send(request("")).startsWith("400"));
    URI readiness = URI.create("http://127.0.0.1:" + ports.get(2) + "/health/ready");
    assertThat(send(HttpRequest.newBuilder(readiness))).startsWith("200");
    return system;
  }

  private void awaitBalance(String account, int cents) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> send(request(account)), ("200 balance " + cents)::equals);
  }

  private String post(String path, String id) throws Exception {
    return send(request(path).header("Idempotency-Key", id).POST(noBody()));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(1) + "/" + path));
  }

  private String send(HttpRequest.Builder request) throws Exception {
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body().strip();
  }

  private Config configuration() {
    return ConfigFactory.parseString(
            """
            pekko.remote.artery.canonical.port = %1$d
            raft-actors.node.initial-nodes = ["n1@127.0.0.1:%1$d"]
            raft-actors.node.client.deadline = 60s
            raft-actors.admin.server.port = %4$d
            http-port = %2$d
            raft-actors.persistence.rocksdb.store.directory = "%3$s"
            """
                .formatted(ports.get(0), ports.get(1), directory, ports.get(2)))
        .withFallback(ConfigFactory.parseResources("wallet.conf"))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }

  private static void stop(ActorSystem<Void> system) throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }
}
