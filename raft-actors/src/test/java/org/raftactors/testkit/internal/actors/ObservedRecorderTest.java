package org.raftactors.testkit.internal.actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.post.Letter;

class ObservedRecorderTest {

  private static long drawnAt(int place) {
    var entry = new LogEntry(7, 1, 1_000, EntryKind.HOSTED, Payload.of(new byte[0]));
    var context = new EntryContext(States.PARTITION, entry).of(Letter.none("a", "b"), place);
    return ObservedRecorder.repeatable(context).random().nextLong();
  }

  @Test
  void randomNumbers_repeatButDiffer_forTheCommandsOfOneEntry() {
    assertThat(drawnAt(1)).isEqualTo(drawnAt(1));
    assertThat(List.of(drawnAt(0), drawnAt(1), drawnAt(2))).doesNotHaveDuplicates();
  }
}
