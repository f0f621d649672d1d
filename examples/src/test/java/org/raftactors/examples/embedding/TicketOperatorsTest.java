package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.NodeConfig;
import org.raftactors.testkit.internal.ports.FreePorts;

class TicketOperatorsTest {

  @TempDir private Path directory = Path.of("");

  @Test
  void operators_areAnswered_beforeTheNodeHasStarted() throws Exception {
    int port = FreePorts.one();
    String host = "127.0.0.1";
    Config config =
        new NodeConfig("n1", host, port, host, List.of("n1@" + host + ":" + port), directory, 1)
            .load(Map.of());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "tickets", config);
    String node =
        "http://127.0.0.1:" + get(TicketOperators.serve(system, 0)).localAddress().getPort();
    assertThat(ask(node + "/health/live").statusCode()).isEqualTo(200);
    HttpResponse<String> ready = ask(node + "/health/ready");
    assertThat(ready.statusCode()).isEqualTo(503);
    assertThat(ready.body()).contains("the node has not started its replicas yet");
    system.terminate();
    get(system.getWhenTerminated());
  }

  private static HttpResponse<String> ask(String address) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(address)).build(),
            HttpResponse.BodyHandlers.ofString());
  }
}
