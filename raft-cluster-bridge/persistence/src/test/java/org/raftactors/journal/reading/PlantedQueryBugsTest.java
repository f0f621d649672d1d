package org.raftactors.journal.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.journal.testing.Bug;

/** Leaves out each rule of the queries in the real source, and expects {@link ModelRun} to fail. */
@Tag("long")
class PlantedQueryBugsTest {

  static List<Bug> rulesOfClocks() {
    return List.of(
        new Bug(
            "a stamp is above the clock", "machine/Stamps", "clock(state) + 1)", "clock(state))"),
        new Bug(
            "a split copies the clock",
            "reading/ModelState",
            "copy.clock = clock;",
            "copy.clock = clock; if (new"
                + " Throwable().getStackTrace()[1].getMethodName().equals(\"split\")) { copy.clock"
                + " = 0; }"),
        new Bug(
            "a merge keeps the greater clock",
            "reading/ModelState",
            "clock = Math.max(clock, source.clock);",
            ""),
        new Bug(
            "Advance never lowers the clock",
            "reading/ModelState",
            "clock = Math.max(clock, value);",
            "clock = value;"),
        new Bug(
            "a write marks its slice as changed",
            "machine/IndexRows",
            "rows.put(Names.NEWEST_STAMP, STAMP, stamp);",
            "rows.put(Names.NEWEST_STAMP, STAMP, stamp - 1);"));
  }

  static List<Bug> rulesOfPages() {
    return List.of(
        new Bug(
            "an offset holds the slice",
            "reading/SlicesCursor",
            "this.position = offset;",
            "this.position = offset | 1023;"),
        new Bug(
            "a full page is complete only up to its last event",
            "machine/IndexRows",
            "Page(changes, lowest.lastKey(),",
            "Page(changes, query.toOffset(),"),
        new Bug(
            "a page is complete only up to its replica's clock",
            "machine/IndexRows",
            "Page(changes, completeTo, false)",
            "Page(changes, Math.min(query.toOffset(), Long.MAX_VALUE - 1), false)"),
        new Bug(
            "a page is complete only up to the polled clock",
            "reading/Group",
            "read(changed, to, false);",
            "read(changed, end, false);"),
        new Bug(
            "an answer counts only with the expected partition and generation",
            "reading/Watch",
            "token.partition().equals(owner.partition()) && token.generation() =="
                + " owner.generation()",
            "true"),
        new Bug(
            "a new grouping goes on from the last emitted offset",
            "reading/SlicesCursor",
            "new Group(this, watch, selection, position)",
            "new Group(this, watch, selection, groups.isEmpty() ? position : covered())"),
        new Bug(
            "events that are dropped for room are read again",
            "reading/Group",
            "complete = dropped.offset() - 1;",
            ""),
        new Bug(
            "a page stays within the buffer",
            "reading/SharedPoll",
            "Math.min(LARGEST_SHARE, roomForPages / parts)",
            "LARGEST_SHARE"));
  }

  static List<Bug> rulesOfQueries() {
    return List.of(
        new Bug(
            "a query emits only what all pages cover",
            "reading/SlicesCursor",
            "mapToLong(Group::complete).min()",
            "mapToLong(Group::complete).max()"),
        new Bug(
            "a query advances partitions that hold events back",
            "reading/SlicesCursor",
            "Extent.LIVE ? heldBack : end",
            "Extent.LIVE ? 0 : end"),
        new Bug(
            "Advance replaces a poll only if nothing was written",
            "reading/Watch",
            ".clockBefore() > clock",
            ".clockBefore() < 0"),
        new Bug(
            "a current query reads the clocks linearizably",
            "reading/SlicesCursor",
            "!watch.confirm(openedAt)",
            "watch.clock() <= stamp && !watch.confirm(openedAt)"),
        new Bug(
            "a current query advances all partitions to its end",
            "reading/SlicesCursor",
            "Extent.LIVE ? heldBack : end",
            "Extent.LIVE ? heldBack : heldBack"),
        new Bug(
            "an offset above a clock is refused",
            "reading/SlicesCursor",
            "else if (watch.clock() < stamp)",
            "else if (watch.clock() < 0)"),
        new Bug(
            "only a linearizable clock refuses an offset",
            "reading/Watch",
            "return confirmedAt > moment;",
            "return clock > 0;"),
        new Bug(
            "currentOffset waits for all partitions",
            "reading/SlicesCursor",
            "allMatch(group -> group.watch.clock()",
            "anyMatch(group -> group.watch.clock()"),
        new Bug(
            "an entity's query notes the clock from before its read",
            "reading/EntityCursor",
            "seenStamp = clockBeforeRead;",
            "seenStamp = watch == null ? 0 : watch.clock();"));
  }

  @ParameterizedTest
  @MethodSource({"rulesOfClocks", "rulesOfPages", "rulesOfQueries"})
  void model_fails_withoutTheRule(Bug bug, @TempDir Path folder) throws Exception {
    assertThat(bug.plantIn(ModelRun.class, folder))
        .as("a judge finds that the rule '%s' is missing", bug)
        .containsInstanceOf(AssertionError.class);
  }
}
