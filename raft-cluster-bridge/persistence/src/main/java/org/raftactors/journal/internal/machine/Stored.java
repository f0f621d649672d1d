package org.raftactors.journal.internal.machine;

import java.util.UUID;
import org.raftactors.Codec;

/**
 * A stored event or durable state. In an index of ids, only the id and the stamp have a meaning.
 *
 * <p>Its bytes are the version and the components in their order, as {@link Out} writes them. A
 * change is its time, its list of tags and its bytes.
 *
 * @param id the persistence id
 * @param number the sequence number or the revision
 * @param stamp its place among the changes of its slice
 * @param writeId names the command that stored it
 * @param deleted true for the deletion of a durable state. An event has it only in a page of a
 *     query, if the events before it are deleted and a later snapshot covers it
 * @param change its time, tags and bytes
 */
public record Stored(
    String id, long number, long stamp, UUID writeId, boolean deleted, Change change) {

  static final Codec<Stored> CODEC =
      In.codec("a row of the journal", (stored, out) -> write(out, stored), Stored::read);

  /** Gives its offset in queries by tag and by slices. */
  public long offset() {
    return Stamps.offset(stamp, Slices.of(id));
  }

  /** Estimates its bytes in an answer. */
  public int size() {
    return 48 + 3 * id.length() + change.size();
  }

  Stored afterDeleted() {
    return new Stored(id, number, stamp, writeId, true, change);
  }

  static Out write(Out out, Stored stored) {
    out.text(stored.id).number(stored.number).number(stored.stamp).id(stored.writeId);
    return Change.write(out.flag(stored.deleted), stored.change);
  }

  static Stored read(In in) {
    return new Stored(in.text(), in.number(), in.number(), in.id(), in.flag(), Change.read(in));
  }
}
