package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Socket;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.chaos.Healing.Use;

/** The judge of healing in virtual time, with one connection that returns as a test says. */
class HealingTest {

  /** Only the cut lasts longer than this. */
  private static final long LONGEST_RETRY_MILLIS = 1_000;

  private final Link link = new Link();
  private final Findings findings = new Findings();
  private final Queue<Integer> secondsAfterCuts = new ArrayDeque<>();
  private final Use sound = new Use("a through n1", () -> true);
  private Socket socket = connect();
  private boolean reconnects = true;
  private long millis;
  private long backAt;

  private Socket connect() {
    Socket unconnected = new Socket();
    assertThat(link.admit(unconnected)).isTrue();
    return unconnected;
  }

  private void pass(long time) {
    boolean wasBack = millis >= backAt;
    millis += time;
    if (time > LONGEST_RETRY_MILLIS) {
      // The next retransmission of an earlier cut happens to come at once.
      backAt = millis + (wasBack ? TimeUnit.SECONDS.toMillis(secondsAfterCuts.remove()) : 0);
    } else if (reconnects && link.isDead(socket)) {
      socket = connect();
    }
  }

  private long judge(Use other, Integer... secondsUntilBack) throws InterruptedException {
    secondsAfterCuts.addAll(List.of(secondsUntilBack));
    Use affected = new Use("a through n2", () -> millis >= backAt && !link.isDead(socket));
    return new Healing(
            List.of(link),
            findings,
            () -> TimeUnit.MILLISECONDS.toNanos(millis),
            this::pass,
            Runnable::run)
        .judge(List.of(other, affected));
  }

  @Test
  void judge_acceptsALateService_ifOneTrialIsInTime() throws InterruptedException {
    assertThat(judge(sound, 11, 11, 9)).isBetween(9_000L, 10_000L);
    assertThat(findings.verdict()).isEqualTo(Findings.Verdict.PASSED);
  }

  @Test
  void judge_findsOneLateRead_afterACut() throws InterruptedException {
    assertThat(judge(sound, 11, 11, 11)).isZero();
    assertThat(findings.violations())
        .singleElement()
        .asString()
        .endsWith("after a cut of 27 s; in the last trial [a through n2]");
  }

  @Test
  void judge_findsAConnectionThatStaysDead() throws InterruptedException {
    reconnects = false;

    assertThat(judge(sound, 0)).isLessThan(1_000);
    assertThat(findings.violations())
        .singleElement()
        .asString()
        .endsWith("forgotten all connections: [a through n2]");
  }

  @Test
  void judge_doubtsTheRun_ifNoReadSucceedsBeforeItsFaults() throws InterruptedException {
    backAt = Long.MAX_VALUE;

    assertThat(judge(new Use("a through n1", () -> false))).isZero();
    assertThat(findings.verdict()).isEqualTo(Findings.Verdict.INCONCLUSIVE);
  }
}
