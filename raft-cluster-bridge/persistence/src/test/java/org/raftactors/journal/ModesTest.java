package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;
import static org.raftactors.journal.testing.TypedEntities.add;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.TypedEntities;

/** The plugins on three nodes in each mode, and in a client of those nodes. */
@Tag("long")
class ModesTest {

  @Nested
  class Alone extends InAnyMode {
    @Override
    JournalNodes start() {
      return JournalNodes.alone(3, PekkoSuites.SETTINGS);
    }

    @Test
    void application_isRefused() {
      assertThatThrownBy(() -> RaftPersistence.application(nodes.system(1)))
          .hasMessageContaining("mode is alone, but must be beside");
    }
  }

  @Nested
  class Beside extends InAnyMode {
    @Override
    JournalNodes start() {
      return JournalNodes.beside(3, PekkoSuites.SETTINGS);
    }

    @Test
    void client_fails_whenItExpectsTheModeAlone() {
      var mistaken =
          nodes.client(
              "raft-actors.persistence.replicated { mode-of-nodes = alone, deadline = 20s }");

      Awaitility.await()
          .atMost(JournalNodes.PATIENCE)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> Entity.recover(mistaken, "any"))
                      .hasMessageContaining("mode-of-nodes = beside"));
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class InAnyMode {
    JournalNodes nodes;
    ActorSystem<Void> client;

    abstract JournalNodes start();

    @BeforeAll
    void startNodes() {
      nodes = start();
      client = nodes.client("");
    }

    @AfterAll
    void stopNodes() {
      nodes.close();
    }

    @Test
    void largeDeletionOfAClient_takesEffect() {
      Entity entity = new Entity(client, "closed");
      await(entity.persistEach(Collections.nCopies(1500, "item")));

      await(entity.deleteTo(1500));

      assertThat(Entity.recover(nodes.system(1), "closed")).isEmpty();
    }

    @TestFactory
    Stream<DynamicTest> journal_passesPekkosSuites() {
      return Stream.concat(
          PekkoSuites.ofJournal(nodes.system(1).classicSystem(), "node: "),
          PekkoSuites.ofJournal(client.classicSystem(), "client: "));
    }

    @TestFactory
    Stream<DynamicTest> snapshotStore_passesPekkosSuite() {
      return Stream.concat(
          PekkoSuites.ofSnapshotStore(nodes.system(2).classicSystem(), "node: "),
          PekkoSuites.ofSnapshotStore(client.classicSystem(), "client: "));
    }

    @Test
    void entities_moveBetweenNodesAndClients() {
      move("a", nodes.system(1), client);
      move("b", client, nodes.system(3));
    }

    @Test
    void largestEvents_travelToAClient() {
      String event = "x".repeat((1536 << 10) - 1000);

      await(new Entity(client, "large").persistEach(List.of(event, event, event)));

      assertThat(Entity.recover(client, "large").equals(List.of(event, event, event))).isTrue();
    }

    @Test
    @SuppressWarnings("unchecked") // Pekko's registry takes a raw class
    void stateStore_offersItsChanges() {
      DurableStateUpdateStore<String> store =
          DurableStateStoreRegistry.get(client)
              .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftPersistence.STATE_STORE);
      var byTag = (DurableStateStoreQuery<String>) store;
      var bySlices = (DurableStateStoreBySliceQuery<String>) store;
      await(store.upsertObject("Lamp|1", 1, "off", "lamps"));
      await(store.upsertObject("Lamp|1", 2, "on", "lamps"));

      var stored =
          await(byTag.currentChanges("lamps", Offset.noOffset()).runWith(Sink.seq(), client));
      assertThat(stored).map(InAnyMode::describe).containsExactly("2 on");
      var live = bySlices.changesBySlices("Lamp", 0, 1023, stored.get(0).offset());
      var next = live.runWith(Sink.head(), client);
      await(store.deleteObject("Lamp|1", 3));

      assertThat(describe(await(next))).isEqualTo("3 deleted");
      var foreign = byTag.changes("lamps", Offset.sequence(42));
      assertThatThrownBy(() -> await(foreign.runWith(Sink.head(), client)))
          .hasMessageContaining("another journal");
    }

    private static String describe(DurableStateChange<String> change) {
      return change instanceof UpdatedDurableState<String> updated
          ? updated.revision() + " " + updated.value()
          : ((DeletedDurableState<String>) change).revision() + " deleted";
    }

    private static void move(String id, ActorSystem<Void> from, ActorSystem<Void> to) {
      Entity classic = new Entity(from, id);
      await(classic.persist("1", "2"));
      await(classic.snapshot("up to 2"));
      await(classic.persist("3"));
      assertThat(await(new Entity(to, id).persist("4"))).containsExactly("up to 2", "3", "4");
      assertThatThrownBy(() -> await(classic.persist("stale")))
          .hasCauseInstanceOf(StaleWriterException.class);

      var typed = TypedEntities.eventSourced(from, "typed|" + id);
      "12345678".chars().forEach(digit -> add(from, typed, Character.toString(digit)));
      assertThat(add(to, TypedEntities.eventSourced(to, "typed|" + id), "9"))
          .isEqualTo("123456789");

      add(from, TypedEntities.durable(from, "state|" + id), "1");
      assertThat(add(to, TypedEntities.durable(to, "state|" + id), "2")).isEqualTo("12");
    }
  }
}
