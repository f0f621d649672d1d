package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.plugin.ScriptedJournal.assertFailure;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.persistence.journal.Tagged;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.writing.Outcomes;
import org.raftactors.journal.plugin.ScriptedJournal.Broken;
import org.raftactors.journal.plugin.ScriptedJournal.Unadaptable;
import org.raftactors.journal.testing.Entity;
import scala.jdk.javaapi.FutureConverters;

/** Bad input is a failure with a clear message, never a rejection, and it changes nothing. */
@Tag("long")
class BadInputTest {

  private static final String ID = "a";
  private static final String TOO_LARGE = "x".repeat(110_000);

  @AutoClose final ScriptedJournal journal = new ScriptedJournal();

  @Test
  void event_fails_whenItCannotBeStored() {
    journal.entity(ID, "1");

    assertNotStored(TOO_LARGE, "from number 3", "raft-actors.partition.max-entry-bytes");
    assertNotStored(Broken.UNWRITABLE, "event 3", "cannot be serialized", "cannot write");
    assertNotStored(new Object(), "event 3, of class java.lang.Object, cannot be serialized");
    assertNotStored(new Tagged("3", Set.of("t".repeat(5000))), "the tag", "only 4096");
    assertNotStored(new Tagged("3", Set.of("\ud800")), "the tag", "valid Unicode");
    assertThat(journal.sample().unusableValues()).isEqualTo(3);
  }

  @Test
  void event_fails_whenItsAdapterThrows() {
    journal.entity(ID, "1");

    assertNotStored(new Unadaptable(false), "an event adapter has thrown", "cannot adapt");
    assertNotStored(new Unadaptable(true), "an event adapter has thrown", "cannot adapt");
  }

  @Test
  void atomicWrite_isNeverCut() {
    String half = "x".repeat(60_000);

    assertFailure(journal.entity(ID).persist(half, half)).hasMessageContaining("in one call");
    assertThat(journal.recover(ID)).isEmpty();
  }

  @Test
  void recovery_fails_whenAValueCannotBeDeserialized() {
    journal.entity(ID, "1", Broken.UNREADABLE, "3");
    await(journal.entity("b", "1").snapshot(Broken.UNREADABLE));

    assertFailure(new Entity(journal.system, ID).state())
        .hasMessageContainingAll("event 2 of 'a' cannot be deserialized", "cannot read");
    assertFailure(new Entity(journal.system, "b").state())
        .hasMessageContainingAll("snapshot of 'b' at event 1 cannot be deserialized");
  }

  @Test
  void recovery_fails_whenTheIdCannotBeStored() {
    assertFailure(new Entity(journal.system, "x".repeat(5000)).state())
        .hasMessageContainingAll("the persistence id", "only 4096");
    assertFailure(new Entity(journal.system, "half \ud800").state())
        .hasMessageContainingAll("the persistence id", "valid Unicode");
  }

  @Test
  void snapshot_fails_whenItCannotBeStored() {
    Entity entity = journal.entity(ID, "1");
    await(entity.snapshot("up to 1"));

    assertFailure(entity.snapshot(Broken.UNWRITABLE))
        .hasMessageContainingAll("snapshot of 'a'", "cannot be serialized", "cannot write");
    assertFailure(entity.snapshot(new byte[64 << 20])).hasMessageContaining("only 64 MiB");

    assertThat(journal.recover(ID)).containsExactly("up to 1");
  }

  @Test
  void state_fails_whenItCannotBeStoredOrRead() {
    StateCalls calls = new StateCalls(journal.connection());
    await(calls.upsert(ID, 1, "one", ""));

    for (Object value : List.of(TOO_LARGE, Broken.UNWRITABLE)) {
      var written = Outcomes.of(() -> calls.upsert(ID, 2, value, ""), done -> done);
      assertFailure(FutureConverters.asJava(written))
          .hasMessageStartingWith("nothing was stored for 'a': its state");
    }

    assertThat(await(calls.get(ID)).value()).isEqualTo(Optional.of("one"));
    await(calls.upsert(ID, 2, Broken.UNREADABLE, ""));
    assertFailure(calls.get(ID)).hasMessageContaining("revision 2 of 'a' cannot be deserialized");
  }

  private void assertNotStored(Object event, String... texts) {
    assertFailure(journal.entity(ID).persistEach(List.of("2", event)))
        .isInstanceOf(JournalException.class)
        .hasMessageContainingAll(texts);
    assertThat(journal.recover(ID)).containsExactly("1");
  }
}
