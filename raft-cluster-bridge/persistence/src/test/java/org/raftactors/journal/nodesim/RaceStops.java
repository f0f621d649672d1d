package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.resources.SmallSteps;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.pekko.PluginProtocol;
import org.raftactors.journal.testing.Entity;

/**
 * The stops of a tour in which a second call overtakes a request of an entity.
 *
 * <p>A recovery or a save that a deletion or an erasure overtakes fails or stays whole. An actor's
 * batches wait for each other.
 */
record RaceStops(Visit visit) {

  private static final int EVENTS = 20;
  private static final int READS_OF_A_RECOVERY = 6;
  private static final String THREE_PARTS = Instance.PADDING.repeat(2);

  private String newId() {
    return "tour" + visit.newNumber() + "|race";
  }

  private void reach(Tap.Hold hold) {
    visit.need(visit.world().runUntil(hold::isReached, Visit.WITHIN), "a request is not sent");
  }

  private static String names(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(it -> "e" + it).collect(Collectors.joining(" "));
  }

  /** A recovery fails or has a whole state, if a snapshot or an erasure replaces what it reads. */
  void recovery() {
    visit.site().part(SmallSteps.class).set("events in a page of a replay", 8);
    Calls one = new Calls(visit, visit.caller());
    Calls other = one.elsewhere();
    String id = newId();
    boolean hasSnapshot = !visit.inOneOf(3);
    boolean erases = visit.inOneOf(3);
    other.ask(() -> other.entity(id, it -> it.persist("e1", "e2")));
    if (hasSnapshot) {
      other.ask(() -> other.save(new SnapshotMetadata(id, 2, 1), names(2) + THREE_PARTS));
    }
    Object[] later = Stream.of(names(EVENTS).split(" ")).skip(2).toArray();
    other.ask(() -> other.entity(id, it -> it.persist(later)));
    int reads =
        visit.oneOf(
            IntStream.range(1, READS_OF_A_RECOVERY - (hasSnapshot ? 0 : 2)).boxed().toList());
    AtomicInteger left = new AtomicInteger(reads);
    try (Tap tap = one.openTap()) {
      Tap.Hold hold =
          tap.hold(it -> it instanceof Query.OfEntity && left.decrementAndGet() == 0, false);
      Entity entity = visit.get(one.at(), () -> new Entity(one.at().system(), id));
      var recovery =
          visit.send(
              one.at(),
              () -> entity.state().handle((state, failure) -> text(entity, state, failure)));
      reach(hold);
      List<String> right = new ArrayList<>(List.of("a failure", EVENTS + ": " + names(EVENTS)));
      if (erases) {
        other.ask(() -> other.erase(id));
        right.add((EVENTS + 1) + ": ");
      } else {
        replaceByASnapshot(other, id);
        right.add((EVENTS + 1) + ": " + names(EVENTS + 1));
      }
      hold.release();
      String found = visit.answer(one.at(), recovery);
      entity.stop();
      visit.expect(
          right.contains(found),
          "a recovery that is overtaken after %d reads gives %s instead of one of %s"
              .formatted(reads, found, right));
    }
  }

  private void replaceByASnapshot(Calls calls, String id) {
    long number = EVENTS + 1;
    calls.ask(() -> calls.write(Calls.event(id, number, "e" + number, "other")));
    calls.ask(
        () -> calls.save(new SnapshotMetadata(id, number, 1), names(EVENTS + 1) + THREE_PARTS));
    // Some deletions end exactly at the next event of a recovery.
    calls.deleteEvents(id, visit.oneOf(List.of(1L, 3L, 9L, 11L, 17L, 19L, number, number)));
    calls.askSnapshotStore(PluginProtocol.deleteSnapshot(new SnapshotMetadata(id, 2, 0)));
  }

  private static String text(Entity entity, List<Object> state, @Nullable Throwable failure) {
    return failure != null
        ? "a failure"
        : state.stream()
            .map(each -> each.toString().strip())
            .collect(Collectors.joining(" ", entity.recoveredNumber() + ": ", ""));
  }

  /** A save fails if another save, a deletion or an erasure has removed its first part. */
  void save() {
    Calls one = new Calls(visit, visit.caller());
    Calls other = one.elsewhere();
    String id = newId();
    one.ask(() -> one.write(Calls.event(id, 1, "e1", "one")));
    try (Tap tap = one.openTap()) {
      Tap.Hold hold =
          tap.hold(
              visit.oneOf(List.of(Command.SavePart.class, Command.PublishSnapshot.class))
                  ::isInstance,
              false);
      var metadata = new SnapshotMetadata(id, 1, 1);
      tap.loseTheNextAnswer(visit.inOneOf(2));
      var save =
          visit.send(
              one.at(),
              () ->
                  one.save(metadata, "one" + THREE_PARTS)
                      .handle((done, failure) -> failure == null));
      reach(hold);
      boolean erases = visit.inOneOf(2);
      if (erases) {
        other.ask(() -> other.erase(id));
      } else {
        other.ask(() -> other.save(new SnapshotMetadata(id, 2, 1), "other"));
        other.askSnapshotStore(PluginProtocol.deleteSnapshot(new SnapshotMetadata(id, 2, 0)));
      }
      hold.release();
      boolean isSaved = visit.answer(one.at(), save);
      Optional<Object> found =
          other.load(id, SnapshotSelectionCriteria.latest()).map(SelectedSnapshot::snapshot);
      visit.expect(found.stream().allMatch(("one" + THREE_PARTS)::equals), "a snapshot is damaged");
      visit.expect(!erases || found.isEmpty(), "a snapshot has outlived an erasure");
      visit.expect(erases || !isSaved || found.isPresent(), "a saved snapshot is missing");
      if (erases) {
        one.expectFailure(
            "a save after an erasure", JournalException.class, () -> one.save(metadata, "late"));
      }
    }
  }

  /** An actor's later batches wait for its first batch, and those of other actors do not. */
  void batches() {
    Calls calls = new Calls(visit, visit.caller());
    String id = newId();
    String otherId = newId();
    var writes =
        List.of(
            List.of(Calls.event(id, 1, "first", "one")),
            List.of(Calls.event(otherId, 1, "second", "one")),
            List.of(Calls.event(id, 2, "third", "one")));
    try (Tap tap = calls.openTap()) {
      Tap.Hold hold = tap.hold(Command.Append.class::isInstance, true);
      List<Object> early = new ArrayList<>();
      var answers = visit.send(calls.at(), () -> calls.write(writes, early::add));
      reach(hold);
      calls.ask(() -> calls.write(Calls.event(newId(), 1, "of another actor", "other")));
      visit.world().runFor(Duration.ofMillis(100));
      visit.expectEqual("what overtakes the first answer", early, List.of());
      hold.release();
      visit.answer(calls.at(), answers);
    }
    calls.expectFailure(
        "a stale write",
        StaleWriterException.class,
        () -> calls.write(Calls.event(id, 2, "stale", "two")));
    var next = Calls.event(id, 3, "next", "two");
    calls.expectFailure(
        "a write after a failed write", JournalException.class, () -> calls.write(next));
    visit.expectEqual("the highest number", calls.replayAll(id).highest(), 2L);
    calls.ask(() -> calls.write(next));
  }
}
