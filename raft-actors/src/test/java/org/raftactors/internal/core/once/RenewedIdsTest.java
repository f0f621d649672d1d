package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.TestTable.body;
import static org.raftactors.internal.core.once.TestTable.id;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.Outcome.Kind;

/** Requests that let the time to live of their id begin anew. */
class RenewedIdsTest {
  private static final long LIFE = 1_000;
  private static final Once QUESTION = new Once(0, id(1), 0, LIFE, Body.NONE);

  private final TestTable log = new TestTable();

  private Kind renew(long fingerprint, long life) {
    Once renewal = new Once(0, id(1), fingerprint, life, Body.NONE);
    return log.apply(log.append(Envelope.encode(renewal, log.owner, true))).kind();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewedId_expiresAtTheSameTime_withOrWithoutASnapshot(boolean restores) {
    log.apply(new Once(0, id(1), 0, LIFE, body("a")));
    log.millis += LIFE - 1;
    assertThat(renew(0, LIFE)).isEqualTo(Kind.DONE);
    assertThat(renew(0, 1)).isEqualTo(Kind.DONE);
    log.table = restores ? Images.restore(log.table.image(), Long.MAX_VALUE) : log.table;

    log.millis += LIFE - 1;
    log.expect(Kind.RESULT, QUESTION);
    log.millis++;
    log.expect(Kind.ABSENT, QUESTION);
  }

  @Test
  void renewal_addsNoIdAndLeavesTheIdOfOtherContent() {
    assertThat(renew(0, LIFE)).isEqualTo(Kind.ABSENT);
    assertThat(log.table.usage().ids()).isZero();

    log.apply(new Once(0, id(1), 0, LIFE, body("a")));
    assertThat(renew(7, 2 * LIFE)).isEqualTo(Kind.MISMATCH);
    log.millis += LIFE;
    log.expect(Kind.ABSENT, QUESTION);
  }
}
