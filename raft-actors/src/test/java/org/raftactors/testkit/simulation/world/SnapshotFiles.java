package org.raftactors.testkit.simulation.world;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.write.DurableState;

/**
 * The snapshots on one replica's disk, each of them complete. They outlive all crashes, but may be
 * damaged, which shows only when one is read, or gone at the next start.
 */
final class SnapshotFiles {

  private final TreeMap<Long, SnapshotFile> files = new TreeMap<>();
  private final Set<Long> damaged = new TreeSet<>();

  /** Damaged ones that a start has tried: they do not count among those that are kept. */
  private final Set<Long> known = new TreeSet<>();

  void save(SnapshotFile file) {
    files.put(file.index(), file);
    damaged.remove(file.index());
    known.remove(file.index());
  }

  void clear() {
    files.clear();
    damaged.clear();
    known.clear();
  }

  /** The index of the newest one, 0 if there is none. */
  long newest() {
    return files.isEmpty() ? 0 : files.lastKey();
  }

  /** The index of the newest one up to an index, 0 if there is none. */
  long newestUpTo(long index) {
    Long found = files.floorKey(index);
    return found == null ? 0 : found;
  }

  boolean has(SnapshotFile wanted) {
    SnapshotFile file = read(wanted.index());
    return file != null && file.isSameAs(wanted);
  }

  /** The one with a label, null if it is not there or damaged. */
  @Nullable SnapshotFile read(long index) {
    return damaged.contains(index) ? null : files.get(index);
  }

  /** The newest good one that includes at least so much, null if there is none. */
  @Nullable SnapshotFile newestFrom(long atLeastIndex) {
    for (long index : files.tailMap(atLeastIndex, true).descendingKeySet()) {
      SnapshotFile file = read(index);
      if (file != null) {
        return file;
      }
    }
    return null;
  }

  /** The latest time that a good one within a log names, 0 if there is none. */
  long latestWithin(DurableState log) {
    long latest = 0;
    for (SnapshotFile file : files.values()) {
      if (!damaged.contains(file.index()) && log.terms().contains(file.base().position())) {
        latest = Math.max(latest, file.timestampMillis());
      }
    }
    return latest;
  }

  /** A start has tried all, from the newest to the first good one. */
  void tried(long firstGood) {
    for (long index : damaged) {
      if (index > firstGood) {
        known.add(index);
      }
    }
  }

  /** The newest good one that lies within a log, null if there is none: a start begins with it. */
  @Nullable SnapshotFile newestWithin(DurableState log) {
    for (Map.Entry<Long, SnapshotFile> entry : files.descendingMap().entrySet()) {
      if (read(entry.getKey()) != null
          && log.terms().contains(entry.getValue().base().position())) {
        return entry.getValue();
      }
    }
    return null;
  }

  /** The oldest of the newest ones up to an index: the log must reach back to it. */
  long oldestKept(int keep, long upTo) {
    long oldest = upTo;
    int counted = 0;
    for (long index : files.headMap(upTo, true).descendingKeySet()) {
      if (!known.contains(index) && counted++ < keep) {
        oldest = index;
      }
    }
    return oldest;
  }

  /** Deletes what is older than that, if there are that many. */
  void prune(int keep, long upTo) {
    long counted =
        files.headMap(upTo, true).keySet().stream().filter(index -> !known.contains(index)).count();
    if (counted >= keep) {
      files.headMap(oldestKept(keep, upTo), false).clear();
      damaged.retainAll(files.keySet());
      known.retainAll(files.keySet());
    }
  }

  /** A file is gone, or is not what it was. */
  void spoil(long index, boolean gone) {
    if (gone) {
      files.remove(index);
      damaged.remove(index);
      known.remove(index);
    } else {
      damaged.add(index);
    }
  }

  /** The labels of all, in order: what is drawn for each must not depend on anything else. */
  List<Long> indexes() {
    return List.copyOf(files.keySet());
  }
}
