package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.plugin.ScriptedJournal.assertFailure;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.internal.writing.SnapshotCalls;

/** A deletion of any size takes effect at once, and leaves no rows. */
class DeletionRulesTest {

  private static final String ID = "a";
  private static final SnapshotSelectionCriteria ALL = SnapshotSelectionCriteria.latest();
  private static final ByteString BYTES = ByteString.fromString("personal");

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;
  private final Deletions deletions = new Deletions(journal.connection());

  @Test
  void events_vanishWithTheFirstCommand_whileTheirRowsAreSwept() {
    persist(2501);
    var first = cluster.hold(Command.class);
    var deleted = deletions.ofEvents(ID, 2500);
    first.apply();
    first.fail();
    assertFailure(deleted).hasMessageContaining("may still be stored");

    do {
      assertThat(journal.recover(ID)).hasSize(1);
      assertThat(page(10_000).changes()).map(Stored::number).containsExactly(2501L);
      assertThat(page(10).full()).as("an empty, full page announces a large event").isFalse();
      assertThat(page(10).completeTo()).isLessThan(page(10_000).changes().get(0).offset());
      assertThat(leftovers().hidden()).containsExactly(ID);
    } while (cluster.apply(new Command.Sweep(ID, 1000)) == Answer.Plain.MORE);

    assertThat(cluster.rowsBeside(ID)).isEqualTo("cehnty");
  }

  @Test
  void deletions_succeedAndLeaveNoRows_afterAFailedSweep() {
    persist(2500);
    var sweep = cluster.hold(Command.Sweep.class);
    var deleted = deletions.ofEvents(ID, 1200);
    sweep.fail();
    await(deleted);

    await(deletions.ofEvents(ID, 1300));
    await(deletions.ofEvents(ID, Long.MAX_VALUE));

    assertThat(cluster.rowsBeside(ID)).isEqualTo("chn");
  }

  @Test
  void snapshots_vanishWithTheFirstCommand_unlessTheyAreSavedLater() {
    saveUpTo(250);
    var first = cluster.hold(Command.class);
    var deleted = deletions.ofSnapshots(ID, new SnapshotSelectionCriteria(999, 249, 0, 2));
    first.apply();
    first.fail();
    assertFailure(deleted).hasMessageContaining("may still be stored");
    assertThat(snapshots()).containsExactly(250L, 1L);

    save(100);
    save(249);
    do {
      first.apply();
      assertThat(snapshots()).containsExactly(250L, 249L, 100L, 1L);
    } while (cluster.apply(new Command.Sweep(ID, 30)) == Answer.Plain.MORE);

    assertThat(cluster.rowsBeside(ID)).isEqualTo("ppppssss");
  }

  @Test
  void deletion_removesUnfinishedSaves_withoutAPublishedSnapshot() {
    cluster.apply(new Command.SavePart(ID, new UUID(1, 1), 0, BYTES));
    cluster.apply(new Command.SavePart(ID, new UUID(1, 2), 0, BYTES));
    assertThat(leftovers().saves()).hasSize(2);

    await(deletions.ofSnapshots(ID, ALL));

    assertThat(cluster.rowsBeside(ID)).isEmpty();
  }

  @Test
  void save_keepsItsParts_whenItIsPublishedBeforeItIsDropped() {
    UUID writeId = new UUID(1, 1);
    cluster.apply(new Command.SavePart(ID, writeId, 0, BYTES));
    cluster.apply(new Command.PublishSnapshot(ID, new Snapshot(1, 1, writeId, 2), BYTES));

    cluster.apply(new Command.DropSave(ID, writeId));

    assertThat(cluster.rowsBeside(ID)).isEqualTo("pps");
  }

  @Test
  void largeDeletionInAnOldLog_removesOnePortionWithEachCommand() {
    persist(2500);
    var portion = new Command.DeleteEvents(ID, 2500);

    cluster.apply(portion);
    assertThat(journal.recover(ID)).hasSize(1500);
    cluster.apply(portion);
    cluster.apply(portion);

    assertThat(journal.recover(ID)).isEmpty();
    assertThat(cluster.rowsBeside(ID)).isEqualTo("chn");
  }

  private void persist(int count) {
    journal.entity(ID, Collections.nCopies(count, new Tagged("item", Set.of("red"))).toArray());
  }

  private void saveUpTo(int last) {
    for (int number = 1; number <= last; number++) {
      save(number);
    }
  }

  private void save(long number) {
    await(
        new SnapshotCalls(journal.connection())
            .save(new SnapshotMetadata(ID, number, number), "state"));
  }

  private List<Long> snapshots() {
    var found =
        (Answer.Snapshots) cluster.ask(new Query.FindSnapshots(ID, 0, 999, 0, 999, 999, false));
    return found.snapshots().stream().map(Snapshot::sequenceNr).toList();
  }

  private Answer.Page page(int limit) {
    return (Answer.Page)
        cluster.ask(
            new Query.ReadPage(
                Index.EVENTS_BY_TAG, "red", slice(), 0, Long.MAX_VALUE, limit, 1 << 20, false));
  }

  private Answer.Leftovers leftovers() {
    return (Answer.Leftovers) cluster.ask(new Query.FindLeftovers(slice()));
  }

  private static BitSet slice() {
    BitSet slices = new BitSet();
    slices.set(Slices.of(ID));
    return slices;
  }
}
