package org.raftactors.journal.internal.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.MoveReport;
import org.raftactors.journal.MoveReport.Counts;
import org.raftactors.journal.MoveReport.Problem;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.moving.Side.Head;
import org.raftactors.journal.internal.streams.FakeCluster;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import scala.Option;

/** The rules of import and export, between a journal in memory and partitions in memory. */
@Tag("release")
@Tag("nodes")
class MoveRulesTest {

  private static final String ID = "Cart|1";
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
              pekko.actor.provider = local
              raft-actors.partition.max-entry-bytes = 4 KiB
              """)
          .withFallback(ConfigFactory.load());
  private static final ActorTestKit KIT = ActorTestKit.create(SETTINGS);

  private final Connection connection =
      new Connection(KIT.system(), JournalSettings.read(SETTINGS), new FakeCluster());
  private final MemorySide old = new MemorySide();
  private final RaftSide raft = new RaftSide(connection);
  private boolean comparesAll = true;
  private boolean deletesMissingStates = true;
  private boolean acceptsDeletedEvents = true;
  private boolean skipsEventsBeforeSnapshot;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void lastRun_makesBothSidesEqual_afterCrashesWhileTheOldSystemWorked() {
    MemorySide back = new MemorySide();
    for (int seed = 0; seed < 80; seed++) {
      String id = "Cart|" + seed;
      SplittableRandom random = new SplittableRandom(seed);
      Consumer<String> trouble =
          call -> {
            if (random.nextInt(25) == 0) {
              throw new IllegalStateException("a crash");
            } else if (random.nextInt(4) == 0) {
              work(id, random);
            }
          };
      persist(id, 1);
      for (int run = 0; run < 4; run++) {
        work(id, random);
        assertThat(move(disturbed(old, trouble), disturbed(raft, trouble), id).problems())
            .as("seed %d", seed)
            .allMatch(
                each -> each.kind() == Problem.Kind.CHANGED || each.detail().contains("crash"));
      }
      assertThat(move(old, raft, id).problems()).as("seed %d", seed).isEmpty();
      assertThat(contents(raft, id)).as("seed %d", seed).isEqualTo(contents(old, id));
      assertThat(move(old, raft, id).copied()).isEqualTo(new Counts(0, 0, 0));
      assertThat(move(raft, back, id).problems()).as("seed %d", seed).isEmpty();
      assertThat(contents(back, id)).as("seed %d", seed).isEqualTo(contents(old, id));
    }
  }

  private void work(String id, SplittableRandom random) {
    MemorySide.Entity entity = old.of(id);
    switch (random.nextInt(12)) {
      case 0, 1 -> old.snapshot(id, entity.highest, "s" + random.nextInt());
      case 2, 3 ->
          old.newestSnapshot(id).ifPresent(s -> old.deleteEvents(id, s.metadata().sequenceNr()));
      case 4 -> {
        old.deleteEvents(id, entity.highest);
        entity.snapshots.clear();
      }
      case 5 -> old.put(id, entity.highest + 2, "after a rejected event");
      case 6, 7 -> old.upsert(id, "v" + random.nextInt(3));
      case 8 -> old.deleteState(id);
      default -> persist(id, random.nextInt(40) == 0 ? 300 : 3);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, Pages.EVENTS - 1, Pages.EVENTS, Pages.EVENTS + 1, 300})
  void import_stopsOnlyThatId_whenItsNumbersRepeat(int repeated) {
    persist(ID, repeated);
    old.put(ID, repeated, "of the second writer");
    persist(ID, 300 - repeated);
    persist("Cart|2", 2);

    MoveReport report = move(old, raft, ID, "Cart|2");

    assertOnly(report, Problem.Kind.CONFLICT, "has event %d after event %1$d".formatted(repeated));
    assertThat(raft.head(ID).highest()).isLessThan(repeated);
    assertThat(raft.head("Cart|2").highest()).isEqualTo(2);
  }

  @Test
  void import_changesNothing_afterTheApplicationHasWritten() {
    persist(ID, 2);
    old.upsert(ID, "old");
    old.snapshot("only snapshots", 0, "old");
    move(old, raft, ID, "only snapshots");
    var body = connection.bodies().ofValue("new", Option.empty());
    Change change = new Change(Change.LOG_TIME, List.of(), body);
    write(new Command.Append(ID, UUID.randomUUID(), 2, 3, List.of(change)));
    write(new Command.PutState(ID, UUID.randomUUID(), 1, 2, false, change));
    var saved = new SnapshotMetadata("only snapshots", 0, 5);
    Waiting.on("", new SnapshotCalls(connection).save(saved, "new"));
    List<Object> written = List.of(contents(raft, ID), contents(raft, "only snapshots"));

    assertThat(move(old, raft, ID, "only snapshots").problems())
        .extracting(Problem::detail)
        .satisfiesExactly(
            events -> assertThat(events).contains("is at event 3", "only at event 2"),
            state -> assertThat(state).contains("an application has written revision 2"),
            snapshot -> assertThat(snapshot).contains("an application has written the snapshot"));
    persist(ID, 5);
    old.deleteEvents(ID, 6);
    old.deleteState(ID);
    assertThat(move(old, raft, ID).problems())
        .hasSize(2)
        .allMatch(each -> each.detail().contains("an application has written"));
    assertThat(List.of(contents(raft, ID), contents(raft, "only snapshots"))).isEqualTo(written);
  }

  @Test
  void import_keepsTheStatesOfAnotherStore() {
    deletesMissingStates = false;
    old.upsert(ID, "of the first store");
    move(old, raft, ID);

    MemorySide another = new MemorySide();
    another.persist(ID, "known there");
    persist(ID, 1);
    old.deleteEvents(ID, 1);
    assertOnly(move(another, raft, ID), Problem.Kind.CONFLICT, "deleteMissingStates");
    assertThat(raft.state(ID).value()).contains("of the first store");

    old.of(ID).state = new Side.State(2, Optional.empty(), ""); // This store keeps its deletions.
    assertThat(move(old, raft, ID).problems()).isEmpty();
    assertThat(raft.state(ID).value()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void move_changesNothing_whenTheLastCopiedEventDiffers(int newEvents) {
    persist(ID, 2);
    move(old, raft, ID);
    old.of(ID).events.remove(1);
    old.put(ID, 2, "of another database");
    old.snapshot(ID, 2, "of another database");
    old.deleteEvents(ID, 1);
    persist(ID, newEvents);

    assertOnly(move(old, raft, ID), Problem.Kind.CONFLICT, "event 2 differs");
    assertThat(raft.head(ID)).isEqualTo(new Head(1, 2));
    assertThat(raft.newestSnapshot(ID)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void export_keepsTheSnapshot_whenTheTargetHasDeletedEventsOfTheSource(int deletedTo) {
    persist(ID, 3);
    move(old, raft, ID);
    old.snapshot(ID, 3, "the only copy of the deleted events");
    old.deleteEvents(ID, deletedTo);
    List<Object> before = contents(old, ID);

    MoveReport report = move(raft, old, ID);

    assertThat(contents(old, ID)).isEqualTo(before);
    assertOnly(report, Problem.Kind.CONFLICT, "the old journal has deleted event 1");
  }

  @Test
  void comparison_findsChangedAndMissingEvents_unlessItReadsOnlyNewEvents() {
    persist(ID, 5);
    MoveReport first = move(old, raft, ID);
    assertThat(first.inTarget()).isEqualTo(first.inSource()).isEqualTo(new Counts(5, 0, 0));
    assertThat(first.targetChecksum()).isEqualTo(first.sourceChecksum()).isNotZero();

    var second = old.of(ID).events.remove(1);
    MoveReport missing = move(old, raft, ID);
    assertOnly(missing, Problem.Kind.CONFLICT, "event 2 is missing in the old journal");
    assertThat(missing.inSource().events()).isEqualTo(4);
    assertThat(missing.inTarget().events()).isEqualTo(5);

    old.of(ID).events.add(1, new Side.Event(second.stored().withManifest("v2"), List.of()));
    MoveReport changed = move(old, raft, ID);
    assertOnly(changed, Problem.Kind.CONFLICT, "event 2 differs");
    assertThat(changed.targetChecksum()).isNotEqualTo(changed.sourceChecksum());
    assertThat(changed.toString()).contains("1 of 2 ids match", "CONFLICT 'Cart|1': event 2");

    comparesAll = false;
    persist(ID, 2);
    MoveReport quick = move(old, raft, ID);
    assertThat(quick.matches()).isTrue();
    assertThat(quick.inSource().events()).isEqualTo(3);
  }

  @Test
  void comparison_reportsAChange_whenTheSourceWritesDuringTheRun() {
    persist(ID, 1);
    Side slow = disturbed(raft, call -> persist(ID, call.equals("append") ? 1 : 0));

    assertOnly(move(old, slow, ID), Problem.Kind.CHANGED, "Run the move again");
  }

  @Test
  void import_skipsNoNumbers_unlessTheSourceExplainsThem() {
    acceptsDeletedEvents = false;
    persist(ID, 2);
    old.of(ID).highest = 4;
    assertOnly(move(old, raft, ID), Problem.Kind.FAILED, "its replay ends at event 2");
    assertThat(raft.head(ID).highest()).isEqualTo(2);

    acceptsDeletedEvents = true;
    assertThat(move(old, raft, ID).problems()).isEmpty();
    assertThat(contents(raft, ID)).isEqualTo(contents(old, ID));
    acceptsDeletedEvents = false;

    // The entity goes on after its snapshot, and would be fenced at a lower number.
    old.snapshot(ID, 7, "ahead of the journal");
    assertThat(move(old, raft, ID).problems()).isEmpty();
    assertThat(raft.head(ID)).isEqualTo(new Head(1, 7));
  }

  @Test
  void import_namesTheSetting_whenAnEventIsTooLarge() {
    old.persist(ID, "x".repeat(5000));

    assertOnly(move(old, raft, ID), Problem.Kind.FAILED, "raft-actors.partition.max-entry-bytes");
  }

  @Test
  void advice_works_forEventsThatCannotBeStored() {
    persist(ID, 300);
    old.persist(ID, "x".repeat(8 << 20));
    MoveReport large = move(old, raft, ID);
    assertOnly(large, Problem.Kind.FAILED, "skipEventsBeforeSnapshot");
    assertThat(large.toString()).doesNotContain("Raise");

    old.snapshot(ID, 301, "as advised");
    skipsEventsBeforeSnapshot = true;
    assertThat(move(old, raft, ID).problems()).isEmpty();

    persist(ID, 1);
    old.put(ID, 302, "stored twice by one writer");
    assertOnly(move(old, raft, ID), Problem.Kind.CONFLICT, "skipEventsBeforeSnapshot");

    old.snapshot(ID, 302, "as advised");
    assertThat(move(old, raft, ID).problems()).isEmpty();
    assertThat(raft.head(ID)).isEqualTo(new Head(0, 302));
  }

  @Test
  void move_stops_afterTwentyFailuresInARow() {
    List<String> calls = new ArrayList<>();
    Side dead =
        disturbed(
            old,
            call -> {
              calls.add(call);
              throw new IllegalStateException("connection refused");
            });
    String[] ids = IntStream.range(0, 100).mapToObj(i -> "Cart|" + i).toArray(String[]::new);

    assertThatThrownBy(() -> move(dead, raft, ids))
        .isInstanceOf(JournalException.class)
        .hasMessageContainingAll("20 ids in a row", "'Cart|19'", "connection refused");
    assertThat(calls).hasSize(20);
  }

  @Test
  void move_ends_whenItsThreadIsInterrupted() {
    Thread caller = Thread.currentThread();
    Side stuck =
        disturbed(
            old,
            call -> {
              caller.interrupt();
              Waiting.on("", new CompletableFuture<Void>());
            });

    assertThatThrownBy(() -> move(stuck, raft, ID)).isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  private static void assertOnly(MoveReport report, Problem.Kind kind, String detail) {
    assertThat(report.matches()).isFalse();
    assertThat(report.problems())
        .extracting(Problem::id, Problem::kind)
        .containsExactly(tuple(ID, kind));
    assertThat(report.problems().get(0).detail()).contains(detail);
  }

  private void persist(String id, int count) {
    IntStream.range(0, count).forEach(i -> old.persist(id, "e" + (old.of(id).highest + 1)));
  }

  private void write(Command.OfEntity command) {
    Waiting.on("", connection.requests().write(command));
  }

  private MoveReport move(Side source, Side target, String... ids) {
    var checksums = new Checksums(connection.bodies());
    var route =
        new Route(
            source,
            target,
            e -> e,
            (id, state) -> state,
            checksums,
            comparesAll,
            deletesMissingStates,
            id -> acceptsDeletedEvents,
            id -> skipsEventsBeforeSnapshot,
            id -> false);
    Set<String> all = new LinkedHashSet<>(List.of(ids));
    return new Workers("import", route, all, all).run(1, progress -> {}).report(Optional.empty());
  }

  private static List<Object> contents(Side side, String id) {
    return List.of(
        side.head(id),
        side.events(id, 1, Long.MAX_VALUE, 10_000).stream().map(Side.Event::stored).toList(),
        side.newestSnapshot(id),
        side.state(id).value());
  }

  /** Gives a side that reports the name of each call before making it. */
  private static Side disturbed(Side side, Consumer<String> beforeCall) {
    return (Side)
        Proxy.newProxyInstance(
            Side.class.getClassLoader(),
            new Class<?>[] {Side.class},
            (proxy, method, arguments) -> {
              if (method.getDeclaringClass() == Side.class) {
                beforeCall.accept(method.getName());
              }
              try {
                return method.invoke(side, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
