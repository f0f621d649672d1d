package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.TestTable.body;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.client.Copy;
import org.raftactors.internal.core.once.client.Ending;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Listener;

class RenewingLaneTest implements Listener<String> {
  private final TestTable log = new TestTable();
  private final Lane<String> lane = new Lane<>(Images.PARTITION, 100, this);
  private final List<String> ends = new ArrayList<>();

  @Test
  void commands_continueInTheirOrder_afterTheLaneHasExpired() {
    submit("a");
    exchangeAll();
    letExpire();

    submit("b");
    submit("c");
    Copy<String> b = Objects.requireNonNull(lane.next());
    Copy<String> c = Objects.requireNonNull(lane.next());
    Outcome toB = log.apply(b.entry());
    Outcome toC = log.apply(c.entry());
    assertThat(toB.kind()).isEqualTo(Outcome.Kind.EXPIRED);
    lane.answered(c, toC);
    submit("d");
    assertThat(lane.next()).as("a copy while b is unanswered").isNull();
    lane.answered(b, toB);
    exchangeAll();

    assertThat(log.applied).containsExactly("a", "b", "c", "d");
    assertThat(ends).containsExactly("a RESULT", "b RESULT", "c RESULT", "d RESULT");
  }

  @Test
  void laterCommands_continue_whenOneEndsInDoubt() {
    submit("a");
    exchangeAll();
    submit("b");
    log.apply(Objects.requireNonNull(lane.next()).entry()); // The answer is lost.
    letExpire();

    lane.rewind();
    submit("c");
    exchangeAll();

    assertThat(log.applied).containsExactly("a", "b", "c");
    assertThat(ends).containsExactly("a RESULT", "b IN_DOUBT", "c RESULT");
  }

  private void submit(String command) {
    lane.submit(command, new ExactlyOnceEntry.Plain(0, body(command)));
  }

  private void letExpire() {
    log.millis += 1_000;
    log.open(100);
  }

  private void exchangeAll() {
    for (Copy<String> copy = lane.next(); copy != null; copy = lane.next()) {
      lane.answered(copy, log.apply(copy.entry()));
    }
  }

  @Override
  public void answered(String tag, Outcome outcome) {
    ends.add(tag + " " + outcome.kind());
  }

  @Override
  public void ended(String tag, Ending ending) {
    ends.add(tag + " " + ending);
  }
}
