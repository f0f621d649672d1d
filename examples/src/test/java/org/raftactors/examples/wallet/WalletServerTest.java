package org.raftactors.examples.wallet;

import static java.lang.Integer.parseInt;
import static java.net.http.HttpRequest.BodyPublishers.noBody;
import static java.net.http.HttpRequest.BodyPublishers.ofString;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.examples.ThrowAwayCa;
import org.raftactors.fixtures.Await;
import org.raftactors.http.WebRoutes;
import org.raftactors.http.WebServer;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The service of src-docs/first-service.md, with its configuration, as a cluster of one node. */
@Tag("long")
class WalletServerTest {

  private HttpClient http = HttpClient.newHttpClient();
  private String scheme = "http";
  private Map<String, String> own = Map.of();

  private final List<Integer> ports = FreePorts.find(3);

  @TempDir private Path directory = Path.of("");

  @Test
  void requests_areAppliedOnce_acrossARestart() throws Exception {
    ActorSystem<Void> system = start();
    try {
      assertThat(post("alice/deposit/100", "order-1")).isEqualTo("200 balance 100");
      assertThat(post("alice/deposit/100", "order-1")).isEqualTo("200 balance 100");
      assertThat(post("alice/deposit/999", "order-1")).startsWith("422");
      assertThat(post("alice/deposit/100", "\"order-1\"")).isEqualTo("200 balance 100");
      var twoIds =
          request("alice/deposit/1").headers("Idempotency-Key", "a", "Idempotency-Key", "b");
      assertThat(send(twoIds.POST(noBody()))).startsWith("400").contains("only once");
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

  @Test
  void retry_isRecognized_whenRelease070HasMadeItsId() throws Exception {
    ActorSystem<Void> system = start();
    try {
      var client = RaftNode.get(system).client(Wallet.application(system));
      var id = RequestId.of("order-1", "POST /alice/deposit/100");
      Await.get(client.proposeOnce(new Wallet.Deposit("alice", 100), id)).resultOrThrow();

      assertThat(post("alice/deposit/100", "order-1")).isEqualTo("200 balance 100");
      assertThat(post("%61lice/deposit/100?attempt=2", "order-1", "any body"))
          .isEqualTo("200 balance 100");
      assertThat(post("alice/deposit/0100", "order-1"))
          .isEqualTo("422 This Idempotency-Key was used for another request of this account.");
      assertThat(send(request("a%2fb")))
          .startsWith("400 'GET /a%2fb' is not a valid request.\nUse GET");
      assertThat(send(request("alice"))).isEqualTo("200 balance 100");
    } finally {
      stop(system);
    }
  }

  @Test
  void route_reportsNoSuccess_forAWriteThatIsNotCommitted() throws Exception {
    ActorSystem<Void> system = start();
    try {
      var callers = new WebCallers<>(RaftNode.get(system).client(Wallet.application(system)), 1);
      var careless =
          new WebRoutes()
              .on(
                  "POST /{status}",
                  call ->
                      callers
                          .write(call, new Wallet.Deposit("ann", 1), it -> WebReply.of(200, it))
                          .thenApply(any -> WebReply.of(parseInt(call.path("status")), "")));
      for (int status : List.of(200, 202, 204, 303, 409)) {
        var refused = careless.answer("POST /" + status, Map.of(), "");
        var done = careless.answer("POST /" + status, Map.of("Idempotency-Key", "" + status), "");

        assertThat(Await.get(refused).status())
            .isEqualTo(status == 202 || status == 409 ? status : 500);
        assertThat(Await.get(done).status()).isEqualTo(status);
      }
    } finally {
      stop(system);
    }
  }

  private void useTls() throws Exception {
    Path files = directory.resolve("tls");
    new ThrowAwayCa(files).issue("n1");
    var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (var ca = Files.newInputStream(files.resolve("ca.crt"))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(ca));
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    var context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    http = HttpClient.newBuilder().sslContext(context).build();
    scheme = "https";
    own = Map.of("http-tls.certificate", files + "/n1.crt", "http-tls.key", files + "/n1.key");
  }

  @Test
  void pipelinedRequests_areAnswered_overTls() throws Exception {
    useTls();
    ActorSystem<Void> system = start();
    URI server = request("").build().uri();
    var sockets = http.sslContext().getSocketFactory();
    try (var socket = sockets.createSocket(server.getHost(), server.getPort())) {
      socket.setSoTimeout(30_000);
      String both = "GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(both.getBytes(UTF_8));

      String replies = new String(socket.getInputStream().readAllBytes(), UTF_8);
      assertThat(replies.lines()).filteredOn("balance 0"::equals).hasSize(2);
    } finally {
      stop(system);
    }
  }

  @Test
  void json_isValidatedAndAppliedOnce_overTls() throws Exception {
    useTls();
    ActorSystem<Void> system = start();
    try {
      assertThat(order("1", "{'action':'deposit','cents':100}")).isEqualTo("200 {\"balance\":100}");
      assertThat(order("1", "{'action':'deposit','cents':100}")).isEqualTo("200 {\"balance\":100}");
      assertThat(order("1", "{'action':'deposit','cents':999}")).startsWith("422");
      assertThat(order("2", "{'action':'withdraw','cents':101}"))
          .isEqualTo("409 {\"balance\":100}");
      assertThat(order("3", "{'action':'deposit'}")).startsWith("400").contains("'cents'");
      assertThat(order("3", "{'action':'deposit','cents':0}"))
          .startsWith("400")
          .contains("'cents'");
      assertThat(order("3", "{'action':'transfer','cents':1}")).startsWith("400").contains("'to'");
      assertThat(order("3", "{'action':'transfer','cents':1,'to':'a b'}"))
          .startsWith("400")
          .contains("'to'");
      assertThat(post("alice", "3", " ".repeat(2 << 20))).startsWith("413");
      assertThat(post("bob/deposit/5", "4")).isEqualTo("200 balance 5");
      assertThat(order("3", "{'action':'transfer','cents':30,'to':'bob'}" + " ".repeat(500_000)))
          .startsWith("200");
      awaitBalance("bob", 35);
      assertThat(send(request("alice/json"))).isEqualTo("200 {\"balance\":70}");
    } finally {
      stop(system);
    }
  }

  @Test
  void waitingCaller_isToldToAskAgain_whenTheServerCloses() throws Exception {
    ActorSystem<Void> system = start();
    try {
      var callers = new WebCallers<>(RaftNode.get(system).client(Wallet.application(system)), 1);
      var waits = new CountDownLatch(1);
      var routes =
          new WebRoutes()
              .otherwise(
                  call -> {
                    waits.countDown();
                    return callers.readWhen(
                        call,
                        "alice",
                        it -> it.balance() > 0,
                        Duration.ofHours(1),
                        it -> WebReply.of(200, it));
                  });
      var server = WebServer.open("127.0.0.1", 0, routes);
      var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port())).build();
      var reply = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
      await().atMost(Duration.ofMinutes(1)).until(() -> waits.getCount() == 0);
      server.close();

      assertThat(Await.get(reply).body()).contains("repeat the request", "stopping");
      assertThat(Await.get(reply).headers().firstValue("Retry-After")).contains("1");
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

  private String post(String path, String id, String body) throws Exception {
    return send(request(path).header("Idempotency-Key", id).POST(ofString(body)));
  }

  private String order(String id, String json) throws Exception {
    return post("alice", id, json.replace('\'', '"'));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + ports.get(1) + "/" + path));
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
                .formatted(ports.get(0), ports.get(1), directory.resolve("data"), ports.get(2)))
        .withFallback(ConfigFactory.parseMap(own))
        .withFallback(ConfigFactory.parseResources("wallet.conf"))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }

  private static void stop(ActorSystem<Void> system) throws Exception {
    system.terminate();
    Await.get(system.getWhenTerminated());
  }
}
