package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WalletAdmissionTest {

  private final EmbeddedChannel clock = new EmbeddedChannel();
  private final Admission admission = new Admission(4, clock.eventLoop());

  @BeforeEach
  void stopTheClock() {
    clock.freezeTime();
  }

  @Test
  void excess_waitsInOrder_untilItsTimeIsOver() {
    var turns = enter("p", 7);
    turns.get(4).complete(false); // Its caller has gone.
    admission.leave("p");
    assertThat(turns.get(5)).isCompletedWithValue(true);
    assertThat(turns.get(6)).isNotDone();

    clock.advanceTimeBy(1, TimeUnit.SECONDS);
    assertThat(clock.runScheduledPendingTasks()).as("time until the next timer").isNegative();
    assertThat(turns.get(6)).isCompletedWithValue(false);

    admission.leave("p");
    assertThat(admitted(enter("p", 2))).isOne();
  }

  @Test
  void partitionWithoutAnswers_leavesTheOthersTheirShare() {
    assertThat(admitted(enter("stuck", 100))).isEqualTo(4);
    assertThat(admitted(enter("healthy", 100))).isEqualTo(2);
    for (int partition = 0; partition < 10; partition++) {
      assertThat(enter(partition, 1).get(0)).isCompletedWithValue(true);
    }
  }

  @Test
  void partitionWithoutRequests_hasNoShare() {
    enter("idle", 1);
    admission.leave("idle");

    assertThat(admitted(enter("busy", 100))).isEqualTo(4);
  }

  private List<CompletableFuture<Boolean>> enter(Object partition, int requests) {
    return Stream.generate(() -> admission.enter(partition, Duration.ofSeconds(1)))
        .limit(requests)
        .toList();
  }

  private static long admitted(List<CompletableFuture<Boolean>> turns) {
    return turns.stream().filter(turn -> turn.getNow(false)).count();
  }
}
