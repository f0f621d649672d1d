package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.pekko.PluginProtocol;
import scala.Option;

/**
 * A stop that makes random calls for the snapshots of one entity, and compares each answer with a
 * map. Between the calls, answers get lost, sweeps stay unfinished, and late copies arrive.
 */
final class SnapshotModel {

  private static final int STEPS = 20;
  private static final int NUMBERS = 7;
  private static final int TIMES = 3;
  private static final long ALL = Long.MAX_VALUE;

  private final Visit visit;
  private final Calls calls;
  private final RandomGenerator random;
  private final String id;
  private final Connection connection;
  private final Tap tap;
  private final NavigableMap<Long, SelectedSnapshot> snapshots = new TreeMap<>();
  private final List<String> steps = new ArrayList<>();

  SnapshotModel(Visit visit) {
    this.visit = visit;
    this.calls = new Calls(visit, visit.caller());
    this.random = visit.world().random("model of snapshots");
    this.id = "tour" + visit.newNumber() + "|snapshots";
    this.connection = calls.connection();
    this.tap = calls.openTap();
  }

  void perform() {
    try (tap) {
      for (long number = 1; number < NUMBERS; number++) {
        save(number);
      }
      for (int left = STEPS; left > 0; left--) {
        tap.loseTheNextAnswer(random.nextInt(4) == 0);
        change();
        compare(anyCriteria());
        visit.world().runFor(Duration.ofMillis(10));
      }
      compareAll();
      demandThatNoPartIsLeft();
    }
  }

  private void change() {
    switch (random.nextInt(10)) {
      case 0, 1 -> {
        tap.failSweeps(random.nextInt(4) > 0);
        delete(anyCriteria());
        tap.failSweeps(false);
        compareAll();
      }
      case 2 -> {
        long number = random.nextInt(NUMBERS);
        long time = random.nextInt(TIMES + 1);
        steps.add("delete %d of time %d".formatted(number, time));
        calls.askSnapshotStore(
            PluginProtocol.deleteSnapshot(new SnapshotMetadata(id, number, time)));
        snapshots.computeIfPresent(
            number, (same, it) -> time == 0 || it.metadata().timestamp() == time ? null : it);
        compareAll();
      }
      case 3, 4 -> sendALateCopy();
      case 5 -> {
        int limit = random.nextInt(1, 4);
        steps.add("sweep " + limit);
        calls.send(new Command.Sweep(id, limit));
        compareAll();
      }
      default -> save(random.nextInt(NUMBERS));
    }
  }

  /** The plugin's contract lets the late copy of a save bring a deleted snapshot back. */
  private void sendALateCopy() {
    List<Command.OfEntity> sent = new ArrayList<>(tap.commandsOf(id));
    sent.removeIf(
        each ->
            each instanceof Command.PublishSnapshot save
                && !snapshots.containsKey(save.snapshot().sequenceNr()));
    // Each kind is equally likely, although most commands belong to saves.
    List<String> kinds = sent.stream().map(it -> it.getClass().getSimpleName()).distinct().toList();
    if (!kinds.isEmpty()) {
      String kind = kinds.get(random.nextInt(kinds.size()));
      steps.add("late " + kind);
      sent.stream()
          .filter(it -> it.getClass().getSimpleName().equals(kind))
          .distinct()
          .forEach(calls::send);
      compareAll();
    }
  }

  private void save(long number) {
    Option<Object> about =
        random.nextBoolean() ? Option.apply("of " + steps.size()) : Option.empty();
    var metadata = new SnapshotMetadata(id, number, random.nextInt(1, TIMES + 1), about);
    String value = steps.size() + ":";
    if (random.nextInt(4) == 0) {
      // The snapshot ends just before, at or just after the end of a part.
      int part = (int) connection.settings().roomInACommandOf(id);
      int beside = connection.bodies().ofValue(" ".repeat(part), about).size() - part;
      int length = part * random.nextInt(1, 3) - beside + random.nextInt(-1, 2);
      value = (value + "0123456789a".repeat(part)).substring(0, length);
    }
    var snapshot = new SelectedSnapshot(metadata, value);
    steps.add("save " + text(snapshot));
    calls.ask(() -> calls.save(metadata, snapshot.snapshot()));
    snapshots.put(number, snapshot);
  }

  private void delete(SnapshotSelectionCriteria criteria) {
    steps.add("delete " + criteria);
    calls.askSnapshotStore(new SnapshotProtocol.DeleteSnapshots(id, criteria));
    snapshots.values().removeIf(each -> criteria.matches(each.metadata()));
  }

  private SnapshotSelectionCriteria anyCriteria() {
    long min = random.nextBoolean() ? 0 : random.nextInt(NUMBERS);
    long max = random.nextInt(3) == 0 ? ALL : random.nextLong(min, NUMBERS);
    long earliest = random.nextInt(3) > 0 ? 0 : random.nextInt(1, TIMES + 1);
    long latest = random.nextInt(3) > 0 ? ALL : random.nextLong(Math.max(1, earliest), TIMES + 1);
    return new SnapshotSelectionCriteria(max, latest, min, earliest);
  }

  /** Loads each snapshot, and looks into each gap between the snapshots. */
  private void compareAll() {
    compare(SnapshotSelectionCriteria.latest());
    snapshots.keySet().stream()
        .filter(number -> number > 0)
        .forEach(number -> compare(SnapshotSelectionCriteria.create(number - 1, ALL)));
  }

  private void compare(SnapshotSelectionCriteria criteria) {
    Optional<SelectedSnapshot> found = calls.load(id, criteria);
    visit.need(!tap.hasMetAnUnknownOutcome(), "a save may arrive late");
    visit.expectEqual(
        "after " + steps + ", the snapshot for " + criteria,
        found.map(SnapshotModel::text),
        snapshots.descendingMap().values().stream()
            .filter(each -> criteria.matches(each.metadata()))
            .findFirst()
            .map(SnapshotModel::text));
  }

  private void demandThatNoPartIsLeft() {
    delete(SnapshotSelectionCriteria.latest());
    visit.await(
        "the sweeps end", () -> calls.send(new Command.Sweep(id, 1_000)) == Answer.Plain.DONE);
    compareAll();
    for (Command.OfEntity each : tap.commandsOf(id).stream().distinct().toList()) {
      if (each instanceof Command.SavePart part) {
        expectNoPart(part.writeId(), part.part());
      } else if (each instanceof Command.PublishSnapshot save) {
        expectNoPart(save.snapshot().writeId(), save.snapshot().parts() - 1);
      }
    }
  }

  private void expectNoPart(UUID save, int part) {
    Answer found = calls.ask(() -> connection.requests().read(new Query.LoadPart(id, save, part)));
    visit.expect(found == Answer.Plain.MISSING, "after " + steps + ", a part " + part + " is left");
  }

  private static String text(SelectedSnapshot snapshot) {
    SnapshotMetadata metadata = snapshot.metadata();
    String value = (String) snapshot.snapshot();
    return "%d of time %d with %s and %d characters (%x)"
        .formatted(
            metadata.sequenceNr(),
            metadata.timestamp(),
            metadata.metadata(),
            value.length(),
            value.hashCode());
  }
}
