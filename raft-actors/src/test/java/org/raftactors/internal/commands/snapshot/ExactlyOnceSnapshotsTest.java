package org.raftactors.internal.commands.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotView;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.ExactlyOnceView;
import org.raftactors.internal.commands.apply.RecordedStep;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Failure;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Outcome.Kind;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.snapshot.SnapshotStore;

/** Snapshots of version 3. */
class ExactlyOnceSnapshotsTest {
  private static final long HOUR = 3_600_000;
  private static final Id ID = new Id(1, 2);
  private static final Body BODY = Body.of(Command.of(new byte[] {3}));
  private static final byte[] STATE = {4, 5};
  private static final Once ONCE = new Once(5, ID, 6, HOUR, BODY);
  private static final Numbered NUMBERED = new Numbered(5, new LaneId(7, 1), 1, 0, 0, BODY);

  @TempDir private Path root;
  private Snapshots snapshots;
  private final ExactlyOnceState state = ExactlyOnceState.empty(new PartitionId(7), 1 << 20, 0);
  private long index;

  @BeforeEach
  void fill() throws IOException {
    snapshots = Fixtures.local(root, Fixtures.ONE);
    List.of(
            new Open(HOUR),
            NUMBERED,
            ONCE,
            ONCE,
            new Prepare(5, ID, HOUR, HOUR, BODY),
            new SetTimer(5, ID, new Id(8, 9), HOUR, HOUR, 0, BODY))
        .forEach(each -> apply(state, each));
  }

  private static LogEntry entry(long at, ExactlyOnceEntry hosted) {
    return new LogEntry(at, 3, at, EntryKind.HOSTED, Payload.of(hosted.encode()));
  }

  private Outcome apply(ExactlyOnceState to, ExactlyOnceEntry hosted) {
    return to.apply(entry(++index, hosted), any -> new byte[] {9});
  }

  private SnapshotInfo write(SnapshotView view) throws IOException {
    return snapshots.write(Fixtures.header(index), view, () -> false);
  }

  private SnapshotInfo write(ExactlyOnceState hosted) throws IOException {
    return write(hosted.addTo(SnapshotView.of(STATE)));
  }

  @Test
  void thirdVersion_hasTheSameBytes_inEveryRelease() throws IOException {
    assertThat(HexFormat.of().formatHex(Fixtures.raw(snapshots, write(state))))
        .isEqualTo(
            """
            52616674536e6170030000008c00000009000000612f636c75737465720700000000000000060000
            000000000003000000000000000668e5cf8b01000001faffffffffffffff02000000010000000000
            00000200000000000000010000000300000000000000010200000001000000000000000200000000
            0000000100000003000000000000000000000003000000000000000100000000000000001b092fc5
            02a10100002c11775a00000000000000000600000000000000020000006500000000000000000000
            00060100000000000000070000000000000001000000000036ee80000000000036ee7c0000000000
            00000100000000000000000000000002000000000000000100000000000000050000001200000000
            0000000002000000000000000309030000007d000000000000000000000005000000000000000100
            000000000000020000000000000006000000000036ee7d0000001200000000000000000300000000
            000000030900000000000000000500000000000000080000000000000009fffffffffffffff90000
            00000036ee8000000011070000000000000006000000000000000304000000370000000000000000
            0000000500000000000000010000000000000002000000000036ee85000000000000000500000000
            0036ee80000000020003050000003700000000000000000000000500000000000000010000000000
            000002000000000036ee800000000000000006000000000000000000000002000306000000110000
            00000000000000000004000000000000000400000000000000000102000000c67ecca704057f0200
            000000000000a30100000000000092020000000000004bf52c8b9c0ee19dedee99eb027d7fde40b4
            9e40f1167f37dcc6a3b78d3fc936132a6131
            """
                .replace("\n", ""));
  }

  @Test
  void view_showsNothingThatIsAppliedLater() throws IOException {
    SnapshotView view = state.addTo(SnapshotView.of(STATE));
    apply(state, new Close(NUMBERED.lane()));

    assertThat(apply(snapshots.exactlyOnceState(write(view)), NUMBERED).kind())
        .isEqualTo(Kind.LOST);
  }

  @Test
  void sourceOfAMerge_keepsOnlyTheResultsThatItsSurvivorMayKeep() throws IOException {
    ResultMemory exhausted =
        new ResultMemory() {
          @Override
          public long allowance() {
            return 0;
          }

          @Override
          public void hold(long bytes) {
            throw new AssertionError("the source must not replace the survivor's count");
          }
        };

    try (SnapshotStore.Content content = snapshots.content(write(state))) {
      ExactlyOnceState source =
          ForeignSnapshot.open("", content).exactlyOnceState(1 << 20, exhausted.forSource());

      assertThat(state.trimResults(ResultMemory.UNSHARED)).isPositive();
      assertThat(source.trimResults(ResultMemory.UNSHARED)).isZero();
    }
  }

  @Test
  void copy_isEqual_withSectionsOfManyChunks() throws IOException {
    apply(state, new Prepare(6, ID, HOUR, HOUR, Body.of(Command.of(Fixtures.state(1, 1_200_000)))));
    SnapshotInfo info = write(state);
    Snapshots other = Fixtures.local(root, Fixtures.TWO);

    try (SnapshotStore.Content content = snapshots.content(info)) {
      assertThat(other.write(info.header(), ForeignSnapshot.open("", content).copy(), () -> false))
          .isEqualTo(info);
    }
    assertThat(Fixtures.read(other, info)).isEqualTo(STATE);
  }

  /** A recovered parent may give the index of a lane again, while its child still has that lane. */
  @Test
  void copy_bringsNoClosedLaneBack() throws IOException {
    long opened = apply(state, new Open(HOUR)).index();
    Span moved = new Span(1, 5, -1);
    ExactlyOnceState child =
        state.split(new Attachment.Split(1, 8, new Span(1, 0, 4), moved, List.of(), List.of()), 1);
    try (SnapshotStore.Content content = snapshots.content(write(child))) {
      index++;
      child = snapshots.exactlyOnceState(write(ForeignSnapshot.open("", content).copy()));
    }
    ExactlyOnceState parent = ExactlyOnceState.empty(new PartitionId(7), 1 << 20, 0);
    index = opened - 1;

    parent.absorb(entry(index, ONCE), new Attachment.Absorb(2, 8, 3, moved, 0), child);

    assertThat(apply(parent, new Open(HOUR)).kind()).isEqualTo(Kind.OPENED);
    assertThat(apply(parent, ONCE).kind()).isEqualTo(Kind.LOST);
  }

  @Test
  void copyForANewCluster_keepsAllButSessions() throws IOException {
    try (SnapshotStore.Content content = snapshots.content(write(state))) {
      index++;
      ExactlyOnceState copy =
          snapshots.exactlyOnceState(
              write(ForeignSnapshot.open("", content).copyWithoutSessions()));

      assertThat(apply(copy, NUMBERED).kind()).isEqualTo(Kind.EXPIRED);
      assertThat(apply(copy, ONCE).kind()).isEqualTo(Kind.LOST);
      assertThat(copy.complete(new Decide(5, ID, true, Body.NONE)).body()).isEqualTo(BODY);
      assertThat(copy.progress().nextDueMillis()).isEqualTo(HOUR);
    }
  }

  @Test
  void recordsWithoutEffect_areLeftOutByReaders_whenNoSnapshotListsThem() throws IOException {

    long before = state.estimatedBytes();
    Verdict done = new Verdict.Done(List.of(new Verdict.Run(STATE, new byte[0])));

    for (Verdict verdict :
        List.of(
            Verdict.Empty.NOT_RUN,
            new Verdict.Failed(0, new Failure.ForeignKey(5, true)),
            new Verdict.Answered(Outcome.of(Kind.ABSENT)))) {
      LogEntry applied = applyRecorded(done);
      LogEntry skipped = applyRecorded(verdict);

      ExactlyOnceProgress restored = snapshots.exactlyOnceState(write(state)).progress();
      assertThat(restored.appliedBy(applied)).isEqualTo(BODY);
      assertThat(restored.appliedBy(skipped)).isEqualTo(Body.NONE);
    }
    assertThat(state.estimatedBytes()).isEqualTo(before);
  }

  @Test
  void voidRecord_isStillListed_whenItsVerdictSaysDone() {

    state.declined(entry(++index, ONCE));

    LogEntry entry = applyRecorded(new Verdict.Done(List.of(new Verdict.Run(STATE, new byte[0]))));

    assertThat(state.progress().appliedBy(entry)).isEqualTo(Body.NONE);
  }

  /** Applies an entry that belongs to the same round as the entry before it. */
  private LogEntry applyRecorded(Verdict verdict) {
    LogEntry bare = entry(++index, new Plain(5, BODY));
    Recorded record = new Recorded(verdict, 1, 0, 0, Recorded.NO_ID);
    LogEntry entry =
        new LogEntry(
            index, bare.term(), bare.timestampMillis(), bare.kind(), record.around(bare.payload()));
    state.applyRecorded(entry, record, new RecordedStep.Rows() {});
    return entry;
  }

  /** A replica may start from a snapshot that it received, while its own log reaches further. */
  @Test
  void effectOfAnEntry_isUnknownBelowTheLogOfTheSnapshotsWriter() throws IOException {
    ExactlyOnceProgress whole = snapshots.exactlyOnceState(write(state)).progress();
    assertThat(whole.appliedBy(entry(3, ONCE))).isEqualTo(BODY);
    assertThat(whole.appliedBy(entry(4, ONCE))).isEqualTo(Body.NONE);

    state.compactedTo(4);
    assertThat(snapshots.exactlyOnceState(write(state)).progress().appliedBy(entry(4, ONCE)))
        .isNull();
    ExactlyOnceProgress none = snapshots.exactlyOnceState(write(SnapshotView.of(STATE))).progress();
    assertThat(none.appliedBy(entry(4, ONCE))).isNull();
    assertThat(none.appliedBy(new LogEntry(2, 3, 2, EntryKind.COMMAND, Payload.of(new byte[] {3}))))
        .isEqualTo(BODY);
  }

  @Test
  void emptyTable_isWrittenOnly_whileTheLogHasExactlyOnceEntries() throws IOException {
    ExactlyOnceState empty = ExactlyOnceState.empty(new PartitionId(7), 0, 0);
    assertThat(write(empty).hosted()).isFalse();
    Plain plain = new Plain(5, BODY);
    apply(empty, plain);

    ExactlyOnceState restored = snapshots.exactlyOnceState(write(empty));
    assertThat(restored.progress().appliedBy(entry(index, plain))).isEqualTo(BODY);
    assertThat(write(restored).hosted()).isTrue();
    restored.compactedTo(index);
    assertThat(write(restored).hosted()).isFalse();
  }

  @Test
  void everyFlippedByte_isFound_withoutReadingTheMachinesState() throws IOException {
    SnapshotInfo info = write(state);
    Path file = new ReadOnlySnapshots(root, Fixtures.spec(Fixtures.ONE)).file(info.name());
    byte[] raw = Files.readAllBytes(file);
    int end =
        raw.length
            - SnapshotFormat.TRAILER_BYTES
            - SnapshotFormat.FRAME_HEADER_BYTES
            - STATE.length;
    for (int at = 0; at < end; at++) {
      byte[] flipped = raw.clone();
      flipped[at] ^= 3;
      Files.write(file, flipped, StandardOpenOption.WRITE);
      assertThatThrownBy(() -> snapshots.exactlyOnceState(info))
          .as("byte %d", at)
          .isInstanceOf(UnusableSnapshotException.class);
    }
  }

  private void fence(Fence fence, long millis) {
    Configuration members =
        new Configuration(List.of(new ReplicaId(1)), List.of(), List.of(), 1, fence);
    state.pass(
        new LogEntry(
            ++index,
            3,
            millis,
            EntryKind.CONFIGURATION,
            Payload.of(ConfigurationFormat.writeEntry(members))));
  }

  private String sections() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ExactlyOnceSections.write((ExactlyOnceView) state.addTo(SnapshotView.of(STATE)), out);
    return HexFormat.of().formatHex(out.toByteArray());
  }

  @Test
  void exactlyOnceState_staysTheSame_whileSealed() throws IOException {
    fence(new Fence(2, true), 10);
    String atSeal = sections();

    state.pass(new LogEntry(++index, 4, HOUR, EntryKind.NO_OP, Payload.EMPTY));
    state.replay(new LogEntry(++index, 5, 2 * HOUR, EntryKind.NO_OP, Payload.EMPTY), null);
    fence(new Fence(2, true), 3 * HOUR);

    assertThat(sections()).isEqualTo(atSeal);
  }

  @Test
  void lane_takesNoCommand_inLaterGeneration() {
    fence(new Fence(3, false), index);

    assertThat(apply(state, new Numbered(5, NUMBERED.lane(), 2, 0, 0, BODY)).kind())
        .isEqualTo(Outcome.Kind.NEVER);
  }

  @Test
  void keyRange_hasTheSameBytes_inEveryRelease() throws IOException {
    Span kept = new Span(7, 2, 9);
    state.split(new Attachment.Split(1, 8, kept, new Span(7, 10, 11), List.of(), List.of()), 1);

    assertThat(sections().substring(32))
        .startsWith("01000000140000000700000002000000000000000900000000000000");
    assertThat(snapshots.exactlyOnceState(write(state)).range()).contains(kept);
  }
}
