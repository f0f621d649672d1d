package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.snapshot.SnapshotPolicy;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Configuration;

/** The answer to the taker's timer, for a state whose newest snapshot has 10,000 bytes. */
class PeriodicSnapshotTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final long WEEK = Duration.ofDays(7).toMillis();

  private final TestInbox<SnapshotTaker.Command> taker = TestInbox.create();
  private long now = 5 * WEEK;
  private long index = 1;
  private final SnapshotSource source =
      new SnapshotSource(
          new ReplicaSpec("c", new PartitionId(1), ONE, List.of(ONE)),
          new SnapshotSource.Origin(
              new Configuration(List.of(ONE), List.of()), now, AppliedDigest.empty(), 10_000),
          () -> now);

  private void attachRebuildable() {
    source.sparePeriodicSnapshots();
    source.attach(taker.getRef(), new SnapshotPolicy(1_000_000, 1 << 30, 1));
  }

  private void apply(int bytes) {
    source.add(new LogEntry(++index, 1, now, EntryKind.COMMAND, Payload.of(new byte[bytes])));
  }

  private void replay(Duration age) {
    long millis = now - age.toMillis();
    source.add(new LogEntry(++index, 1, millis, EntryKind.COMMAND, Payload.of(new byte[1])));
    source.tellIfDue();
  }

  @Test
  void taker_learnsOnceHowLongAReplayedEntryHasWaited() {
    attachRebuildable();
    source.foundUnchanged(); // Somebody has asked for a snapshot before the replay.
    now += 1_000;
    replay(Duration.ofMinutes(50));
    replay(Duration.ofMinutes(40));

    assertThat(taker.getAllReceived())
        .containsExactly(new SnapshotTaker.Waited(Duration.ofMinutes(50)));
  }

  @Test
  void taker_learnsHowLongTheEntriesInOwnStorageHaveWaited() {
    source.unsavedSince(now - 7_000);
    attachRebuildable();

    assertThat(taker.getAllReceived())
        .containsExactly(new SnapshotTaker.Waited(Duration.ofSeconds(7)));
  }

  @Test
  void oldEntries_hastenNoFurtherSnapshot_whileAReplicaCatchesUp() {
    attachRebuildable();
    replay(Duration.ZERO);
    source.label(new LogPosition(index, 1));
    source.saved(10_000);
    replay(Duration.ofDays(1));

    assertThat(taker.getAllReceived()).containsExactly(new SnapshotTaker.Changed());
  }

  @Test
  void otherState_isWritten_forOneSmallEntry() {
    source.attach(taker.getRef(), new SnapshotPolicy(1_000_000, 1 << 30, 1));
    apply(1);

    assertThat(source.wantsView()).isTrue();
  }

  @Test
  void rebuildableState_waitsForItsGrowthWithTimer() {
    attachRebuildable();
    apply(5_000);

    assertThat(source.wantsView()).isFalse();
    source.foundUnchanged();
    assertThat(taker.getAllReceived()).containsExactly(new SnapshotTaker.Changed());
    apply(5_000);
    assertThat(source.wantsView()).isTrue();
  }

  @Test
  void rebuildableState_isWritten_whenItsNewestSnapshotIsAWeekOld() {
    attachRebuildable();
    now += WEEK - 1;
    apply(1);
    assertThat(source.wantsView()).isFalse();
    now++;
    assertThat(source.wantsView()).isTrue();

    source.label(new LogPosition(index, 1));
    source.saved(10_000);
    apply(1);
    assertThat(source.wantsView()).isFalse();
  }

  @Test
  void rebuildableState_isWritten_whenItsReplayWouldTakeLongForItsSize() {
    attachRebuildable();
    assertDueAfter(30);

    source.label(new LogPosition(index, 1));
    source.saved(4_000_000_000L);
    assertDueAfter(80);
  }

  private void assertDueAfter(int seconds) {
    apply(1);
    source.took(Duration.ofSeconds(seconds).toNanos() - 1);
    source.tellIfDue();
    assertThat(taker.getAllReceived()).doesNotContain(SnapshotTaker.Take.INSTANCE);

    source.took(1);
    source.tellIfDue();
    assertThat(taker.getAllReceived()).containsExactly(SnapshotTaker.Take.INSTANCE);
    assertThat(source.wantsView()).isTrue();
  }
}
