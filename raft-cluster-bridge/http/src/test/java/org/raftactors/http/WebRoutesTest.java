package org.raftactors.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.WebReply;
import org.raftactors.internal.support.monitoring.LogText;

class WebRoutesTest {

  record Line(String item, int count) {
    Line {
      if (count < 1) {
        throw new IllegalArgumentException("count must be at least 1, but is " + count);
      }
    }
  }

  record Order(List<Line> lines, Optional<Instant> due, Optional<DayOfWeek> day) {}

  record Amount(long cents) {}

  record Price(BigDecimal euros) {}

  record Notes(LocalDate day, Map<BigDecimal, Integer> counts) {}

  record Reading(OffsetDateTime at, double value, List<String> tags) {}

  private final WebRoutes routes =
      new WebRoutes()
          .on("GET /items/{number:\\d{1,3}}", call -> ok("number " + call.path("number")))
          .on("GET /items/{name}", call -> ok(call.path("name") + call.query("q").orElse("")))
          .on("GET /a.b", call -> ok(call.header("X-Name").orElse("") + call.path("misspelt")))
          .on("POST /readings", call -> ok(call.json(Reading.class)))
          .on("POST /prices", call -> ok(call.json(Price.class)))
          .on("POST /notes", call -> ok(call.json(Notes.class)))
          .on("POST /amounts", call -> ok(call.json(Amount.class)))
          .on("POST /orders", call -> ok(call.json(Order.class)));

  @ParameterizedTest
  @CsvSource({
    "GET /items/12, 200 number 12",
    "GET /items/1234, 200 1234",
    "GET /items/%c3%a4+b?q=c+d;e&q=f, 200 ä+bc d;e",
    "GET http://host:1/items/a, 200 a",
    "GET /items/a?q=%z, 400 The query 'q=%z' needs",
    "GET /items%2fb, 404 There is no route for 'GET /items%2fb'",
    "GET /items/a%z, 404",
    "GET /items/%ff, 404",
    "GET /items/, 404",
    "GET /items/a/b, 404",
    "GET /axb, 404",
    "PUT /items/a, 405",
    "%47ET /items/a, 405",
    "% /items/a, 405",
    "HEAD /items/a, 200 a",
    "GET /items/a%2fb, 200 a/b",
    "GET /items/a?q=%fc, 400 The parameter 'q'",
    "OPTIONS *, 404",
    "GET /a.b, 500 The request has failed.",
  })
  void request_getsTheFirstRouteThatFits(String request, String reply) {
    assertThat(ask(request, "")).startsWith(reply);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a", "get /a", "GET a", "GET /{a", "GET /a{b}", "GET /{a:[^/]+}"})
  void route_isRefused_ifItCannotFit(String route) {
    assertThatThrownBy(() -> routes.on(route, call -> ok(""))).hasMessageContaining(route);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          amounts | {"cents": 5} | 200 Amount[cents=5]
          amounts | `` | 400 The body must be one value in JSON.
          amounts | null | 400 The body must be one value in JSON.
          amounts | {"cents": 5} {} | 400 The body must be one value in JSON.
          amounts | {"cents": 5 | 400 The body is not valid JSON
          amounts | cents=5 | 400 The body is not valid JSON
          amounts | [] | 400 The body must have the type object.
          amounts | 5 | 400 The body must have the type object.
          amounts | {} | 400 The field 'cents' is missing or null.
          amounts | {"cents": null} | 400 The field 'cents' is missing or null.
          amounts | {"cents": "5"} | 400 The field 'cents' must have the type long.
          amounts | {"cents": ""} | 400 The field 'cents'
          amounts | {"cents": " "} | 400 The field 'cents' must have the type long.
          amounts | {"cents": 5.5} | 400 The field 'cents' must have the type long.
          amounts | {"cents": 99999999999999999999} | 400 The field 'cents'
          amounts | {"cents": 5, "cents": 6} | 400 The body is not valid JSON: Duplicate field 'cents'
          amounts | {"cents": 5, "cent": 6} | 400 The field 'cent' is unknown. The fields are [cents].
          orders | {"lines": []} | 200 Order[lines=[], due=Optional.empty, day=Optional.empty]
          orders | {"lines": [], "day": null, "due": "2030-01-02T03:04:05Z"} | 200 Order[lines=[], due=Optional[2030
          orders | {"lines": [], "due": "soon"} | 400 The field 'due' must have the type Instant.
          orders | {"lines": [], "day": "x"} | 400 The field 'day' must be one of [MONDAY,
          orders | {"lines": [], "due": 1799000000000} | 400 The field 'due' is not valid: a time
          orders | {"lines": [], "due": "1799000000000"} | 400 The field 'due' is not valid: a time
          readings | {"at": " 20300102.5"} | 400 The field 'at' is not valid: a time
          prices | {"euros": 19.90} | 200 Price[euros=19.90]
          prices | {"euros": 1e3} | 200 Price[euros=1E+3]
          prices | {"euros": 1e99999999} | 400 The field 'euros' is not valid: the exponent
          prices | {"euros": 1e-99999999} | 400 The field 'euros' is not valid: the exponent
          notes | {"day": "2030-01-02", "counts": {"0.50": 3}} | 200 Notes[day=2030-01-02, counts={0.50=3}]
          notes | {"day": "2030-01-02", "counts": {"1e-99999999": 3}} | 400 The field 'counts' is not valid: the exponent
          notes | {"day": "2030-01-01T23:00:00Z", "counts": {}} | 400 The field 'day' must have the type LocalDate.
          readings | {"at": "2030-01-05T00:30+02:00", "value": 1, "tags": [" ", ""]} | 200
          readings | {"at": "2030-01-05T00:30+02:00", "value": 1, "tags": []} | 200 Reading[at=2030-01-05T00:30+02:00
          readings | {"value": 1e999} | 400 The field 'value' is not valid: the number
          readings | {"value": "NaN"} | 400 The field 'value'
          readings | {"tags": ["\\ud83d"]} | 400 The field 'tags[0]' is not valid: the text
          orders | {"lines": [null]} | 400 The field 'lines[0]' is missing or null.
          orders | {"lines": [{"count": 1}]} | 400 The field 'lines[0].item' is missing or null.
          orders | {"lines": [{"item": 1, "count": 1}]} | 400 The field 'lines[0].item' must have the type String.
          orders | {"lines": [{"item": "a", "count": 0}]} | 400 The field 'lines[0]' is not valid: count must be
          """)
  void json_isReadStrictlyAndAFaultNamesItsField(String path, String body, String reply) {
    assertThat(ask("POST /" + path, body)).startsWith(reply);
  }

  @Test
  void misspeltParameter_isNamedInTheLogWithoutThePath() {
    var call = WebCall.of("GET", "/ann", name -> null, new byte[0]);

    assertThat(LogText.redact(catchThrowable(() -> call.path("misspelt"))))
        .hasMessageContaining("{misspelt}")
        .hasMessageNotContaining("ann");
  }

  @Test
  void json_isRefused_ifItIsNestedDeeply() {
    routes.on("POST /any", call -> ok(call.json(Object.class)));

    assertThat(ask("POST /any", "[".repeat(65) + "]".repeat(65))).startsWith("400");
  }

  @Test
  void request_isAnswered_ifItsPathOverflowsTheStackOfARule() {
    routes.on("GET /names/{name:(\\w|-)+}", call -> ok(""));

    assertThat(ask("GET /names/" + "a".repeat(1_000_000), "")).startsWith("500");
  }

  private String ask(String request, String body) {
    WebReply reply = routes.answer(request, Map.of(), body).toCompletableFuture().join();
    return reply.status() + " " + reply.body();
  }

  private static CompletionStage<WebReply> ok(Object body) {
    return completedFuture(WebReply.of(200, body));
  }
}
