package org.raftactors.internal.core.once;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The times of the four sections of rows that hold request ids, on the clock of their table. Rows
 * carry no time. A section takes new ids for half of their time to live, and a leader drops it as a
 * whole after the deadline of its last id. An id counts until then, so it normally lives up to one
 * and a half times its time to live.
 */
final class IdSections {

  static final int COUNT = 4;
  private static final long EMPTY = -1;

  /** A section that holds ids, with the time since its first id and the time to its deadline. */
  record Row(int section, long ageMillis, long leftMillis) {}

  private final long[] openedAt = new long[COUNT];
  private final long[] deadlines = new long[COUNT];

  IdSections() {
    Arrays.fill(deadlines, EMPTY);
  }

  boolean holdsIds(int section) {
    return deadlines[section] != EMPTY;
  }

  boolean isEmpty() {
    return !holdsIds(latest());
  }

  /** Notes an id in a section. */
  void keep(int section, long clock, long ttlMillis) {
    openedAt[section] = holdsIds(section) ? openedAt[section] : clock;
    deadlines[section] = Math.max(deadlines[section], clock + ttlMillis);
  }

  /** Adds a section to a table whose clock is at 0. A merge may add each section twice. */
  void add(Row row) {
    keep(row.section, 0, row.leftMillis);
    openedAt[row.section] = Math.min(openedAt[row.section], -row.ageMillis);
  }

  /**
   * Chooses the section for a new id: one that is young enough, else an empty one, else any.
   * Preferring the latest deadline lets the other sections expire.
   */
  int choose(long clock, long ttlMillis) {
    int young = -1;
    int empty = -1;
    for (int each = COUNT - 1; each >= 0; each--) {
      if (!holdsIds(each)) {
        empty = each;
      } else if (clock - openedAt[each] <= ttlMillis / 2
          && (young < 0 || deadlines[each] > deadlines[young])) {
        young = each;
      }
    }
    return young >= 0 ? young : empty >= 0 ? empty : latest();
  }

  private int latest() {
    int latest = 0;
    for (int each = 1; each < COUNT; each++) {
      latest = deadlines[each] > deadlines[latest] ? each : latest;
    }
    return latest;
  }

  /** Returns one bit for each section whose deadline has come. */
  int expired(long clock) {
    int expired = 0;
    for (int each = 0; each < COUNT; each++) {
      expired |= holdsIds(each) && deadlines[each] <= clock ? 1 << each : 0;
    }
    return expired;
  }

  void drop(int sections) {
    for (int each = 0; each < COUNT; each++) {
      deadlines[each] = (sections & (1 << each)) == 0 ? deadlines[each] : EMPTY;
    }
  }

  /** Returns the time until the next deadline, {@link Long#MAX_VALUE} without one. */
  long leftMillis(long clock) {
    long left = Long.MAX_VALUE;
    for (long deadline : deadlines) {
      left = deadline == EMPTY ? left : Math.min(left, deadline - clock);
    }
    return left;
  }

  /** Returns the time until the last deadline, which is at least 0, or -1 without one. */
  long longestMillis(long clock) {
    return isEmpty() ? -1 : Math.max(0, deadlines[latest()] - clock);
  }

  /** Returns the time since the first id that is still held, or 0 without one. */
  long ageMillis(long clock) {
    long age = 0;
    for (int each = 0; each < COUNT; each++) {
      age = holdsIds(each) ? Math.max(age, clock - openedAt[each]) : age;
    }
    return age;
  }

  List<Row> rows(long clock) {
    List<Row> rows = new ArrayList<>(COUNT);
    for (int each = 0; each < COUNT; each++) {
      if (holdsIds(each)) {
        long age = Math.min(clock - openedAt[each], ExactlyOnceEntry.MAX_DURATION_MILLIS);
        rows.add(new Row(each, age, Math.max(0, deadlines[each] - clock)));
      }
    }
    return rows;
  }
}
