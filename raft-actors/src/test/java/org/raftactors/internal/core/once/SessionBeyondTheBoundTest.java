package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.TestTable.body;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.client.Copy;
import org.raftactors.internal.core.once.client.Ending;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Listener;

class SessionBeyondTheBoundTest implements Listener<String> {
  private final TestTable log = new TestTable();
  private final Lane<String> lane = new Lane<>(Images.PARTITION, 100, this);
  private final List<String> ends = new ArrayList<>();

  @Test
  void session_isRefusedAtOnce_untilThereIsRoom() {
    LaneId first = log.open(100);
    for (int i = 1; i < ExactlyOnceTable.MAX_LANES; i++) {
      log.open(100);
    }
    lane.submit("early", new ExactlyOnceEntry.Plain(0, body("a")));
    exchange();
    assertThat(ends).containsExactly("early REFUSED");
    assertThat(lane.next()).isNull();

    log.apply(new Close(first));
    lane.submit("late", new ExactlyOnceEntry.Plain(0, body("b")));
    exchange();
    exchange();
    assertThat(ends).containsExactly("early REFUSED", "late RESULT");
  }

  private void exchange() {
    Copy<String> copy = Objects.requireNonNull(lane.next());
    lane.answered(copy, log.apply(copy.entry()));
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
