package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.plugin.ScriptedJournal.assertFailure;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.internal.writing.Instance;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import org.raftactors.journal.testing.Entity;
import scala.Option;

/** The rules by which snapshots are saved, loaded and deleted. */
@Tag("long")
class SnapshotRulesTest {

  private static final String ID = "a";
  private static final String THREE_PARTS = "0123456789".repeat(25_000);

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;
  private final SnapshotCalls calls = new SnapshotCalls(journal.connection());

  @Test
  void snapshot_isInvisible_untilItsLastPartIsStored() {
    var publication = cluster.hold(Command.PublishSnapshot.class);
    var saved = save(1, 1, THREE_PARTS);

    publication.request();
    assertThat(cluster.sent(Command.SavePart.class)).hasSize(2);
    var find = new Query.FindSnapshots(ID, 0, 9, 0, 9, 1, false);
    assertThat(((Answer.Snapshots) cluster.ask(find)).snapshots()).isEmpty();
    publication.apply();
    publication.timeOut();

    await(saved);
    assertThat(await(load())).isEqualTo(THREE_PARTS);
    assertThat(journal.sample().snapshotsSaved()).isEqualTo(1);
  }

  @Test
  void snapshot_mayHave64MiB() {
    byte[] largest = new byte[(64 << 20) - 64];
    Arrays.setAll(new int[1000], i -> largest[i * 67_001] = (byte) i);

    await(save(1, 1, largest));

    assertThat(Arrays.equals((byte[]) await(load()), largest)).isTrue();
  }

  @Test
  void save_fails_whenAnotherSaveHasRemovedItsParts() {
    var publication = cluster.hold(Command.PublishSnapshot.class);
    var saved = save(2, 1, THREE_PARTS);
    UUID writeId = ((Command.PublishSnapshot) publication.request()).snapshot().writeId();

    saveElsewhere(1, "other");
    publication.deliver();

    assertFailure(saved).hasMessageContaining("a later save has overtaken it");
    assertThat(cluster.ask(new Query.LoadPart(ID, writeId, 0))).isEqualTo(Answer.Plain.MISSING);
    assertThat(await(load())).isEqualTo("other");
  }

  @Test
  void savesOfOneProcess_waitForEachOther() {
    var publication = cluster.hold(Command.PublishSnapshot.class);
    var first = save(1, 1, THREE_PARTS);
    var second = save(2, 2, "second");

    publication.deliver();

    await(first);
    await(second);
    assertThat(await(load())).isEqualTo("second");
  }

  @Test
  void save_fails_whenTooManySavesWaitForEarlierSaves() {
    var publication = cluster.hold(Command.PublishSnapshot.class);
    var first = save(1, 1, "first");
    byte[] large = new byte[40 << 20];
    var second = save(2, 2, large);

    assertThatThrownBy(() -> save(3, 3, large)).hasMessageContaining("faster than");
    await(calls.save(new SnapshotMetadata("another entity", 1, 1), large));

    publication.deliver();
    await(first);
    await(second);
    var next = cluster.hold(Command.PublishSnapshot.class);
    var unused = save(4, 4, "fourth");
    var waiting = save(5, 5, large);
    next.deliver();
    await(waiting);
  }

  @Test
  void load_beginsAgain_whenAPartIsGone() {
    await(save(1, 1, THREE_PARTS));
    var part = cluster.hold(Query.LoadPart.class);
    var loaded = load();

    part.request();
    saveElsewhere(1, "replacement");
    part.deliver();

    assertThat(await(loaded)).isEqualTo("replacement");
  }

  @Test
  void failedSave_deletesNoEarlierSnapshot() {
    Entity entity = journal.entity(ID, "1");
    await(entity.snapshot("up to 1"));
    await(entity.deleteTo(1));

    var publication = cluster.hold(Command.PublishSnapshot.class);
    var saved = entity.snapshot("again");
    publication.fail();

    assertFailure(saved).hasMessageContaining("could not write");
    assertThat(journal.recover(ID)).containsExactly("up to 1");
  }

  @Test
  void lateDeletion_deletesNoNewerSnapshot() {
    await(save(1, 1, "old"));
    var deletion = cluster.hold(Command.DeleteSnapshots.class);
    var deleted =
        new Deletions(journal.connection()).ofSnapshots(ID, SnapshotSelectionCriteria.latest());
    deletion.deliver();
    await(deleted);
    await(save(1, 1, "new"));

    deletion.apply();

    assertThat(await(load())).isEqualTo("new");
  }

  @Test
  void latePublication_replacesNoNewerSnapshot() {
    var publication = cluster.hold(Command.PublishSnapshot.class);
    var failed = save(1, 1, "old");
    publication.fail();
    assertFailure(failed).hasMessageContaining("may still be stored");
    await(save(1, 2, "new"));

    publication.apply();

    assertThat(await(load())).isEqualTo("new");
  }

  @Test
  void latePublication_replacesNoSnapshotOfTheSameMillisecond() {
    var publication = cluster.hold(Command.PublishSnapshot.class);
    var retried = save(1, 1, "old");
    publication.timeOut();
    await(retried);
    await(save(1, 1, "new"));

    publication.apply();

    assertThat(await(load())).isEqualTo("new");
  }

  @Test
  void save_replacesASnapshot_fromAClockThatWasAhead() {
    await(save(0, 4_000_000_000_000L, THREE_PARTS));

    await(save(0, 1, THREE_PARTS + "new"));

    assertThat(await(load())).isEqualTo(THREE_PARTS + "new");
  }

  @Test
  void optionalSnapshot_isNeeded_onceItsEventsAreDeleted() {
    String optional = "raft-actors.persistence.replicated.snapshot.snapshot-is-optional = on";
    try (var lenient = new ScriptedJournal(optional)) {
      Entity entity = lenient.entity(ID, "1", "2");
      await(entity.snapshot(ScriptedJournal.Broken.UNREADABLE));
      await(entity.persist("3"));
      assertThat(lenient.recover(ID)).containsExactly("1", "2", "3");

      await(entity.deleteTo(2));

      assertFailure(new Entity(lenient.system, ID).state()).hasMessageContaining("needs event 1");
    }
  }

  @Test
  void deletion_removesAnyNumberOfSnapshots() {
    for (int number = 1; number <= 205; number++) {
      saveElsewhere(number, "up to " + number);
    }

    await(
        new Deletions(journal.connection())
            .ofSnapshots(ID, new SnapshotSelectionCriteria(204, Long.MAX_VALUE, 2, 0)));

    var left = (Answer.Snapshots) cluster.ask(new Query.FindSnapshots(ID, 0, 999, 0, 9, 9, false));
    assertThat(left.snapshots()).map(Snapshot::sequenceNr).containsExactly(205L, 1L);
  }

  private CompletionStage<Done> save(long number, long time, Object value) {
    return calls.save(new SnapshotMetadata(ID, number, time, Option.empty()), value);
  }

  private void saveElsewhere(long number, String value) {
    var bytes = journal.connection().bodies().ofValue(value, Option.empty());
    var publication =
        new Command.PublishSnapshot(ID, new Snapshot(number, 5, UUID.randomUUID(), 1), bytes);
    if (cluster.apply(publication) instanceof Answer.Snapshots stored) {
      cluster.apply(publication.replacing(stored.snapshots().get(0)));
    }
  }

  private CompletionStage<Object> load() {
    return calls
        .load(ID, SnapshotSelectionCriteria.latest(), new Instance(ID))
        .thenApply(found -> found.<Object>map(selected -> selected.snapshot()).orElse("nothing"));
  }
}
