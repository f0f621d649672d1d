package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;

/** The memory of a log whose replica has less room for it than before. */
class TailLimitTest {

  private static final int MILLI = 1_000_000;
  private static final int MOST = 1 << 20;
  private static final int APPEND = 1_000;
  private static final ReplicaId SELF = new ReplicaId(1);
  private static final SnapshotBase BASE =
      SnapshotBase.initial(Configuration.ofVoters(List.of(SELF, new ReplicaId(2))));
  private static final CoreSettings SETTINGS =
      new CoreSettings(
          100 * MILLI,
          200 * MILLI,
          10 * MILLI,
          1_000 * MILLI,
          APPEND,
          MOST,
          64,
          MOST,
          MOST,
          MOST,
          MOST,
          MOST,
          MOST,
          100,
          1,
          Long.MAX_VALUE,
          0,
          1_000_000_000);

  private final RaftLog log = RaftLog.empty(BASE);

  /** Fills the log with committed entries. */
  private DurableState fill() {
    List<LogEntry> entries = new ArrayList<>();
    for (int index = 1; index <= 100; index++) {
      entries.add(new LogEntry(index, 1, 0, EntryKind.COMMAND, Payload.of(new byte[100])));
    }
    Written event = new Written(new HardState(1, null), BASE, LogPosition.ZERO, entries, 100);
    event.replayInto(log, MOST);
    return DurableState.initial(BASE).after(event, 1);
  }

  @Test
  void appliedEntries_takeLittleOfASmallShare() {
    RaftCore core = Cores.started(SETTINGS, SELF, fill(), log, 100, new SplittableRandom(1), 0);

    core.memory().limitTail(100 * APPEND);
    assertThat(log.bytesInMemory()).isBetween(APPEND / 2L, (long) APPEND);
    core.memory().expectReaders(true);
    core.memory().limitTail(20 * APPEND);
    assertThat(log.bytesInMemory()).isBetween(APPEND / 2L, (long) APPEND);
    core.memory().expectReaders(false);
    core.memory().limitTail(10 * APPEND);
    assertThat(log.bytesInMemory()).isBetween(1L, APPEND / 5L);
  }

  @Test
  void smallerShare_appliesAtOnce_whileTheStateMachineIsAwaited() {
    RaftCore core = new RaftCore(SETTINGS, SELF, fill(), log, new SplittableRandom(1), 0);
    assertThat(log.bytesInMemory()).isGreaterThan(5 * APPEND);

    core.memory().limitTail(5 * APPEND);
    assertThat(log.bytesInMemory()).isBetween(4L * APPEND, 5L * APPEND);
    core.memory().limitTail(1); // one append stays in any case
    assertThat(log.bytesInMemory()).isBetween(1L, (long) APPEND);
  }
}
