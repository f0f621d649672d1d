package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.internal.actor.machine.applying.PathChoice;

/** Commands that fail, are slow or run away at a recording leader. */
class RecordedCommandsTest {
  private static final List<String> KEYS = IntStream.range(0, 120).mapToObj(i -> "k" + i).toList();

  private final RecordingNode node = new RecordingNode();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void idTicketAndTimer_takeEffectOnce_afterTheFixOfAForeignKey() {
    node.code = (context, key, verb, state) -> KEYS.forEach(state::of);
    Ticket ticket = node.ask(at -> at.prepare("a", "a add", Duration.ofHours(1))).resultOrThrow();
    node.ask(at -> at.setTimer("a", "rent", Instant.EPOCH, "a add")).resultOrThrow();
    assertNotOwned(node.propose("a", "add"));
    assertNotOwned(node.ask(at -> at.commit(ticket)));

    node.code = (context, key, verb, state) -> {};
    node.propose("a", "add").resultOrThrow();
    node.ask(at -> at.commit(ticket)).resultOrThrow();
    node.cluster.pass(65);

    assertThat(node.countOf("a")).isEqualTo(3);
  }

  @Test
  void secondKey_isRefused_whenThePartitionHasIt() {
    node.code =
        (context, key, verb, state) -> {
          try {
            state.of(neighbourOf(key, context)).put("count", PlainCodecs.TEXT, "1");
          } catch (KeyNotOwnedException e) {
            // The refusal counts all the same.
          }
        };

    assertNotOwned(node.propose("a", "add"));
    assertNotOwned(node.ask(at -> at.propose("a add")));
    assertNotOwned(
        node.ask(at -> at.proposeAll("a", List.of("a add", "a add"), RequestId.forCommand("b"))));

    assertThat(node.countOf("a")).isZero();
  }

  @Test
  void secondKey_isAccepted_afterThePartitionHasConfirmedIt() {
    List<String> confirmed = new ArrayList<>();
    node.code =
        (context, key, verb, state) -> {
          String other = KEYS.stream().filter(state::owns).findFirst().orElseThrow();
          state.of(other).put("count", PlainCodecs.TEXT, "7");
          confirmed.add(other);
        };

    node.propose("a", "add").resultOrThrow();

    assertThat(node.countOf(confirmed.get(0))).isEqualTo(7);
  }

  @Test
  void query_isRefused_whenItChangesItsKey() {
    node.code =
        (context, key, verb, state) -> {
          String other = neighbourOf(key, context);
          node.queriedKey = any -> other;
        };
    node.propose("a", "add").resultOrThrow();

    assertNotOwned(node.ask(at -> at.read("a", ReadLevel.LINEARIZABLE)));
  }

  @Test
  void scheduledCommandWithASecondKey_waitsForTheFix() {
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("plan")) {
            state.of(key).schedule("later", context.timestamp().plusSeconds(1), key + " add");
          } else {
            state.of(neighbourOf(key, context));
          }
        };
    node.propose("a", "plan").resultOrThrow();
    node.cluster.pass(10);
    assertThat(node.countOf("a")).isZero();

    node.code = (context, key, verb, state) -> {};
    node.cluster.pass(120);

    assertThat(node.countOf("a")).isEqualTo(1);
  }

  private static String neighbourOf(String key, ApplyContext context) {
    return KEYS.stream().filter(it -> context.owns(it) && !it.equals(key)).findAny().orElseThrow();
  }

  private static void assertNotOwned(Object result) {
    assertThat(result)
        .isInstanceOfSatisfying(
            Rejection.class,
            rejection -> {
              assertThat(rejection.cause()).isEqualTo(RejectCause.KEY_NOT_OWNED);
              assertThat(rejection.detail()).contains("the key at position");
            });
  }

  @Test
  void storedId_isRefused_whenItsContentDiffers() {
    RequestId first = RequestId.of("order", "one apple");
    RequestId reused = RequestId.of("order", "two pears");
    node.ask(at -> at.proposeOnce("a add", first)).resultOrThrow();

    assertThatThrownBy(() -> node.ask(at -> at.proposeOnce("a add", reused)))
        .hasRootCauseInstanceOf(RequestIdReusedException.class);

    assertThat(node.ask(at -> at.proposeOnce("a add", first)).resultOrThrow()).isEqualTo("done");
    assertThat(node.countOf("a")).isEqualTo(1);
  }

  @Test
  void randomNumbers_differButFollowTheSeedOfASimulation() {
    List<Long> first = draw(node);
    node.close();

    try (RecordingNode again = new RecordingNode()) {
      assertThat(first).hasSize(3).doesNotHaveDuplicates().isEqualTo(draw(again));
    }
  }

  private static List<Long> draw(RecordingNode at) {
    List<Long> numbers = new ArrayList<>();
    at.code =
        (context, key, verb, state) ->
            IntStream.range(0, 3).forEach(i -> numbers.add(context.random().nextLong()));
    at.propose("a", "draw").resultOrThrow();
    return numbers;
  }

  /** Sends each key a message of 20 ms, and returns how many have run for each entry. */
  private Map<List<Object>, Integer> sendSlowMessages(String failingKey) {
    PathChoice.get(node.machine.process().system()).set(() -> false);
    Map<List<Object>, Integer> runs = new HashMap<>();
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("pay")) {
            KEYS.forEach(to -> state.of(key).send(to, to + " add"));
            return;
          }
          String partition = KEYS.stream().filter(context::owns).findFirst().orElseThrow();
          runs.merge(List.of(partition, context.index()), 1, Integer::sum);
          node.machine.clock().spend(Duration.ofMillis(20));
          if (key.equals(failingKey)) {
            throw new ArithmeticException();
          }
        };
    node.propose("bank", "pay").resultOrThrow();
    node.cluster.pass(10);
    return runs;
  }

  @Test
  void slowMessages_arriveOnce_inDeliveriesOf100Millis() {
    var runs = sendSlowMessages("none").values();

    assertThat(runs).allMatch(count -> count <= 5).hasSizeLessThan(KEYS.size() / 3);
    assertThat(KEYS).allMatch(key -> node.countOf(key) == 1);
  }

  @Test
  void failureAmongSlowMessages_stallsOnlyItsPairAndFloodsNoQueue() {
    var entries = sendSlowMessages("k0");

    assertThat(entries).hasSizeLessThan(45);
    assertThat(KEYS).filteredOn(key -> node.countOf(key) != 1).containsExactly("k0");
    List<StalledPair> stalled = node.cluster.ask(node.machine, at -> at.cluster().stalledPairs());
    assertThat(stalled).extracting(StalledPair::to).containsExactly("k0");
  }

  @Test
  void scheduledCommand_isReportedWithItsKey_whileItIsLate() {
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("add")) {
            throw new ArithmeticException();
          }
          state.of(key).schedule("first", context.timestamp(), "a add");
          state.of(key).schedule("second", context.timestamp().plusSeconds(1), "a add");
        };
    node.propose("a", "subscribe").resultOrThrow();
    node.cluster.pass(3);
    assertThat(findings()).doesNotContain("messages-waiting", "scheduled-commands-late");

    node.cluster.pass(30);
    assertThat(findings()).contains("messages-waiting");
    assertThat(node.cluster.findings("scheduled-commands-late"))
        .singleElement()
        .matches(late -> late.figures().getOrDefault("delayMillis", 0L) >= 30_000);
    List<StalledPair> late = node.cluster.ask(node.machine, at -> at.cluster().latePairs());
    assertThat(late).extracting(StalledPair::from).containsExactly("a");

    node.code = (context, key, verb, state) -> {};
    node.cluster.pass(45);
    assertThat(node.countOf("a")).isEqualTo(2);
    assertThat(findings()).doesNotContain("messages-waiting", "scheduled-commands-late");
  }

  private List<String> findings() {
    return node.cluster.explain().findings().stream().map(Finding::code).toList();
  }

  @Test
  void commandThatSchedulesItself_isACycle_unlessItsTimeAdvances() {
    int[] turnsLeft = {200};
    node.code =
        (context, key, verb, state) -> {
          if (key.equals("ticker")) {
            state.of(key).schedule("next", context.timestamp().plusMillis(50), "ticker add");
          } else if (turnsLeft[0]-- > 0) {
            state.of(key).schedule("next", Instant.EPOCH, "loop add");
          }
        };
    node.propose("ticker", "add").resultOrThrow();
    node.propose("loop", "add").resultOrThrow();
    node.cluster.pass(6);

    assertThat(node.cluster.findings("messages-cycle")).hasSize(1);
    List<StalledPair> cycling = node.cluster.ask(node.machine, at -> at.cluster().cyclingPairs());
    assertThat(cycling).extracting(StalledPair::from).containsExactly("loop");
  }
}
