package org.raftactors.journal.machine;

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

  static Answer find(Query.FindSnapshots find, Rows rows) {
    List<Snapshot> found = new ArrayList<>();
    rows.scan(
        Names.snapshots(find.id(), find.minSequenceNr(), find.maxSequenceNr()),
        row -> {
          Snapshot snapshot = row.value(SNAPSHOT);
          long time = snapshot.timestamp();
          if (time >= find.minTimestamp() && time <= find.maxTimestamp()) {
            found.add(snapshot);
          }
          return found.size() < Math.min(Math.max(1, find.limit()), MOST_IN_AN_ANSWER);
        });
    return new Answer.Snapshots(
        found,
        find.withFirstPart() && !found.isEmpty()
            ? rows.get(Names.part(find.id(), found.get(0).writeId(), 0), PART).orElseThrow()
            : ByteString.emptyByteString());
  }

  static Answer load(Query.LoadPart load, Rows rows) {
    return rows.get(Names.part(load.id(), load.writeId(), load.part()), PART)
        .<Answer>map(Answer.Part::new)
        .orElse(Answer.Plain.MISSING);
  }

  static long newestNumber(String id, Rows rows) {
    List<Row> newest = rows.scan(Names.snapshots(id, 0, Long.MAX_VALUE), 1);
    return newest.isEmpty() ? 0 : newest.get(0).value(SNAPSHOT).sequenceNr();
  }

  private static void deleteParts(String id, Snapshot snapshot, Rows rows) {
    for (int part = 0; part < snapshot.parts(); part++) {
      rows.delete(Names.part(id, snapshot.writeId(), part));
    }
  }
}
