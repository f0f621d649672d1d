package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.calls.attempts.Charges.CHARGE;
import static org.raftactors.internal.commands.calls.attempts.Charges.refuse;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.calls.attempts.Charges.Try;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;

/** The rate and the pause of a kind. */
class PaceTest {

  private final Charges node = new Charges();
  private final VirtualCalls time = node.time;

  @Test
  void node_keepsToItsShareOfTheRate_withRetriesAndAfterIdleTimeOrAnOutage() {
    node.attempts.followCluster(kind -> false, (led, partitions) -> led / 4);
    var partition = node.partition(1, kind -> kind.withSpacing(25_000_000)).lead();
    time.pass(600);
    node.provider =
        key ->
            time.nanos() < Duration.ofSeconds(630).toNanos() ? refuse(key) : completedFuture(key);
    partition.calls(CHARGE, "k", 1_500);
    time.pass(160);
    assertThat(node.waiting().cause()).isEqualTo(Cause.RATE_LIMITED);
    time.pass(25);

    assertThat(partition.pending()).isZero();
    for (int span : List.of(2, 10, 1_000)) {
      for (int i = span; i < node.tries.size(); i++) {
        long millis = node.tries.get(i).millis() - node.tries.get(i - span).millis();
        assertThat(millis).isGreaterThanOrEqualTo(span * 100L - 100);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 1, 250", "true, 3, 750", "true, 4, 1000", "false, 4, 1000"})
  void share_followsTheKeysThatAreLedFromHere(boolean isOfNode, int quarters, int attempts) {
    FakePartition busy = node.partition(1, kind -> kind.withSpacing(10_000_000));
    busy.isOfNode = isOfNode;
    busy.range = new KeyRange(FakePartition.KEYS, 0, isOfNode ? (1L << 62) - 1 : -1);
    busy.lead();
    for (long i = 1; isOfNode && i < quarters; i++) {
      FakePartition idle = node.partition((int) i + 1, kind -> kind.withSpacing(10_000_000));
      idle.range = new KeyRange(FakePartition.KEYS, i << 62, ((i + 1) << 62) - 1);
      idle.lead();
    }
    busy.calls(CHARGE, "k", 1_100);
    time.pass(10);

    assertThat(node.tries).hasSizeBetween(attempts - 1, attempts);
  }

  @Test
  void newLeader_earnsNothing_whileThePreviousOneMayStillAttempt() {
    FakePartition partition = node.partition(1, kind -> kind.withSpacing(1_000_000_000));
    partition.call(CHARGE, "old");
    time.pass(600);
    partition.lead().call(CHARGE, "new");
    time.pass(60);

    assertThat(node.tries).map(Try::millis).containsExactly(605_000L, 606_000L);
  }

  @Test
  void newProcess_hasNoCredit() {
    node.partition(1, kind -> kind.withSpacing(5_000_000_000L)).lead().calls(CHARGE, "k", 2);
    time.pass(60);

    assertThat(node.tries).map(Try::millis).containsExactly(5_000L, 10_000L);
  }

  @Test
  void pause_startsNoAttemptOfTheNode_whileRunningOnesAndGroupsGoOn() {
    Set<String> paused = new HashSet<>();
    node.attempts.followCluster(paused::contains, (led, partitions) -> led);
    node.provider = key -> time.answerIn(5_000, key);
    FakePartition partition = node.partition(1).lead();
    FakePartition group = node.partition(2);
    group.isOfNode = false;
    partition.calls(CHARGE, "k", 20);
    time.pass(1);

    paused.add(CHARGE);
    group.lead().call(CHARGE, "group");
    time.pass(600);
    assertThat(partition.outcomes).hasSize(16);
    assertThat(group.outcomes).hasSize(1);
    assertThat(node.status().isPaused()).isTrue();
    assertThat(node.waiting().cause()).isEqualTo(Cause.PAUSED);

    paused.clear();
    time.pass(12);
    assertThat(partition.pending()).isZero();
  }
}
