package org.raftactors.journal.internal.machine;

import org.raftactors.Codec;
import org.raftactors.state.Rows;

/**
 * The numbers to which the last erasure has raised an entity. Both are zero if the entity was never
 * erased. Each erasure raises at least one of them, by which its late copies are recognized.
 *
 * @param highest no snapshot up to this sequence number may be saved or recovered from
 * @param revision the revision that has deleted the durable state, or zero if there was none
 */
record Erasure(long highest, long revision) {

  static final Codec<Erasure> CODEC =
      In.codec(
          "the erasure of an entity",
          (erasure, out) -> out.number(erasure.highest).number(erasure.revision),
          in -> new Erasure(in.number(), in.number()));

  static Erasure of(String id, Rows rows) {
    return rows.get(Names.erasure(id), CODEC).orElse(new Erasure(0, 0));
  }

  static Answer apply(Command.Erase erase, Rows rows, Stamper stamper) {
    String id = erase.id();
    Erasure last = of(id, rows);
    if (last.highest > erase.highest() || last.revision > erase.revision()) {
      return Answer.Plain.DONE;
    }
    long revision = StateRows.erase(id, rows);
    // An entity that has only a durable state must not appear among the ids of events.
    boolean hasOnlyAState = revision > 0 && EventRows.highest(id, rows) == 0;
    long highest = hasOnlyAState ? 0 : EventRows.erase(id, rows, stamper);
    Names.allOfSnapshots(id).forEach(rows::deleteRange);
    rows.put(Names.erasure(id), CODEC, new Erasure(highest, revision));
    return Answer.Plain.DONE;
  }

  boolean covers(Snapshot snapshot) {
    return highest > 0 && snapshot.sequenceNr() <= highest;
  }
}
