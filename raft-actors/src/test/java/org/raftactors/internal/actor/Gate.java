package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Holds up whoever passes, until the test opens it. */
public final class Gate {

  private final CountDownLatch entered = new CountDownLatch(1);
  private final CountDownLatch open = new CountDownLatch(1);

  /** Passes a gate, if there is one. */
  static void pass(@Nullable Gate gate) {
    if (gate != null) {
      gate.entered.countDown();
      await(gate.open, Long.MAX_VALUE);
    }
  }

  private static boolean await(CountDownLatch latch, long seconds) {
    try {
      return latch.await(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  boolean isEntered() {
    return entered.getCount() == 0;
  }

  /** Waits until somebody is held up. */
  public void awaitEntered() {
    assertThat(await(entered, TestPartition.CEILING.toSeconds())).isTrue();
  }

  public void open() {
    open.countDown();
  }
}
