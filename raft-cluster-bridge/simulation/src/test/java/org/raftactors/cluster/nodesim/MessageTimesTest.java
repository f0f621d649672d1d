package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A key of p1, which n1 leads, sends messages to a key of p2, which n2 leads. */
@Tag("long")
class MessageTimesTest {

  private static final Duration DAY = Duration.ofDays(1);

  private final RecordingNode node = new RecordingNode(3, Map.of());
  private final SteeredCluster cluster = node.cluster;
  private final String payer = keyOf(1);
  private final String payee = keyOf(2);

  /** The log time of each verb. */
  private final Map<String, Instant> times = new HashMap<>();

  /** By how much the log time of each verb was ahead of the clock of n3. */
  private final Map<String, Long> leads = new HashMap<>();

  private String keyOf(long partition) {
    var partitions = cluster.node(1).process().node().cluster().partitions();
    return IntStream.range(0, 100)
        .mapToObj(number -> "account" + number)
        .filter(key -> partitions.ownerOf(key).id().value() == partition)
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void prepare() {
    node.code =
        (context, key, verb, state) -> {
          times.put(verb, context.timestamp());
          leads.put(verb, context.timestamp().toEpochMilli() - cluster.node(3).clock().millis());
          if (verb.startsWith("debit")) {
            state.of(key).send(payee + " " + verb.replace("debit", "credit"));
          } else if (verb.equals("subscribe")) {
            state.of(key).schedule("renewal", context.timestamp().plusSeconds(60), key + " add");
          }
        };
    cluster.transfer(1, 1, "n1");
    cluster.transfer(1, 2, "n2");
    cluster.pass(5);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void pay(int number) {
    node.propose(payer, "debit" + number).resultOrThrow();
    cluster.world.runUntil(() -> times.containsKey("credit" + number), Duration.ofSeconds(30));
  }

  private Instant timeOf(String verb) {
    return Objects.requireNonNull(times.get(verb), verb);
  }

  @Test
  void credit_isNotBeforeItsDebit_whenTheSendersClockIsHalfASecondAhead() {
    cluster.node(1).clock().jump(Duration.ofMillis(500));
    for (int number = 0; number < 5; number++) {
      pay(number);

      assertThat(leads.get("debit" + number)).isBetween(450L, 500L);
      assertThat(timeOf("credit" + number)).isAfterOrEqualTo(timeOf("debit" + number));
      cluster.pass(2 * number); // The partitions are awake at first, and later asleep.
    }

    cluster.pass(10);
    node.propose(payee, "look").resultOrThrow();
    assertThat(leads.get("look")).isBetween(-50L, 0L);
  }

  @Test
  void target_leadsByAtMostTwoSeconds_whenTheSendersLogIsADayAhead() {
    // Only the sender's partition is awake while the clocks are wrong.
    cluster.site.machines().forEach(each -> each.clock().jump(DAY));
    cluster.pass(70);
    node.propose(payer, "wake").resultOrThrow();
    cluster.pass(10);
    cluster.site.machines().forEach(each -> each.clock().jump(DAY.negated()));
    cluster.pass(5);
    node.propose(payee, "subscribe").resultOrThrow();
    assertThat(leads.get("subscribe")).isBetween(-50L, 0L);

    for (int number = 0; number < 20; number++) {
      pay(number);

      assertThat(leads.get("debit" + number)).isGreaterThan(DAY.minusMinutes(1).toMillis());
      assertThat(leads.get("credit" + number)).isBetween(1_900L, 2_000L);
    }
    assertThat(node.countOf(payee)).as("renewals").isZero();

    cluster.pass(25);
    node.propose(payee, "look").resultOrThrow();
    assertThat(leads.get("look")).isBetween(-50L, 0L);
  }
}
