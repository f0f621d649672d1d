package org.raftactors.state.internal.rows;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Reader;

/**
 * Spares the reads of marks, calls and scheduled commands that do not exist. Each direct message,
 * call and due command asks for some of these, and mostly their sections have few rows.
 *
 * <p>A space in which many reads have found nothing gets a Bloom filter of its addresses. Further
 * such reads pay for the steps of the scan that fills it. The filter takes each written row from
 * before that scan on, and covers the whole space, so no split or merge outdates it. A restore
 * loads only spaces that nobody has read. Deleted rows stay in a filter until it is built again.
 *
 * <p>Belongs to the {@link Catalog}, and is thread-safe. Nothing is durable.
 */
final class AbsentRows implements Reader {

  static final StepBound MISSES_FOR_A_STEP =
      new StepBound("reads of absent rows for a step of their filter", 512, 1);

  static final StepBound STEP_BYTES = new StepBound("bytes in a step of a filter", 64 << 10, 256);

  /** With this many rows, a filter lets one in seven absent rows pass. */
  static final StepBound MOST_ROWS = new StepBound("rows in a filter", 32 << 10, 16);

  /** The pause after a scan is so many times as long, so that useless scans cost little. */
  private static final int PAUSE_FACTOR = 16;

  // The filters take at most 2 MiB together.
  private static final int MOST_SPACES = 128;
  private static final int HASH_BITS = 17;

  /** After so many reads of further spaces, all filters give up their places. */
  private static final int READS_FOR_A_CHANGE = 1 << 22;

  private static final Predicate<byte[]> FILTERED =
      Section.anyOf(Section.SENT, Section.RECEIVED, Section.STALLED, Section.TIMES, Section.CALLS);

  private final Database database;
  private final Map<Long, Filter> filters = new ConcurrentHashMap<>();
  private final AtomicLong unfiltered = new AtomicLong();

  AbsentRows(Database database) {
    this.database = database;
  }

  @Override
  public byte @Nullable [] get(byte[] address) {
    Filter filter = FILTERED.test(address) ? filterOf(Layout.spaceOf(address)) : null;
    if (filter == null) {
      return database.get(address);
    } else if (filter.rulesOut(address)) {
      database.verify(address, null);
      return null;
    }
    byte[] value = database.get(address);
    if (value == null) {
      filter.missed();
    }
    return value;
  }

  private @Nullable Filter filterOf(long space) {
    Filter filter = filters.get(space);
    if (filter == null && filters.size() < MOST_SPACES) {
      return filters.computeIfAbsent(space, Filter::new);
    } else if (filter == null && unfiltered.incrementAndGet() % READS_FOR_A_CHANGE == 0) {
      filters.clear();
    }
    return filter;
  }

  @Override
  public Cursor cursor(byte[] start, byte[] end, boolean descending) {
    return database.cursor(start, end, descending);
  }

  /** Follows a write of rows. A filter that begins after this call finds them by its scan. */
  void written(List<byte[]> rows) {
    for (byte[] row : rows) {
      Filter filter = FILTERED.test(row) ? filters.get(Layout.spaceOf(row)) : null;
      if (filter != null) {
        filter.add(row);
      }
    }
  }

  private static int bitOf(int hash, int which) {
    return (int) ((hash * 0x9e3779b97f4a7c15L) << (which * HASH_BITS) >>> (Long.SIZE - HASH_BITS));
  }

  private final class Filter {
    private final long space;
    private long missesLeft = MISSES_FOR_A_STEP.get();

    /** Null before the first scan, and after one that has found too many rows. */
    private @Nullable BitSet bits;

    // The part of the space that a running scan has not read, and the work of that scan so far.
    private @Nullable Extent rest;
    private int rows;
    private long steps;

    Filter(long space) {
      this.space = space;
    }

    synchronized boolean rulesOut(byte[] address) {
      if (bits == null || rest != null) {
        return false;
      }
      int hash = Arrays.hashCode(address);
      return !bits.get(bitOf(hash, 0)) || !bits.get(bitOf(hash, 1));
    }

    synchronized void add(byte[] address) {
      if (bits != null) {
        int hash = Arrays.hashCode(address);
        bits.set(bitOf(hash, 0));
        bits.set(bitOf(hash, 1));
      }
    }

    synchronized void missed() {
      if (--missesLeft > 0) {
        return;
      } else if (rest == null) {
        rest = new Extent(space, 0, -1);
        bits = new BitSet(1 << HASH_BITS);
        rows = 0;
        steps = 0;
      }
      rest = step(rest);
      steps++;
      missesLeft = MISSES_FOR_A_STEP.get() * (rest == null ? PAUSE_FACTOR * steps : 1);
    }

    /** A step is bounded by stored bytes, because it may pass over many deleted rows. */
    private @Nullable Extent step(Extent all) {
      Extent part = all;
      while (part.first() != part.last()
          && database.approximateBytes(part.start(), part.end()) > STEP_BYTES.get()) {
        part = new Extent(space, part.first(), part.first() + ((part.last() - part.first()) >>> 1));
      }
      try (Cursor stored = database.cursor(part.start(), part.end(), false)) {
        while (stored.next()) {
          if (++rows > MOST_ROWS.get()) {
            bits = null;
            return null;
          }
          add(stored.key());
        }
      }
      return part.last() == -1 ? null : new Extent(space, part.last() + 1, -1);
    }
  }
}
