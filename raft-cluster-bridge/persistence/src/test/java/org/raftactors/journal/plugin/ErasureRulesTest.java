package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.plugin.ScriptedJournal.assertFailure;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.testing.Entity;

/** An erasure leaves no data of an entity, and no running instance can bring any back. */
class ErasureRulesTest {

  private static final String ID = "T|a";

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();
  private final ScriptedCluster cluster = journal.cluster;
  private final Deletions deletions = new Deletions(journal.connection());
  private final StateCalls states = new StateCalls(journal.connection());

  @Test
  void erasure_hidesAllAtOnceAndLeavesOnlyTheIdAndItsNumbers() {
    var events = Collections.nCopies(2500, new Tagged("item", Set.of("red")));
    await(journal.entity(ID, events.toArray()).snapshot("cart"));
    cluster.apply(new Command.SavePart(ID, new UUID(1, 1), 0, ByteString.fromString("part")));

    var sweep = cluster.hold(Command.Sweep.class);
    var erased = deletions.erase(ID);
    var unused = sweep.request();

    assertThat(journal.recover(ID)).isEmpty();
    assertThat(page(Index.EVENTS_BY_TAG, "red")).isEmpty();
    sweep.deliver();
    assertThat(await(erased)).isTrue();
    assertThat(cluster.rowsBeside(ID)).isEqualTo("chnz");
  }

  @Test
  void runningInstance_canNeitherPersistNorSaveButTheNextInstanceCan() {
    Entity running = journal.entity(ID, "1", "2");

    await(deletions.erase(ID));

    assertFailure(running.snapshot("x".repeat(300_000))).hasMessageContaining("is erased up to");
    assertFailure(running.persist("3")).isInstanceOf(StaleWriterException.class);
    assertThat(cluster.rowsBeside(ID)).isEqualTo("chnz");
    Entity next = journal.entity(ID, "4");
    assertThat(journal.recover(ID)).containsExactly("4");
    await(next.snapshot("up to 4"));
    assertThat(journal.recover(ID)).containsExactly("up to 4");
  }

  @Test
  void recovery_fails_whenItsSnapshotIsErasedBeforeItsReplay() {
    await(journal.entity(ID, "1").snapshot("personal"));
    cluster.withholdEvents();
    var replay = cluster.hold(Query.Replay.class);
    var recovery = new Entity(journal.system, ID).state();
    var unused = replay.request();

    await(deletions.erase(ID));
    replay.deliver();

    assertFailure(recovery).hasMessageContaining("have been deleted");
    assertThat(journal.recover(ID)).isEmpty();
  }

  @Test
  void state_losesItsTagAndLeavesTheQueries() {
    await(states.upsert(ID, 1, "personal", "red"));
    await(states.delete(ID, 2));

    await(deletions.erase(ID));

    assertThat(cluster.rowsBeside(ID)).isEqualTo("Ncdz");
    assertThat(((Answer.State) cluster.ask(new Query.GetState(ID))).stored())
        .matches(state -> state.deleted() && state.change().tags().isEmpty());
    assertFailure(states.upsert(ID, 3, "stale", "")).isInstanceOf(StaleWriterException.class);
    await(states.upsert(ID, 4, "new", ""));
    assertThat(page(Index.STATES_BY_TYPE, "T")).map(Stored::number).containsExactly(4L);
  }

  @Test
  void lateCopy_erasesNothingNewer() {
    journal.entity(ID, "old");
    await(states.upsert("state", 1, "old", ""));
    await(deletions.erase(ID));
    await(deletions.erase("state"));
    journal.entity(ID, "new");
    await(states.upsert("state", 3, "new", ""));

    cluster.sent(Command.Erase.class).forEach(cluster::apply);

    assertThat(journal.recover(ID)).containsExactly("new");
    assertThat(await(states.getWithoutPermit("state")).value()).contains("new");
    await(deletions.erase(ID));
    assertThat(journal.recover(ID)).isEmpty();
  }

  @Test
  void erasure_findsASnapshotWithoutEventsButWritesNothingForAnUnknownId() {
    assertThat(await(deletions.erase(ID))).isFalse();
    assertThat(cluster.sent(Command.class)).isEmpty();
    Entity running = new Entity(journal.system, ID);
    await(running.snapshot("personal"));

    assertThat(await(deletions.erase(ID))).isTrue();

    assertFailure(running.snapshot("personal")).hasMessageContaining("is erased up to");
    assertThat(cluster.rowsBeside(ID)).isEqualTo("chnz");
  }

  @Test
  void erasure_fails_withoutItsSweep() {
    journal.entity(ID, "1");
    var sweep = cluster.hold(Command.Sweep.class);
    var erased = deletions.erase(ID);
    sweep.fail();

    assertFailure(erased).hasMessageContaining("could not write");
    await(deletions.erase(ID));
    assertThat(cluster.rowsBeside(ID)).isEqualTo("chnz");
  }

  private List<Stored> page(Index index, String name) {
    BitSet slices = new BitSet();
    slices.set(Slices.of(ID));
    var query = new Query.ReadPage(index, name, slices, 0, Long.MAX_VALUE, 10_000, 1 << 20, false);
    return ((Answer.Page) cluster.ask(query)).changes();
  }
}
