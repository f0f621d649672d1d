package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.process.FreePorts;

/** The service of src-docs/first-service.md, with its configuration, as a cluster of one node. */
class AccountServiceTest {

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Integer> ports = new ArrayList<>(FreePorts.find(2));

  @TempDir private Path directory = Path.of("");

  @Test
  void requests_areAppliedOnce_acrossARestart() throws Exception {
    ActorSystem<Void> system = AccountService.start(configuration());
    try {
      assertThat(call("POST", "alice/deposit/100/order-1")).isEqualTo("200 balance 100");
      assertThat(call("POST", "alice/deposit/100/order-1")).isEqualTo("200 balance 100");
      assertThat(call("POST", "alice/deposit/999/order-1")).startsWith("422");
      assertThat(call("POST", "alice/withdraw/30/order-2")).isEqualTo("200 balance 70");
      assertThat(List.of("withdraw/500/a", "withdraw/-1/b", "deposit/" + Long.MAX_VALUE + "/c"))
          .allSatisfy(
              bad -> assertThat(call("POST", "alice/" + bad)).isEqualTo("409 refused, balance 70"));
      assertThat(call("POST", "alice/deposit/much/d")).startsWith("400");
      assertThat(call("POST", "alice/steal/1/e")).startsWith("404");
      RaftNode node = RaftNode.get(system);
      assertThat(node.takeSnapshot(node.partitionFor("alice"), Duration.ofMinutes(1)))
          .succeedsWithin(Duration.ofMinutes(1))
          .isInstanceOf(SnapshotResult.Taken.class);
    } finally {
      stop(system);
    }

    ports.set(1, FreePorts.find(1).get(0)); // the first server may still be closing
    system = AccountService.start(configuration());
    try {
      assertThat(call("POST", "alice/deposit/100/order-1")).isEqualTo("200 balance 100");
      assertThat(call("GET", "alice")).isEqualTo("200 balance 70");
    } finally {
      stop(system);
    }
  }

  private String call(String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(1) + "/" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body().strip();
  }

  private Config configuration() {
    return ConfigFactory.parseString(
            """
            pekko.remote.artery.canonical.port = %1$d
            raft-actors.node.initial-nodes = ["n1@127.0.0.1:%1$d"]
            raft-actors.node.client.deadline = 60s
            http-port = %2$d
            raft-actors.persistence.rocksdb.store.directory = "%3$s"
            """
                .formatted(ports.get(0), ports.get(1), directory))
        .withFallback(ConfigFactory.parseResources("accounts.conf"))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }

  private static void stop(ActorSystem<Void> system) throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
