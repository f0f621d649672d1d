package org.raftactors.testkit.internal.actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls into the state machines of a process that overlap, take long, or never return. */
class MachineCallsTest {

  private static final long STALL = 1_000_000_000;

  private final EventLoop loop = new EventLoop(Thread::new);
  private final Findings findings = new Findings();
  private final MachineCalls calls = calls(() -> false);

  private MachineCalls calls(MachineCalls.Hangs hangs) {
    return new MachineCalls(
        "r1", loop, new SplittableRandom(1), STALL, hangs, new Trace(loop), findings);
  }

  @AfterEach
  void close() {
    loop.open();
    loop.close();
  }

  private void passes(long nanos) {
    loop.after(nanos, () -> {});
    loop.runUntil(() -> false, Long.MAX_VALUE);
  }

  @Test
  void nestedCall_isFound() {
    calls.begin("apply");
    calls.end();
    assertThat(findings.isViolated()).isFalse();
    calls.begin("apply");
    calls.begin("restore");
    assertThat(findings.check()).isEqualTo(Checks.ONE_STATE_MACHINE);
    assertThat(findings.what()).contains("r1 calls restore while its call of apply");
  }

  @Test
  void severalShortCalls_doNotCountAsALongOne() throws InterruptedException {
    loop.own(new SplittableRandom(1), 0);
    for (int i = 0; i < 5; i++) {
      calls.begin("apply");
      passes(STALL / 2);
      assertThat(calls.wasLongAfter(0)).isFalse();
      calls.end();
    }
    calls.begin("apply");
    passes(STALL);
    assertThat(calls.wasLongAfter(loop.now())).as("while it lasts").isTrue();
    calls.end();
    assertThat(calls.wasLongAfter(loop.now())).as("just now").isTrue();
    assertThat(calls.wasLongAfter(loop.now() + 1)).as("not since").isFalse();
  }

  @Test
  void hungCall_returns_whenItsProcessEnds() throws InterruptedException {
    loop.own(new SplittableRandom(1), 0);
    MachineCalls hanging = calls(() -> true);
    int returned = 0;
    while (!hanging.isHanging()) {
      int[] done = {0};
      new SlicedTask(
              loop,
              () -> {
                hanging.begin("apply");
                hanging.end();
                done[0]++;
              },
              slice -> loop.execute("lane", slice),
              SlicedTask::goOnLater)
          .goOn();
      passes(10 * STALL);
      returned = done[0];
    }
    assertThat(returned).isZero();
    hanging.release();
    assertThat(hanging.isHanging()).isFalse();
    loop.drain();
    hanging.begin("close"); // the one before has returned
    assertThat(findings.isViolated()).isFalse();
  }
}
