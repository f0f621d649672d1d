package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.cluster.WebRequest;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** Whom the id of an HTTP request belongs to. Each command adds one to the count of its key. */
@Tag("long")
class CallersIdsTest {
  private static final String PLAIN = "k";
  private static final String QUOTED = "\"k\"";
  private static final List<String> SPELLINGS = List.of(PLAIN, QUOTED);
  private static final String NOBODY = "";
  private static final String REFUSED = "422";
  private static final Codecs<String, String, String> CODECS =
      Ledger.CODECS.withKeys(key -> key, key -> key);

  private static final class Counter implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String key, DiskState state) {
      String count = Integer.toString(Integer.parseInt(query(key, state)) + 1);
      state.of(key).put("count", PlainCodecs.TEXT, count);
      return count;
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("count", PlainCodecs.TEXT).orElse("0");
    }
  }

  private final Map<Machine, WaitingCluster.Caller> clients = new HashMap<>();
  private final SteeredCluster nodes =
      new SteeredCluster(
          3,
          Map.of(
              StateDisk.SETTING,
              true,
              "raft-actors.node.client.exactly-once.id-time-to-live",
              "60s"),
          false);

  /** Each case takes a new key, and so begins without ids. */
  private String key = "a";

  CallersIdsTest() {
    for (Machine at : nodes.site.machines()) {
      at.install(
          process -> {
            var factory = StateStore.get(process.system()).recording(new Counter());
            var application = RaftApplication.of(CODECS, factory);
            var started = process.node().start(application);
            var client = process.node().client(application);
            clients.put(at, new WaitingCluster.Caller(process.process(), client));
            return started;
          });
    }
    nodes.start();
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void callers_neverMeet_inAnySpellingOfOneId() {
    List<String> callers = List.of("ann", "bob", "cy");
    for (int quotes = 0; quotes < 8; quotes++) {
      key += "a";
      for (int i = 0; i < 3; i++) {
        assertThat(write(callers.get(i), SPELLINGS.get(quotes >> i & 1))).isEqualTo("" + (i + 1));
      }
      for (int i = 0; i < 3; i++) {
        for (String id : SPELLINGS) {
          assertThat(write(callers.get(i), id)).isEqualTo("" + (i + 1));
          assertThat(write(request(callers.get(i), id).withIdContent("other"))).isEqualTo(REFUSED);
        }
        assertThat(asRelease080(SPELLINGS.get(quotes >> i & 1))).isEqualTo(REFUSED);
      }
      assertThat(count()).isEqualTo("3");
    }
  }

  @Test
  void writeWithoutACaller_isFound_inBothSpellingsAndByRelease080() {
    for (String first : SPELLINGS) {
      key += "a";
      assertThat(write(NOBODY, first)).isEqualTo("1");

      assertThat(List.of(write(NOBODY, PLAIN), write(NOBODY, QUOTED), asRelease080(first)))
          .containsOnly("1");
    }
  }

  @Test
  void writeOfRelease080_isFound_byEachCaller() {
    for (String id : SPELLINGS) {
      key += "a";
      assertThat(asRelease080(id)).isEqualTo("1");

      assertThat(List.of(write("ann", id), write(NOBODY, id), write(withToken(id, "a"))))
          .containsOnly("1");
      assertThat(write(request("ann", id).withIdContent("other"))).isEqualTo(REFUSED);
    }
    key += "a";
    assertThat(asRelease080(QUOTED)).isEqualTo("1");
    assertThat(write("bob", PLAIN)).isEqualTo("2");
    assertThat(write("ann", QUOTED)).isEqualTo("1");
  }

  @Test
  void secondCallersId_lastsItsTime_whenThatOfTheFirstCallerIsOver() {
    assertThat(write("ann", PLAIN)).isEqualTo("1");
    nodes.pass(55);
    assertThat(write("bob", PLAIN)).isEqualTo("2");
    nodes.pass(55);

    assertThat(asRelease080(PLAIN)).isEqualTo(REFUSED);
    assertThat(write("bob", PLAIN)).isEqualTo("2");
    nodes.pass(150);
    assertThat(write("bob", PLAIN)).isEqualTo("3");
  }

  @Test
  void concurrentCopies_areAppliedOnce_despiteTheLossOfTheLeader() {
    List<String> callers = List.of("ann", "bob", "cy");
    long partition = nodes.node(1).process().node().partitionFor(key).value();
    int leader = Integer.parseInt(nodes.leaders().get((int) partition - 1).substring(1));
    List<CompletableFuture<String>> copies = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      int node = (leader + i / 6) % 3 + 1;
      copies.add(begin(node, request(callers.get(i % 3), SPELLINGS.get(i % 2))));
    }
    nodes.answer(CompletableFuture.anyOf(copies.toArray(CompletableFuture<?>[]::new)));
    nodes.node(leader).kill();
    copies.forEach(nodes::answer);
    nodes.node(leader).start();
    nodes.pass(10);

    List<String> answers = callers.stream().map(caller -> write(caller, PLAIN)).toList();
    assertThat(answers).containsExactlyInAnyOrder("1", "2", "3");
    for (int i = 0; i < 12; i++) {
      assertThat(copies.get(i).join()).isEqualTo(answers.get(i % 3));
    }
  }

  @Test
  void unnamedCaller_isRefused_withOtherCredentials() {
    assertThat(write(withToken(PLAIN, "a"))).isEqualTo("1");
    assertThat(write(withToken(QUOTED, "a"))).isEqualTo("1");
    assertThat(write(withToken(PLAIN, "b"))).isEqualTo(REFUSED);
  }

  @Test
  void unnamedCaller_isRefused_ifAHeaderThatTheRouteReadsDiffers() {
    assertThat(write(readingCookie(PLAIN, "ann", "1"))).isEqualTo("1");
    assertThat(write(readingCookie(QUOTED, "ann", "2"))).isEqualTo("1");
    assertThat(write(readingCookie(PLAIN, "bob", "1"))).isEqualTo(REFUSED);
    assertThat(write(NOBODY, PLAIN)).isEqualTo(REFUSED);

    assertThat(repeatable(readingCookie(PLAIN, "ann", "1"))).isEqualTo("2");
    assertThat(repeatable(readingCookie(PLAIN, "ann", "2"))).isEqualTo("2");
    assertThat(repeatable(readingCookie(PLAIN, "bob", "1"))).isEqualTo(REFUSED);
  }

  @Test
  void retry_mayChangeAHeaderThatTheRouteReads_withARandomIdOrAName() {
    String random = "0b0e8f6c-52d1-4c7e-9a35-6f1d2c3b4a59";
    assertThat(asRelease080("old")).isEqualTo("1");
    for (String cookie : List.of("first", "renewed")) {
      assertThat(write(readingCookie("old", cookie, "1"))).isEqualTo("1");
      assertThat(write(readingCookie(random, cookie, "1"))).isEqualTo("2");
      assertThat(write(readingCookie(PLAIN, cookie, "1").withCaller("ann"))).isEqualTo("3");
    }
    assertThat(asRelease080(random)).isEqualTo("2");
  }

  @Test
  void caller_cannotBeNamed_afterTheSharedIdWasUsed() {
    WebRequest withKey = request(NOBODY, PLAIN);
    key = withKey.id();
    WebRequest written = request("ann", PLAIN);
    assertThat(write(written)).isEqualTo("1");

    for (WebRequest late : List.of(withKey, written)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> late.withCaller("bob"))
          .withMessageContaining("withCaller");
    }
    assertThat(written.withCaller("ann").id()).isEqualTo(request("ann", PLAIN).id());
  }

  @Test
  void repeatableWrites_areEachAppliedOnce_ifTheRequestHasAnId() {
    for (String id : SPELLINGS) {
      WebRequest request = request("ann", id);
      assertThat(List.of(repeatable(request), repeatable(request), write(request)))
          .containsExactly("1", "2", "3");
    }
    assertThat(repeatable(request("bob", PLAIN))).isEqualTo("4");
    assertThat(repeatable(request(Map.of()))).isEqualTo("5");
    assertThat(repeatable(request(Map.of()))).isEqualTo("6");
    assertThat(repeatable(request("ann", "\"\""))).isEqualTo("400");
  }

  @Test
  void header_isParsedAsAStringOfTheDraft() {
    for (String bad : List.of("\"\"", "\" \"", "\"k", "\"k\"k", "\"\\k\"", "k\nk")) {
      assertThat(write(NOBODY, bad)).as(bad).isEqualTo("400");
    }
    assertThat(write(NOBODY, "\"a\\\\\\\"\"")).isEqualTo("1");
    assertThat(write(NOBODY, "a\\\"")).isEqualTo("1");
    assertThat(write(NOBODY, "\"\\\"k\\\"\"")).isEqualTo("2");
    assertThat(write(NOBODY, QUOTED)).isEqualTo("3");

    assertThat(request("ann", QUOTED).id())
        .isEqualTo(request("ann", PLAIN).id())
        .isEqualTo("3dc186db-16ec-88d6-8927-e2a7537d706e")
        .isNotIn(request("bob", PLAIN).id(), request("ann", "l").id());
    assertThat(request(Map.of()).id()).isNotEqualTo(request(Map.of()).id());
  }

  private static WebRequest request(Map<String, String> headers) {
    return new WebRequest("POST", "/a", "", new byte[0], headers::get);
  }

  private static WebRequest request(String caller, String id) {
    WebRequest request = request(Map.of("Idempotency-Key", id));
    return caller.equals(NOBODY) ? request : request.withCaller(caller);
  }

  private static WebRequest withToken(String id, String token) {
    return request(Map.of("Idempotency-Key", id, "Authorization", token));
  }

  /** Two further headers differ in each attempt, and the route reads one of them. */
  private static WebRequest readingCookie(String id, String cookie, String attempt) {
    WebRequest request =
        request(
            Map.of(
                "Idempotency-Key", id, "Cookie", cookie, "traceparent", attempt, "Via", attempt));
    List.of("Idempotency-Key", "Cookie", "traceparent").forEach(request::header);
    return request;
  }

  /** That release takes the header as it was sent, and knows no callers. */
  private String asRelease080(String header) {
    var outcome = on(2, it -> it.proposeOnce(key, RequestId.of(header, "POST /a")));
    return nodes.answer(
        outcome.handle(
            (done, failure) ->
                failure != null && failure.getCause() instanceof RequestIdReusedException
                    ? REFUSED
                    : done.resultOrThrow()));
  }

  private String write(String caller, String id) {
    return write(request(caller, id));
  }

  private String write(WebRequest request) {
    return nodes.answer(begin(1, request));
  }

  private CompletableFuture<String> begin(int node, WebRequest request) {
    return web(node, it -> it.write(request, key, CallersIdsTest::ok));
  }

  private String repeatable(WebRequest request) {
    return nodes.answer(web(1, it -> it.writeRepeatable(request, key, CallersIdsTest::ok)));
  }

  private String count() {
    return nodes.answer(web(1, it -> it.read(request(Map.of()), key, CallersIdsTest::ok)));
  }

  private static WebReply ok(String count) {
    return WebReply.of(200, count);
  }

  /** Gives the count, or else the status. */
  private CompletableFuture<String> web(
      int node, Function<WebCallers<String, String, String>, CompletionStage<WebReply>> request) {
    return on(node, client -> request.apply(new WebCallers<>(client, 1)))
        .thenApply(reply -> reply.status() == 200 ? reply.body().toString() : "" + reply.status());
  }

  private <T> CompletableFuture<T> on(
      int node, Function<RaftClient<String, String, String>, CompletionStage<T>> request) {
    return clients.get(nodes.node(node)).call(request);
  }
}
