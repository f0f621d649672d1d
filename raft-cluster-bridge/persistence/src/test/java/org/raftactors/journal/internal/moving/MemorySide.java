package org.raftactors.journal.internal.moving;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;

/** An old journal in memory, which has no fence, and forgets the revision of a deleted state. */
final class MemorySide implements Side {

  static final class Entity {
    final List<Event> events = new ArrayList<>();
    final NavigableMap<Long, SelectedSnapshot> snapshots = new TreeMap<>();
    long highest;
    State state = new State(0, Optional.empty(), "");
  }

  private final Map<String, Entity> entities = new HashMap<>();

  synchronized Entity of(String id) {
    return entities.computeIfAbsent(id, absent -> new Entity());
  }

  void persist(String id, Object value) {
    put(id, of(id).highest + 1, value);
  }

  void put(String id, long number, Object value) {
    var stored = PersistentRepr.apply(value, number, id, "v1", false, null, "writer");
    of(id).events.add(new Event(stored.withTimestamp(1000 + number), List.of()));
    of(id).highest = Math.max(of(id).highest, number);
  }

  void snapshot(String id, long number, Object value) {
    saveSnapshot(new SelectedSnapshot(new SnapshotMetadata(id, number, 5), value));
  }

  void upsert(String id, Object value) {
    of(id).state = new State(of(id).state.revision() + 1, Optional.of(value), "");
  }

  void deleteState(String id) {
    of(id).state = new State(0, Optional.empty(), "");
  }

  @Override
  public Head head(String id, long from) {
    List<Event> events = events(id, from, Long.MAX_VALUE, 1);
    return new Head(events.isEmpty() ? 0 : events.get(0).number(), of(id).highest);
  }

  @Override
  public long highest(String id) {
    return of(id).highest;
  }

  @Override
  public List<Event> events(String id, long from, long to, int limit) {
    return of(id).events.stream()
        .filter(event -> event.number() >= from && event.number() <= to)
        .limit(limit)
        .toList();
  }

  @Override
  public Recovered recover(String id, long from, long to) {
    Recovered recovered = new Recovered();
    events(id, from, to, Integer.MAX_VALUE)
        .forEach(event -> recovered.add(event.number(), event.stored().writerUuid()));
    return recovered;
  }

  @Override
  public Optional<SelectedSnapshot> newestSnapshot(String id) {
    return Optional.ofNullable(of(id).snapshots.lastEntry()).map(Map.Entry::getValue);
  }

  @Override
  public State state(String id) {
    return of(id).state;
  }

  @Override
  public void requireOnlyCopies(String id, Head head) {}

  @Override
  public void append(String id, long highest, List<Event> events) {
    of(id).events.addAll(events);
    of(id).highest = events.get(events.size() - 1).number();
  }

  @Override
  public void skipTo(String id, long highest, long number) {
    of(id).highest = number;
  }

  @Override
  public void deleteEvents(String id, long to) {
    of(id).events.removeIf(event -> event.number() <= to);
  }

  @Override
  public void saveSnapshot(SelectedSnapshot snapshot) {
    SnapshotMetadata metadata = snapshot.metadata();
    of(metadata.persistenceId()).snapshots.put(metadata.sequenceNr(), snapshot);
  }

  @Override
  public void deleteSnapshot(SnapshotMetadata snapshot) {
    of(snapshot.persistenceId()).snapshots.remove(snapshot.sequenceNr());
  }

  @Override
  public boolean replace(String id, State stored, State wanted) {
    of(id).state = wanted;
    return true;
  }

  @Override
  public String toString() {
    return "the old journal";
  }
}
