package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.ReflectionSupport;
import org.raftactors.journal.testing.Bug;

/** Leaves out each rule of writing in the real source, and expects the rule's test to fail. */
@Tag("long")
class PlantedWriteBugsTest {

  static List<Arguments> rulesOfEvents() {
    Class<?> tests = EventRulesTest.class;
    return List.of(
        bug(
            tests,
            "staleWriter_isFenced",
            "machine/EventRows",
            "head.highest != append.after()",
            "false"),
        bug(
            tests,
            "staleWriter_isFenced",
            "machine/EventRows",
            "e.writeId().equals(append.writeId())",
            "true"),
        bug(
            tests,
            "retry_succeedsWithoutEffect_afterLaterEvents",
            "machine/EventRows",
            "get(id, append.last(), rows)",
            "get(id, head.highest, rows)"),
        bug(
            tests,
            "highestNumber_isReadLinearizably_afterTheWritesInFlight",
            "connection/Connection",
            "return entities.take(id, call);",
            "return entities.take(new Object(), call);"),
        bug(
            tests,
            "highestNumber_isReadLinearizably_afterTheWritesInFlight",
            "connection/Requests",
            "ReadLevel.LINEARIZABLE",
            "new ReadLevel.Stale(Duration.ofSeconds(1))"));
  }

  static List<Arguments> rulesOfReplaysAndDeletions() {
    Class<?> tests = EventRulesTest.class;
    return List.of(
        bug(
            tests,
            "replay_fails_whenADeletionOvertakesIt",
            "plugin/Replays",
            "hasBegun = true;",
            ""),
        bug(
            tests,
            "replay_fails_whenANewerSnapshotHasReplacedItsEvents",
            "plugin/Replays",
            "|| first > 1",
            ""),
        bug(
            tests,
            "replay_fails_whenTheFirstSnapshotHasReplacedItsEvents",
            "plugin/Replays",
            "take(id).isPresent() ||",
            "take(id) == null ||"),
        bug(
            tests,
            "lateDeletion_deletesNothingNewer",
            "plugin/Deletions",
            "Math.min(to, head.highest())",
            "to"),
        bug(
            BadInputTest.class,
            "event_fails_whenItsAdapterThrows",
            "pekko/UnrejectingJournal",
            "!NonFatal.apply(e)",
            "true"));
  }

  static List<Arguments> rulesOfSnapshotsAndStates() {
    Class<?> snapshots = SnapshotRulesTest.class;
    Class<?> states = StateRulesTest.class;
    return List.of(
        bug(
            snapshots,
            "save_fails_whenAnotherSaveHasRemovedItsParts",
            "machine/SnapshotRows",
            "part < last",
            "part < 0"),
        bug(
            snapshots,
            "failedSave_deletesNoEarlierSnapshot",
            "plugin/RaftSnapshotStore",
            "metadata.equals(failedSave)",
            "false"),
        bug(
            snapshots,
            "lateDeletion_deletesNoNewerSnapshot",
            "machine/SnapshotRows",
            ".equals(Optional.of(snapshot))",
            ".isPresent()"),
        bug(
            snapshots,
            "latePublication_replacesNoNewerSnapshot",
            "machine/SnapshotRows",
            "!old.get().writeId().equals(publication.replaces())",
            "false"),
        bug(
            states,
            "write_isFenced_atAnyRevisionButTheNext",
            "machine/StateRows",
            "revision != put.after()",
            "false"),
        bug(
            states,
            "write_failsUntilTheIdIsRead_afterAFailedDeletion",
            "plugin/StateCalls",
            "failedDeletions.add(id);",
            ""));
  }

  static List<Arguments> rulesOfLargeDeletions() {
    Class<?> tests = DeletionRulesTest.class;
    String events = "events_vanishWithTheFirstCommand_whileTheirRowsAreSwept";
    String snapshots = "snapshots_vanishWithTheFirstCommand_unlessTheyAreSavedLater";
    return List.of(
        bug(tests, events, "plugin/Deletions", "last <= head.deletedTo() + step", "true"),
        bug(tests, events, "machine/IndexRows", "query.index().isOfEvents()", "false"),
        bug(tests, snapshots, "plugin/Deletions", "(!asksForLevel)", "(true)"),
        bug(tests, snapshots, "machine/SnapshotRows", "hidden.except(snapshot).store(rows);", ""),
        bug(
            tests,
            "deletion_removesUnfinishedSaves_withoutAPublishedSnapshot",
            "machine/SnapshotRows",
            "!saves.isEmpty()",
            "false"),
        bug(
            tests,
            "save_keepsItsParts_whenItIsPublishedBeforeItIsDropped",
            "machine/SnapshotRows",
            "rows.get(mark, WRITE_ID).isPresent()",
            "true"));
  }

  static List<Arguments> rulesOfErasures() {
    Class<?> tests = ErasureRulesTest.class;
    String running = "runningInstance_canNeitherPersistNorSaveButTheNextInstanceCan";
    String late = "lateCopy_erasesNothingNewer";
    return List.of(
        bug(
            tests,
            running,
            "machine/EventRows",
            "skipped = head.highest + 1",
            "skipped = head.highest"),
        bug(tests, running, "machine/SnapshotRows", "erasure.covers(snapshot)", "false"),
        bug(
            tests,
            running,
            "machine/SnapshotRows",
            "drop(new Command.DropSave(id, writeId), rows);",
            ""),
        bug(tests, late, "machine/Erasure", "last.highest > erase.highest()", "false"),
        bug(tests, late, "machine/Erasure", "last.revision > erase.revision()", "false"),
        bug(
            tests,
            "recovery_fails_whenItsSnapshotIsErasedBeforeItsReplay",
            "machine/EventRows",
            "replay.from() > 1",
            "false"));
  }

  @ParameterizedTest
  @MethodSource({
    "rulesOfEvents",
    "rulesOfReplaysAndDeletions",
    "rulesOfSnapshotsAndStates",
    "rulesOfLargeDeletions",
    "rulesOfErasures"
  })
  void test_fails_withoutItsRule(Class<?> tests, Bug bug, @TempDir Path folder) throws Exception {
    Class<?> broken = bug.load(tests, folder);
    Object instance = ReflectionSupport.newInstance(broken);
    var journal =
        ReflectionSupport.tryToReadFieldValue(broken.getDeclaredField("journal"), instance);
    var test = broken.getDeclaredMethod(bug.rule());
    test.setAccessible(true);

    try {
      assertThatThrownBy(() -> test.invoke(instance))
          .isInstanceOf(InvocationTargetException.class)
          .hasCauseInstanceOf(AssertionError.class)
          .cause()
          .hasMessageNotContaining("TimeoutException");
    } finally {
      ((AutoCloseable) Objects.requireNonNull(journal.get())).close();
    }
  }

  private static Arguments bug(
      Class<?> tests, String test, String file, String original, String replacement) {
    return arguments(tests, new Bug(test, file, original, replacement));
  }
}
