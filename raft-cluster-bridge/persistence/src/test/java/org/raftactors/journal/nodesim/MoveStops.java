package org.raftactors.journal.nodesim;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.moving.OldJournal;

/** The stops of a tour for the rules and options of an import, and for an export. */
record MoveStops(Visit visit) {

  private static OldJournal withEvents(String id, String... events) {
    OldJournal old = new OldJournal(event -> List.of(id), id);
    Stream.of(events).forEach(event -> old.persist(id, event));
    return old;
  }

  private Optional<String> move(
      Calls calls, BiFunction<Connection, Consumer<CompletableFuture<?>>, Optional<String>> move) {
    Connection connection = calls.connection();
    Caller at = calls.at();
    return calls.ask(
        () -> at.process().callBlocking(() -> move.apply(connection, it -> Imports.block(at, it))));
  }

  private void expectImport(String what, Calls calls, OldJournal old, String id, boolean matches) {
    Optional<String> problem = move(calls, (into, block) -> old.importId(id, true, into, block));
    visit.expect(problem.isEmpty() == matches, "the import of " + what + " gives " + problem);
  }

  private void expectExport(Calls calls, OldJournal into, String id, String expected) {
    visit.expectEqual(
        "the problem of an export",
        move(calls, (from, block) -> into.exportId(id, from, block)),
        Optional.empty());
    visit.expectEqual("the export", into.describe(id), expected);
  }

  void events() {
    Calls calls = new Calls(visit, visit.caller());
    String id = "tour" + visit.newNumber() + "|moved";
    OldJournal old = withEvents(id, "e1", "e2", "e3");
    old.snapshot(id, 2, "s2");
    boolean skips = visit.inOneOf(2);
    if (skips) {
      old.skipEventsBeforeSnapshot();
    } else {
      old.deleteEvents(id, 2);
    }
    expectImport("an entity", calls, old, id, true);
    OldJournal back = withEvents(id);
    String third = "3: e3 of v1 at 1003 with [" + id + "]";
    expectExport(calls, back, id, "[" + third + "] up to 3, snapshots [2: s2]");
    expectImport("a shorter history", calls, withEvents(id, "e1", "e2"), id, false);
    OldJournal other = withEvents(id, "e1", "e2", "other", "e4");
    other.snapshot(id, 2, "s2");
    other.deleteEvents(id, 2);
    expectImport("another history", calls, other, id, false);
    calls.ask(() -> calls.write(Calls.event(id, 4, "e4", "writer").withManifest("v1")));
    old.persist(id, "e4");
    old.persist(id, "e5");
    expectImport("an entity that the application has written", calls, old, id, false);
    calls.deleteEvents(id, 4);
    expectExport(calls, back, id, "[] up to 4, snapshots [2: s2]");
  }

  void states() {
    Calls calls = new Calls(visit, visit.caller());
    String id = "tour" + visit.newNumber() + "|moved";
    OldJournal old = withEvents(id);
    old.upsert(id, "one");
    old.upsert(id, "two");
    expectImport("a state", calls, old, id, true);
    OldJournal back = withEvents(id);
    back.upsert(id, "one");
    expectExport(calls, back, id, "2: Optional[two] with " + id);
    old.deleteState(id);
    expectImport("a missing state", calls, old, id, false);
    old.deleteMissingStates();
    expectImport("a deleted state", calls, old, id, true);
    old.upsert(id, "again");
    expectImport("a state that has begun again", calls, old, id, true);
    var store = calls.states();
    calls.ask(() -> store.upsertObject(id, 5, "new", ""));
    expectImport("a state that the application has written", calls, old, id, false);
    visit.expectEqual(
        "the state", calls.ask(() -> store.getObject(id)).value(), Optional.of("new"));
  }
}
