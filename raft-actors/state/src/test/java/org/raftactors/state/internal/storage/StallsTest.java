package org.raftactors.state.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StallsTest {

  @Test
  void interruptedWriter_pausesWithoutSpinningAndKeepsItsInterrupt() {
    long pause = Duration.ofMillis(100).toNanos();
    var threads = ManagementFactory.getThreadMXBean();
    long id = Thread.currentThread().threadId();
    long waitsBefore = threads.getThreadInfo(id).getWaitedCount();
    long began = System.nanoTime();
    Thread.currentThread().interrupt();

    Stalls.pause(pause);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(pause);
    assertThat(threads.getThreadInfo(id).getWaitedCount() - waitsBefore).isLessThan(50);
  }
}
