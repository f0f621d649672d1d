package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.TestTable.body;
import static org.raftactors.internal.core.once.TestTable.id;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Outcome.Kind;

/** A codec may fail only for a moment, so a timer that was set aside is offered again. */
class TimersAsideTest {
  private static final long MINUTE = 60_000;

  private final TestTable log = new TestTable();

  private List<Fire> due() {
    return log.table.due(log.millis, 8, 1 << 20);
  }

  @Test
  void timer_isDueAgainEachMinute_untilItFires() {
    log.expect(Kind.DONE, new SetTimer(0, id(1), id(2), MINUTE, 0, 0, body("refund")));
    Fire timer = due().get(0);
    for (int attempt = 0; attempt < 2; attempt++) {
      log.table.setAside(timer);
      assertThat(log.table.nextDueMillis()).isEqualTo(log.millis + MINUTE);
      log.millis += MINUTE - 1;
      assertThat(due()).isEmpty();
      log.millis++;
      assertThat(due()).containsExactly(timer);
    }

    log.expect(Kind.RESULT, timer);
    assertThat(log.applied).containsExactly("refund");
    assertThat(log.table.nextDueMillis()).isEqualTo(Long.MAX_VALUE);
  }
}
