package org.raftactors.journal.nodesim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.process.World;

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
  private final TreeSet<Long> endsOfRemovals = new TreeSet<>(List.of(0L));
  private long deletedTo;
  private long newestSnapshot;

  History(World world, String id) {
    this.world = world;
    this.id = id;
  }

  /** Returns the highest number that is known to be stored. */
  long highest() {
    return stored.isEmpty() ? 0 : stored.lastKey();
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
              writes.size() + "." + tag,
              world.now(),
              last == null ? previous : last.name);
      if (last != null && isAtomic) {
        last.nextOfAtomicWrite = write;
      }
      writes.put(write.name, write);
      begun.add(write);
    }
    return begun;
  }

  /** Notes the attempt to delete a durable state. */
  Write beginDeletion(long after, String previous) {
    Write deletion = new Write(after + 1, DELETED, world.now(), previous);
    writes.put(DELETED + " " + deletion.number, deletion);
    return deletion;
  }

  /** Notes that the changes up to a number may be deleted or overwritten from now on. */
  void mayRemoveUpTo(long number) {
    endsOfRemovals.add(number);
  }

  /** Notes that an answer or a recovery has shown the events up to a number to be deleted. */
  void deleted(long to) {
    deletedTo = Math.max(deletedTo, to);
  }

  long deletedTo() {
    return deletedTo;
  }

  /** Demands that a recovery without a snapshot begins where a whole deletion ends. */
  void recoveredAfter(long number, long knownToBeDeleted) {
    if (!endsOfRemovals.contains(number) || number < knownToBeDeleted) {
      String text = "has recovered the events after %d, but its deletions end at %s";
      fail("deletions", text.formatted(number, endsOfRemovals.tailSet(knownToBeDeleted)));
    }
    deleted(number);
  }

  boolean mayBeRemoved(long number) {
    return number <= endsOfRemovals.last();
  }

  /** Returns the name of a stored change. Only the events of an id are known without gaps. */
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

  void snapshotSaved(long number) {
    newestSnapshot = Math.max(newestSnapshot, number);
  }

  long newestSnapshot() {
    return newestSnapshot;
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
    if (known != null && !known.equals(name)) {
      fail("one history", "has %s at %d, but %s shows %s".formatted(known, number, witness, name));
    } else if (write == null || write.number != number) {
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

  private void foundPrevious(Write write) {
    if (write.number > 1) {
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
