package org.raftactors.journal.internal.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.raftactors.Codec;
import org.raftactors.state.Row;
import org.raftactors.state.Rows;

/** Saves, finds and deletes the snapshots of an entity, which are stored in parts. */
final class SnapshotRows {

  private static final int MOST_IN_AN_ANSWER = 1000;
  private static final Codec<Snapshot> SNAPSHOT =
      In.codec("a snapshot's row", (value, out) -> Snapshot.write(out, value), Snapshot::read);
  private static final Codec<ByteString> PART =
      In.codec("a part of a snapshot", (value, out) -> out.bytes(value), In::bytes);
  private static final Codec<UUID> WRITE_ID =
      In.codec("an unfinished save", (value, out) -> out.id(value), In::id);

  private SnapshotRows() {}

  static Answer save(Command.SavePart part, Rows rows) {
    byte[] name = Names.part(part.id(), part.writeId(), part.part());
    // A late copy must not mark a published snapshot as unfinished.
    if (rows.get(name, PART).isEmpty()) {
      rows.put(name, PART, part.bytes());
      rows.put(Names.unfinishedSave(part.id(), part.writeId()), WRITE_ID, part.writeId());
    }
    return Answer.Plain.DONE;
  }

  static Answer publish(Command.PublishSnapshot publication, Rows rows) {
    String id = publication.id();
    Snapshot snapshot = publication.snapshot();
    UUID writeId = snapshot.writeId();
    Erasure erasure = Erasure.of(id, rows);
    if (erasure.covers(snapshot)) {
      drop(new Command.DropSave(id, writeId), rows);
      return new Answer.Fenced(erasure.highest());
    }
    byte[] name = Names.snapshot(id, snapshot.sequenceNr());
    Optional<Snapshot> old = rows.get(name, SNAPSHOT);
    if (old.isPresent() && old.get().writeId().equals(writeId)) {
      return Answer.Plain.DONE;
    }
    // A late copy must not replace a newer snapshot. Timestamps cannot tell, since clocks differ.
    if (old.isPresent() && !old.get().writeId().equals(publication.replaces())) {
      return new Answer.Snapshots(List.of(old.get()), ByteString.emptyByteString());
    }
    int last = snapshot.parts() - 1;
    for (int part = 0; part < last; part++) {
      if (rows.get(Names.part(id, writeId, part), PART).isEmpty()) {
        return Answer.Plain.MISSING;
      }
    }
    old.ifPresent(replaced -> deleteParts(id, replaced, rows));
    rows.scan(
        Names.unfinishedSaves(id),
        row -> {
          UUID unfinished = row.value(WRITE_ID);
          if (!unfinished.equals(writeId)) {
            rows.deleteRange(Names.parts(id, unfinished));
          }
          rows.delete(row.nameBytes());
          return true;
        });
    rows.put(Names.part(id, writeId, last), PART, publication.lastPart());
    rows.put(name, SNAPSHOT, snapshot);
    Hidden hidden = Hidden.of(id, rows);
    if (hidden.hides(snapshot)) {
      hidden.except(snapshot).store(rows);
    }
    return Answer.Plain.DONE;
  }

  static Answer delete(Command.DeleteSnapshots deletion, Rows rows) {
    for (Snapshot snapshot : deletion.snapshots()) {
      byte[] name = Names.snapshot(deletion.id(), snapshot.sequenceNr());
      if (rows.get(name, SNAPSHOT).equals(Optional.of(snapshot))) {
        rows.delete(name);
        deleteParts(deletion.id(), snapshot, rows);
      }
    }
    return Answer.Plain.DONE;
  }

  static Answer hide(Command.HideSnapshots deletion, Rows rows) {
    Snapshot newest = deletion.newest();
    Hidden hidden = Hidden.of(deletion.id(), rows);
    byte[] name = Names.snapshot(deletion.id(), newest.sequenceNr());
    if (hidden.hides(newest) || rows.get(name, SNAPSHOT).filter(newest::equals).isEmpty()) {
      return Answer.Plain.MISSING;
    }
    List<SnapshotRange> ranges = new ArrayList<>(hidden.snapshots());
    ranges.add(deletion.range().between(deletion.range().from(), newest.sequenceNr()));
    hidden.withSnapshots(ranges).store(rows);
    return Answer.Plain.DONE;
  }

  /** Removes the newest snapshots of the first hidden range, and gives what is left. */
  static Hidden sweep(Hidden hidden, int limit, Rows rows) {
    List<SnapshotRange> left = new ArrayList<>(hidden.snapshots());
    SnapshotRange range = left.remove(0);
    long parts = 0;
    for (Row row :
        rows.scan(Names.snapshots(hidden.id(), range.from(), range.to()), Math.max(1, limit))) {
      Snapshot snapshot = row.value(SNAPSHOT);
      if (range.contains(snapshot)) {
        rows.delete(row.nameBytes());
        deleteParts(hidden.id(), snapshot, rows);
      }
      parts += snapshot.parts();
      if (parts >= limit) {
        left.add(0, range.between(range.from(), snapshot.sequenceNr() - 1));
        break;
      }
    }
    return hidden.withSnapshots(left);
  }

  static Answer drop(Command.DropSave save, Rows rows) {
    byte[] mark = Names.unfinishedSave(save.id(), save.writeId());
    if (rows.get(mark, WRITE_ID).isPresent()) {
      rows.deleteRange(Names.parts(save.id(), save.writeId()));
      rows.delete(mark);
    }
    return Answer.Plain.DONE;
  }

  static Answer find(Query.FindSnapshots find, Rows rows) {
    if (find.limit() == Query.FindSnapshots.BEFORE_A_DELETION) {
      List<Command.DropSave> saves = LeftoverRows.savesOf(find.id(), rows);
      if (!saves.isEmpty()) {
        return new Answer.Leftovers(List.of(), saves);
      }
    }
    var range =
        new SnapshotRange(
            find.minSequenceNr(), find.maxSequenceNr(), find.minTimestamp(), find.maxTimestamp());
    List<Snapshot> found =
        newest(find.id(), range, Math.min(Math.max(1, find.limit()), MOST_IN_AN_ANSWER), rows);
    var answer =
        new Answer.Snapshots(
            found,
            find.withFirstPart() && !found.isEmpty()
                ? rows.get(Names.part(find.id(), found.get(0).writeId(), 0), PART).orElseThrow()
                : ByteString.emptyByteString());
    return find.limit() == Query.FindSnapshots.WITH_EVENTS
        ? EventRows.addTo(answer, find.id(), rows)
        : answer;
  }

  static Answer load(Query.LoadPart load, Rows rows) {
    return rows.get(Names.part(load.id(), load.writeId(), load.part()), PART)
        .<Answer>map(Answer.Part::new)
        .orElse(Answer.Plain.MISSING);
  }

  static long newestNumber(String id, Rows rows) {
    var all = new SnapshotRange(0, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE);
    List<Snapshot> newest = newest(id, all, 1, rows);
    return newest.isEmpty() ? 0 : newest.get(0).sequenceNr();
  }

  private static List<Snapshot> newest(String id, SnapshotRange range, int limit, Rows rows) {
    Hidden hidden = Hidden.of(id, rows);
    List<Snapshot> found = new ArrayList<>();
    rows.scan(
        Names.snapshots(id, range.from(), range.to()),
        row -> {
          Snapshot snapshot = row.value(SNAPSHOT);
          if (range.contains(snapshot) && !hidden.hides(snapshot)) {
            found.add(snapshot);
          }
          return found.size() < limit;
        });
    return found;
  }

  private static void deleteParts(String id, Snapshot snapshot, Rows rows) {
    for (int part = 0; part < snapshot.parts(); part++) {
      rows.delete(Names.part(id, snapshot.writeId(), part));
    }
  }
}
