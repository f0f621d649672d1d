package org.raftactors.journal.internal.machine;

import java.util.UUID;

/**
 * Describes the snapshot of an entity.
 *
 * @param sequenceNr the number of the last event in it
 * @param timestamp the time that Pekko has given it
 * @param writeId names its parts
 * @param parts the number of its parts
 */
public record Snapshot(long sequenceNr, long timestamp, UUID writeId, int parts) {

  /** Refuses what no plugin writes. */
  public Snapshot {
    In.check(sequenceNr >= 0 && parts >= 1, "a snapshot needs a number and a part");
  }

  static Out write(Out out, Snapshot snapshot) {
    return out.number(snapshot.sequenceNr)
        .number(snapshot.timestamp)
        .id(snapshot.writeId)
        .number(snapshot.parts);
  }

  static Snapshot read(In in) {
    return new Snapshot(in.number(), in.number(), in.id(), in.count());
  }
}
