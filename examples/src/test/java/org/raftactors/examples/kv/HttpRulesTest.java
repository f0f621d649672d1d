package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;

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
        .contains("Kv-Version: 1")
        .doesNotContain("Content-Length")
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
        .startsWith("HTTP/1.1 200 ");
    assertThat(ServedStore.exchange(port, "GET /kv-digest?partition=1 HTTP/1.1\r\n\r\n"))
        .startsWith("HTTP/1.1 400 ");
  }

  @Test
  void answers_forbidCaching() throws Exception {
    String forbidden = "Cache-Control: no-store\r\n";
    assertThat(ask("GET /kv/a", "")).contains(forbidden);
    assertThat(ask("PUT /kv/a", "v")).contains(forbidden);
    assertThat(ask("GET /kv/a?level=lease", "")).contains(forbidden);
    assertThat(ask("GET /", "")).containsOnlyOnce("Cache-Control").contains("no-cache");
  }
}
