package org.raftactors.journal.nodesim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.nodesim.Subject.Seen;

/**
 * Judges that a persistence id has one history. It learns what is stored only from what an
 * application sees: acknowledgements, recoveries and queries. A <em>change</em> is an event or a
 * revision of a durable state, and has a name that is used only once.
 */
final class History {

  /** The name of every deletion of a durable state. */
  static final String DELETED = "deleted";

  /** The attempt to store one change. */
  static final class Write {
    final long number;
    final String name;
    private final long begunAt;
    private final String previous;
    private @Nullable Write nextOfAtomicWrite;
    private @Nullable String refusal;

    private Write(long number, String name, long begunAt, String previous) {
      this.number = number;
      this.name = name;
      this.begunAt = begunAt;
      this.previous = previous;
    }
  }

  final String id;
  private final World world;
  private final Map<String, Write> writes = new HashMap<>();
  private final TreeMap<Long, String> stored = new TreeMap<>();
  private final Map<Long, Long> offsets = new HashMap<>();
  private final Rise changes;
  private final Rise removals;
  private final Rise snapshots;
  // An erasure skips the number after the highest. While it is open, that can be any number.
  private final Rise erasures;
  private long lastErasureBegunAt = Rise.ALWAYS;
  private int openErasures;
  private int names;
  private boolean isImported;

  History(World world, String id) {
    this.world = world;
    this.id = id;
    this.changes = new Rise(world);
    this.removals = new Rise(world);
    this.snapshots = new Rise(world);
    this.erasures = new Rise(world);
  }

  boolean isOfAState() {
    return id.startsWith(Entities.DURABLE);
  }

  /** Notes that the changes come from an old system, so that a lost change can be stored again. */
  void markAsImported() {
    isImported = true;
  }

  boolean isImported() {
    return isImported;
  }

  /** Returns the highest number that is known to be stored. */
  long highest() {
    return changes.known();
  }

  /**
   * Notes the attempt to store changes after a number. The name of a change ends with its tags.
   *
   * @param previous the change that the writer believes to have that number
   */
  List<Write> begin(long after, String previous, List<String> tags, boolean isAtomic) {
    List<Write> begun = new ArrayList<>();
    for (String tag : tags) {
      Write last = begun.isEmpty() ? null : begun.get(begun.size() - 1);
      Write write =
          new Write(
              after + begun.size() + 1,
              names++ + "." + tag,
              world.now(),
              last == null ? previous : last.name);
      if (last != null && isAtomic) {
        last.nextOfAtomicWrite = write;
      }
      writes.put(write.name, write);
      changes.attempt(write.number);
      begun.add(write);
    }
    return begun;
  }

  /** Notes the attempt to delete a durable state. */
  Write beginDeletion(long after, String previous) {
    Write deletion = new Write(after + 1, DELETED, world.now(), previous);
    writes.put(DELETED + " " + deletion.number, deletion);
    changes.attempt(deletion.number);
    return deletion;
  }

  /** Notes that the changes up to a number may be deleted or overwritten from now on. */
  void mayRemoveUpTo(long number) {
    removals.attempt(number);
  }

  /** Notes that an answer or a recovery has shown the events up to a number to be deleted. */
  void deleted(long to) {
    removals.learn(to);
  }

  long deletedTo() {
    return Math.max(removals.known(), erasedTo());
  }

  /** Notes the attempt to erase the id, and returns the highest number that is known now. */
  long beginErasure() {
    openErasures++;
    erasures.attempt(Long.MAX_VALUE);
    return highest();
  }

  /** Notes that an erasure has succeeded, after which no earlier erasure can take effect. */
  void erased(long highestAtTheBeginning, long begunAt) {
    long skippedAtMost = Math.max(changes.highestAttempt(), highest()) + openErasures;
    erasures.limitAttempts(skippedAtMost);
    changes.attempt(skippedAtMost);
    openErasures = 0;
    erasures.learn(highestAtTheBeginning + 1);
    changes.learn(highestAtTheBeginning + 1);
    lastErasureBegunAt = begunAt;
  }

  /** Returns the number up to which all changes are known to be erased or skipped. */
  long erasedTo() {
    return erasures.known();
  }

  /** Tells whether an erasure that began after a time has succeeded. */
  boolean wasErasedAfter(long time) {
    return lastErasureBegunAt > time;
  }

  private boolean mayBeErased(long number) {
    return number <= erasures.highestAttempt();
  }

  /** Demands that a recovery has nothing that was erased, and lacks only what may be erased. */
  void recoveredNothingUpTo(long number, long knownToBeErased, boolean mayDelete) {
    if (number < knownToBeErased) {
      String text = "has recovered the changes after %d, although it was erased up to %d";
      fail("erasures", text.formatted(number, knownToBeErased));
    } else if (!mayDelete && !mayBeErased(number)) {
      fail("durability", "has recovered without its events up to " + number);
    }
    changes.learn(number);
  }

  /** Demands that a recovery without a snapshot begins where a whole deletion ends. */
  void recoveredAfter(long number, long knownToBeDeleted) {
    if (!(removals.wasAttempted(number) || mayBeErased(number)) || number < knownToBeDeleted) {
      String text =
          "has recovered the events after %d, but no deletion since that of %d ends there";
      fail("deletions", text.formatted(number, knownToBeDeleted));
    }
    deleted(number);
  }

  boolean mayBeRemoved(long number) {
    return number <= removals.highestAttempt() || mayBeErased(number);
  }

  /** A deletion inherits the tag of its state, which has none from an erasure to the next write. */
  boolean mayDeleteAnErasedState(long number) {
    for (long n = number; nameOf(n).equals(DELETED); n--) {
      if (mayBeErased(n)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the name of a stored change, or an empty text if that name is not known. */
  String nameOf(long number) {
    return stored.getOrDefault(number, "");
  }

  /** Returns the time at which the write of a stored change began. */
  long begunAt(long number) {
    return writeOf(number, nameOf(number)).begunAt;
  }

  void acknowledged(Write write) {
    found(write.number, write.name, "an acknowledgement");
    foundPrevious(write);
  }

  /** Notes that the journal has told the writer that a change is not stored. */
  void refused(Write write, String message) {
    write.refusal = message;
    if (!write.name.equals(DELETED) && write.name.equals(nameOf(write.number))) {
      failForRefusal(write);
    }
  }

  void beginSnapshot(long number) {
    snapshots.attempt(number);
  }

  void snapshotSaved(long number) {
    snapshots.learn(number);
  }

  long newestSnapshot() {
    return snapshots.known();
  }

  /** Demands that a recovery has reached a number that was known when the recovery began. */
  void recovered(String what, long number, long known) {
    if (number < known) {
      fail("durability", "has recovered %s up to %d, but not %d".formatted(what, number, known));
    }
  }

  /** Notes that a witness has seen a change. So all that its writer relied on is stored, too. */
  void found(long number, String name, String witness) {
    String known = stored.putIfAbsent(number, name);
    Write write = writeOf(number, name);
    boolean isErasure = name.equals(DELETED) && mayBeErased(number);
    changes.learn(number);
    if (known != null && !known.equals(name)) {
      fail("one history", "has %s at %d, but %s shows %s".formatted(known, number, witness, name));
    } else if (write == null ? !isErasure : write.number != number) {
      fail("one history", "never wrote %s at %d, which %s shows".formatted(name, number, witness));
    } else if (known == null && !name.equals(DELETED)) {
      if (write.refusal != null) {
        failForRefusal(write);
      }
      foundPrevious(write);
      if (write.nextOfAtomicWrite != null) {
        found(number + 1, write.nextOfAtomicWrite.name, "the atomic write of " + name);
      }
    }
  }

  /** Demands that all queries give a change the same offset. */
  void foundAt(long number, long offset) {
    long known = offsets.computeIfAbsent(number, any -> offset);
    if (known != offset) {
      fail("queries", "has %d at the offsets %d and %d".formatted(number, known, offset));
    }
  }

  /** Returns the latest time at which anything began that a copy has. */
  long lastBeginIn(Remains copy) {
    long last =
        Math.max(
            snapshots.firstAttemptOf(copy.snapshot()),
            Math.max(beginOf(changes, copy.highest()), beginOf(removals, copy.deletedTo())));
    for (Seen change : copy.changes()) {
      Write write = writes.get(change.name());
      last = write == null ? last : Math.max(last, write.begunAt);
    }
    return last;
  }

  private long beginOf(Rise rise, long number) {
    return Math.min(rise.firstAttemptOf(number), erasures.firstAttemptOf(number));
  }

  /** Returns the earliest time at which anything was known that a copy lacks. */
  long firstKnownBeyond(Remains copy) {
    boolean hasSnapshot = copy.snapshot() > 0;
    long gone = hasSnapshot ? Math.min(copy.deletedTo(), copy.snapshot() - 1) : copy.deletedTo();
    long erasedAtMost = Math.min(gone, erasures.highestAttempt());
    return LongStream.of(
            changes.exceededAt(copy.highest()),
            removals.exceededAt(copy.deletedTo()),
            snapshots.exceededAt(hasSnapshot ? copy.snapshot() : erasedAtMost),
            erasures.exceededAt(isOfAState() ? copy.highest() : gone))
        .min()
        .orElseThrow();
  }

  boolean isWithinAnAtomicWrite(long number) {
    Write write = writes.get(nameOf(number));
    return write != null && write.nextOfAtomicWrite != null;
  }

  /** Goes on with what a new cluster has. No write that the cluster lacks may appear later. */
  void beginAgain(Remains copy, Audit promise) {
    // A recovery can keep a write that the old cluster had overruled.
    long sure = promise.isFaithful() ? copy.highest() : 0;
    stored.tailMap(sure, false).clear();
    offsets.keySet().removeIf(number -> number > sure);
    for (Write write : writes.values()) {
      if (write.number > copy.highest() && !isImported) {
        write.refusal = "it was lost with the old cluster";
      } else if (write.number > sure) {
        write.refusal = null;
      }
    }
    if (!isImported) {
      writes.values().removeIf(it -> it.name.equals(DELETED) && it.number > copy.highest());
      changes.limitAttempts(copy.highest());
      removals.limitAttempts(copy.deletedTo());
      snapshots.limitAttempts(copy.snapshot());
    }
    changes.fallTo(copy.highest());
    removals.fallTo(isOfAState() ? 0 : copy.deletedTo());
    snapshots.fallTo(copy.snapshot());
    erasures.limitAttempts(copy.highest());
    erasures.forgetSince(promise.from());
    openErasures = 0;
  }

  private void foundPrevious(Write write) {
    if (write.number > 1 && !write.previous.isEmpty()) {
      found(write.number - 1, write.previous, "the writer of " + write.name);
    }
  }

  private @Nullable Write writeOf(long number, String name) {
    return writes.get(name.equals(DELETED) ? DELETED + " " + number : name);
  }

  private void failForRefusal(Write write) {
    fail("failed writes", "has stored %s after: %s".formatted(write.name, write.refusal));
  }

  void fail(String judge, String message) {
    world.fail(judge, "'" + id + "' " + message);
  }
}
