package org.raftactors.journal.nodesim;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.pekko.persistence.journal.Tagged;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.journal.nodesim.History.Write;
import org.raftactors.journal.testing.Entity;

/** A real persistent actor. Its snapshot lists the names of all events since its erasure. */
final class EventInstance extends Instance {

  private static final String SNAPSHOT = "snapshot ";
  private static final List<String> TAGS = List.of("", "a", "a", "b", "ab");

  private final boolean deletes;
  private final boolean closes;
  private final List<String> events = new ArrayList<>();
  private Entity entity;

  EventInstance(Caller at, History history) {
    super(at, history);
    this.deletes = history.id.startsWith(Entities.DELETING);
    this.closes = history.id.startsWith(Entities.CLOSING);
  }

  @Override
  CompletableFuture<Boolean> recover() {
    long highest = history.highest();
    long snapshot = history.newestSnapshot();
    long deletedTo = history.deletedTo();
    long erasedTo = history.erasedTo();
    return call(
        "recovery",
        () -> {
          entity = new Entity(at.system(), history.id);
          return entity.state();
        },
        state -> recovered(state, highest, snapshot, deletedTo, erasedTo),
        failure -> stop());
  }

  private void recovered(
      List<Object> state, long highest, long snapshot, long deletedTo, long erasedTo) {
    int inSnapshot = 0;
    for (Object each : state) {
      String text = ((String) each).strip();
      if (text.startsWith(SNAPSHOT)) {
        events.addAll(List.of(text.substring(SNAPSHOT.length()).split(" ", -1)));
        inSnapshot = events.size();
        world.count("recovery from a snapshot");
      } else {
        events.add(text);
      }
    }
    recoveredAt = world.now();
    number = entity.recoveredNumber() - events.size();
    last = history.nameOf(number);
    long endOfSnapshot = number + inSnapshot;
    history.recoveredNothingUpTo(number, erasedTo, closes);
    if (closes) {
      history.recoveredAfter(number, deletedTo);
    }
    for (String event : events) {
      history.found(++number, event, "a recovery in " + at.process());
      last = event;
    }
    say("has recovered up to " + number + ", with a snapshot of " + inSnapshot);
    history.recovered("its events", number, highest);
    history.recovered("a snapshot", endOfSnapshot, snapshot);
  }

  @Override
  CompletableFuture<Boolean> write() {
    return persist(List.of("a"), true, "");
  }

  @Override
  void act(RandomGenerator random) {
    int count = random.nextInt(3) == 0 ? random.nextInt(2, 6) : 1;
    List<String> tags =
        Stream.generate(() -> TAGS.get(random.nextInt(TAGS.size()))).limit(count).toList();
    boolean tidiesUp = random.nextInt(6) == 0;
    boolean isLarge = random.nextInt(4) == 0;
    // Only the writer of an event saves its snapshot. Otherwise the real time that Pekko gives each
    // snapshot would decide between the snapshots of one number.
    var unused =
        persist(tags, random.nextBoolean(), random.nextInt(60) == 0 ? PADDING : "")
            .thenAccept(
                done -> {
                  if (done && tidiesUp && isAlive() && closes) {
                    deleteAll();
                  } else if (done && tidiesUp && isAlive()) {
                    saveSnapshot(isLarge);
                  }
                });
  }

  private CompletableFuture<Boolean> persist(List<String> tags, boolean isAtomic, String padding) {
    List<Write> writes = history.begin(number, last, tags, isAtomic);
    List<Object> payloads = new ArrayList<>();
    for (Write write : writes) {
      Set<String> letters = new TreeSet<>();
      tags.get(payloads.size()).chars().forEach(tag -> letters.add(Character.toString(tag)));
      events.add(write.name);
      boolean isLast = payloads.size() == writes.size() - 1;
      payloads.add(new Tagged(write.name + (isLast ? padding : ""), letters));
    }
    return store(
        "write of events",
        writes,
        () -> isAtomic ? entity.persist(payloads.toArray()) : entity.persistEach(payloads));
  }

  static String snapshotOf(List<String> events, boolean needsParts) {
    return SNAPSHOT + String.join(" ", events) + (needsParts ? PADDING : "");
  }

  private void saveSnapshot(boolean needsParts) {
    String value = snapshotOf(events, needsParts);
    history.beginSnapshot(number);
    var unused =
        call(
            "snapshot",
            () -> entity.snapshot(value),
            state -> {
              history.snapshotSaved(number);
              if (deletes && isAlive()) {
                deleteTheOlder();
              }
            },
            failure -> {});
  }

  private void deleteAll() {
    long to = number;
    history.mayRemoveUpTo(to);
    var unused =
        call(
            "deletion without a snapshot",
            () -> entity.deleteTo(to),
            state -> history.deleted(to),
            failure -> {});
    if (to % 3 > 0) { // A closed cart stops, and its next message starts it during the deletion.
      stop();
      Instance next = new EventInstance(at, history);
      var unusedRecovery = next.recover().thenRun(next::stop);
    }
  }

  private void deleteTheOlder() {
    history.mayRemoveUpTo(number);
    var unused =
        call(
            "deletion",
            () -> entity.deleteTo(number).thenCompose(done -> entity.deleteSnapshotsTo(number - 1)),
            state -> history.deleted(number),
            failure -> {});
  }

  @Override
  void stop() {
    super.stop();
    at.process()
        .execute(
            () -> {
              if (entity != null) {
                entity.stop();
              }
            });
  }
}
