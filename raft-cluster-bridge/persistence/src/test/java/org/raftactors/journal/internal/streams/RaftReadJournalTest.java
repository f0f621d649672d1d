package org.raftactors.journal.internal.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.RejectCause;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.connection.QuerySettings;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.reading.ModelPartitions;
import org.raftactors.journal.internal.reading.Selection;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import scala.Option;
import scala.jdk.javaapi.FutureConverters;

/** The streams of the read journal, over partitions in memory. */
@Tag("long")
class RaftReadJournalTest {

  private static final String A = ModelPartitions.idIn("Cart", 900, 0);
  private static final String B = ModelPartitions.idIn("Cart", 10, 0);
  private static final String C = ModelPartitions.idIn("User", 10, 0);
  private static final Offset START = Offset.noOffset();
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
              pekko.actor.provider = local
              raft-actors.persistence.replicated { deadline = 1s, query.buffer-size = 1 MiB }
              event-adapters.words = "org.raftactors.journal.internal.streams.RaftReadJournalTest$Words"
              event-adapter-bindings { "java.lang.String" = words }
              """)
          .withFallback(ConfigFactory.load());
  private static final ActorTestKit KIT = ActorTestKit.create(SETTINGS);

  /** Makes an event of each word. */
  public static final class Words implements ReadEventAdapter {
    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return event.equals("")
          ? EventSeq.empty()
          : EventSeq.create((Object[]) (manifest + event).split(" "));
    }
  }

  private final ActorSystem<?> system = KIT.system();
  private final FakeCluster cluster = new FakeCluster();
  private final Connection connection =
      new Connection(system, JournalSettings.read(SETTINGS), cluster);
  private final Queries queries = new Queries(connection, QuerySettings.read(SETTINGS));
  private final RaftReadJournal journal =
      new RaftReadJournal(
          new EventQueries(
              queries, EventAdapters.apply((ExtendedActorSystem) system.classicSystem(), SETTINGS)),
          Persistence.get(system));

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void currentQueries_emitWhatTheySelectAndEnd() throws Exception {
    append(A, 1, "a1", "red");
    append(B, 1, "b1", "red", "blue");
    append(C, 1, "c1", "red");
    append(A, 2, "a2");

    List<EventEnvelope> red = all(journal.currentEventsByTag("red", START));
    assertThat(red).extracting(EventEnvelope::event).containsExactly("a1", "b1", "c1");
    assertThat(events(journal.currentEventsByTag("red", red.get(0).offset())))
        .containsExactly("b1", "c1");
    assertThat(events(journal.currentEventsByTag("blue", Offset.sequence(0))))
        .containsExactly("b1");
    assertThat(events(journal.currentEventsByTag("blue", Offset.sequence(Long.MIN_VALUE))))
        .containsExactly("b1");
    assertThat(events(journal.currentEventsByTag("green", START))).isEmpty();
    assertThat(events(journal.currentEventsByPersistenceId(A, 0, Long.MAX_VALUE)))
        .containsExactly("a1", "a2");
    assertThat(events(journal.currentEventsByPersistenceId(A, 2, 2))).containsExactly("a2");
    assertThat(events(journal.currentEventsByPersistenceId(A, 2, 1))).isEmpty();
    assertThat(events(journal.currentEventsByPersistenceId("unknown", 0, 9))).isEmpty();
    assertThat(all(journal.currentPersistenceIds())).containsExactly(A, B, C);
    assertThat(all(journal.currentEventsBySlices("Cart", 0, 511, START)))
        .extracting(each -> List.of(each.event(), each.entityType(), each.slice(), each.offset()))
        .containsExactly(
            List.of("b1", "Cart", journal.sliceForPersistenceId(B), red.get(1).offset()));
  }

  @Test
  void liveQueries_goOn_acrossAnOutageAndASplit() throws Exception {
    append(A, 1, "a1", "red");
    var byTag = pulled(journal.eventsByTag("red", START).map(EventEnvelope::event));
    var bySlices =
        pulled(journal.eventsBySlices("Cart", 512, 1023, START).map(each -> each.event()));
    var byId = pulled(journal.eventsByPersistenceId(A, 1, 2).map(EventEnvelope::event));
    var ids = pulled(journal.persistenceIds());
    assertThat(List.of(next(byTag), next(bySlices), next(byId))).containsOnly("a1");

    cluster.rejectWith(RejectCause.NO_ANSWER);
    await().atMost(Duration.ofMinutes(1)).until(() -> cluster.rejected() > 8);
    cluster.change(partitions -> partitions.split(850));
    cluster.rejectWith(null);
    append(A, 2, "a2", "red");
    append(B, 1, "b1");

    assertThat(List.of(next(byTag), next(bySlices), next(byId))).containsOnly("a2");
    assertThat(List.of(next(ids), next(ids))).containsExactly(A, B);
    assertThat(get(byId.pull())).as("the query has reached its last number").isEmpty();
    List.of(byTag, bySlices, ids).forEach(SinkQueueWithCancel::cancel);
  }

  @Test
  void liveQueries_wait_whileTheClusterIsHeld() throws Exception {
    cluster.hold(true);
    append(A, 1, "a1", "red");
    put(B, 1, false, "b1");
    List<Source<?, ?>> live =
        List.of(
            journal.eventsByTag("red", START),
            journal.eventsBySlices("Cart", 0, 1023, START),
            journal.eventsByPersistenceId(A, 1, 2),
            journal.persistenceIds(),
            new StateQueries<String>(queries).byTag("red", START, true));
    List<CompletableFuture<?>> firsts = new ArrayList<>();
    live.forEach(each -> firsts.add(each.take(1).run(system).toCompletableFuture()));

    assertThat(events(journal.currentEventsByTag("red", START))).containsExactly("a1");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> cluster.looksAtTheHold() > 10 || firsts.get(0).isDone());
    assertThat(firsts).noneMatch(CompletableFuture::isDone);

    cluster.hold(false);
    for (CompletableFuture<?> first : firsts) {
      get(first);
    }
  }

  @Test
  void adapter_makesNoneOrSeveralEventsAndNoOffsetSkipsAny() throws Exception {
    append(A, 1, "", "red");
    append(A, 2, "x y z", "red");
    append(A, 3, "last", "red");

    List<EventEnvelope> red = all(journal.currentEventsByTag("red", START));

    assertThat(red)
        .extracting(each -> each.sequenceNr() + "" + each.event())
        .containsExactly("2x", "2y", "2z", "3last");
    assertThat(events(journal.currentEventsByTag("red", red.get(1).offset())))
        .containsExactly("x", "y", "z", "last");
    assertThat(events(journal.currentEventsByTag("red", red.get(2).offset())))
        .containsExactly("last");
    assertThatThrownBy(() -> get(journal.loadEnvelope(A, 2)))
        .hasMessageContaining("makes 3 events");
  }

  @Test
  void consumerThatRetentionHasOvertaken_fails() throws Exception {
    append(A, 1, "a1", "red");
    Offset stored = all(journal.currentEventsByTag("red", START)).get(0).offset();
    appendAndRetain(2, 6, 3);

    for (Source<?, ?> query :
        List.of(
            journal.currentEventsByTag("red", stored),
            journal.eventsBySlices("Cart", 0, 1023, stored).take(3),
            journal.currentEventsByPersistenceId(A, 2, 9))) {
      assertThatThrownBy(() -> all(query))
          .hasMessageContainingAll(A, "up to 3", "skip-deleted-events = on");
    }
  }

  @Test
  void consumersThatAreNewOrHaveKeptUp_goOn() throws Exception {
    append(A, 1, "a1", "red");
    append(A, 2, "a2", "red");
    appendAndRetain(3, 5, 2);

    assertThat(events(journal.currentEventsByTag("red", START))).containsExactly("a3", "a4", "a5");
    assertThat(events(journal.currentEventsByPersistenceId(A, 1, 9))).hasSize(3);
    assertThat(events(journal.currentEventsByPersistenceId(A, 3, 9))).hasSize(3);

    var live = pulled(journal.eventsByTag("red", START).map(EventEnvelope::event));
    assertThat(List.of(next(live), next(live), next(live))).containsExactly("a3", "a4", "a5");
    appendAndRetain(6, 8, 5);
    assertThat(next(live)).isEqualTo("a6");
  }

  @Test
  void runningConsumer_fails_whenRetentionOvertakesIt() throws Exception {
    append(A, 1, "a1", "red");
    var byTag = pulled(journal.eventsByTag("red", START));
    var byId = pulled(journal.eventsByPersistenceId(A, 0, 9));
    assertThat(List.of(next(byTag), next(byId))).allMatch(each -> each.sequenceNr() == 1);

    appendAndRetain(2, 6, 3);

    assertThatThrownBy(() -> next(byTag)).hasMessageContaining("up to 3");
    assertThatThrownBy(() -> next(byId)).hasMessageContaining("up to 3");
  }

  @Test
  void singleReads_findStoredEventsOnly() throws Exception {
    append(A, 1, "a1");
    append(A, 2, "a2");
    write(new Command.DeleteEvents(A, 1));
    var scala =
        new org.raftactors.journal.query.scaladsl.RaftReadJournal(journal, Persistence.get(system));

    var loaded = get(journal.loadEnvelope(A, 2));

    assertThat(loaded.event()).isEqualTo("a2");
    assertThat(get(journal.timestampOf(A, 2))).contains(Instant.ofEpochMilli(loaded.timestamp()));
    assertThat(Instant.ofEpochMilli(loaded.timestamp())).isEqualTo("2026-01-01T00:00:00.002Z");
    assertThat(get(journal.timestampOf(A, 1))).isEmpty();
    assertThatThrownBy(() -> get(journal.loadEnvelope(A, 1)))
        .hasCauseInstanceOf(NoSuchElementException.class);
    assertThat(get(journal.currentLastSequenceNumberByPersistenceId(A))).contains(2L);
    assertThat(get(journal.currentLastSequenceNumberByPersistenceId(B))).isEmpty();
    assertThat(get(FutureConverters.asJava(scala.currentLastSequenceNumberByPersistenceId(A))))
        .isEqualTo(Option.apply(2L));
    assertThat(get(FutureConverters.asJava(scala.loadEnvelope(A, 2)))).isEqualTo(loaded);
    assertThat(events(scala.currentEventsByPersistenceId(A, 0, 9).asJava())).containsExactly("a2");
    assertThat(scala.sliceRanges(4).size()).isEqualTo(journal.sliceRanges(4).size());
  }

  @Test
  void currentOffset_separatesEarlierFromLaterEvents_despiteALogTimeThatLags() throws Exception {
    cluster.change(partitions -> partitions.skew(0, -60_000));
    append(A, 1, "before", "red");

    Offset now = get(journal.currentOffset());
    append(B, 1, "after", "red");

    assertThat(events(journal.currentEventsByTag("red", now))).containsExactly("after");
  }

  @Test
  void query_refusesOffsetsThatAreNotOfThisJournal() throws Exception {
    var timeBased = Offset.timeBasedUUID(UUID.fromString("00000000-0000-1000-8000-000000000000"));
    for (Offset foreign : List.of(Offset.sequence(42), Offset.sequence(1), timeBased)) {
      assertThatThrownBy(() -> all(journal.eventsByTag("red", foreign)))
          .hasCauseInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(foreign + " comes from another journal");
    }
    long highest = ((Sequence) get(journal.currentOffset())).value();
    for (long ahead : List.of(highest + 1, Long.MAX_VALUE)) {
      assertThatThrownBy(() -> all(journal.eventsByTag("red", Offset.sequence(ahead))))
          .hasCauseInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("the offset " + ahead + " is above " + highest);
    }
    assertThatThrownBy(() -> journal.eventsBySlices("Cart", 0, 1024, START))
        .hasMessageContaining("maxSlice is 1024");
  }

  @Test
  void query_fails_whenARetryCannotHelp() {
    cluster.rejectWith(RejectCause.NODE_STOPPED);

    assertThatThrownBy(() -> all(journal.eventsByTag("red", START)))
        .hasCauseInstanceOf(JournalException.class)
        .hasMessageContaining("node-stopped");
  }

  @Test
  void currentOffset_failsAndNamesTheCause_afterTheDeadline() {
    cluster.rejectWith(RejectCause.NO_SPACE);

    assertThatThrownBy(() -> get(journal.currentOffset()))
        .hasMessageContainingAll("deadline = PT1S", "disk is nearly full");
  }

  @Test
  void query_namesAnEventThatCannotBeRead_afterEmittingThoseBeforeIt() throws Exception {
    append(A, 1, "a1", "red");
    var damaged = new Change(Change.LOG_TIME, List.of("red"), ByteString.fromString("?"));
    write(new Command.Append(A, UUID.randomUUID(), 1, 2, List.of(damaged)));
    List<Object> seen = Collections.synchronizedList(new ArrayList<>());

    assertThatThrownBy(
            () -> all(journal.currentEventsByTag("red", START).map(each -> seen.add(each.event()))))
        .hasMessageContaining("event 2 of '" + A + "'");
    assertThat(seen).containsExactly("a1");
  }

  @Test
  void query_readsOnlyAPageAhead_whileItsConsumerStalls() throws Exception {
    var events = Collections.nCopies(5000, change(A, 1, "e", "red"));
    write(new Command.Append(A, UUID.randomUUID(), 0, 1, events));
    var stalled = pulled(journal.eventsByTag("red", START));
    assertThat(next(stalled).sequenceNr()).isEqualTo(1);

    assertThat(all(journal.currentEventsByTag("red", START))).hasSize(5000);
    assertThat(all(journal.currentEventsByPersistenceId(A, 0, Long.MAX_VALUE))).hasSize(5000);

    assertThat(cluster.eventsRead()).isLessThanOrEqualTo(5000 + 1500);
    stalled.cancel();
  }

  @Test
  void stateQueries_emitTheNewestRevisionsAndDeletions() throws Exception {
    var states = new StateQueries<String>(queries);
    put(A, 1, false, "a1");
    put(B, 1, false, "b1");
    put(A, 2, false, "a2");
    var live = pulled(states.bySlices("Cart", 0, 1023, START, true).map(RaftReadJournalTest::text));
    assertThat(List.of(next(live), next(live))).containsExactly("1 b1", "2 a2");

    put(B, 2, true, "");

    assertThat(next(live)).isEqualTo("2 deleted");
    assertThat(all(states.byTag("red", START, false).map(RaftReadJournalTest::text)))
        .containsExactly("2 a2", "2 deleted");
    var ids = queries.ofSlices(new Selection(Index.STATE_IDS, ""), Offset.noOffset(), false);
    assertThat(all(ids.map(Stored::id))).containsExactly(A, B);
    assertThat(events(journal.currentEventsByTag("red", START))).isEmpty();
    live.cancel();
  }

  @Test
  void settings_areRefused_whenOutOfRange() {
    for (String wrong :
        List.of("poll-interval = 1ms", "idle-poll-interval = 10ms", "buffer-size = 1 KiB")) {
      Config config = ConfigFactory.parseString(RaftReadJournal.IDENTIFIER + "." + wrong);
      assertThatThrownBy(() -> QuerySettings.read(config.withFallback(SETTINGS)))
          .hasMessageContainingAll(wrong.substring(0, wrong.indexOf(' ')), "but must be");
    }
  }

  private static String text(DurableStateChange<String> change) {
    return change instanceof UpdatedDurableState<String> updated
        ? updated.revision() + " " + updated.value()
        : ((DeletedDurableState<String>) change).revision() + " deleted";
  }

  private void put(String id, long revision, boolean deletes, String value) throws Exception {
    var state =
        new Change(
            Change.LOG_TIME, List.of("red"), connection.bodies().ofValue(value, Option.empty()));
    write(new Command.PutState(id, UUID.randomUUID(), revision - 1, revision, deletes, state));
  }

  private void append(String id, long number, String event, String... tags) throws Exception {
    write(
        new Command.Append(
            id, UUID.randomUUID(), number - 1, number, List.of(change(id, number, event, tags))));
  }

  /** Stores events of A, a snapshot after them and a deletion, while no query can read. */
  private void appendAndRetain(long first, long last, long deletedTo) {
    List<Change> events =
        LongStream.rangeClosed(first, last).mapToObj(n -> change(A, n, "a" + n, "red")).toList();
    var snapshot = new Snapshot(last, 1, UUID.randomUUID(), 1);
    List<Command> commands =
        List.of(
            new Command.Append(A, UUID.randomUUID(), first - 1, first, events),
            new Command.PublishSnapshot(A, snapshot, ByteString.fromString("state")),
            new Command.DeleteEvents(A, deletedTo));
    cluster.change(all -> commands.forEach(each -> all.propose(each, all.newestMap())));
  }

  private Change change(String id, long number, String event, String... tags) {
    var repr = PersistentRepr.apply(event, number, id, "", false, null, "writer");
    return new Change(Change.LOG_TIME, List.of(tags), connection.bodies().ofEvent(repr));
  }

  private void write(Command.OfEntity command) throws Exception {
    assertThat(get(connection.requests().write(command))).isEqualTo(Answer.Plain.DONE);
  }

  private List<Object> events(Source<EventEnvelope, ?> source) throws Exception {
    return all(source.map(EventEnvelope::event));
  }

  private <T> List<T> all(Source<T, ?> source) throws Exception {
    return get(source.runWith(Sink.seq(), system));
  }

  private <T> SinkQueueWithCancel<T> pulled(Source<T, ?> source) {
    return source.runWith(Sink.queue(), system);
  }

  private static <T> T next(SinkQueueWithCancel<T> queue) throws Exception {
    return get(queue.pull()).orElseThrow();
  }
}
