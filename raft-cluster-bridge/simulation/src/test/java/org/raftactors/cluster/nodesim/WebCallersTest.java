package org.raftactors.cluster.nodesim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.cluster.WebRequest;

/** The side of HTTP callers on simulated nodes. It has one place, so a second request waits. */
@Tag("long")
class WebCallersTest {
  private static final String ID = "Idempotency-Key";
  private static final String TIMEOUT = "Request-Timeout-Ms";

  private final WaitingCluster cluster = new WaitingCluster(Map.of());
  private final WebCallers<String, String, String> callers =
      new WebCallers<>(cluster.on(1).client(), 1);

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void id_coversTheWholeRequestAndMatchesThatOfThePathAlone() {
    var earlier = RequestId.of("1", "POST /a");
    answer(cluster.on(1).call(it -> it.proposeOnce("a set old", earlier))).resultOrThrow();

    assertThat(answer(write(post("", "", ID, "1"), "a set new")).status()).isEqualTo(200);
    assertThat(answer(write(post("x", "", ID, "1"), "a set new")).status()).isEqualTo(422);
    assertThat(answer(write(post("", "x", ID, "1"), "a set new")).status()).isEqualTo(422);
    var retry = post("x", "x", ID, "1").withIdContent("POST /a");
    assertThat(answer(write(retry, "a set new")).status()).isEqualTo(200);
    assertThat(state()).isEqualTo("old");

    assertThat(answer(write(post("", "x", ID, "2"), "a set new")).status()).isEqualTo(200);
    assertThat(answer(write(post("x", "", ID, "2"), "a set new")).status()).isEqualTo(422);
    assertThat(answer(write(post("", "y", ID, "2"), "a set new")).status()).isEqualTo(422);
    assertThat(answer(write(post("y", "x", ID, "2"), "a set new")).status()).isEqualTo(422);
    assertThat(answer(write(post("", "", ID, " "), "a set bad")).toString()).contains("400", ID);
    assertThat(answer(write(post("", "", ID, "\u00e9"), "a set bad")).status()).isEqualTo(400);
    assertThat(answer(write(post("", "", ID, "3", TIMEOUT, "1s"), "a set bad")).toString())
        .contains("400", TIMEOUT, "'1s'");
    var failing = call(it -> it.read(post("", ""), "a", state -> WebReply.of(1 / none(), state)));
    Throwable failure = answer(failing.handle((any, e) -> e));
    assertThat(failure).hasCauseInstanceOf(ArithmeticException.class);
    assertThat(state()).isEqualTo("new");
  }

  @Test
  void write_gets400_unlessItsEndIsWellFormedAndNear() {
    String until = "Idempotency-Until";
    Instant now = Instant.ofEpochMilli(cluster.nodes.node(1).clock().millis());
    String soon = now.plusSeconds(5).toString();
    assertThat(answer(write(post("", "", ID, "\"1\"", until, soon), "a set old")).status())
        .isEqualTo(200);
    cluster.nodes.pass(6);

    Map.of(
            soon,
            "has passed",
            now.plusSeconds(100_000).toString(),
            "id-time-to-live",
            "12:00",
            "'12:00'",
            "+99999-01-01T00:00:00Z",
            until)
        .forEach(
            (end, words) ->
                assertThat(answer(write(post("", "", ID, "2", until, end), "a set bad")).toString())
                    .contains("400", words));
    var withoutId =
        call(it -> it.writeRepeatable(post("", "", until, soon), "a set bad", WebCallersTest::ok));
    assertThat(answer(withoutId).toString()).contains("400", ID);
    assertThat(state()).isEqualTo("old");
  }

  @Test
  void secondWriteForAKey_fails_withTheSameCommandObject() {
    WebRequest twoPieces = post("", "", ID, "1");
    String piece = "a set sold";
    assertThat(answer(write(twoPieces, piece)).status()).isEqualTo(200);

    Throwable failure = answer(write(twoPieces, piece).handle((any, e) -> e));

    assertThat(failure).hasMessageContaining("only one command for each key");
  }

  @Test
  void refusedWrite_isNeverApplied_afterAnOutage() {
    cluster.nodes.node(2).kill();
    cluster.nodes.node(3).kill();
    var first = write(post("", "", ID, "1", TIMEOUT, "4000"), "a set first");
    cluster.nodes.pass(1);
    var impatient = write(post("", "", ID, "2"), "a set impatient");
    WebRequest left = post("", "", ID, "3", TIMEOUT, "600000");
    var gone = write(left, "a set gone");
    cluster.nodes.pass(1);
    assertThat(first).isNotDone();
    assertThat(impatient.join().toString()).contains("503", "overloaded", "Retry-After=1");
    assertThat(gone).isNotDone();

    cluster.on(1).process().execute(left::abandon);
    cluster.nodes.pass(2);
    assertThat(first.getNow(WebReply.of(0, "")).status()).isIn(503, 504);
    cluster.nodes.node(2).start();
    cluster.nodes.pass(30);
    assertThat(state()).isIn("none", "first");

    var patient =
        call(
            it -> {
              var unused = it.write(post("", "", ID, "4"), "a set holder", WebCallersTest::ok);
              var second = post("", "", ID, "5", TIMEOUT, "600000");
              return it.write(second, "a set patient", WebCallersTest::ok);
            });
    assertThat(answer(patient).status()).isEqualTo(200);
    assertThat(state()).isEqualTo("patient");
  }

  @Test
  void write_endsAfterHalfOfItsIdsLife_whenItsCallerWouldWaitForHours() {
    cluster.nodes.node(2).kill();
    cluster.nodes.node(3).kill();
    var endless = write(post("", "", ID, "1", TIMEOUT, "99999999"), "a set late");

    cluster.nodes.pass(290);
    assertThat(endless).isNotDone();
    cluster.nodes.pass(20);
    assertThat(endless.getNow(WebReply.of(0, "")).status()).isIn(503, 504);
  }

  @Test
  void wait_takesNoPlaceAndEndsWithItsTimeItsCallerOrTheStop() {
    WebRequest left = post("", "");
    var gone = await(left, "never");
    var brief = await(post("", "", TIMEOUT, "2000"), "never");
    var endless = await(post("", ""), "never");
    var paid = await(post("", ""), "paid");
    answer(call(it -> it.writeRepeatable(post("", ""), "a set paid", WebCallersTest::ok)));
    assertThat(answer(paid)).isEqualTo(ok("paid"));
    var once =
        call(
            it ->
                it.readWhen(post("", ""), "a", "paid"::equals, Duration.ZERO, WebCallersTest::ok));
    assertThat(answer(once)).isEqualTo(ok("paid"));
    cluster.on(1).process().execute(left::abandon);
    cluster.nodes.pass(3);
    assertThat(gone).isDone();
    assertThat(brief.getNow(ok("")).toString()).contains("504", "Retry-After=1");
    assertThat(endless).isNotDone();

    cluster.on(1).process().execute(callers::endWaits);
    var late = await(post("", ""), "never");
    cluster.nodes.pass(1);
    assertThat(endless.getNow(ok("")).toString()).contains("504", "Retry-After=1", "stopping");
    assertThat(late).isCompletedWithValue(endless.join());
    assertThat(state()).isEqualTo("paid");
    cluster.nodes.pass(60);
    assertThat(cluster.bytesOnAllNodes()).isZero();
  }

  private static int none() {
    return 0;
  }

  private static WebReply ok(String result) {
    return WebReply.of(200, result);
  }

  static WebRequest post(String query, String body, String... headers) {
    var all = new HashMap<String, String>();
    for (int i = 0; i < headers.length; i += 2) {
      all.put(headers[i], headers[i + 1]);
    }
    return new WebRequest("POST", "/a", query, body.getBytes(UTF_8), all::get);
  }

  private Object state() {
    return answer(call(it -> it.read(post("", ""), "a", WebCallersTest::ok))).body();
  }

  private CompletableFuture<WebReply> write(WebRequest request, String command) {
    return call(it -> it.write(request, command, WebCallersTest::ok));
  }

  private CompletableFuture<WebReply> await(WebRequest request, String state) {
    Duration hour = Duration.ofHours(1);
    return call(it -> it.readWhen(request, "a", state::equals, hour, WebCallersTest::ok));
  }

  private CompletableFuture<WebReply> call(
      Function<WebCallers<String, String, String>, CompletionStage<WebReply>> request) {
    return cluster.on(1).call(client -> request.apply(callers));
  }

  private <T> T answer(CompletableFuture<T> request) {
    return cluster.nodes.answer(request);
  }
}
