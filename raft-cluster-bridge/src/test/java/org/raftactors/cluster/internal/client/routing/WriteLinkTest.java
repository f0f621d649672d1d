package org.raftactors.cluster.internal.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The window of a link, with receipts and timers that the test delivers. */
class WriteLinkTest implements WriteLink.Surroundings {
  private static final long SECOND = 1_000_000_000;
  private static final int MESSAGE = 64 << 10;

  private final List<Runnable> receipts = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Boolean> wakes = new ArrayList<>();
  private final WriteLink.Waiter waiter = wakes::add;
  private final WriteLink link = new WriteLink(SECOND, this);
  private Runnable lastAnswer = () -> {};
  private long now;

  @Override
  public long now() {
    return now;
  }

  @Override
  public void askForReceipt(Runnable arrived) {
    receipts.add(arrived);
  }

  @Override
  public void schedule(long nanos, Runnable task) {
    timers.add(task);
  }

  private long fill() {
    long bytes = 0;
    for (; link.hasRoom(waiter); bytes += MESSAGE) {
      lastAnswer = link.sent(MESSAGE);
    }
    return bytes;
  }

  private static void runAll(List<Runnable> tasks) {
    List<Runnable> due = List.copyOf(tasks);
    tasks.clear();
    due.forEach(Runnable::run);
  }

  @Test
  void window_followsTheLink() {
    for (int round = 0; round < 30; round++) {
      fill();
      runAll(receipts);
    }
    assertThat(fill()).isEqualTo(32 << 20);

    now += 32 * SECOND;
    runAll(receipts);
    assertThat(fill()).isBetween((long) MESSAGE, 1L << 20);
  }

  @Test
  void timeWhenFull_countsASlowLinkButNoSilence() {
    fill();
    now += 3 * SECOND;
    while (!receipts.isEmpty()) {
      receipts.remove(0).run();
      assertThat(link.timeWhenFull()).isZero();
    }

    for (int round = 0; round < 2; round++) {
      fill();
      now += SECOND;
      runAll(receipts);
    }
    assertThat(link.timeWhenFull()).isBetween(SECOND, 2 * SECOND);
  }

  @Test
  void lostReceipts_areAskedForAgain() {
    fill();
    receipts.clear();
    runAll(timers);
    assertThat(wakes).containsExactly(true);
    assertThat(fill()).isZero();

    runAll(receipts);
    assertThat(wakes).containsExactly(true, false);
    assertThat(fill()).isPositive();
  }

  @Test
  void answer_makesRoom_withoutAnyReceipt() {
    long window = fill();
    lastAnswer.run();
    assertThat(wakes).containsExactly(false);
    assertThat(fill()).isEqualTo(window);
  }
}
