package org.raftactors.journal.internal.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.JournalExport;
import org.raftactors.journal.JournalImport;
import org.raftactors.journal.MoveReport;
import org.raftactors.journal.MoveReport.Counts;
import org.raftactors.journal.MoveReport.Problem;
import org.raftactors.journal.OtherPlugins;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.Postgres;

/** Moves between pekko-persistence-jdbc on PostgreSQL and a real node. */
@Tag("release")
@Tag("nodes")
class JdbcMoveTest {

  private static final String ADAPTER =
      """
       {
        event-adapters.prices = "org.raftactors.journal.internal.moving.JdbcMoveTest$Prices"
        event-adapter-bindings { "java.lang.Integer" = prices, "java.lang.Long" = prices }
      }
      """;
  private static final String MOVER = "include classpath(\"move-from-jdbc.conf\")\n";
  private static final List<String> CARTS =
      List.of("Cart|long", "Cart|retained", "Cart|snapshot", "Cart|wiped", "Cart|price");
  private static final List<String> PRICES = List.of("Price|kept", "Price|deleted", "Price|later");

  private static Postgres postgres;
  private static JournalNodes nodes;

  private final List<ActorSystem<?>> systems = new ArrayList<>();

  /** Stores euros as cents, and needs its manifest to read them back. */
  public static final class Prices implements EventAdapter {
    @Override
    public String manifest(Object event) {
      return "cents";
    }

    @Override
    public Object toJournal(Object euros) {
      return 100L * (Integer) euros;
    }

    @Override
    public EventSeq fromJournal(Object stored, String manifest) {
      return EventSeq.single(((Long) stored).intValue() / (manifest.equals("cents") ? 100 : 1));
    }
  }

  @BeforeAll
  static void start() throws IOException {
    postgres = Postgres.start();
    nodes = JournalNodes.alone(1, RaftPersistence.JOURNAL + ADAPTER);
  }

  @AfterEach
  void stopSystems() {
    systems.forEach(JdbcMoveTest::terminate);
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(postgres).ifPresent(Postgres::close);
    Optional.ofNullable(nodes).ifPresent(JournalNodes::close);
  }

  @Test
  void journal_movesInAndBack_despiteACrash() throws Exception {
    String shop = postgres.newJournal("shop");
    ActorSystem<?> old = application(shop);
    fill(old);
    var live =
        queries()
            .eventsByTag("carts", Offset.noOffset())
            .take(701 + 3)
            .runWith(Sink.seq(), nodes.system(1));
    crashAnImport(shop);

    ActorSystem<?> mover = nodes.client(shop + MOVER);
    importWhileItWrites(old, mover);
    change(old);
    List<Object> expected = seenBy(old);
    terminate(old);
    importTheChanges(mover);
    MoveReport last = MoveFromJdbc.importAll(mover, postgres.url("shop"));
    assertThat(last.problems()).isEmpty();
    assertThat(await(live))
        .extracting(e -> e.persistenceId() + e.sequenceNr())
        .doesNotHaveDuplicates()
        .contains("Cart|long701", "Cart|retained4");
    assertThat(last.inTarget()).isEqualTo(last.inSource());
    assertThat(last.targetChecksum()).isEqualTo(last.sourceChecksum());
    assertThat(seenBy(nodes.system(1))).isEqualTo(expected);
    assertTagsAndTimesAreKept();

    goOnInTheReplicatedJournal(last.offset().orElseThrow());
    expected = seenBy(nodes.system(1));
    assertThat(MoveFromJdbc.importAll(mover, postgres.url("shop")).problems())
        .hasSize(CARTS.size() + 2)
        .allMatch(problem -> problem.kind() == Problem.Kind.CONFLICT);
    assertThat(seenBy(nodes.system(1))).isEqualTo(expected);

    assertThat(MoveFromJdbc.exportAll(mover).problems()).isEmpty();
    assertThat(seenBy(application(shop))).isEqualTo(expected);
    exportToAnEmptyDatabase(expected);
    importIntoTheOtherMode(expected);
  }

  private static void fill(ActorSystem<?> old) {
    Entity longest = new Entity(old, "Cart|long");
    await(longest.persist(IntStream.rangeClosed(1, 700).mapToObj(i -> "e" + i).toArray()));
    for (String id : List.of("Cart|retained", "Cart|snapshot", "Cart|wiped")) {
      Entity entity = new Entity(old, id);
      await(entity.persist("a", "b", "c"));
      if (!id.equals("Cart|wiped")) {
        await(entity.snapshot("abc"));
      }
      await(entity.deleteTo(id.equals("Cart|retained") ? 2 : 3));
    }
    await(new Entity(old, "Cart|price").persist(5));
    for (String id : PRICES) {
      await(states(old).upsertObject(id, 1, "one", "prices"));
      await(states(old).upsertObject(id, 2, "two", "prices"));
    }
  }

  // The process ends after the first page of the longest entity.
  private void crashAnImport(String shop) {
    ActorSystem<?> mover = nodes.client(shop + MOVER);
    var crashing =
        JournalImport.from(mover, jdbc().ids(Source.single("Cart|long")))
            .tagger(
                event -> {
                  if (event.sequenceNr() == 300) {
                    terminate(mover);
                    throw new AssertionError("the process has ended");
                  }
                  return Set.of("carts");
                });
    assertThatThrownBy(crashing::run).isInstanceOf(JournalException.class);
    assertThat(await(queries().currentLastSequenceNumberByPersistenceId("Cart|long")))
        .contains(Pages.EVENTS - 1L);
  }

  private static void importWhileItWrites(ActorSystem<?> old, ActorSystem<?> mover) {
    Entity busy = new Entity(old, "Cart|long");
    AtomicBoolean hasWritten = new AtomicBoolean();
    List<MoveReport> progress = new ArrayList<>();
    var states = Source.from(postgres.sql("shop", "SELECT persistence_id FROM durable_state"));
    var plugins =
        jdbc().ids(Source.from(CARTS)).stateStore("jdbc-durable-state-store").stateIds(states);
    MoveReport report =
        JournalImport.from(mover, plugins)
            .tagger(
                event -> {
                  if (event.sequenceNr() == 600 && !hasWritten.getAndSet(true)) {
                    await(busy.persist("e701"));
                  }
                  return Set.of("carts");
                })
            .stateTagger(id -> "prices")
            .acceptDeletedEvents("Cart|wiped"::equals)
            .onProgress(progress::add)
            .run();

    assertThat(report.problems())
        .extracting(Problem::id, Problem::kind)
        .containsExactly(tuple("Cart|long", Problem.Kind.CHANGED));
    assertThat(report.copied()).isEqualTo(new Counts(700 - (Pages.EVENTS - 1) + 2, 2, 3));
    assertThat(report.offset()).isEmpty();
    assertThat(progress).extracting(MoveReport::idsDone).isSorted().startsWith(0L).endsWith(8L);
  }

  private static void change(ActorSystem<?> old) {
    Entity retained = new Entity(old, "Cart|retained");
    await(retained.persist("d"));
    await(retained.snapshot("abcd"));
    await(retained.deleteTo(3));
    await(states(old).upsertObject("Price|kept", 3, "three", "prices"));
    await(states(old).deleteObject("Price|deleted", 2));
  }

  private static void importTheChanges(ActorSystem<?> mover) throws SQLException {
    MoveReport careful = MoveFromJdbc.importAll(mover, postgres.url("shop"));
    assertThat(careful.copied()).isEqualTo(new Counts(2, 1, 1));
    assertThat(careful.problems())
        .extracting(Problem::id, Problem::kind)
        .containsExactly(tuple("Price|deleted", Problem.Kind.CONFLICT));

    var plugins =
        jdbc().ids(Source.empty()).stateStore("jdbc-durable-state-store").stateIds(Source.empty());
    MoveReport deleting =
        JournalImport.from(mover, plugins)
            .tagger(event -> Set.of())
            .stateTagger(id -> "prices")
            .only(PRICES::contains)
            .deleteMissingStates()
            .run();
    assertThat(deleting.copied()).isEqualTo(new Counts(0, 0, 1));
  }

  private static void assertTagsAndTimesAreKept() {
    List<EventEnvelope> tagged = all(queries().currentEventsByTag("carts", Offset.noOffset()));
    assertThat(tagged.stream().map(e -> e.persistenceId() + e.sequenceNr() + "@" + e.timestamp()))
        .containsExactlyInAnyOrderElementsOf(
            postgres.sql(
                "shop",
                "SELECT persistence_id || sequence_number || '@' || write_timestamp"
                    + " FROM event_journal WHERE NOT deleted"));
  }

  // Each entity passes the fence, also if it has no stored event.
  private static void goOnInTheReplicatedJournal(Offset afterImport) {
    ActorSystem<?> system = nodes.system(1);
    CARTS.forEach(id -> await(new Entity(system, id).persist("new")));
    assertThat(all(queries().currentEventsBySlices("Cart", 0, 1023, afterImport)))
        .extracting(event -> event.persistenceId() + event.sequenceNr())
        .containsExactlyInAnyOrder(
            "Cart|long702", "Cart|retained5", "Cart|snapshot4", "Cart|wiped4", "Cart|price2");
    await(new Entity(system, "Cart|wiped").deleteTo(4));
    Entity snapshot = new Entity(system, "Cart|snapshot");
    await(snapshot.snapshot("abc and new"));
    await(snapshot.deleteTo(4));
    await(states(system).upsertObject("Price|kept", 4, "four", "prices"));
    await(states(system).deleteObject("Price|later", 3));
  }

  private void exportToAnEmptyDatabase(List<Object> expected) throws IOException {
    String empty = postgres.newJournal("empty");
    ActorSystem<?> plugins = local(empty + "jdbc-journal.replay-filter.mode = off");
    var export =
        JournalExport.to(
            nodes.system(1), jdbc().stateStore("jdbc-durable-state-store").inSystem(plugins));
    postgres.sql(
        "empty", "ALTER TABLE event_journal ADD CONSTRAINT small CHECK (sequence_number < 400)");
    assertThat(export.run().problems())
        .singleElement()
        .matches(problem -> problem.kind() == Problem.Kind.FAILED)
        .matches(problem -> problem.detail().contains("a write from event 356 to jdbc-journal"));

    postgres.sql("empty", "ALTER TABLE event_journal DROP CONSTRAINT small");
    MoveReport second = export.run();
    assertThat(second.problems()).isEmpty();
    assertThat(second.copied()).isEqualTo(new Counts(702 - 355, 0, 0));
    assertThat(postgres.sql("empty", "SELECT count(*) FROM event_tag")).containsExactly("703");
    assertThat(postgres.sql("empty", "SELECT tag FROM durable_state")).containsExactly("prices");
    ActorSystem<?> back = application(empty);
    assertThat(seenBy(back)).isEqualTo(expected);
    await(new Entity(back, "Cart|wiped").persist("again"));
    assertThat(
            postgres.sql(
                "empty", "SELECT sequence_number FROM event_journal WHERE event_payload = 'again'"))
        .containsExactly("5");
  }

  private static void importIntoTheOtherMode(List<Object> expected) {
    try (JournalNodes beside = JournalNodes.beside(1, RaftPersistence.JOURNAL + ADAPTER)) {
      String noAdapters = RaftPersistence.JOURNAL + ".event-adapter-bindings = null";
      var plugins =
          OtherPlugins.of(RaftPersistence.JOURNAL, RaftPersistence.SNAPSHOT_STORE)
              .idsOfReadJournal(RaftPersistence.READ_JOURNAL)
              .stateStore(RaftPersistence.STATE_STORE)
              .stateIds(Source.from(PRICES))
              .inSystem(nodes.client(noAdapters));

      MoveReport report =
          JournalImport.from(beside.system(1), plugins)
              .tagger(event -> Set.of())
              .stateTagger(id -> "")
              .acceptDeletedEvents("Cart|wiped"::equals)
              .run();

      assertThat(report.problems()).isEmpty();
      assertThat(seenBy(beside.system(1))).isEqualTo(expected);
    }
  }

  @Test
  void import_copiesTheRemainingEvents_afterMoreDeletionsThanAReplayPasses() throws IOException {
    String database = postgres.newJournal("retention");
    ActorSystem<?> old = local(database + "jdbc-journal.replay-filter.mode = off");
    Entity entity = new Entity(application(database), "Meter|1");
    await(entity.persist(IntStream.range(0, 1000).mapToObj(i -> "e" + i).toArray()));
    await(entity.snapshot("up to 1000"));
    await(entity.deleteTo(900));
    await(entity.persist("last"));

    try (JournalNodes fresh = JournalNodes.alone(1, "")) {
      var plugins = jdbc().ids(Source.single("Meter|1")).inSystem(old);
      MoveReport report =
          JournalImport.from(fresh.system(1), plugins).tagger(event -> Set.of()).run();

      assertThat(report.problems()).isEmpty();
      assertThat(report.copied()).isEqualTo(new Counts(101, 1, 0));
      assertThat(Entity.recover(fresh.system(1), "Meter|1")).containsExactly("up to 1000", "last");
    }
  }

  @Test
  void import_namesWhatItCannotDeserialize() throws IOException {
    String broken = postgres.newJournal("broken");
    ActorSystem<?> old = application(broken);
    await(new Entity(old, "Broken|event").persist("a"));
    await(states(old).upsertObject("Broken|state", 1, "a", ""));
    postgres.sql("broken", "UPDATE event_journal SET event_ser_id = 4711");
    postgres.sql("broken", "UPDATE durable_state SET state_serial_id = 4711");
    var plugins =
        jdbc()
            .ids(Source.single("Broken|event"))
            .stateStore("jdbc-durable-state-store")
            .stateIds(Source.single("Broken|state"))
            .inSystem(local(broken + "jdbc-journal.replay-filter.mode = off"));

    MoveReport report =
        JournalImport.from(nodes.system(1), plugins)
            .only(id -> id.startsWith("Broken|"))
            .tagger(event -> Set.of())
            .stateTagger(id -> "")
            .run();

    assertThat(report.toString())
        .contains("FAILED 'Broken|event': a replay from event 1 of jdbc-journal has failed", "4711")
        .contains("FAILED 'Broken|state': jdbc-durable-state-store cannot deserialize revision 1");
  }

  @Test
  void import_refusesSettingsThatWouldLoseOrChangeData() {
    ActorSystem<?> off = local("jdbc-journal.replay-filter.mode = off");
    Source<String, ?> ids = Source.single("a");

    assertRefused(jdbc().ids(ids), "jdbc-journal.replay-filter.mode is repair-by-discard-old");
    assertRefused(jdbc().inSystem(local("jdbc-journal" + ADAPTER)), "event-adapter-bindings names");
    assertRefused(jdbc().inSystem(off).idsOfReadJournal("jdbc-read-journal"), "SELECT persistence");
    assertRefused(jdbc().inSystem(off), "needs the ids of the entities");
    assertRefused(jdbc().inSystem(off).ids(ids), "has found no id in jdbc-journal");
    assertRefused(jdbc().inSystem(off).stateStore("jdbc-durable-state-store"), "stateIds");
    assertRefused(OtherPlugins.of("jbdc", "jbdc"), "the plugin id jbdc names no section");
    assertRefused(OtherPlugins.ofStateStore(RaftPersistence.STATE_STORE), "moved into itself");
    assertThatThrownBy(JournalImport.from(nodes.system(1), jdbc())::run)
        .hasMessageContaining("needs a tagger");
    assertThatThrownBy(() -> JournalExport.to(nodes.system(1), jdbc()).parallelism(0))
        .hasMessage("parallelism is 0, but must be from 1 to 256");
  }

  private static void assertRefused(OtherPlugins plugins, String message) {
    assertThatThrownBy(
            () ->
                JournalImport.from(nodes.system(1), plugins)
                    .only(id -> false)
                    .tagger(event -> Set.of())
                    .run())
        .hasMessageContaining(message);
  }

  private static OtherPlugins jdbc() {
    return OtherPlugins.of("jdbc-journal", "jdbc-snapshot-store");
  }

  /** Gives what the entities recover, with the revisions of the states that exist. */
  private static List<Object> seenBy(ActorSystem<?> system) {
    List<Object> seen = new ArrayList<>();
    CARTS.forEach(id -> seen.add(Entity.recover(system, id)));
    for (String id : PRICES) {
      GetObjectResult<Object> state = await(states(system).getObject(id));
      seen.add(state.value().isEmpty() ? Optional.empty() : state);
    }
    return seen;
  }

  @SuppressWarnings("unchecked")
  private static DurableStateUpdateStore<Object> states(ActorSystem<?> system) {
    return DurableStateStoreRegistry.get(system)
        .getDurableStateStoreFor(DurableStateUpdateStore.class, "");
  }

  private static RaftReadJournal queries() {
    return PersistenceQuery.get(nodes.system(1))
        .getReadJournalFor(RaftReadJournal.class, RaftReadJournal.IDENTIFIER);
  }

  private static <T> List<T> all(Source<T, ?> source) {
    return await(source.runWith(Sink.seq(), nodes.system(1)));
  }

  private ActorSystem<?> application(String database) {
    return local(
        database
            + "jdbc-journal"
            + ADAPTER
            + """
            pekko.persistence {
              journal.plugin = jdbc-journal
              snapshot-store.plugin = jdbc-snapshot-store
              state.plugin = jdbc-durable-state-store
            }
            """);
  }

  private ActorSystem<?> local(String settings) {
    var config = ConfigFactory.parseString("pekko.actor.provider = local\n" + settings);
    systems.add(ActorSystem.create(Behaviors.empty(), "old", ConfigFactory.load(config)));
    return systems.get(systems.size() - 1);
  }

  private static void terminate(ActorSystem<?> system) {
    system.terminate();
    await(system.getWhenTerminated());
  }
}
