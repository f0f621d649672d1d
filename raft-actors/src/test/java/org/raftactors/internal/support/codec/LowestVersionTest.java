package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.WriteMark;
import org.raftactors.internal.core.write.Written;

/**
 * A journal is written in the first version of its formats as long as that can say everything, so
 * that the release before can be started again.
 */
class LowestVersionTest {

  private static final LogPosition BASE = new LogPosition(8, 9);

  private static int versionOf(Written event) {
    ByteWriter out = ByteWriter.ofSize(1);
    JournalFormat.write(event, out);
    return out.toArray()[0];
  }

  private static int versionOf(DurableState state) {
    ByteWriter out = ByteWriter.ofSize(1);
    JournalFormat.write(state, out);
    return out.toArray()[0];
  }

  private static Written event(Configuration atBase, LogEntry... entries) {
    SnapshotBase base = new SnapshotBase(BASE, atBase);
    return new Written(new HardState(9, null), base, BASE, List.of(entries), 8);
  }

  @Test
  void event_hasTheNextVersion_whenItsBaseNeedsIt() {
    LogEntry change =
        new LogEntry(
            9,
            9,
            0,
            EntryKind.CONFIGURATION,
            Payload.of(ConfigurationFormat.writeEntry(Samples.AFTER_JOINT)));
    assertThat(versionOf(event(Samples.AFTER_JOINT, change))).isEqualTo(1);
    assertThat(versionOf(event(Samples.JOINT))).isEqualTo(2);
  }

  @Test
  void state_hasTheNextVersion_whileMembersChangeAboveTheBase() {
    Configuration plain = Samples.AFTER_JOINT;
    DurableState before = DurableState.initial(new SnapshotBase(BASE, plain));
    LogEntry change =
        new LogEntry(
            9, 9, 0, EntryKind.CONFIGURATION, Payload.of(ConfigurationFormat.writeEntry(plain)));
    DurableState changed = before.after(event(plain, change), 1);
    LogPosition end = new LogPosition(9, 9);
    Written compacted =
        new Written(new HardState(9, null), new SnapshotBase(end, plain), end, List.of(), 9);

    assertThat(versionOf(before)).isEqualTo(2);
    assertThat(versionOf(changed)).isEqualTo(3);
    assertThat(versionOf(changed.after(compacted, 2))).isEqualTo(2);
    assertThat(versionOf(DurableState.initial(new SnapshotBase(BASE, Samples.JOINT)))).isEqualTo(3);
  }

  @Test
  void writeMark_raisesBothVersions_untilAnEventReplacesIt() {
    WriteMark mark = new WriteMark(8, -3, Long.MIN_VALUE);
    Written plain = event(Samples.AFTER_JOINT);
    Written marked = plain.with(mark).onExactlyOnceBase();
    DurableState state =
        DurableState.initial(plain.base()).after(plain.with(mark), 1).after(plain, 2);
    ByteWriter event = ByteWriter.ofSize(1);
    JournalFormat.write(marked, event);
    ByteWriter saved = ByteWriter.ofSize(1);
    JournalFormat.write(state, saved);

    assertThat(versionOf(marked)).isEqualTo(3);
    assertThat(event.toArray()).hasSize(JournalFormat.sizeHint(marked));
    assertThat(JournalFormat.readEvent(event.toArray())).isEqualTo(marked);
    assertThat(versionOf(state)).isEqualTo(5);
    assertThat(JournalFormat.readState(saved.toArray()).writeMark()).isEqualTo(mark);
    assertThat(versionOf(state.after(plain.with(WriteMark.NONE), 3))).isEqualTo(2);
  }

  @Test
  void state_hasTheFourthVersion_onceTheLogHasHadExactlyOnceEntries() {
    DurableState hosted = Samples.stateWithExactlyOnceEntry();
    ByteWriter out = ByteWriter.ofSize(1);
    JournalFormat.write(hosted, out);
    LogPosition end = hosted.last();
    Written compacted =
        new Written(
            hosted.hardState(),
            new SnapshotBase(end, hosted.base().configuration()),
            end,
            List.of(),
            1);

    assertThat(HexFormat.of().formatHex(out.toArray()))
        .isEqualTo(
            """
            04070000000000000001000000000000000000000000000000000000000000000001020000000100
            00000000000002000000000000000100000003000000000000000000000003000000000000000100
            00000000000000020000000000000000000000010000000000000002000000000000000000000007
            00000000000000010000000000000001000000010000000000000001000000010000000000000001
            00000000000000000000000000000000000000050000000000000020000000000000000000000001
            000000000000000100000000000000cde92c43
            """
                .replace("\n", ""));
    assertThat(JournalFormat.readState(out.toArray()).lastExactlyOnceIndex()).isEqualTo(1);
    assertThat(versionOf(hosted.after(compacted, 2))).isEqualTo(4);
  }
}
