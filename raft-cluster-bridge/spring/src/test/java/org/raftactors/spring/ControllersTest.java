package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;

@Tag("long")
@RaftTest(
    classes = {Tally.class, Callers.class},
    properties = {
      "server.address=127.0.0.1",
      "raft-actors.node.partitions=1",
      "raft-actors.spring.max-body-bytes=1 KiB",
      // The only replica is always the leader, so no outcome below depends on this time.
      "raft-actors.node.client.deadline=3m",
      "raft-actors.node.client.exactly-once.deadline=3m"
    })
class ControllersTest {

  private static final String ID = "Idempotency-Key";
  private static final String[] FORM = {
    ID, "1", "Content-Type", "application/x-www-form-urlencoded"
  };

  private final ApplicationContext context;

  @Autowired
  ControllersTest(ApplicationContext context) {
    this.context = context;
  }

  private String answer(String path, @Nullable String body, String... headers) {
    return Tally.answer(context, path, body, headers);
  }

  private static String add(String name, int by) {
    return "{\"name\":\"%s\",\"by\":%s}".formatted(name, by);
  }

  @ParameterizedTest
  @CsvSource({"add", "indirect", "function/plain", "function/bound"})
  void retry_getsTheFirstAnswer_unlessItsTargetOrBodyDiffers(String route) {
    String path = "/" + route;
    String name = route.replace('/', '-');
    assertThat(answer(path, add(name, 2), ID, "1")).isEqualTo("200 {\"sum\":2}");
    assertThat(answer(path, add(name, 2), ID, "1")).isEqualTo("200 {\"sum\":2}");
    assertThat(answer(path, add(name, 4), ID, "1")).startsWith("422 ");
    assertThat(answer(path + "?a", add(name, 2), ID, "1")).startsWith("422 ");
    assertThat(answer(path, add(name, 2))).startsWith("400 ").contains(ID);
    assertThat(answer("/sums/" + name, null)).isEqualTo("200 {\"sum\":2}");
  }

  @ParameterizedTest
  @CsvSource({"add", "repeatable"})
  void id_belongsToTheSignedInCustomer(String route) {
    String path = "/" + route;
    String one = add("shared " + route, 1);
    for (String token : List.of("first", "renewed")) {
      assertThat(answer(path, one, ID, "1", "Customer", "ann", "Authorization", token))
          .isEqualTo("200 {\"sum\":1}");
      assertThat(answer(path, one, ID, "1", "Customer", "bob")).isEqualTo("200 {\"sum\":2}");
    }
    for (String customer : List.of("ann", "bob")) {
      assertThat(answer(path, add("shared " + route, 2), ID, "1", "Customer", customer))
          .startsWith("422 ");
    }
  }

  @Test
  void write_gets400_afterTheEndThatItsCallerNames() {
    assertThat(
            answer("/add", add("ended", 1), ID, "1", "Idempotency-Until", "2020-01-01T00:00:00Z"))
        .startsWith("400 ")
        .contains("request-expired", "has passed");
  }

  @ParameterizedTest
  @CsvSource({"Authorization, Bearer", "x-api-key, key", "Cookie, JSESSIONID="})
  void id_isNotShared_betweenTheCredentialsOfUnnamedCallers(String header, String prefix) {
    String one = add("tokens " + header, 1);
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(answer("/add", one, ID, "1", header, prefix + "ann", "Cookie", "seen=" + attempt))
          .isEqualTo("200 {\"sum\":1}");
      assertThat(answer("/add", one, ID, "1", header, prefix + "bob")).startsWith("422 ");
    }
  }

  @ParameterizedTest
  @CsvSource({"add, X-Other", "add, Authorization", "repeatable, X-Other", "repeatable, X-API-Key"})
  void retry_getsTheFirstAnswer_ifTheFirstAttemptHasMadeItsSession(String route, String header) {
    String one = add("new session " + route + header, 1);
    for (String cookie : List.of("none=1", "JSESSIONID=made")) {
      assertThat(answer("/" + route, one, ID, "1", header, "same", "Cookie", cookie))
          .isEqualTo("200 {\"sum\":1}");
    }
  }

  @ParameterizedTest
  @CsvSource({"add", "repeatable"})
  void retryWithARandomId_getsTheFirstAnswer_afterANodeHasReplacedItsSession(String route) {
    String one = add("lost session " + route, 1);
    String id = "0b0e8f6c-52d1-4c7e-9a35-6f1d2c3b4a59";
    for (String cookie : List.of("JSESSIONID=lost", "JSESSIONID=made", "none=1")) {
      assertThat(answer("/" + route, one, ID, id, "Cookie", cookie)).isEqualTo("200 {\"sum\":1}");
    }
  }

  @ParameterizedTest
  @CsvSource({"add", "repeatable"})
  void id_isNotShared_betweenSessionsBehindOneAuthorization(String route) {
    String one = add("gateway " + route, 1);
    String path = "/" + route;
    assertThat(answer(path, one, ID, "1", "Authorization", "all", "Cookie", "JSESSIONID=ann"))
        .isEqualTo("200 {\"sum\":1}");
    assertThat(answer(path, one, ID, "1", "Authorization", "all", "Cookie", "JSESSIONID=bob"))
        .startsWith("422 ");
  }

  @ParameterizedTest
  @CsvSource({"x-user, ''", "tenant, ''", "Cookie, login="})
  void id_isNotShared_betweenTheValuesThatAControllerTakes(String header, String prefix) {
    String one = add("bound " + header, 1);
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(answer("/bound", one, ID, "1", header, prefix + "ann", "Cookie", "n=" + attempt))
          .isEqualTo("200 {\"sum\":1}");
      assertThat(answer("/bound", one, ID, "1", header, prefix + "bob")).startsWith("422 ");
    }
  }

  @ParameterizedTest
  @CsvSource({"inherited", "placeholder", "expression"})
  void id_isNotShared_howeverAParameterNamesItsHeader(String route) {
    String path = "/callers/" + route;
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(answer(path, add(route, 1), ID, "1", "X-User", "ann"))
          .isEqualTo("200 {\"sum\":1}");
      assertThat(answer(path, add(route, 1), ID, "1", "X-User", "bob")).startsWith("422 ");
    }
  }

  @Test
  void id_isNotShared_ifOnlyALaterValueOfAHeaderDiffers() {
    String one = add("two values", 1);
    assertThat(answer("/bound", one, ID, "1", "X-User", "staff", "X-User", "ann"))
        .isEqualTo("200 {\"sum\":1}");
    assertThat(answer("/bound", one, ID, "1", "X-User", "staff", "X-User", "bob"))
        .startsWith("422 ");
  }

  @Test
  void body_reachesTheController_afterAnInterceptorHasNamedTheCaller() {
    String path = "/callers/interceptor";
    String one = add("intercepted", 1);
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(answer(path, one, ID, "1", "X-User", "ann")).isEqualTo("200 {\"sum\":1}");
      assertThat(answer(path, one, ID, "1", "X-User", "bob")).isEqualTo("200 {\"sum\":2}");
    }
    assertThat(answer(path, add("intercepted", 2), ID, "1", "X-User", "ann")).startsWith("422 ");
  }

  @Test
  void body_staysInTheStream_afterTheControllerHasNamedTheCaller() {
    assertThat(answer("/callers/stream", "abc", ID, "1", "X-User", "ann"))
        .isEqualTo("200 {\"sum\":4}");
    assertThat(answer("/callers/stream", "xyz", ID, "1", "X-User", "ann")).startsWith("422 ");
  }

  @Test
  void filter_isToldWhereToNameTheCaller() {
    assertThat(answer("/callers/filter", add("filtered", 1), ID, "1", "X-User", "ann"))
        .contains("in a controller or an interceptor");
  }

  @Test
  void header_isOneId_withAndWithoutQuotes() {
    assertThat(answer("/add", add("quotes", 1), ID, "\"k\"")).isEqualTo("200 {\"sum\":1}");
    assertThat(answer("/add", add("quotes", 1), ID, "k")).isEqualTo("200 {\"sum\":1}");
    assertThat(answer("/add", add("quotes", 1), ID, "\"\"")).startsWith("400 ");
    assertThat(answer("/add", add("quotes", 1), ID, "a", ID, "b")).startsWith("400 ");
  }

  @Test
  void replies_areNeitherStoredNorSniffed_unlessTheRouteDecides() {
    for (String path : List.of("/sums/a", "/bare/a", "/cached")) {
      var headers = Tally.send(context, path, null).join().headers();
      assertThat(headers.allValues("Cache-Control"))
          .containsExactly(path.equals("/cached") ? "max-age=5" : "no-store");
      assertThat(headers.allValues("X-Content-Type-Options")).containsExactly("nosniff");
    }
    assertThat(Tally.send(context, "/add", "{").join().headers().map())
        .containsKey("x-content-type-options");
    assertThat(Tally.send(context, "/other", add("a", 1), ID, "1").join().headers().map())
        .doesNotContainKeys("cache-control", "x-content-type-options");
  }

  private HttpResponse<String> gated(String route, String limit, String token, String name) {
    String[] headers = {
      ID, "1", "Authorization", "Bearer " + token, "Limit", limit, "Ticket", name
    };
    return Tally.send(context, "/gated/" + route, add(name, 1), headers).join();
  }

  @ParameterizedTest
  @CsvSource({
    "write, none",
    "write, filter",
    "write, exception",
    "write, error",
    "write, body",
    "later, body",
    "bare, filter",
    "bare, body"
  })
  void appliedWrite_isAnswered_whenItsSecondPassWouldBeRefused(String route, String limit) {
    String name = route + "-" + limit;
    var answer = gated(route, limit, "good", name);

    assertThat(answer.statusCode() + " " + answer.body()).isEqualTo("200 {\"sum\":1}");
    assertThat(answer.headers().map()).containsKey("x-frame-options");
    assertThat(answer.headers().map()).doesNotContainKey("retry-after");
    List<String> calls = context.getBean(Gates.class).calls.getOrDefault(name, List.of());
    await().atMost(Duration.ofMinutes(3)).until(() -> calls.contains("end 200"));
  }

  @Test
  void secondPass_keepsTheUser_forReadsHandlersAndErrorPages() {
    assertThat(gated("read", "none", "good", "read").body()).isEqualTo("{\"sum\":0}");
    assertThat(gated("mapped", "none", "good", "mapped").body()).isEqualTo("proposed");
    assertThat(gated("user", "none", "good", "user").body()).isEqualTo("ann");
    assertThat(gated("conflict", "none", "good", "conflict").statusCode()).isEqualTo(409);
  }

  @Test
  void otherPasses_areRefusedAsWithoutTheStarter() {
    assertThat(gated("write", "none", "bad", "refused").statusCode()).isEqualTo(403);
    assertThat(gated("read", "filter", "good", "refused").statusCode()).isEqualTo(429);
    assertThat(gated("write", "filter", "good", "refused").statusCode()).isEqualTo(429);
    assertThat(gated("write", "body", "good", "refused").statusCode()).isEqualTo(429);
    assertThat(answer("/sums/refused", null)).isEqualTo("200 {\"sum\":0}");

    assertThat(gated("read", "body", "good", "limited").statusCode()).isEqualTo(429);
    assertThat(gated("foreign", "none", "good", "foreign").statusCode()).isEqualTo(403);
    assertThat(gated("forward", "none", "good", "forward").statusCode()).isEqualTo(403);
  }

  @Test
  void deliberate202_isKept() {
    assertThat(answer("/careless/accepted?by=0", "", ID, "1")).startsWith("202 ");
    assertThat(answer("/accepted", add("accepted", 1), ID, "1")).isEqualTo("202 {\"sum\":1}");
    assertThat(answer("/accepted", add("accepted", 0), ID, "2")).startsWith("503 ");
  }

  @ParameterizedTest
  @CsvSource({"reason, 201", "error, 200", "late, 201", "redirect, 302", "see-other, 303"})
  void statusOfSuccess_needsACommittedWrite(String route, int status) {
    assertThat(answer("/careless/" + route + "?by=0", "", ID, "failed")).startsWith("500 ");
    assertThat(answer("/careless/" + route + "?by=1", "", ID, "done")).startsWith(status + " ");
  }

  @Test
  void idContent_coversFormsAndUnreadBodies() {
    var first = Tally.send(context, "/form", "name=form&by=1", FORM).join();
    assertThat(first.statusCode() + " " + first.body()).isEqualTo("201 é1");
    assertThat(first.headers().firstValue("Location")).contains("/x");
    assertThat(answer("/form", "name=form&by=1", FORM)).isEqualTo("201 é1");
    assertThat(answer("/form", "name=form&by=2", FORM)).startsWith("422 ");
    assertThat(answer("/form?name=query", "by=1", FORM)).isEqualTo("201 é1");
    assertThat(answer("/form?name=query", "by=2", FORM)).startsWith("422 ");
    assertThat(answer("/unread", "a", ID, "1")).startsWith("200 ");
    assertThat(answer("/unread", "b", ID, "1")).startsWith("422 ");
  }

  @Test
  void write_isNotProposed_ifItsBodyCannotBeKept() {
    assertThat(answer("/stream", "a", ID, "1")).startsWith("500 ");
    assertThat(answer("/sums/stream", null)).isEqualTo("200 {\"sum\":0}");
    String part = "--b\r\nContent-Disposition: form-data; name=a\r\n\r\nx\r\n--b--\r\n";
    assertThat(answer("/unread", part, ID, "2", "Content-Type", "multipart/form-data; boundary=b"))
        .startsWith("415 ");
  }

  @ParameterizedTest
  @CsvSource({"/add", "/indirect", "/unread", "/function/plain"})
  void largeBody_gets413(String path) {
    assertThat(answer(path, add("x".repeat(2000), 1), ID, "large"))
        .startsWith("413 ")
        .contains("1024 bytes", "max-body-bytes");
  }

  @Test
  void otherControllers_workAsBefore() {
    assertThat(answer("/other", add("x".repeat(2000), 1), ID, "1")).isEqualTo("200 length 2000");
    assertThat(answer("/other", "{\"by\":1}")).isEqualTo("200 length 4");
    assertThat(answer("/other", "{")).startsWith("400 {");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          /add    | {"by":1}                                  | field 'name'
          /add    | {"name":null,"by":1}                      | field 'name'
          /add    | {"name":"\\ud83d","by":1}                  | field 'name' has half
          /add    | {"name":"a"}                              | field 'by'
          /add    | {"name":"a","by":null}                    | field 'by'
          /add    | {"name":"a","by":""}                      | field 'by'
          /add    | {"name":"a","by":"null"}                  | field 'by'
          /add    | {"name":"a","by":"many"}                  | field 'by'
          /add    | {"name":"a","by":99999999999}             | field 'by'
          /add    | {"name":"a","by":19.99}                   | field 'by' must be a whole number
          /add    | {"name":                                  | is not valid
          /add    | ~~                                        | needs a body
          /add    | null                                      | needs a body
          /add    | {"name":"a","by":1,"by":2}                | Duplicate field 'by'
          /add    | {"by":1,"by":2,"name":"a"}                | Duplicate field 'by'
          /visits | {"day":1}                                 | field 'day' must be a name
          /visits | {"day":"1"}                               | field 'day'
          /visits | {"hours":"NaN"}                           | field 'hours' must be finite
          /visits | {"hours":1e999}                           | field 'hours' must be finite
          /visits | {"at":1799000000000}                      | field 'at' must be a text in ISO
          /bare   | {"by":1}                                  | field 'name'
          /orders | {}                                        | field 'lines'
          /orders | {"lines":[],"tip":1e99999999}             | field 'tip' must have an exponent
          /orders | {"lines":[],"tip":"1e-99999999"}          | field 'tip' must have an exponent
          /orders | {"lines":[null]}                          | field 'lines[0]'
          /orders | {"lines":[{"count":1}]}                   | field 'lines[0].sku'
          /orders | {"lines":[{"sku":"a"}]}                   | field 'lines[0].count'
          /orders | {"lines":[{"sku":"a","count":-1}]}        | must not be negative
          /parcels | [{"pieces":1}]                           | field '[0].cents'
          /parcels | [{"cents":19.99,"pieces":1}]             | field '[0].cents' must be a whole
          /parcels | [{"cents":1,"pieces":1.5}]               | field '[0].pieces' must be a whole
          /shares | {"cents":[1,19.99]}                       | field 'cents[1]' must be a whole
          /shares | {"cents":[],"fee":19.99}                  | field 'fee' must be a whole
          """)
  void badJson_gets400WithTheField(String path, String json, String text) {
    assertThat(answer(path, json, ID, "bad")).startsWith("400 ").contains(text);
  }

  @Test
  void zeroAndOptionalFields_areAccepted() {
    assertThat(answer("/orders", "{\"lines\":[{\"sku\":\"a\",\"count\":0}]}"))
        .isEqualTo("200 lines 1");
    assertThat(answer("/shares", "{\"cents\":[0,1]}")).isEqualTo("200 shares 2");
    String visit = "{\"day\":\"MONDAY\",\"floor\":0,\"at\":1799000000,\"hours\":1.5}";
    assertThat(answer("/visits", visit)).isEqualTo("200 floor GROUND");
    assertThat(answer("/bytes", "[1.5]")).isEqualTo("200 bytes 5");
  }

  @Test
  void appliedWrite_isAnswered_despiteItsAcceptHeader() {
    assertThat(answer("/add", add("accept", 1), ID, "1", "Accept", "text/html"))
        .isEqualTo("200 {\"sum\":1}");
  }

  @Test
  void exception_reachesSpringsHandlers_fromAReplyFunction() {
    assertThat(answer("/absent", null)).startsWith("404 ");
  }

  @Test
  void bareOutcomes_getTheirStatuses() {
    assertThat(answer("/bare", add("bare", 1))).isEqualTo("200 {\"sum\":1}");
    assertThat(answer("/bare", add("bare", 2))).startsWith("422 ");
    assertThat(answer("/bare/bare", null)).isEqualTo("200 {\"sum\":1}");
    assertThat(answer("/joined", add("bare", 1))).isEqualTo("200 {\"sum\":2}");
    // The state machine divides by zero.
    assertThat(answer("/bare", add("throws", 0))).startsWith("503 ");
    assertThat(answer("/joined", add("throws", 0))).startsWith("503 ");
  }

  @Test
  void failedWrite_getsItsStatus_inAResponseEntity() {
    var failed = Tally.send(context, "/wrapped", add("throws", 0), ID, "1").join();
    assertThat(failed.statusCode()).isEqualTo(503);
    assertThat(failed.headers().firstValue("Location")).isEmpty();
    assertThat(answer("/wrapped/bare", add("throws", 0))).startsWith("503 ");
    assertThat(answer("/wrapped", add("wrapped", 1))).startsWith("400 ").contains(ID);

    var done = Tally.send(context, "/wrapped", add("wrapped", 1), ID, "1").join();
    assertThat(done.statusCode() + " " + done.body()).isEqualTo("201 {\"sum\":1}");
    assertThat(done.headers().firstValue("Location")).contains("/x");
    assertThat(answer("/wrapped/bare", add("wrapped", 1))).isEqualTo("200 {\"sum\":2}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stage",
        "void",
        "joined",
        "later",
        "body",
        "read",
        "writer",
        "flushed",
        "function",
        "async"
      })
  void failedWrite_gets500_ifItsControllerClaimsSuccess(String route) {
    assertThat(answer("/careless/" + route + "?by=0", "", ID, "failed")).startsWith("500 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"joined", "later", "body", "read", "writer", "flushed", "function", "async"})
  void committedWrite_getsTheControllersStatus(String route) {
    assertThat(answer("/careless/" + route + "?by=1", "", ID, "committed")).startsWith("20");
  }

  @Test
  void declinedWrite_leavesTheStatusToALaterStep() {
    assertThat(answer("/second-choice", "", ID, "1")).isEqualTo("200 {\"sum\":1}");
  }

  @Test
  void reply_keepsItsStatus_inAnHttpEntity() {
    assertThat(answer("/careless/entity?by=0", "", ID, "1")).startsWith("503 ");
    assertThat(answer("/careless/entity?by=-1", "", ID, "2")).isEqualTo("409 {\"sum\":-1}");
    assertThat(answer("/careless/entity?by=2", "", ID, "3")).isEqualTo("200 {\"sum\":1}");
  }

  @Test
  void failedStage_gets500_ifSpringTakesItForALostCaller() {
    assertThat(answer("/provider", add("provider", 1), ID, "1")).startsWith("500 ");
  }

  @Test
  void laterStage_answersTheSameRequest() {
    assertThat(answer("/twice", add("twice", 1), ID, "1")).isEqualTo("200 {\"sum\":2}");
    assertThatThrownBy(() -> context.getBean(Tally.Routes.class).read("a"))
        .hasMessageContaining("forRequest()");
  }

  @Test
  void secondWrite_fails_ifItsKeyHasAnotherCommandWithThatId() {
    String twoKeys = List.of(add("left", 1), add("right", 2)).toString();
    assertThat(answer("/pair", twoKeys, ID, "1")).isEqualTo("200 {\"sum\":2}");
    String repeated = List.of(add("same", 1), add("same", 1)).toString();
    assertThat(answer("/pair", repeated, ID, "1")).startsWith("500 ");

    String oneKey = List.of(add("pair", 1), add("pair", 2)).toString();
    assertThat(answer("/pair", oneKey, ID, "1")).startsWith("500 ");
    assertThat(answer("/sums/pair", null)).isEqualTo("200 {\"sum\":1}");
  }

  @Test
  void callersTimeout_shortensAWait() {
    assertThat(answer("/wait", null, "Request-Timeout-Ms", "50")).matches("(?s)50[34] .*");
    assertThat(answer("/wait", null, "Request-Timeout-Ms", "0")).startsWith("400 ");
  }

  @Test
  void meters_areInSpringsRegistry() {
    assertThat(context.getBean(MeterRegistry.class).getMeters())
        .anyMatch(meter -> "n1".equals(meter.getId().getTag("node")));
  }
}
