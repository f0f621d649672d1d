package org.raftactors.state.internal.storage;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * The small rows that were read most recently, including rows that were absent. Writes add no rows.
 * Thread-safe, and no lock is held during a call of the database. Nothing is durable.
 *
 * <p>Two rules keep a slow thread from storing an old value. A reader adds an unfilled row before
 * it asks the database, and fills only that object, which any write removes. A writer removes a row
 * that was set after its write began, because it cannot know which value is newer.
 */
final class RowCache {

  /** The most bytes of a key and its value together. */
  static final int LARGEST_ROW = 1024;

  /** The heap for a row, the headers of its arrays, and its entries in both collections. */
  private static final int OVERHEAD = 160;

  /** A full cache admits one of so many rows, so that rows which are read once cost little. */
  private static final int ADMITTED = 8;

  private static final StepBound STRIPE_BYTES =
      new StepBound("bytes in a stripe of the row cache", 16 << 20, 256);
  private static final int STRIPE_BITS = 4;
  private static final long UNFILLED = Long.MAX_VALUE;

  private final Stripe[] stripes = new Stripe[1 << STRIPE_BITS];
  private final AtomicLong writes = new AtomicLong();
  private final HeapShare share;
  private final long stripeBytes;

  RowCache(HeapShare share, long bytes) {
    this.share = share;
    this.stripeBytes = Math.min(STRIPE_BYTES.get(), bytes >> STRIPE_BITS);
    Arrays.setAll(stripes, any -> new Stripe());
  }

  /** Gives a value that the caller owns, and asks the database if the row is not here. */
  byte @Nullable [] get(byte[] key, Database database) {
    Row row = new Row(key.clone());
    Stripe stripe = stripeOf(row);
    if (stripe.findOrOffer(row)) {
      database.verify(key, row.value);
      return row.value;
    }
    try {
      byte[] value = database.get(key);
      stripe.fill(row, value);
      return value;
    } catch (RuntimeException e) {
      stripe.remove(row);
      throw e;
    }
  }

  /** Gives a write its number, before the database sees it. */
  long beginWrite() {
    return writes.incrementAndGet();
  }

  /** Notes a change that the database has made. The value is null for a deletion. */
  void written(byte[] key, byte @Nullable [] value, long write) {
    Row row = new Row(key);
    stripeOf(row).update(row, value, write);
  }

  /** Forgets the keys from {@code start} up to but without {@code end}. */
  void forget(byte[] start, byte[] end) {
    if (Arrays.compareUnsigned(start, end) < 0) {
      for (Stripe stripe : stripes) {
        stripe.forget(new Row(start), new Row(end));
      }
    }
  }

  /** Allocates nothing, so it also works after an {@link OutOfMemoryError}. */
  void clear() {
    for (Stripe stripe : stripes) {
      stripe.clear();
    }
  }

  private Stripe stripeOf(Row row) {
    return stripes[(row.hash * 0x9e3779b9) >>> (Integer.SIZE - STRIPE_BITS)];
  }

  /** Rows are compared by their keys. The monitor of their stripe guards the other fields. */
  private static final class Row implements Comparable<Row> {
    final byte[] key;
    final int hash;
    byte @Nullable [] value;

    /** The number of the last write that had begun when the value was set. */
    long setAt = UNFILLED;

    Row(byte[] key) {
      this.key = key;
      this.hash = Arrays.hashCode(key);
    }

    long bytes() {
      return (long) OVERHEAD + key.length + (value == null ? 0 : value.length);
    }

    @Override
    public int compareTo(Row other) {
      return Arrays.compareUnsigned(key, other.key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Row row && Arrays.equals(key, row.key);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final class Stripe {
    private final Map<Row, Row> byAge = new LinkedHashMap<>(16, 0.75f, true);
    private final NavigableSet<Row> byKey = new TreeSet<>();
    private long bytes;
    private int offers;

    /**
     * Copies the known value into a new row and returns true, or else may add that row unfilled.
     */
    synchronized boolean findOrOffer(Row row) {
      Row known = byAge.get(row);
      if (known != null && known.setAt != UNFILLED) {
        row.value = known.value == null ? null : known.value.clone();
        return true;
      }
      boolean hasRoom = bytes + row.bytes() <= stripeBytes - stripeBytes / 64;
      if (known == null && (hasRoom || offers++ % ADMITTED == 0)) {
        byKey.add(row);
        byAge.put(row, row);
        count(row.bytes());
      }
      return false;
    }

    @SuppressWarnings("ReferenceEquality") // An equal row belongs to a later reader.
    synchronized void fill(Row row, byte @Nullable [] value) {
      if (byAge.get(row) == row) {
        set(row, value);
      }
    }

    synchronized void update(Row key, byte @Nullable [] value, long write) {
      Row row = byAge.get(key);
      if (row != null && row.setAt < write) {
        set(row, value);
      } else if (row != null) {
        remove(row);
      }
    }

    private void set(Row row, byte @Nullable [] value) {
      if (value != null && value.length > LARGEST_ROW - row.key.length) {
        remove(row);
      } else if (value != null && row.value != null && value.length == row.value.length) {
        // A new array would have to be copied by the next collections of the heap.
        System.arraycopy(value, 0, row.value, 0, value.length);
      } else {
        long before = row.bytes();
        row.value = value == null ? null : value.clone();
        count(row.bytes() - before);
      }
      row.setAt = writes.get();
      while (bytes > stripeBytes) {
        remove(byAge.keySet().iterator().next());
      }
    }

    synchronized void forget(Row start, Row end) {
      List.copyOf(byKey.subSet(start, end)).forEach(this::remove);
    }

    synchronized void clear() {
      byAge.clear();
      byKey.clear();
      count(-bytes);
    }

    synchronized void remove(Row key) {
      Row row = byAge.remove(key);
      if (row != null) {
        byKey.remove(row);
        count(-row.bytes());
      }
    }

    private void count(long more) {
      bytes += more;
      share.add(more);
    }
  }
}
