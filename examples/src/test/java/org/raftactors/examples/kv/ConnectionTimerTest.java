package org.raftactors.examples.kv;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs in the virtual time of Netty's embedded event loop. */
class ConnectionTimerTest {

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ConnectionTimer timer = new ConnectionTimer();
  private final List<String> fired = new ArrayList<>();

  @BeforeEach
  void freezeTime() {
    channel.freezeTime();
  }

  private void set(long millis, String name) {
    timer.set(channel.eventLoop(), millis, () -> fired.add(name));
  }

  private List<String> firedAfter(long millis) {
    channel.advanceTimeBy(millis, MILLISECONDS);
    channel.runScheduledPendingTasks();
    return fired;
  }

  @Test
  void laterDeadline_replacesAnEarlierOne() {
    set(10, "body");
    set(30, "request");
    assertThat(firedAfter(29)).isEmpty();
    assertThat(firedAfter(1)).containsExactly("request");
    assertThat(firedAfter(100)).containsExactly("request");
  }

  @Test
  void earlierDeadline_replacesAnInfiniteOne() {
    set(Long.MAX_VALUE, "request");
    assertThat(firedAfter(1000)).isEmpty();
    set(10, "body");
    assertThat(firedAfter(10)).containsExactly("body");
  }

  @Test
  void clearedTimer_firesOnlyItsNextAction() {
    set(10, "first");
    timer.clear();
    assertThat(firedAfter(10)).isEmpty();
    set(10, "second");
    assertThat(firedAfter(10)).containsExactly("second");
  }

  @Test
  void closedTimer_leavesNoTask() {
    set(10, "body");
    timer.close();
    assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
  }
}
