package org.raftactors.journal.internal.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.ExtensionSetup;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.journal.JournalExport;
import org.raftactors.journal.JournalImport;
import org.raftactors.journal.MoveReport;
import org.raftactors.journal.OtherPlugins;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.streams.FakeCluster;
import org.raftactors.journal.testing.Entity;

/** If a move through real plugins matches, each entity recovers the same state from both sides. */
@Tag("release")
@Tag("nodes")
class MovedEntitiesTest {

  private static final String JOURNAL = "quirky";
  private static final String SNAPSHOTS = "pekko.persistence.snapshot-store.local";
  private static final String NO_SNAPSHOTS = "pekko.persistence.no-snapshot-store";

  @TempDir static Path snapshots;
  private static ActorSystem<Void> old;
  private static ActorSystem<Void> unfenced;
  private static ActorSystem<Void> replicated;
  private static ActorSystem<Void> otherCluster;

  @BeforeAll
  static void start() {
    old =
        system(
            """
            quirky { class = "%s", replayBatchSize = 150, replay-filter.mode = off }
            pekko.persistence { journal.plugin = quirky, snapshot-store.plugin = %s }
            %2$s { dir = "%3$s", snapshot-is-optional = on }
            """
                .formatted(QuirkyJournal.class.getName(), SNAPSHOTS, snapshots));
    unfenced =
        system(
            """
            filtered.class = "%s"
            unfiltered { class = "%1$s", replay-filter.mode = off }
            pekko.persistence { journal.plugin = filtered, snapshot-store.plugin = %s }
            %2$s.dir = "%3$s"
            """
                .formatted(DoublingJournal.class.getName(), SNAPSHOTS, snapshots));
    replicated =
        system(
            """
            include required(classpath("raft-persistence.conf"))
            redirected = ${raft-actors.persistence.replicated}
            quirky { class = "%s", replayBatchSize = 150, replay-filter.mode = off }
            """
                .formatted(QuirkyJournal.class.getName()));
    otherCluster = system("include required(classpath(\"raft-persistence.conf\"))");
  }

  @AfterAll
  static void stop() {
    for (var system : List.of(old, unfenced, replicated, otherCluster)) {
      system.terminate();
      await(system.getWhenTerminated());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 200, 300, 500})
  void import_copiesWhatRetentionHasLeft_inEachRun(int deletedTo) {
    String id = "retained" + deletedTo;
    retain(new Entity(old, id), deletedTo);

    for (int run = 0; run < 2; run++) {
      assertThat(assertMoves(importOf(id), id).inTarget().events()).isEqualTo(550 - deletedTo);
    }
  }

  @Test
  void moves_goOnBetweenClusters_afterRetentionHasPassedTheLastRun() {
    String id = "between clusters";
    var plugins =
        OtherPlugins.of(RaftPersistence.JOURNAL, RaftPersistence.SNAPSHOT_STORE)
            .inSystem(otherCluster);
    Entity entity = new Entity(otherCluster, id);
    persist(entity, 5);
    assertThat(importOf(plugins, id).run().problems()).isEmpty();

    retain(entity, 300);
    assertThat(importOf(plugins, id).run().problems()).isEmpty();
    assertThat(Entity.recover(replicated, id))
        .hasSize(51)
        .isEqualTo(Entity.recover(otherCluster, id));

    retain(new Entity(replicated, id), 900);
    assertThat(JournalExport.to(replicated, plugins).only(id::equals).run().problems()).isEmpty();
    assertThat(Entity.recover(otherCluster, id)).isEqualTo(Entity.recover(replicated, id));
  }

  @Test
  void import_reportsIdsThatTheSourceDoesNotKnow() {
    String marked = Character.toString(0xfeff) + "cart ";
    var states =
        OtherPlugins.ofStateStore(RaftPersistence.STATE_STORE)
            .stateIds(Source.single("'price'"))
            .inSystem(otherCluster);

    assertProblem(
        importOf(marked), "no event and no snapshot for the id $'\\xef\\xbb\\xbfcart\\x20'");
    assertProblem(importOf(states, "'price'").stateTagger(id -> ""), "no durable state for the id");
  }

  @Test
  void import_reportsDeletedEventsWithoutASnapshot_unlessTheyAreAccepted() {
    retain(new Entity(old, "wrong store"), 100);
    var without = OtherPlugins.of(JOURNAL, NO_SNAPSHOTS).inSystem(old);
    assertProblem(importOf(without, "wrong store"), "from 1 to 100, and no snapshot covers them");
    assertMoves(importOf("wrong store"), "wrong store");

    Entity reopened = new Entity(old, "reopened");
    persist(reopened, 3);
    await(reopened.deleteTo(3));
    assertMoves(importOf("reopened").acceptDeletedEvents(id -> true), "reopened");
    persist(reopened, 2000);
    assertProblem(importOf("reopened"), "acceptDeletedEvents");
    assertMoves(importOf("reopened").acceptDeletedEvents(id -> true), "reopened");
  }

  @Test
  void import_reportsAnEntityThatWouldRecoverEmpty_inTheFirstRun() {
    String id = "all in its snapshot";
    Entity entity = new Entity(old, id);
    persist(entity, 3);
    await(entity.snapshot("the only state"));
    await(entity.deleteTo(3));

    var without = OtherPlugins.of(JOURNAL, NO_SNAPSHOTS).inSystem(old);
    assertProblem(importOf(without, id), "from 1 to 3, and no snapshot covers them");
    assertMoves(importOf(id), id);
  }

  @Test
  void import_keepsACopiedSnapshot_whenTheSourceHasNothingInItsPlace() {
    var without = OtherPlugins.of(JOURNAL, NO_SNAPSHOTS).inSystem(old);
    for (int later = 0; later < 2; later++) {
      String id = "only a snapshot" + later;
      Entity entity = new Entity(old, id);
      persist(entity, 3);
      await(entity.snapshot("the only state"));
      await(entity.deleteTo(3));
      persist(entity, later);
      assertMoves(importOf(id), id);

      assertProblem(importOf(without, id), "from 1 to 3, and no snapshot covers them");
      assertThat(Entity.recover(replicated, id)).isEqualTo(Entity.recover(old, id));

      assertThat(importOf(without, id).acceptDeletedEvents(id::equals).run().matches()).isTrue();
      assertThat(Entity.recover(replicated, id)).hasSize(later);
    }
  }

  @Test
  void import_keepsCopiedEvents_unlessTheirDeletionIsAccepted() {
    Entity entity = new Entity(old, "closed later");
    persist(entity, 3);
    assertMoves(importOf("closed later"), "closed later");

    await(entity.deleteTo(2));
    assertProblem(importOf("closed later"), "Nothing was changed");
    assertThat(Entity.recover(replicated, "closed later")).hasSize(3);

    await(entity.deleteTo(3));
    assertProblem(importOf("closed later"), "Nothing was changed");
    assertThat(Entity.recover(replicated, "closed later")).hasSize(3);
    assertMoves(importOf("closed later").acceptDeletedEvents(id -> true), "closed later");
  }

  @Test
  void comparison_findsEventsThatTheOldJournalHidesFromARecovery() {
    Entity entity = new Entity(old, "gap");
    persist(entity, 202);
    await(entity.deleteTo(200));

    assertProblem(importOf("gap"), "gets no event from quirky, but 2 events from 201 to 202");
    await(entity.snapshot("as advised"));
    assertMoves(importOf("gap"), "gap");
  }

  @Test
  void import_reportsEventsThatTheReplayFilterHides() {
    Entity stale = new Entity(old, "two writers");
    persist(stale, 1);
    Entity newer = new Entity(old, "two writers");
    await(newer.state());
    persist(stale, 2);
    persist(newer, 1);

    assertProblem(importOf("two writers"), "event 3 from a writer that another writer had");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void import_copiesWhatTheReplayFilterPasses_whenAskedTo(int seed) {
    String id = "doubled" + seed;
    var random = new SplittableRandom(seed);
    List<Entity> writers = new ArrayList<>(List.of(new Entity(unfenced, id)));
    persist(writers.get(0), Pages.EVENTS - 6);
    writers.add(new Entity(unfenced, id));
    await(writers.get(1).state());
    for (int step = 0; step < 12; step++) {
      await(writers.get(step < 2 ? step : random.nextInt(2)).persist("step " + step));
    }
    var plugins = OtherPlugins.of("unfiltered", SNAPSHOTS).inSystem(unfenced);
    assertProblem(importOf(plugins, id), "skipFilteredEvents");

    for (int run = 0; run < 2; run++) {
      var move = importOf(plugins, id).skipFilteredEvents(id::equals).compareOnlyNewEvents();
      assertThat(move.run().problems()).isEmpty();
      assertThat(Entity.recover(replicated, id)).isEqualTo(Entity.recover(unfenced, id));
      persist(new Entity(unfenced, id), 1);
    }
  }

  @Test
  void import_canLeaveOutUnreadableEvents_ifASnapshotCoversThem() {
    Entity entity = new Entity(old, "aged");
    await(entity.persist(QuirkyJournal.UNREADABLE));
    await(entity.snapshot("first"));
    assertProblem(importOf("aged"), QuirkyJournal.UNREADABLE);
    JournalImport skipping = importOf("aged").skipEventsBeforeSnapshot("aged"::equals);

    for (int run = 0; run < 2; run++) {
      assertMoves(skipping, "aged");
      retain(entity, 0);
      assertThat(assertMoves(skipping, "aged").inTarget().events()).isEqualTo(50);
    }
  }

  @Test
  void import_leavesOutAnUnreadableOptionalSnapshot_untilEventsAreDeleted() throws IOException {
    Entity entity = new Entity(old, "optional");
    persist(entity, 3);
    Files.writeString(snapshots.resolve("snapshot-optional-2-1"), "x");
    assertMoves(importOf("optional"), "optional");

    await(entity.deleteTo(2));
    assertProblem(importOf("optional"), "loading a snapshot");
  }

  @Test
  void import_namesTheMistake_whenThePluginIdsAreSwapped() {
    assertThatThrownBy(importOf(OtherPlugins.of(SNAPSHOTS, JOURNAL).inSystem(old), "any")::run)
        .hasMessageContaining(SNAPSHOTS + " is a snapshot store, but OtherPlugins.of takes first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "snapshot", "state", "query"})
  void import_refusesAnId_whenItIsRedirectedToTheTarget(String plugin) {
    String id = "redirected." + plugin;
    persist(new Entity(old, id), 1);
    assertMoves(importOf(id), id);
    persist(new Entity(old, id), 1); // A comparison of the target with itself would miss this.
    OtherPlugins plugins =
        switch (plugin) {
          case "journal" -> OtherPlugins.of(id, NO_SNAPSHOTS).ids(Source.single(id));
          case "snapshot" -> OtherPlugins.of(JOURNAL, id).ids(Source.single(id));
          case "state" -> OtherPlugins.ofStateStore(id).stateIds(Source.single(id));
          default -> OtherPlugins.of(JOURNAL, NO_SNAPSHOTS).idsOfReadJournal(id);
        };

    assertThatThrownBy(
            () ->
                JournalImport.from(replicated, plugins)
                    .only(id::equals)
                    .tagger(event -> Set.of())
                    .stateTagger(any -> "")
                    .run())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(id + ".class is org.raftactors.journal.", "moved into itself");
  }

  @Test
  void export_refusesAnId_whenItIsRedirectedToTheSource() {
    assertThatThrownBy(
            () -> JournalExport.to(replicated, OtherPlugins.ofStateStore("redirected.state")))
        .hasMessageContaining("moved into itself");
  }

  private static MoveReport assertMoves(JournalImport move, String id) {
    MoveReport report = move.run();
    assertThat(report.problems()).isEmpty();
    assertThat(Entity.recover(replicated, id)).isEqualTo(Entity.recover(old, id));
    return report;
  }

  private static void assertProblem(JournalImport move, String detail) {
    assertThat(move.run().problems()).singleElement().asString().contains(detail);
  }

  /** Persists 550 events, with a snapshot after the first 500 of them. */
  private static void retain(Entity entity, long deletedTo) {
    persist(entity, 500);
    await(entity.snapshot("before the deletion up to " + deletedTo));
    await(entity.deleteTo(deletedTo));
    persist(entity, 50);
  }

  private static void persist(Entity entity, int count) {
    await(entity.persist(IntStream.range(0, count).mapToObj(i -> "e" + i).toArray()));
  }

  private static JournalImport importOf(String id) {
    return importOf(OtherPlugins.of(JOURNAL, SNAPSHOTS).inSystem(old), id);
  }

  private static JournalImport importOf(OtherPlugins plugins, String id) {
    return JournalImport.from(replicated, plugins.ids(Source.single(id)))
        .only(id::equals)
        .tagger(event -> Set.of());
  }

  private static ActorSystem<Void> system(String own) {
    Config settings =
        ConfigFactory.load(ConfigFactory.parseString(own + "\npekko.actor.provider = local"));
    var connection =
        new ExtensionSetup<Connection>(
            Connection.id(),
            system -> new Connection(system, JournalSettings.read(settings), new FakeCluster())) {};
    return ActorSystem.create(
        Behaviors.empty(),
        "moved",
        ActorSystemSetup.create(BootstrapSetup.create(settings), connection));
  }
}
