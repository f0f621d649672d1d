package org.raftactors.journal.nodesim;

import java.util.Map;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.nodesim.Subject.Seen;

/**
 * Judges what a restore point, a backup or a recovery has kept. It must have all that was known to
 * be stored before a time, and nothing that began after another time.
 *
 * @param what names the copy in a violation
 * @param from all that was known before this time must be there
 * @param to nothing that began after this time may be there
 * @param isOneInstant true if no write may be there that began after a missing write was known
 */
record Audit(String what, long from, long to, boolean isOneInstant) {

  private record Part(long time, String text) {}

  /** Tells whether the copy has only committed writes, as a recovery with losses need not. */
  boolean isFaithful() {
    return from != Rise.ALWAYS;
  }

  /** Judges all ids. The rule of one instant needs no clock of the product. */
  void judge(World world, Map<History, Remains> copy) {
    Part newest = new Part(Rise.ALWAYS, "");
    Part missing = new Part(Rise.NEVER, "");
    for (Map.Entry<History, Remains> each : copy.entrySet()) {
      String text = "'" + each.getKey().id + "' with " + each.getValue();
      long begunAt = each.getKey().lastBeginIn(each.getValue());
      long knownAt = each.getKey().firstKnownBeyond(each.getValue());
      newest = begunAt > newest.time ? new Part(begunAt, text) : newest;
      missing = knownAt < missing.time ? new Part(knownAt, text) : missing;
    }
    String lacks = "%s, which lacks what was known %s".formatted(missing.text, at(missing.time));
    String has = "%s, which has what began %s".formatted(newest.text, at(newest.time));
    if (isOneInstant && newest.time > missing.time) {
      world.fail(
          "causes", "%s has an effect without its cause: %s, and %s".formatted(what, has, lacks));
    } else if (missing.time < from) {
      world.fail(
          "restores", "%s must have all up to %s, but has %s".formatted(what, at(from), lacks));
    } else if (newest.time > to) {
      world.fail("restores", "%s must end %s, but has %s".formatted(what, at(to), has));
    }
    if (isOneInstant && missing.time != Rise.NEVER) {
      world.count("point with a later write");
    }
    if (isFaithful()) {
      copy.forEach(this::witness);
    }
  }

  /** Shows the changes to the other judges, and demands that there is no gap. */
  void witness(History history, Remains remains) {
    long last = remains.deletedTo();
    for (Seen change : remains.changes()) {
      history.found(change.number(), change.name(), what);
      if (!change.name().equals(History.DELETED)) { // An erasure keeps the offset of the state.
        history.foundAt(change.number(), change.offset());
      }
      // An import appends the later events before it deletes the earlier events.
      if (change.number() != last + 1 && !history.isImported()) {
        history.fail("restores", "lacks the event before " + change + " in " + what);
      }
      last = change.number();
    }
    if (last != remains.highest() || history.isWithinAnAtomicWrite(last)) {
      history.fail("restores", "ends at " + last + " in " + what + ", and has " + remains);
    }
  }

  private static String at(long time) {
    return time == Rise.NEVER ? "at no time" : "at " + time / 1_000 + " µs";
  }
}
