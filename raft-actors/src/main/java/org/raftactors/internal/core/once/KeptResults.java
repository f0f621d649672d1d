package org.raftactors.internal.core.once;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The results that a table holds, within a budget of bytes. The budget is this node's setting, so
 * no decision may depend on what is here.
 *
 * <p>Beyond the budget, large results are dropped before small ones, and among results of similar
 * size the oldest is dropped first. A class of sizes is spared while it holds only a small part of
 * the bytes. Otherwise a table that is full of small results would never keep a large result. A
 * session loses its results in order, so dropping a large result also drops that session's earlier
 * results.
 */
final class KeptResults {
  /** Memory that a result costs besides its bytes. */
  static final int OVERHEAD_BYTES = 112;

  /** The largest result of each class of sizes. */
  private static final int[] LARGEST = {256, 4 << 10, 64 << 10, 1 << 20, Integer.MAX_VALUE};

  /** A class with less than one part in so many is spared. There are fewer classes than parts. */
  private static final int SPARED_PART = 8;

  /** A record whose result may be taken away. */
  abstract static class Holder {
    private Outcome outcome;
    private @Nullable Holder older;
    private @Nullable Holder newer;

    Holder(Outcome outcome) {
      this.outcome = outcome;
    }

    final Outcome outcome() {
      return outcome;
    }

    /** Returns the next record that must lose its result before this record can, or this record. */
    Holder firstToEvict() {
      return this;
    }

    /** Returns the memory of a record that exists only as long as its result does. */
    int recordBytes() {
      return 0;
    }

    /** Called after the result was taken away. */
    void evicted() {}
  }

  /** The results of one class of sizes, in the order of their arrival. */
  private static final class SizeClass {
    long bytes;
    @Nullable Holder oldest;
    @Nullable Holder newest;
  }

  private final long maxBytes;
  private final SizeClass[] classes = new SizeClass[LARGEST.length];
  private long bytes;
  private long encodedBytes;
  private long recordBytes;
  private @Nullable ResultChanges changes;

  KeptResults(long maxBytes) {
    this.maxBytes = maxBytes;
    Arrays.setAll(classes, index -> new SizeClass());
  }

  /** Returns the sum of {@link Holder#recordBytes}. */
  long recordBytes() {
    return recordBytes;
  }

  long encodedBytes() {
    return encodedBytes;
  }

  /** Notes all later changes there, or nowhere. */
  void noteIn(@Nullable ResultChanges next) {
    changes = next;
  }

  /** Adds all present results. */
  void listIn(ResultChanges all) {
    for (SizeClass sizes : classes) {
      for (Holder each = sizes.oldest; each != null; each = each.newer) {
        all.add(each.outcome);
      }
    }
  }

  /** Moves all records to a list. They keep their results, which no longer count here. */
  void moveTo(List<Holder> taken) {
    for (SizeClass sizes : classes) {
      for (Holder each = sizes.oldest; each != null; each = sizes.oldest) {
        taken.add(each);
        remove(each);
      }
    }
  }

  void add(Holder holder) {
    SizeClass sizes = classOf(holder);
    holder.older = sizes.newest;
    if (sizes.newest == null) {
      sizes.oldest = holder;
    } else {
      sizes.newest.newer = holder;
    }
    sizes.newest = holder;
    count(holder, sizes, 1);
    if (changes != null) {
      changes.add(holder.outcome);
    }
    trim(Long.MAX_VALUE);
  }

  /** Drops results beyond a bound on their encoded size, and returns what is left. */
  long trim(long maxEncodedBytes) {
    while (bytes > 0 && (bytes > maxBytes || encodedBytes > maxEncodedBytes)) {
      Holder victim = nextVictim().firstToEvict();
      remove(victim);
      victim.outcome = victim.outcome.withoutResult();
      victim.evicted();
    }
    return encodedBytes;
  }

  private Holder nextVictim() {
    int index = classes.length - 1;
    while (classes[index].bytes * SPARED_PART < bytes) {
      index--;
    }
    return Objects.requireNonNull(classes[index].oldest);
  }

  /** Frees the bytes of a record, unless it was evicted before. */
  @SuppressWarnings("ReferenceEquality") // nodes of a list
  void remove(Holder holder) {
    SizeClass sizes = classOf(holder);
    Holder older = holder.older;
    Holder newer = holder.newer;
    if (older != null) {
      older.newer = newer;
    } else if (sizes.oldest == holder) {
      sizes.oldest = newer;
    } else {
      return;
    }
    if (newer != null) {
      newer.older = older;
    } else {
      sizes.newest = older;
    }
    holder.older = null;
    holder.newer = null;
    count(holder, sizes, -1);
    if (changes != null) {
      changes.remove(holder.outcome);
    }
  }

  private void count(Holder holder, SizeClass sizes, long sign) {
    long cost = (long) OVERHEAD_BYTES + holder.outcome.resultBytes();
    sizes.bytes += sign * cost;
    bytes += sign * cost;
    encodedBytes += sign * holder.outcome.resultBytes();
    recordBytes += sign * holder.recordBytes();
  }

  private SizeClass classOf(Holder holder) {
    int index = 0;
    while (holder.outcome.resultBytes() > LARGEST[index]) {
      index++;
    }
    return classes[index];
  }
}
