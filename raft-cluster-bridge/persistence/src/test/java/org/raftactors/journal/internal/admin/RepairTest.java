package org.raftactors.journal.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.admin.JournalAdminTest.Run;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** An operator finds and repairs values that Jackson has written, but cannot read. */
@Tag("release")
@Tag("nodes")
class RepairTest {

  /** Jackson cannot make an instance of this interface. */
  public interface Remark {}

  /** A remark. */
  public record Text(String text) implements Remark {}

  /** A value in JSON, which is unreadable if it has a remark. */
  public record Paid(int amount, List<Remark> remarks) {}

  /** The same in CBOR. */
  public record Balance(int amount, List<Remark> remarks) {}

  private static final List<Remark> POISON = List.of(new Text("x"));
  private static final String FIVE = "{\"amount\":5,\"remarks\":[]}";

  private static JournalNodes nodes;
  private static ActorSystem<Void> system;

  @TempDir Path directory;

  @BeforeAll
  static void startNode() {
    String bindings =
        "pekko.actor.serialization-bindings { \"%s\" = jackson-json, \"%s\" = jackson-cbor }";
    nodes =
        JournalNodes.alone(1, bindings.formatted(Paid.class.getName(), Balance.class.getName()));
    system = nodes.system(1);
  }

  @AfterAll
  static void stopNode() {
    nodes.close();
  }

  @Test
  void unreadableEvent_raisesTheAlarm_untilItIsReplaced() throws Exception {
    Set<String> red = Set.of("red");
    await(
        new Entity(system, "T|e")
            .persist("1", new Tagged(new Paid(5, POISON), red), new Tagged("3", red)));
    var query =
        PersistenceQuery.get(system)
            .getReadJournalFor(RaftReadJournal.class, RaftPersistence.READ_JOURNAL)
            .currentEventsByTag("red", Offset.noOffset());
    assertFailsWithAlarm(query);
    Stored before = event("T|e", 2);

    assertFails(run("repair T|e --event 2 --with " + file("{")), "cannot be read");
    assertFails(run("repair T|e --event 4 --with " + file(FIVE)), "no event 4");
    assertThat(event("T|e", 2)).isEqualTo(before);
    assertThat(output("repair T|e --event 2 --with " + file(FIVE))).contains("\"base64\":\"eyJ");

    Paid repaired = new Paid(5, List.of());
    assertThat(Entity.recover(system, "T|e")).containsExactly("1", repaired, "3");
    assertThat(all(query)).map(EventEnvelope::event).containsExactly(repaired, "3");
    assertThat(event("T|e", 2))
        .usingRecursiveComparison()
        .ignoringFields("change.body")
        .isEqualTo(before);
  }

  @Test
  void replacement_undoesNoLaterChange_whenItIsRetried() {
    await(new Entity(system, "T|late").persist("1"));
    var requests = Connection.of(system).requests();
    var first = new Command.ReplaceEvent(event("T|late", 1), ByteString.fromString("first"));
    assertThat(await(requests.write(first))).isEqualTo(Answer.Plain.DONE);
    assertThat(await(requests.write(first))).isEqualTo(Answer.Plain.DONE);
    var second = new Command.ReplaceEvent(event("T|late", 1), ByteString.fromString("second"));
    await(requests.write(second));

    assertThat(await(requests.write(first))).isEqualTo(Answer.Plain.MISSING);
    assertThat(event("T|late", 1).change().body()).isEqualTo(second.body());
    await(requests.write(new Command.HideEvents("T|late", 1)));
    assertThat(await(requests.write(second))).isEqualTo(Answer.Plain.MISSING);
  }

  @Test
  void unreadableSnapshot_isDeleted_ifTheEventsCanRebuildIt() throws Exception {
    Entity entity = new Entity(system, "T|d");
    await(entity.persist("1"));
    await(entity.snapshot("up to 1"));
    await(entity.persist("2"));
    await(entity.snapshot(new Paid(5, POISON)));
    await(entity.deleteTo(1));

    assertFails(run("delete-snapshots T|d"), "nothing was deleted");
    assertThat(output("delete-snapshots T|d --from 2")).contains("events from 2");

    assertThat(Entity.recover(system, "T|d")).containsExactly("up to 1", "2");
  }

  @Test
  void unreadableSnapshotInCbor_isShownAndReplacedByJson() throws Exception {
    await(new Entity(system, "T|s").snapshot(new Balance(5, POISON)));
    Run shown = run("state T|s");
    assertFails(shown, "cannot be read");
    assertThat(shown.out()).contains("\"sequenceNr\":0", "\"error\":", "\"base64\":");
    assertFails(run("delete-snapshots T|s"), "nothing was deleted");

    output("repair T|s --snapshot 0 --serializer 31 --with " + file(FIVE));

    assertThat(output("state T|s")).contains("\"snapshot\":" + FIVE);
    assertThat(Entity.recover(system, "T|s")).containsExactly(new Balance(5, List.of()));
  }

  @Test
  @SuppressWarnings("unchecked") // Pekko finds a store by its raw class.
  void unreadableDurableState_isListedAndReplaced() throws Exception {
    DurableStateUpdateStore<Object> store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(
                DurableStateUpdateStore.class, "raft-actors.persistence.replicated.state");
    await(store.upsertObject("D|a", 1, new Balance(5, POISON), "blue"));
    await(new Entity(system, "T|für").persist("1"));
    var changes =
        ((DurableStateStoreQuery<Object>) store).currentChanges("blue", Offset.noOffset());
    assertFailsWithAlarm(changes);
    assertThat(output("ids").lines()).containsSubsequence("T|für", "D|a");
    assertThat(output("ids --quote").lines()).containsSubsequence("$'T|f\\xc3\\xbcr'", "'D|a'");
    String repair =
        "repair D|a --revision 1 --serializer 31 --manifest %s --with %s"
            .formatted(Paid.class.getName(), file(FIVE));

    output(repair);

    assertFails(run(repair), "no durable state with the revision 1");
    assertThat(output("state D|a")).contains("\"revision\":2", "\"state\":" + FIVE);
    assertThat(await(store.getObject("D|a")).value()).contains(new Paid(5, List.of()));
    assertThat(all(changes)).hasSize(1);
  }

  @Test
  void fileThatIsNotReadAsItIsWritten_changesNothing() throws Exception {
    Paid old = new Paid(7, List.of());
    Entity running = new Entity(system, "T|exact");
    await(running.snapshot(old));
    String repair = "repair T|exact --snapshot 0 --with ";

    assertFails(run(repair + file(FIVE.replace("amount", "Amount"))), "/Amount");
    assertFails(run(repair + file(output("state T|exact"))), "/sequenceNr");

    assertThat(Entity.recover(system, "T|exact")).containsExactly(old);
    assertThat(output(repair + file("{ \"remarks\": [], \"amount\": 5 }\r\n")).lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("\"base64\":"),
            line -> assertThat(line).contains("\"snapshot\":" + FIVE));
    await(running.persist("still running"));
  }

  @Test
  void repair_needsAFileAndExactlyOneValue() throws InterruptedException {
    for (String wrong : List.of("--with f", "--event 1", "--event 1 --snapshot 1 --with f")) {
      Run run = run("repair a " + wrong);
      assertThat(run.status()).as(run.err()).isEqualTo(2);
      assertThat(run.err()).contains(wrong.contains("--with") ? "--snapshot" : "--with");
    }
  }

  private static void assertFailsWithAlarm(Source<?, ?> query) {
    long before = Monitor.get(system).journal().orElseThrow().unusableValues();
    assertThatThrownBy(() -> all(query)).hasMessageContaining("cannot be deserialized");
    assertThat(Monitor.get(system).journal().orElseThrow().unusableValues()).isGreaterThan(before);
  }

  private static void assertFails(Run run, String reason) {
    assertThat(run.err()).contains(reason);
    assertThat(run.status()).isEqualTo(1);
  }

  private static <T> List<T> all(Source<T, ?> query) {
    return await(query.runWith(Sink.seq(), system));
  }

  private static Stored event(String id, long number) {
    var query = new Query.Replay(id, number, number, 1);
    return ((Answer.Events) await(Connection.of(system).requests().read(query))).events().get(0);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("value"), text);
  }

  private static String output(String line) throws InterruptedException {
    Run run = run(line);
    assertThat(run.status()).as(run.err()).isZero();
    return run.out();
  }

  private static Run run(String line) throws InterruptedException {
    return JournalAdminTest.run(
        system.settings().config(), (line + " --system journal").split(" "));
  }
}
