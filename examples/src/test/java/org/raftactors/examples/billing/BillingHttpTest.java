package org.raftactors.examples.billing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.billing.Protocol.CODECS;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.billing.Protocol.Charge;
import org.raftactors.examples.billing.Protocol.Outcome;
import org.raftactors.examples.billing.Protocol.Settle;
import org.raftactors.examples.billing.provider.Provider;
import org.raftactors.examples.billing.provider.Provider.Mode;
import org.raftactors.examples.billing.provider.Records;
import org.raftactors.http.WebServer;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The billing service on a real node, with the provider behind HTTP. */
@Tag("release")
@Tag("nodes")
@SuppressWarnings("try") // The provider only has to be open.
class BillingHttpTest {

  private static final Billing BILLING =
      BillingService.billing(ConfigFactory.parseResources("billing.conf"));

  private final int port = FreePorts.findBlock(1);
  private final HttpPayments payments = new HttpPayments(URI.create("http://127.0.0.1:" + port));
  private final Records records = new Records();

  private TestCluster cluster() {
    return TestCluster.builderPerSystem(
            system ->
                RaftApplication.of(
                    CODECS, StateStore.get(system).recording(BILLING, Invoices.calls(payments))))
        .views(Invoices.OPEN)
        .nodes(1)
        .start();
  }

  private static WebServer open(TestCluster cluster) throws IOException {
    return WebServer.open("127.0.0.1", 0, api(cluster, 256).routes());
  }

  private static BillingApi api(TestCluster cluster, int maxRequests) {
    var client = cluster.remote().client(CODECS);
    return new BillingApi(new WebCallers<>(client, maxRequests), client);
  }

  private CompletableFuture<HttpResponse<String>> send(WebServer server, String line) {
    String[] words = line.split(" ", 2);
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + words[1]))
            .method(words[0], BodyPublishers.noBody());
    return payments.http().sendAsync(request.build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> ask(WebServer server, String request) {
    return await(request)
        .atMost(Duration.ofMinutes(3))
        .pollDelay(Duration.ZERO)
        .until(() -> send(server, request).get(), reply -> reply.statusCode() != 504);
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILS", "HANGS"})
  void healthyInvoices_areAllPaid_whileOneNeverGetsAnAnswer(Mode mode) throws Exception {
    Set<String> asked = ConcurrentHashMap.newKeySet();
    Function<String, Mode> modes =
        key -> {
          asked.add(key);
          return key.startsWith("c1/") ? mode : Mode.WORKS;
        };
    try (var provider = new Provider(port, records, modes);
        TestCluster cluster = cluster();
        WebServer server = open(cluster)) {
      for (int i = 1; i <= 40; i++) {
        ask(server, "PUT /customers/c" + i + "/email/c" + i + "@example.com");
        ask(server, "PUT /customers/c" + i + "/subscriptions/news/monthly/1");
        if (i == 1) { // The failing charge is ahead of all others.
          await().atMost(Duration.ofMinutes(3)).until(() -> asked.contains("c1/news/0/0"));
        }
      }

      for (int i = 2; i <= 40; i++) {
        assertThat(ask(server, "GET /customers/c" + i + "/invoices/news/0/outcome").body())
            .contains("\"PAID\"");
      }
      assertThat(ask(server, "GET /invoices/CHARGING").body())
          .containsOnlyOnce("\"key\"")
          .contains("customer/c1\"", "\"next\":null");
      assertThat(records.paid()).hasSize(39);
      assertThat(ask(server, "GET /customers/c1/invoices/news/0").body()).contains("CHARGING");
    }
  }

  @Test
  void api_answersEachRoute() throws Exception {
    try (var provider = new Provider(port, records, key -> Mode.WORKS);
        TestCluster cluster = cluster();
        WebServer server = open(cluster)) {
      String steps =
          """
          409 PUT /customers/ann/subscriptions/news/monthly/2 | 'ann' is not an active customer
          200 PUT /customers/ann/email/ann+bills@example.com | ACTIVE
          409 PUT /customers/bob/email/Ann+bills@example.com | is taken
          200 GET /addresses/ANN+bills%40example.com | "ann"
          400 PUT /customers/ann/subscriptions/news/monthly/0 | Seats are from 1 to 9999
          400 PUT /customers/bob/email/nobody | 'PUT /customers/bob/email/nobody'
          400 PUT /customers/bob/email/b%00b@example.com | no blank, control code or /
          200 PUT /customers/ann/subscriptions/news/monthly/2 | "cents":1800
          200 GET /customers/ann/invoices/news/0/outcome | "PAID"
          200 GET /customers/ann/invoices/news%2F0 | "PAID"
          400 PUT /customers/bob/email/b%2Fb@example.com | no blank, control code or /
          404 GET /customers/ann/invoices/news/1 | {}
          200 DELETE /customers/ann/subscriptions/news | "renews":false
          200 GET /customers/ann/subscriptions/news | "periods":1
          200 GET /customers/ann/subscriptions/news | {"seats":2,"every":"MONTHS","cents":1800,"start":"2
          200 DELETE /customers/ann | {}
          200 GET /customers/ann | DELETED
          """;
      for (String step : steps.lines().toList()) {
        var reply = ask(server, step.substring(4, step.indexOf(" | ")));
        assertThat(reply.statusCode()).as(step).isEqualTo(Integer.parseInt(step.substring(0, 3)));
        assertThat(reply.body()).as(step).contains(step.substring(step.indexOf(" | ") + 3));
        assertThat(reply.headers().allValues("Content-Type"))
            .as(step)
            .containsExactly(
                reply.statusCode() == 400 ? "text/plain; charset=UTF-8" : "application/json");
      }
      var routes = api(cluster, 1).routes();
      var badEscape = cluster.await(routes.answer("GET /addresses/100%@example.com", Map.of(), ""));
      assertThat(badEscape.status()).isEqualTo(400);
      assertThat(badEscape.body().toString()).contains("two hex digits");
    }
  }

  @Test
  void retryOfARegistration_getsItsFirstAnswer_afterLaterChanges() {
    try (TestCluster cluster = cluster()) {
      var routes = api(cluster, 1).routes();
      String steps =
          """
          200 1 PUT /customers/ann/email/a@example.com
          409 2 PUT /customers/bob/email/a@example.com
          200 3 DELETE /customers/ann
          200 1 PUT /customers/ann/email/a@example.com
          200 4 PUT /customers/bob/email/b@example.com
          409 2 PUT /customers/bob/email/a@example.com
          """;
      for (String step : steps.lines().toList()) {
        String[] words = step.split(" ", 3);
        var reply = routes.answer(words[2], Map.of("Idempotency-Key", words[1]), "");
        assertThat(cluster.await(reply).status()).as(step).hasToString(words[0]);
      }
    }
  }

  @Test
  void rejectedRequest_isToldToRepeat() {
    BillingApi stopped;
    try (TestCluster cluster = cluster()) {
      stopped = api(cluster, 1);
    }

    var answer = stopped.routes().answer("DELETE /customers/ann", Map.of(), "");
    var reply = answer.toCompletableFuture().join();

    assertThat(reply.status()).isEqualTo(504);
    assertThat(reply.headers()).containsEntry("Retry-After", "1");
    assertThat(reply.body().toString())
        .startsWith("There is no outcome yet, so repeat")
        .contains("Rejected");
  }

  @Test
  void waitingCaller_isToldToAskAgain_whenTheServerStops() throws Exception {
    try (TestCluster cluster = cluster();
        WebServer server = open(cluster);
        var caller = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      String request = "GET /customers/ann/invoices/news/0/outcome HTTP/1.1\r\nHost: a\r\n\r\n";
      caller.getOutputStream().write(request.getBytes(UTF_8));
      ask(server, "GET /customers/ann"); // The server has then read the earlier request, too.

      server.close();

      assertThat(new String(caller.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 504")
          .containsIgnoringCase("Retry-After: 1")
          .endsWith("\nThere is no outcome yet, so repeat the request: this node is stopping.\n");
    }
  }

  @Test
  void charge_takesTheMoneyOnce_afterTheProviderHasForgottenItsKey() throws Exception {
    var forgetful = new Records(Duration.ZERO, InstantSource.system());
    try (var provider = new Provider(port, forgetful, key -> Mode.WORKS)) {
      var charge = new Charge("ann", "news/0", 900, "a");
      assertThat(payments.charge(charge)).isEqualTo(Outcome.PAID);
      assertThat(payments.charge(charge)).isEqualTo(Outcome.PAID);
    }
    assertThat(forgetful.paid()).hasSize(1);
  }

  @Test
  void provider_keepsTheFirstAnswerOfEachKey(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("records.txt");
    var mode = new AtomicReference<>(Mode.WORKS);
    try (var provider = new Provider(port, Records.in(file), key -> mode.get())) {
      assertThat(payments.charge(new Charge("ann", "news/0", 900, "a"))).isEqualTo(Outcome.PAID);
      assertThat(payments.settle(new Settle("ann", "news/1", "b"))).isEqualTo(Outcome.NOT_PAID);
      assertThat(payments.charge(new Charge("ann", "news/1", 900, "b")))
          .isEqualTo(Outcome.NOT_PAID);

      mode.set(Mode.DECLINES);
      assertThat(payments.charge(new Charge("ann", "news/0", 900, "a"))).isEqualTo(Outcome.PAID);
      assertThat(payments.settle(new Settle("ann", "news/0", "a"))).isEqualTo(Outcome.PAID);
      assertThat(payments.charge(new Charge("ann", "news/2", 900, "c")))
          .isEqualTo(Outcome.NOT_PAID);
      var another =
          HttpRequest.newBuilder(payments.provider().resolve("/charge/bob/news/0/900"))
              .header("Idempotency-Key", "a")
              .POST(BodyPublishers.noBody())
              .build();
      assertThat(payments.http().send(another, BodyHandlers.discarding()).statusCode())
          .isEqualTo(422);
      mode.set(Mode.FAILS);
      assertThatThrownBy(() -> payments.charge(new Charge("ann", "news/0", 900, "a")))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("503");
    }
    assertThat(Records.in(file).all())
        .map(Records.Entry::toString)
        .containsExactly("a ann/news/0 900 paid", "b - 0 not-paid", "c ann/news/2 900 not-paid");
  }
}
