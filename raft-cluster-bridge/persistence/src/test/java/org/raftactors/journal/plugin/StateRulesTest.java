package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.plugin.ScriptedJournal.assertFailure;
import static org.raftactors.journal.testing.JournalNodes.await;
import static org.raftactors.journal.testing.TypedEntities.add;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.RejectCause;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.TypedEntities;
import scala.Option;

/** The cases of durable state, for which Pekko has no suite. */
@Tag("long")
class StateRulesTest {

  private static final String ID = "a";

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;

  @SuppressWarnings("unchecked") // Pekko's registry takes a raw class
  private final DurableStateUpdateStore<Object> store =
      DurableStateStoreRegistry.get(journal.system)
          .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftPersistence.STATE_STORE);

  @Test
  void store_keepsTheNewestRevisionOfEachId() {
    assertStored(0, Optional.empty());

    await(store.upsertObject(ID, 1, "one", ""));
    await(store.upsertObject(ID, 2, "two", "tag"));
    await(store.upsertObject("b", 1, "other", ""));

    assertStored(2, Optional.of("two"));
    assertThat(journal.sample().statesWritten()).isEqualTo(3);
  }

  @Test
  void write_isFenced_atAnyRevisionButTheNext() {
    await(store.upsertObject(ID, 1, "one", ""));

    assertFailure(store.upsertObject(ID, 1, "stale", "")).isInstanceOf(StaleWriterException.class);
    assertFailure(store.upsertObject(ID, 3, "ahead", "")).isInstanceOf(StaleWriterException.class);
    assertFailure(store.upsertObject(ID, 0, "zero", "")).hasMessageContaining("at least 1");
    assertFailure(store.deleteObject(ID, 1)).isInstanceOf(DeleteRevisionException.class);

    assertStored(1, Optional.of("one"));
  }

  @Test
  void deletion_keepsItsRevision() {
    await(store.upsertObject(ID, 1, "one", ""));

    await(store.deleteObject(ID, 2));

    assertStored(2, Optional.empty());
    assertFailure(store.upsertObject(ID, 1, "anew", "")).isInstanceOf(StaleWriterException.class);
    await(store.upsertObject(ID, 3, "three", ""));
    assertStored(3, Optional.of("three"));
  }

  @Test
  @SuppressWarnings("deprecation") // applications may still call it
  void deletionWithoutARevision_deletesNothingNewer() {
    await(store.deleteObject(ID));
    assertStored(0, Optional.empty());
    await(store.upsertObject(ID, 1, "one", ""));
    var deletion = cluster.hold(Command.PutState.class);
    var deleted = store.deleteObject(ID);
    deletion.deliver();
    await(deleted);
    await(store.upsertObject(ID, 3, "three", ""));

    assertThat(deletion.apply()).isEqualTo(new Answer.Fenced(3));
    assertStored(3, Optional.of("three"));
  }

  @Test
  void retry_succeedsWithoutEffect() {
    var put = cluster.hold(Command.PutState.class);
    var written = store.upsertObject(ID, 1, "one", "");

    put.apply();
    put.timeOut();

    await(written);
    assertStored(1, Optional.of("one"));
  }

  @Test
  void read_waitsForTheWriteInFlight() {
    var put = cluster.hold(Command.PutState.class);
    var unused = store.upsertObject(ID, 1, "one", "");

    var read = store.getObject(ID);
    put.deliver();

    assertThat(await(read).revision()).isEqualTo(1);
  }

  @Test
  void write_failsUntilTheIdIsRead_afterAFailedDeletion() {
    await(store.upsertObject(ID, 1, "one", ""));
    writeElsewhere(2, "of another instance");
    var deletion = cluster.hold(Command.PutState.class);

    var deleted = store.deleteObject(ID, 2);
    var written = store.upsertObject(ID, 3, "stale", "");
    deletion.deliver();

    assertFailure(deleted).isInstanceOf(DeleteRevisionException.class);
    assertFailure(written).hasMessageContaining("its deletion has failed");
    assertStored(2, Optional.of("of another instance"));
    await(store.upsertObject(ID, 3, "three", ""));
  }

  @Test
  void staleEntity_stops_whenItWritesAfterItsDeletion() {
    var stale = TypedEntities.durable(journal.system, ID);
    add(journal.system, stale, "1");
    writeElsewhere(2, "12");
    TestProbe<String> probe = TestProbe.create(journal.system);

    // Pekko answers without waiting for the deletion, and ignores its failure.
    assertThat(add(journal.system, stale, TypedEntities.DELETE)).isEmpty();
    stale.tell(new TypedEntities.Add("stale", probe.ref()));

    probe.expectTerminated(stale, JournalNodes.PATIENCE);
    assertThat(add(journal.system, TypedEntities.durable(journal.system, ID), "3"))
        .isEqualTo("123");
  }

  @Test
  @SuppressWarnings("deprecation") // applications may still call it
  void entity_goesOn_afterRequestsOfOthersThatWereNotSent() {
    var entity = TypedEntities.durable(journal.system, ID);
    add(journal.system, entity, "1");

    assertFailure(store.deleteObject(ID, 0)).hasMessageContaining("at least 1");
    assertFailure(store.upsertObject(ID, 2, new Object(), "")).hasMessageContaining("serialized");
    var read = cluster.hold(Query.GetState.class);
    var deleted = store.deleteObject(ID);
    read.reject(RejectCause.NODE_STOPPED);
    assertFailure(deleted).hasMessageContaining("could not read");

    assertThat(add(journal.system, entity, "2")).isEqualTo("12");
  }

  @Test
  void entity_goesOn_afterItsDeletion() {
    var entity = TypedEntities.durable(journal.system, ID);
    add(journal.system, entity, "1");
    add(journal.system, entity, TypedEntities.DELETE);

    assertThat(add(journal.system, entity, "3")).isEqualTo("3");
    assertStored(3, Optional.of("3"));
  }

  private void writeElsewhere(long revision, String value) {
    var body = journal.connection().bodies().ofValue(value, Option.empty());
    var state = new Change(Change.LOG_TIME, List.of(), body);
    cluster.apply(
        new Command.PutState(ID, UUID.randomUUID(), revision - 1, revision, false, state));
  }

  private void assertStored(long revision, Optional<Object> value) {
    assertThat(await(store.getObject(ID))).isEqualTo(new GetObjectResult<>(value, revision));
  }
}
