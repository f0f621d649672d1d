package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.plugin.ScriptedJournal.assertFailure;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.RejectCause;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.internal.writing.Instance;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import org.raftactors.journal.testing.Entity;
import scala.Option;

/** The rules by which events are written, replayed and deleted. */
@Tag("long")
class EventRulesTest {

  private static final String ID = "a";

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;

  @Test
  void staleWriter_isFenced() {
    Entity stale = journal.entity(ID, "1");
    journal.entity(ID, "2");

    assertFailure(stale.persist("stale"))
        .isInstanceOf(StaleWriterException.class)
        .hasMessageContainingAll("'a'", "number 2", "Another instance");

    assertThat(journal.recover(ID)).containsExactly("1", "2");
    assertThat(journal.sample().staleWrites()).isEqualTo(1);
    assertThat(journal.sample().eventsWritten()).isEqualTo(2);
  }

  @Test
  void staleInstance_deletesNothing() {
    Entity stale = journal.entity(ID, "1");
    Entity staleReader = journal.entity(ID);
    Entity current = journal.entity(ID, "2");
    await(current.snapshot("up to 2"));
    await(current.persist("3"));

    for (Entity each : List.of(stale, staleReader)) {
      assertFailure(each.deleteTo(Long.MAX_VALUE)).isInstanceOf(StaleWriterException.class);
      assertFailure(each.deleteTo(1)).hasMessageContainingAll("nothing was deleted", "number 3");
      assertFailure(each.deleteSnapshotsTo(9)).isInstanceOf(StaleWriterException.class);
    }

    assertThat(journal.recover(ID)).containsExactly("up to 2", "3");
    await(current.deleteTo(Long.MAX_VALUE));
    await(current.deleteSnapshotsTo(9));
    assertThat(journal.recover(ID)).isEmpty();
  }

  @Test
  void writerAheadOfTheJournal_isFenced() {
    snapshotElsewhere(5);

    assertFailure(new Entity(journal.system, ID).persist("6"))
        .isInstanceOf(StaleWriterException.class)
        .hasMessageContaining("snapshot of another journal");
  }

  @Test
  void retry_succeedsWithoutEffect_afterLaterEvents() {
    var append = cluster.hold(Command.Append.class);
    var written = journal.entity(ID).persist("1", "2");
    append.apply();
    appendElsewhere(3, "3");

    append.timeOut();

    assertThat(await(written)).containsExactly("1", "2");
    assertThat(journal.recover(ID)).containsExactly("1", "2", "3");
  }

  @Test
  void retry_fails_whenItsEventIsDeleted() {
    var append = cluster.hold(Command.Append.class);
    var written = journal.entity(ID).persist("1");
    append.apply();
    cluster.apply(new Command.DeleteEvents(ID, 1));

    append.timeOut();

    assertFailure(written).isInstanceOf(StaleWriterException.class);
    assertThat(journal.recover(ID)).isEmpty();
  }

  @Test
  void append_isRetried_afterRejectionsAndUnknownOutcomes() {
    var attempts = IntStream.range(0, 3).mapToObj(i -> cluster.hold(Command.Append.class)).toList();
    var written = journal.entity(ID).persist("1");

    attempts.get(0).reject(RejectCause.NOT_LEADER);
    attempts.get(1).timeOut();
    attempts.get(2).reject(RejectCause.NO_SPACE);

    assertThat(await(written)).containsExactly("1");
    assertThat(cluster.sent(Command.Append.class))
        .hasSize(4)
        .containsOnly((Command.Append) attempts.get(0).request());
  }

  @Test
  void append_isNotRetried_whenTheLeaderFindsItTooLarge() {
    var append = cluster.hold(Command.Append.class);
    var written = journal.entity(ID).persist("1");

    append.reject(RejectCause.COMMAND_TOO_LARGE);

    assertFailure(written).hasMessageContaining("max-entry-bytes").hasMessageNotContaining("still");
    assertThat(cluster.sent(Command.Append.class)).hasSize(1);
  }

  @Test
  void append_isNotRetried_whenItsClientHasStoppedForGood() {
    for (RejectCause cause : List.of(RejectCause.NODE_STOPPED, RejectCause.OTHER_CLUSTER)) {
      var append = cluster.hold(Command.Append.class);
      var written = journal.entity(ID).persist("1");

      append.reject(cause);

      assertFailure(written).hasMessageContaining("nother").hasMessageNotContaining("most nodes");
    }
  }

  @Test
  void append_failsWithItsCause_atTheDeadline() {
    var first = cluster.hold(Command.Append.class);
    var second = cluster.hold(Command.Append.class);
    var written = journal.entity(ID).persist("1");

    first.reject(RejectCause.NO_SPACE);
    second.fail();

    assertFailure(written)
        .isInstanceOf(JournalException.class)
        .hasMessageContainingAll(
            "could not write 'a' in partition p1",
            "replicated.deadline = 20000ms",
            "disk is nearly full",
            "may still be stored");
    assertThat(journal.sample().failedRequests()).isEqualTo(1);
  }

  @Test
  void longBatch_goesAsConsecutiveAppends() {
    List<String> events = IntStream.range(0, 5).mapToObj(i -> i + "x".repeat(40_000)).toList();
    var first = cluster.hold(Command.Append.class);
    var written = journal.entity(ID).persistEach(events);

    first.request();
    assertThat(cluster.sent(Command.Append.class)).hasSize(1);
    first.deliver();

    await(written);
    assertThat(cluster.sent(Command.Append.class))
        .map(Command.Append::last)
        .containsExactly(2L, 4L, 5L);
    assertThat(journal.recover(ID)).isEqualTo(events);
  }

  @Test
  void failedAppend_isReplayed_ifItArrivesBeforeTheRecovery() {
    failedAppend("late").apply();

    assertThat(await(journal.entity(ID).persist("next"))).containsExactly("late", "next");
  }

  @Test
  void failedAppend_fencesTheNextInstance_ifItArrivesAfterTheRecovery() {
    var late = failedAppend("late");
    Entity next = journal.entity(ID);
    late.apply();

    assertFailure(next.persist("next")).isInstanceOf(StaleWriterException.class);
    assertThat(journal.recover(ID)).containsExactly("late");
  }

  @Test
  void failedAppend_isFenced_ifItArrivesAfterTheNextWrite() {
    var late = failedAppend("late");
    journal.entity(ID, "next");

    assertThat(late.apply()).isEqualTo(new Answer.Fenced(1));
    assertThat(journal.recover(ID)).containsExactly("next");
  }

  @Test
  void highestNumber_isReadLinearizably_afterTheWritesInFlight() {
    var append = cluster.hold(Command.Append.class);
    var unused = journal.entity(ID).persist("1");
    append.request();

    var highest = new Replays(journal.connection()).highest(ID, 1, new Instance(ID));
    append.deliver();

    assertThat(await(highest)).isEqualTo(1);
  }

  @Test
  void recovery_needsOneRead_whenItHasFewEvents() {
    Entity writer = journal.entity(ID, "1", "2");
    await(writer.snapshot("up to 2"));
    await(writer.persist("3", "4"));
    journal.entity("b", "1");
    int before = cluster.sent(Query.class).size();

    assertThat(journal.recover(ID)).containsExactly("up to 2", "3", "4");
    assertThat(journal.recover("b")).containsExactly("1");

    assertThat(cluster.sent(Query.class)).hasSize(before + 2);
  }

  @Test
  void eventsThatCameWithASnapshot_areReadAgain_afterAWriteOfThisProcess() {
    Entity former = journal.entity(ID, "1");
    Instance next = loadSnapshot();

    await(former.persist("2"));

    assertThat(highestFor(next)).isEqualTo(2);
  }

  @Test
  void eventsThatCameWithASnapshot_areReadAgain_forAnotherInstanceOrAfterAWhile() {
    journal.entity(ID, "1");
    loadSnapshot();
    cluster.apply(new Command.Erase(ID, 1, 0));
    assertThat(highestFor(new Instance(ID))).isEqualTo(2);

    Instance slow = loadSnapshot();
    int before = cluster.sent(Query.Replay.class).size();
    cluster.passDeadline();
    highestFor(slow);
    assertThat(cluster.sent(Query.Replay.class)).hasSize(before + 1);
  }

  private Instance loadSnapshot() {
    Instance instance = new Instance(ID);
    var calls = new SnapshotCalls(journal.connection());
    await(calls.load(ID, SnapshotSelectionCriteria.latest(), instance));
    return instance;
  }

  private long highestFor(Instance instance) {
    return await(new Replays(journal.connection()).highest(ID, 1, instance));
  }

  @Test
  void replay_comesInPages() {
    journal.entity(ID, numbers(2500).toArray());
    int before = cluster.sent(Query.Replay.class).size();

    assertThat(journal.recover(ID)).isEqualTo(numbers(2500));

    assertThat(cluster.sent(Query.Replay.class).stream().skip(before))
        .map(Query.Replay::from)
        .containsExactly(1L, 1001L, 2001L);
    assertThat(journal.sample().eventsReplayed()).isEqualTo(2500);
  }

  @Test
  void replay_fails_whenADeletionOvertakesIt() {
    journal.entity(ID, numbers(1500).toArray());
    var secondPage = cluster.holdIf(each -> each instanceof Query.Replay page && page.from() > 1);
    var recovery = new Entity(journal.system, ID).state();

    secondPage.request();
    cluster.apply(new Command.DeleteEvents(ID, 1200));
    cluster.apply(new Command.DeleteEvents(ID, 1200));
    secondPage.deliver();

    assertFailure(recovery).hasMessageContainingAll("needs event 1001", "up to 1200");
  }

  @Test
  void replay_fails_whenANewerSnapshotHasReplacedItsEvents() {
    Entity writer = journal.entity(ID, "1");
    await(writer.snapshot("up to 1"));
    await(writer.persist("2", "3", "4"));

    assertOvertakenByASnapshot();
  }

  @Test
  void replay_fails_whenTheFirstSnapshotHasReplacedItsEvents() {
    journal.entity(ID, "1", "2", "3", "4");

    assertOvertakenByASnapshot();
  }

  @Test
  void replay_fails_whenASnapshotHasReplacedItsEventsAmongTooManyRecoveries() {
    journal.entity(ID, "1", "2", "3", "4");
    cluster.withholdEvents();
    var firstPage = cluster.hold(Query.Replay.class);
    var recovery = new Entity(journal.system, ID).state();
    firstPage.request();

    var waiting = journal.connection().order().withoutSnapshot();
    IntStream.range(0, 130_000).forEach(i -> waiting.put("other" + i, true, 0));
    snapshotElsewhere(3);
    cluster.apply(new Command.DeleteEvents(ID, 3));
    firstPage.deliver();

    assertFailure(recovery).hasMessageContaining("the events up to 3 have been deleted");
    assertThat(journal.recover(ID)).containsExactly("up to 3", "4");
  }

  @Test
  void replay_beginsAfterDeletedEvents_ifThereIsNoSnapshot() {
    await(journal.entity(ID, "1", "2", "3").deleteTo(2));

    assertThat(journal.recover(ID)).containsExactly("3");
  }

  @Test
  void lateDeletion_deletesNothingNewer() {
    Entity entity = journal.entity(ID, "1", "2");
    var deletion = cluster.hold(Command.DeleteEvents.class);
    var deleted = entity.deleteTo(2);
    deletion.deliver();
    await(deleted);
    var ofAll = cluster.hold(Command.class);
    var allDeleted = new Deletions(journal.connection()).ofEvents(ID, Long.MAX_VALUE);
    ofAll.deliver();
    await(allDeleted);
    await(entity.persist("3"));

    deletion.apply();
    ofAll.apply();

    assertThat(journal.recover(ID)).containsExactly("3");
  }

  @Test
  void deletion_goesInPortionsAndKeepsTheHighestNumber() {
    var events = numbers(2500).stream().map(each -> new Tagged(each, Set.of("red")));
    Entity entity = journal.entity(ID, events.toArray());

    await(entity.deleteTo(2500));

    assertThat(cluster.sent(Command.Sweep.class)).hasSize(3);
    assertThat(indexed(Index.EVENTS_BY_TAG, "red")).isEmpty();
    assertThat(indexed(Index.EVENTS_BY_TYPE, "")).isEmpty();
    journal.entity(ID, new Tagged("next", Set.of("red")));
    assertThat(indexed(Index.EVENTS_BY_TAG, "red")).containsExactly(2501L);
  }

  private void assertOvertakenByASnapshot() {
    cluster.withholdEvents();
    var firstPage = cluster.hold(Query.Replay.class);
    var recovery = new Entity(journal.system, ID).state();

    firstPage.request();
    snapshotElsewhere(3);
    cluster.apply(new Command.DeleteEvents(ID, 3));
    firstPage.deliver();

    assertFailure(recovery).hasMessageContaining("the events up to 3 have been deleted");
    assertThat(journal.recover(ID)).containsExactly("up to 3", "4");
  }

  private ScriptedCluster.Held failedAppend(String event) {
    var append = cluster.hold(Command.Append.class);
    var written = journal.entity(ID).persist(event);
    append.fail();
    assertFailure(written).hasMessageContaining("may still be stored");
    return append;
  }

  private void appendElsewhere(long number, String text) {
    var event = PersistentRepr.apply(text, number, ID, "", false, null, "another writer");
    var change = new Change(0, List.of(), journal.connection().bodies().ofEvent(event));
    cluster.apply(new Command.Append(ID, UUID.randomUUID(), number - 1, number, List.of(change)));
  }

  private void snapshotElsewhere(long number) {
    var bytes = journal.connection().bodies().ofValue("up to " + number, Option.empty());
    cluster.apply(
        new Command.PublishSnapshot(ID, new Snapshot(number, 1, UUID.randomUUID(), 1), bytes));
  }

  private List<Long> indexed(Index index, String name) {
    BitSet slice = new BitSet();
    slice.set(Slices.of(ID));
    var query = new Query.ReadPage(index, name, slice, 0, Long.MAX_VALUE, 10, 1 << 20, true);
    return ((Answer.Page) cluster.ask(query)).changes().stream().map(e -> e.number()).toList();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.rangeClosed(1, count).boxed().toList();
  }
}
