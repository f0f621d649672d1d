package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.admin.internal.auth.LocalToken;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.WebReply;

/** Rules of HTTP on which clients, browsers, caches and load balancers rely. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpRulesTest {

  private final ServedStore served =
      new ServedStore(ConfigFactory.parseString("raft-actors.admin.host-names = [kv.shop.test]"));
  private FakeBackend backend = new FakeBackend();
  private int port;

  @BeforeEach
  void serve() throws Exception {
    backend = new FakeBackend();
    port = served.serve(backend, FakeBackend.limits());
  }

  @AfterAll
  void stop() {
    served.close();
  }

  private String ask(String methodAndTarget, String body, String... headers) throws IOException {
    return ServedStore.exchange(port, ServedStore.request(methodAndTarget, body, headers));
  }

  private int status(String methodAndTarget, String body, String... headers) throws IOException {
    return Integer.parseInt(ask(methodAndTarget, body, headers).substring(9, 12));
  }

  @Test
  void appliedWrite_getsAFinalStatus_whenItsResultIsLost() throws Exception {
    backend.nextProposal =
        CompletableFuture.completedFuture(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
    assertThat(ask("POST /kv/a/add", "{\"by\":1}", "Idempotency-Key: 7"))
        .startsWith("HTTP/1.1 410 ")
        .contains("\"error\":\"applied\"", "\"reason\":\"result-lost\"", "do not send it again");
  }

  @Test
  void add_isNotProposed_withoutAnId() throws Exception {
    assertThat(ask("POST /kv/a/add", "{\"by\":1}"))
        .startsWith("HTTP/1.1 400 ")
        .contains("Idempotency-Key");
    assertThat(status("POST /kv/a/add", "{\"by\":1}", "Idempotency-Key: 1", "Idempotency-Key: 2"))
        .isEqualTo(400);
    assertThat(backend.asked).isNotDone();
  }

  /** A retry may reach a node of release 0.8.0, which computes these keys and ids. */
  @Test
  void write_hasTheKeyAndTheIdOfTheLastRelease() throws Exception {
    String id = "Idempotency-Key: \"a \\\"b\"";
    ask("POST /kv/a+b;c%2F%C3%BC%25/add?x=1", "{ \"by\": 3.0 }", id);
    ask("PUT /kv/a", "v", id);
    ask("PUT /kv/a", "v", id, "If-None-Match: *");
    ask("POST /kv/a/cas", "{\"update\":\"w\",\"expect\":\"v\"}", id);
    ask("DELETE /kv/a", "", id);

    assertThat(backend.asked).isCompletedWithValue(new KvCommand.Add("a+b;c/ü%", 3));
    assertThat(backend.ids)
        .containsExactlyElementsOf(
            Stream.of("add 3", "put v", "cas absent v", "cas 1 v w", "delete")
                .map(content -> RequestId.of("a \"b", content))
                .toList());
  }

  @Test
  void operatorRoutes_needTheLocalToken_unlessTheyShowTheStatus() throws Exception {
    backend.adminRoutes = Directives.complete("served");
    port = served.serve(backend, FakeBackend.limits());
    String token = LocalToken.find(URI.create("http://127.0.0.1:" + port)).orElseThrow();

    for (String request :
        List.of("GET /raft/backup", "POST /cluster/leave", "GET /kv/../raft/rows")) {
      assertThat(ask(request, "")).startsWith("HTTP/1.1 401 ").contains(port + ".token");
    }
    assertThat(ask("GET /raft/backup", "", "Authorization: Bearer " + token)).endsWith("served");
    assertThat(ask("GET /cluster/partitions", "")).endsWith("served");
  }

  /** The guard alone opens no port. */
  @Test
  void status_needsAToken_beyondLoopback() throws Exception {
    var access = new KvAccess(served.system, InetAddress.getByAddress(new byte[4]), port);

    assertThat(access.refusal("GET", "/cluster/partitions", name -> "").map(WebReply::status))
        .contains(401);
    assertThat(access.refusal("GET", "/health/ready", name -> "")).isEmpty();
    assertThat(access.refusal("PUT", "/kv/a", name -> "")).isEmpty();
  }

  @Test
  void documentedLimits_holdInTheFormOfTheService() throws Exception {
    assertThat(status("PUT /kv/a?" + "b".repeat(8_000), "v", "A: " + "b".repeat(60_000)))
        .isEqualTo(200);
    assertThat(ask("GET /kv/a?" + "b".repeat(9_000), ""))
        .contains(" 413 ", "{\"error\":\"too-large\"");
    assertThat(ask("GET /kv/a", "", "A: " + "b".repeat(66_000)))
        .contains(" 431 ", "{\"error\":\"bad-request\"");
  }

  @Test
  void putIfAbsent_createsAKeyOnlyOnce() throws Exception {
    assertThat(ask("PUT /kv/a", "first", "If-None-Match: *"))
        .startsWith("HTTP/1.1 200 ")
        .endsWith("{\"index\":1,\"term\":5,\"partition\":1,\"version\":1}\n");
    assertThat(status("PUT /kv/a", "second", "if-none-match: *")).isEqualTo(412);
    assertThat(ask("GET /kv/a", "")).endsWith("\r\nfirst");

    assertThat(status("PUT /kv/binary", "\u00ff")).isEqualTo(200);
    assertThat(status("PUT /kv/binary", "text", "If-None-Match: *")).isEqualTo(412);
  }

  @Test
  void deleteIfPresent_tellsWhetherTheKeyExisted() throws Exception {
    assertThat(status("DELETE /kv/a", "", "If-Match: *")).isEqualTo(412);
    assertThat(status("PUT /kv/a", "first")).isEqualTo(200);
    assertThat(status("DELETE /kv/a", "", "If-Match: *")).isEqualTo(200);
    assertThat(status("GET /kv/a", "")).isEqualTo(404);
  }

  @Test
  void write_isNotProposed_ifItsConditionIsFalseOrCannotBeEvaluated() throws Exception {
    assertThat(status("PUT /kv/a", "v", "If-Match: \"1\"")).isEqualTo(412);
    assertThat(status("DELETE /kv/a", "", "If-Match: \"1\"")).isEqualTo(412);
    assertThat(status("POST /kv/a/add", "{\"by\":1}", "If-Match: \"1\"")).isEqualTo(412);
    for (String header :
        List.of("If-Match: *", "If-None-Match: *\r\nIf-Match: *", "Content-Range: bytes 5-5/11")) {
      assertThat(status("PUT /kv/a", "v", header)).as(header).isEqualTo(400);
    }
    assertThat(status("PUT /kv/a", "\u00ff", "If-None-Match: *")).isEqualTo(400);
    assertThat(status("DELETE /kv/a", "", "If-None-Match: *")).isEqualTo(400);
    assertThat(status("POST /kv/a/add", "{\"by\":1}", "If-None-Match: *")).isEqualTo(400);
    assertThat(backend.asked).isNotDone();
  }

  /** RFC 9110, sections 13.1.2 and 13.1.4: keys have neither entity tags nor dates. */
  @Test
  void write_isApplied_ifItsConditionHoldsForEveryKey() throws Exception {
    for (String header :
        List.of("If-None-Match: \"*\"", "If-Unmodified-Since: Sat, 29 Oct 1994 19:43:31 GMT")) {
      assertThat(status("PUT /kv/a", "first", header)).as(header).isEqualTo(200);
      assertThat(status("PUT /kv/a", "second", header)).as(header).isEqualTo(200);
      assertThat(ask("GET /kv/a", "")).endsWith("\r\nsecond");
      assertThat(status("DELETE /kv/a", "", header)).as(header).isEqualTo(200);
      assertThat(status("GET /kv/a", "")).isEqualTo(404);
    }
  }

  @Test
  void read_evaluatesItsConditions() throws Exception {
    assertThat(status("GET /kv/a", "", "If-None-Match: *")).isEqualTo(404);
    assertThat(status("PUT /kv/a", "first")).isEqualTo(200);
    assertThat(ask("GET /kv/a", "", "If-None-Match: *"))
        .startsWith("HTTP/1.1 304 ")
        .contains("kv-version: 1")
        .doesNotContainIgnoringCase("Content-Length")
        .endsWith("\r\n\r\n");
    assertThat(status("GET /kv/a", "", "If-None-Match: \"1\"")).isEqualTo(200);
    assertThat(status("GET /kv/a", "", "If-Match: *")).isEqualTo(200);
    assertThat(status("GET /kv/a", "", "If-Match: \"1\"")).isEqualTo(412);
  }

  @Test
  void pageOfAnotherOrigin_writesNothing() throws Exception {
    for (String header :
        List.of(
            "Sec-Fetch-Site: cross-site",
            "Sec-Fetch-Site: same-site",
            "Origin: http://site.test",
            "Origin: http://localhost:3000",
            "Origin: null")) {
      assertThat(status("POST /kv/a/add", "{\"by\":1}", header)).as(header).isEqualTo(403);
      assertThat(status("PUT /kv/a", "1", header)).as(header).isEqualTo(403);
      assertThat(status("GET /kv/a", "", header)).as(header).isEqualTo(404);
    }
    assertThat(backend.asked).isNotDone();
    assertThat(status("PUT /kv/a", "1", "Origin: http://localhost")).isEqualTo(200);
    assertThat(status("PUT /kv/a", "1", "Sec-Fetch-Site: same-origin", "Origin: https://p.test"))
        .isEqualTo(200);
  }

  @Test
  void foreignHostName_readsNothing_onLoopbackWithoutTokens() throws Exception {
    assertThat(status("GET /health/live", "", "Host: balancer.example:8443")).isNotEqualTo(403);
    for (String host : List.of("site.test:8081", "127.0.0.1.site.test:1", "site.test.:8081")) {
      assertThat(ask("GET /kv/a", "", "Host: " + host))
          .startsWith("HTTP/1.1 403 ")
          .contains("raft-actors.admin.host-names");
    }
    for (String host :
        List.of("LOCALHOST:1", "n1:1", "127.0.0.1:1", "[::1]:1", "kv.shop.test:1", "proxy.test")) {
      assertThat(status("GET /kv/a", "", "Host: " + host)).as(host).isEqualTo(404);
    }
  }

  @Test
  void requestWithoutHost_isServed_ifItsVersionAllowsIt() throws Exception {
    assertThat(ServedStore.exchange(port, "GET /kv-digest?partition=1 HTTP/1.0\r\n\r\n"))
        .startsWith("HTTP/1.0 200 ");
  }

  @Test
  void answers_forbidCaching() throws Exception {
    String forbidden = "cache-control: no-store\r\n";
    assertThat(ask("GET /kv/a", "")).contains(forbidden);
    assertThat(ask("PUT /kv/a", "v")).contains(forbidden);
    assertThat(ask("GET /kv/a?level=lease", "")).contains(forbidden);
    assertThat(ask("GET /", "")).containsOnlyOnce("cache-control").contains("no-cache");
  }
}
