package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.Envelope.NO_OWNER;
import static org.raftactors.internal.core.once.TestTable.body;
import static org.raftactors.internal.core.once.TestTable.id;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Outcome.Kind;

/** Request ids and timers of two keys with one position, and those of release 0.2.0. */
class OwnersTest {
  private static final Id ONE = new Id(1, 1);
  private static final Id OTHER = new Id(-2, 2);
  private static final long KEEP = 1_000;

  private final TestTable log = new TestTable();
  private long requests;

  private Kind as(Id owner, ExactlyOnceEntry entry) {
    log.owner = owner;
    Kind kind = log.apply(entry).kind();
    log.table = Images.restore(log.table.image(), Long.MAX_VALUE);
    return kind;
  }

  private static Once pay(String command) {
    return new Once(0, id(0), 0, KEEP, body(command));
  }

  private SetTimer set(String command) {
    return new SetTimer(0, id(0), id(--requests), KEEP, 0, 0, body(command));
  }

  private CancelTimer cancel() {
    return new CancelTimer(0, id(0), id(--requests), KEEP);
  }

  @Test
  void id_isAppliedOnceForEachKey() {
    for (int attempt = 0; attempt < 2; attempt++) {
      as(ONE, pay("one"));
      as(OTHER, pay("other"));
    }
    assertThat(log.applied).containsExactly("one", "other");
  }

  @Test
  void retryWithAnOwner_findsAnIdOfTheOlderRelease() {
    as(NO_OWNER, pay("first"));
    assertThat(as(ONE, pay("retry"))).isEqualTo(Kind.RESULT);
    assertThat(log.applied).containsExactly("first");
  }

  @Test
  void retryWithoutAnOwner_findsItsId_afterThatOfTheOtherKeyHasExpired() {
    as(ONE, pay("one"));
    log.millis += KEEP - 1;
    as(OTHER, pay("other"));
    log.millis++;
    assertThat(as(NO_OWNER, pay("retry"))).isEqualTo(Kind.RESULT);
    assertThat(log.applied).containsExactly("one", "other");
  }

  @Test
  void timers_areSetCancelledAndFiredForEachKey() {
    as(ONE, set("replaced"));
    assertThat(as(OTHER, cancel())).isEqualTo(Kind.ABSENT);
    as(OTHER, set("other"));
    as(ONE, set("one"));
    log.table.due(log.millis, 10, 100).forEach(log::apply);
    assertThat(log.applied).containsExactly("other", "one");
  }

  @Test
  void timer_isReplacedAndCancelledAcrossBothFormats() {
    as(NO_OWNER, set("old"));
    assertThat(as(ONE, cancel())).isEqualTo(Kind.DONE);
    as(NO_OWNER, set("old"));
    as(ONE, set("new"));
    assertThat(log.table.usage().timers()).isEqualTo(1);
    assertThat(as(NO_OWNER, cancel())).isEqualTo(Kind.DONE);
    assertThat(log.table.usage().timers()).isZero();
  }

  @Test
  @Tag("long")
  void pendingTimer_canBeCancelled_whileIdsAreAtTheirBound() {
    log.apply(set("refund"));
    for (int i = 1; i < ExactlyOnceTable.MAX_IDS; i++) {
      log.apply(new Once(0, id(i), 0, KEEP, body("x")));
    }
    log.expect(Kind.FULL, pay("x"));
    log.owner = NO_OWNER;
    log.expect(Kind.FULL, cancel()); // as replicas of release 0.2.0 decide

    log.owner = ONE;
    CancelTimer cancel = cancel();
    log.expect(Kind.DONE, cancel);
    log.expect(Kind.DONE, cancel);
    log.expect(Kind.FULL, cancel());
  }
}
