package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.state.internal.storage.Reader;

/**
 * Finds the keys whose scheduled commands are due. It divides the partition's positions into equal
 * slots, and keeps a lower bound of the times in each. Only a scan of the slot raises that bound,
 * so a lost proposal or an undone entry loses nothing. Crowded slots are halved while the node has
 * room, and otherwise take longer to scan. Belongs to the {@link RowsPost}; nothing is durable.
 */
final class Timetable implements Post.Schedule {

  private static final StepBound CROWD = new StepBound("keys in a slot of a timetable", 128, 2);
  private static final StepBound PAGE = new StepBound("rows in a scan for due keys", 2_000, 4);

  /** Due commands that wait for room are looked at again after this time. */
  static final long PAUSE_MILLIS = 200;

  private static final int MOST_SLOTS = 1 << 16;
  private static final long NEVER = Long.MAX_VALUE;

  private final RowsPost post;
  private final RowsPost.Reads reads;
  private HeapShare.@Nullable Holding memory;
  private long first;
  private long last = -1;
  private long[] earliest = {0};
  private long next;

  // The slot that was scanned last, its keys so far, and where an unfinished scan goes on.
  private int slot;
  private int keys;
  private byte @Nullable [] resume;

  // The command that has waited longest, and the address of its row.
  private Post.@Nullable Overdue overdue;
  private byte[] overdueRow = {};

  /**
   * Since then, this leader has had due commands without a break. No delay begins earlier, because
   * a command that is scheduled for a time in the past is not late.
   */
  private long busySince = NEVER;

  // The work that is left for the present page.
  private long rowsLeft;
  private long weightLeft;

  Timetable(RowsPost post, RowsPost.Reads reads) {
    this.post = post;
    this.reads = reads;
  }

  void cover(KeyRange range) {
    first = range.first();
    last = range.last();
    forget();
  }

  @Override
  public void forget() {
    reset(0);
  }

  private void reset(long millis) {
    earliest = new long[] {millis};
    next = millis;
    resume = null;
    overdue = null;
    busySince = NEVER;
    if (memory != null) {
      memory.close();
    }
  }

  /** A slot has one position more than this, because 2^64 does not fit into a long. */
  private long span() {
    long all = -1L >>> Long.numberOfLeadingZeros((last - first) | 1);
    return all >>> Integer.numberOfTrailingZeros(earliest.length);
  }

  void note(long position, long millis) {
    int at = (int) ((position - first) >>> Long.bitCount(span())) & (earliest.length - 1);
    earliest[at] = Math.min(earliest[at], millis);
    next = Math.min(next, millis);
  }

  @Override
  public long nextMillis() {
    return next;
  }

  @Override
  public List<Letter> findDue(long now, HeapShare share) {
    busySince = Math.min(busySince, now);
    boolean waits = post.holdsBackDue(now);
    List<Letter> due = reads.read(call -> call.access.get(() -> page(call, now, share)));
    next = resume != null ? 0 : Arrays.stream(earliest).min().orElseThrow();
    if (next == NEVER) {
      reset(NEVER);
    } else if (overdue == null && next > now) {
      busySince = NEVER;
    }
    if (waits) {
      next = Math.max(next, now + PAUSE_MILLIS);
      return List.of(); // The page was read only to find the command that has waited longest.
    }
    return due;
  }

  @Override
  public Map<String, List<Post.Due>> dueOf(List<String> keys, long now) {
    return reads.read(call -> call.access.get(() -> ScheduledRows.dueOf(call, keys, now)));
  }

  @Override
  public Post.@Nullable Overdue overdue() {
    return overdue;
  }

  /** Takes the slots in turns, so that no key waits behind the commands of another. */
  private List<Letter> page(Call call, long now, HeapShare share) {
    List<Letter> due = new ArrayList<>();
    if (overdue != null && call.reader.get(overdueRow) == null) {
      overdue = null;
    }
    rowsLeft = PAGE.get();
    weightLeft = Letter.MAX_WEIGHT;
    int turns = earliest.length - (resume == null ? 0 : 1);
    while (rowsLeft > 0 && weightLeft > 0 && (resume != null || turns-- > 0)) {
      if (resume != null) {
        resume = scan(call, resume, now, due);
        if (keys > CROWD.get() && halvesSlots(share)) {
          break;
        }
      } else {
        slot = (slot + 1) % earliest.length;
        if (earliest[slot] <= now) {
          earliest[slot] = NEVER;
          keys = 0;
          resume = startOf(call, slot * (span() + 1));
        }
      }
    }
    return due;
  }

  private byte @Nullable [] startOf(Call call, long offset) {
    return Long.compareUnsigned(offset, last - first) > 0
        ? null
        : Layout.start(Section.SCHEDULED.of(call.spaces.spaceOf(first + offset)), first + offset);
  }

  /** Looks at the first command of each key. Returns where to go on, or null at the slot's end. */
  private byte @Nullable [] scan(Call call, byte[] from, long now, List<Letter> due) {
    long offset = (Layout.positionOf(from) - first) | span();
    long end = Long.compareUnsigned(offset, last - first) < 0 ? first + offset : last;
    Extent extent = Section.SCHEDULED.of(call.spaces.within(Layout.positionOf(from), end).get(0));
    byte[] nextKey = from;
    rowsLeft--;
    try (Reader.Cursor rows = call.reader.cursor(from, extent.end(), false)) {
      for (int ofKey = 0; rows.next(); ofKey++) {
        if (!Layout.isBefore(rows.key(), nextKey)) {
          visit(call, rows, now, due);
          nextKey = Layout.afterKey(rows.key());
          ofKey = 0;
        }
        if (--rowsLeft <= 0 || weightLeft <= 0 || ofKey == Call.ROWS_BEFORE_SEEK.get()) {
          return nextKey;
        }
      }
    }
    return extent.last() == end ? null : startOf(call, extent.last() + 1 - first);
  }

  private void visit(Call call, Reader.Cursor row, long now, List<Letter> due) {
    long millis = ScheduledRows.timeOf(row.key());
    if (millis <= now) {
      String key = Layout.keyOf(row.key());
      long since = Math.max(millis, busySince);
      if (overdue == null || since < overdue.sinceMillis()) {
        overdue = new Post.Overdue(key, since);
        overdueRow = row.key();
      }
      millis = now + post.pauseOf(call, key);
      if (millis == now) {
        due.add(Letter.none(key, key));
        weightLeft -= new ScheduledRows(call, key).weightOf(row.value());
      }
    }
    note(Layout.positionOf(row.key()), millis);
    keys++;
  }

  /** Leaves half of the share to the relays, and room for smaller timetables to grow. */
  private boolean halvesSlots(HeapShare share) {
    long[] old = earliest;
    long bytes = 2L * Long.BYTES * old.length;
    if (old.length == MOST_SLOTS || span() == 0 || share.used() + 2 * bytes > share.size() / 2) {
      return false;
    }
    memory = memory == null ? share.hold() : memory;
    memory.set(bytes);
    old[slot] = 0;
    resume = null;
    earliest = new long[2 * old.length];
    Arrays.setAll(earliest, i -> old[i / 2]);
    return true;
  }
}
