package org.raftactors.cluster.nodesim.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;

/** The events and snapshots of a store. Only the model changes them. */
public final class StoreContents {

  private static final class Journal {
    private final List<Stored> events = new ArrayList<>();
    private final NavigableMap<Long, Stored> snapshots = new TreeMap<>();
    private long deletedTo;

    private long highest() {
      return deletedTo + events.size();
    }
  }

  private static final Journal NONE = new Journal();

  private final NavigableMap<String, Journal> journals = new TreeMap<>();
  private final Map<String, Instant> forgotten = new TreeMap<>();
  private long bytes;

  StoreContents() {}

  /** Returns the persistence ids that have had events or snapshots, in order. */
  public List<String> persistenceIds() {
    return List.copyOf(journals.keySet());
  }

  /** Returns the persistence ids with a prefix that have had events, in order. */
  public List<String> journals(String prefix) {
    return journals.keySet().stream()
        .filter(id -> id.startsWith(prefix) && highestSequenceNr(id) > 0)
        .toList();
  }

  /** Returns the highest sequence number, which outlives the deletion of events. */
  public long highestSequenceNr(String persistenceId) {
    return journal(persistenceId).highest();
  }

  /** Returns the sequence number of the last deleted event, or 0. */
  public long deletedTo(String persistenceId) {
    return journal(persistenceId).deletedTo;
  }

  /** Returns the events that have not been deleted, in order. */
  public List<Stored> events(String persistenceId) {
    return events(persistenceId, 1, Long.MAX_VALUE);
  }

  /** Returns the events between two sequence numbers, both inclusive. */
  public List<Stored> events(String persistenceId, long from, long to) {
    Journal journal = journal(persistenceId);
    List<Stored> found = new ArrayList<>();
    long last = Math.min(to, journal.highest());
    for (long next = Math.max(from, journal.deletedTo + 1); next <= last; next++) {
      Stored event = journal.events.get((int) (next - journal.deletedTo - 1));
      if (event.payload() != null) {
        found.add(event);
      }
    }
    return found;
  }

  /** Returns the snapshot with the highest sequence number. */
  public Optional<Stored> newestSnapshot(String persistenceId) {
    return Optional.ofNullable(journal(persistenceId).snapshots.lastEntry())
        .map(Map.Entry::getValue);
  }

  /** Returns when a persistence id was last forgotten. */
  public Optional<Instant> forgotten(String persistenceId) {
    return Optional.ofNullable(forgotten.get(persistenceId));
  }

  /** Returns the space that the events and snapshots take. */
  public long bytes() {
    return bytes;
  }

  boolean knows(String persistenceId) {
    return journals.containsKey(persistenceId);
  }

  @Nullable String lastWriter(String persistenceId) {
    List<Stored> events = journal(persistenceId).events;
    return events.isEmpty() ? null : events.get(events.size() - 1).writer();
  }

  /** Returns the selected snapshots, beginning with the newest. */
  List<Stored> snapshots(String persistenceId, SnapshotSelection selection) {
    return journal(persistenceId).snapshots.descendingMap().values().stream()
        .filter(snapshot -> selects(selection, snapshot))
        .toList();
  }

  static boolean selects(SnapshotSelection selection, Stored snapshot) {
    return selection.minSequenceNr() <= snapshot.sequenceNr()
        && snapshot.sequenceNr() <= selection.maxSequenceNr()
        && selection.minTimestamp() <= snapshot.timestamp()
        && snapshot.timestamp() <= selection.maxTimestamp();
  }

  void apply(Change change) {
    String id = change.persistenceId();
    Journal journal = journals.computeIfAbsent(id, unknown -> new Journal());
    if (change instanceof Change.Appended appended) {
      journal.events.addAll(appended.events());
      appended.events().forEach(event -> bytes += event.bytes());
    } else if (change instanceof Change.EventsDeleted deleted) {
      List<Stored> gone =
          journal.events.subList(0, (int) (deleted.toSequenceNr() - journal.deletedTo));
      gone.forEach(this::release);
      gone.clear();
      journal.deletedTo = deleted.toSequenceNr();
    } else if (change instanceof Change.SnapshotSaved saved) {
      release(journal.snapshots.put(saved.snapshot().sequenceNr(), saved.snapshot()));
      bytes += saved.snapshot().bytes();
    } else if (change instanceof Change.SnapshotsDeleted deleted) {
      snapshots(id, deleted.selection())
          .forEach(snapshot -> release(journal.snapshots.remove(snapshot.sequenceNr())));
    } else if (change instanceof Change.Forgotten gone) {
      journal.events.forEach(this::release);
      journal.snapshots.values().forEach(this::release);
      journals.remove(id);
      forgotten.put(id, gone.when());
    }
  }

  private void release(@Nullable Stored stored) {
    bytes -= stored == null ? 0 : stored.bytes();
  }

  private Journal journal(String persistenceId) {
    return journals.getOrDefault(persistenceId, NONE);
  }
}
