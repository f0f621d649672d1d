package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;

class DurableLogTest {

  private static final Configuration MEMBERS = Configuration.ofVoters(List.of(new ReplicaId(1)));
  private static final SnapshotBase BASE = SnapshotBase.initial(MEMBERS);
  private static final LogPosition FIRST = new LogPosition(1, 1);

  /** The store never forgets such an event unnoticed. */
  @Test
  void event_changesTheVote_ifItHoldsTermOrMembers() {
    Written first =
        new Written(new HardState(1, null), BASE, LogPosition.ZERO, List.of(noOp(1, 1)), 0);
    DurableState state = DurableState.initial(BASE).after(first, 1);

    assertThat(DurableLog.changesVote(state, event(1, EntryKind.COMMAND, new byte[3]))).isFalse();
    assertThat(DurableLog.changesVote(state, event(2, EntryKind.COMMAND, new byte[3]))).isTrue();
    byte[] members = ConfigurationFormat.writeEntry(MEMBERS);
    assertThat(DurableLog.changesVote(state, event(1, EntryKind.CONFIGURATION, members))).isTrue();
  }

  /**
   * If such an event were lost, the replaced entries would be back. A state machine with storage of
   * its own reports only an index, so the replica would take those entries for committed.
   */
  @Test
  void event_isNeverForgottenUnnoticed_ifItReplacesEntries() {
    HardState term2 = new HardState(2, null);
    Written stale =
        new Written(term2, BASE, LogPosition.ZERO, List.of(noOp(1, 1), noOp(2, 1), noOp(3, 1)), 0);
    DurableState state = DurableState.initial(BASE).after(stale, 1);
    SnapshotBase installed = new SnapshotBase(new LogPosition(3, 2), MEMBERS);
    SnapshotBase compacted = new SnapshotBase(FIRST, MEMBERS);

    Written replaces = new Written(term2, BASE, FIRST, List.of(noOp(2, 2)), 0);
    Written installs = new Written(term2, installed, installed.position(), List.of(), 0);
    Written compacts = new Written(term2, compacted, state.last(), List.of(), 0);
    assertThat(DurableLog.changesVote(state, replaces)).isTrue();
    assertThat(DurableLog.changesVote(state, installs)).isTrue();
    assertThat(DurableLog.changesVote(state, compacts)).isFalse();
  }

  private static LogEntry noOp(long index, long term) {
    return new LogEntry(index, term, 0, EntryKind.NO_OP, Payload.EMPTY);
  }

  /** Returns an event that appends the second entry. */
  private static Written event(long term, EntryKind kind, byte[] payload) {
    LogEntry entry = new LogEntry(2, term, 0, kind, Payload.of(payload));
    return new Written(new HardState(term, null), BASE, FIRST, List.of(entry), 0);
  }
}
