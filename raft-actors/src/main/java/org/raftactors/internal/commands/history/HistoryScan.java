package org.raftactors.internal.commands.history;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.internal.commands.history.HistoryPage.End;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Skipped;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;

/**
 * Fills one page of a key's history, going backwards through the log. Belongs to one thread at a
 * time, and keeps nothing but the page.
 *
 * <p>A log can only be read forwards, and up to a size. So the scan asks for a stretch of entries
 * that ends where it stands. It asks for fewer if the answer does not reach that end, and for more
 * while the answers are small.
 */
public final class HistoryScan {

  /** The size of one read, unless a single entry is larger. */
  public static final int READ_BYTES = 1 << 20;

  private static final long MOST_READ_BYTES = 64L << 20;
  private static final int MOST_EVENTS = 50;
  private static final int FULL_PAGE_BYTES = 128 << 10;

  private final ReadHistory asked;
  private final Codec<?> commands;
  private final boolean mayLag;
  private final List<KeyEvent> events = new ArrayList<>();
  private long index;
  private int place;
  private long stretch = 64;
  private long readBytes;
  private long pageBytes;
  private long fromMillis;
  private long untilMillis;
  private long quietUntilMillis;
  private long keyless;
  private @Nullable End end;
  private boolean hasMoved;

  /** Begins at an applied entry. */
  public HistoryScan(ReadHistory asked, Codec<?> commands, long index, boolean mayLag) {
    this.asked = asked;
    this.commands = commands;
    this.index = index;
    this.mayLag = mayLag;
    this.place = asked.index() == 0 ? Integer.MAX_VALUE : asked.place();
  }

  /** Extends the period to a time before which the log had no later entry than the scan's first. */
  public void coverUntil(long millis) {
    quietUntilMillis = millis;
  }

  /** Returns the first index of the next read, which may be before the log. */
  public long first() {
    return index - stretch + 1;
  }

  /** Returns the last index of the next read. */
  public long last() {
    return index;
  }

  /** Takes the entries of a read. This calls the application's codec. */
  public void take(List<LogEntry> entries, Skipped skipped) {
    long bytes = entries.stream().mapToLong(LogEntry::sizeBytes).sum();
    readBytes += bytes;
    if (entries.get(entries.size() - 1).index() < index) {
      stretch = Math.max(1, Math.min(stretch, entries.size()) / 2);
      return;
    }
    stretch = entries.size() * (bytes < READ_BYTES / 3 ? 2L : 1L);
    for (int i = entries.size() - 1; i >= 0 && end == null && !hasMoved; i--) {
      take(entries.get(i), skipped);
    }
  }

  private void take(LogEntry entry, Skipped skipped) {
    fromMillis = entry.timestampMillis();
    untilMillis = Math.max(untilMillis, fromMillis);
    Attachment change = Attachment.of(entry);
    if (change instanceof Attachment.Absorb merge && hasKey(merge.absorbed())) {
      end = End.MERGE;
    } else if (change instanceof Attachment.Split split) {
      hasMoved = hasKey(split.moved());
    } else if (entry.kind() == EntryKind.COMMAND || entry.kind() == EntryKind.HOSTED) {
      var found = new EntryEvents(asked, commands, entry, !skipped.appliedBy(entry).isEmpty());
      for (place = Math.min(place, found.places()); place > 0 && end == null; place--) {
        KeyEvent event = found.at(place - 1);
        if (event != null) {
          add(event);
        }
      }
      keyless += found.keyless();
    }
    if (end == null || place == 0) {
      index--;
      place = Integer.MAX_VALUE;
    }
  }

  private boolean hasKey(Span range) {
    return Long.compareUnsigned(asked.position() - range.first(), range.last() - range.first())
        <= 0;
  }

  private void add(KeyEvent older) {
    for (int i = 0; i < events.size(); i++) {
      if (events.get(i).failsAs(older)) {
        events.set(i, events.get(i).withOneMoreAttempt());
        return;
      }
    }
    events.removeIf(it -> it.isCopyOf(older));
    events.add(older);
    pageBytes += older.bytes();
    if (events.size() == MOST_EVENTS || pageBytes >= FULL_PAGE_BYTES) {
      end = End.PAGE;
    }
  }

  /**
   * Returns the page, or null if the scan goes on. A page always gets beyond its first entry, or
   * has an event.
   *
   * @param endOfLog the reason why the next entry cannot be read, or null if it can
   * @param isLate true if the page has had its time
   */
  public @Nullable HistoryPage page(@Nullable End endOfLog, boolean isLate) {
    if (hasMoved) {
      return HistoryPage.refused("has just given this key to another partition");
    }
    End reason = endOfLog != null && end != End.MERGE ? endOfLog : end;
    if (reason == null && untilMillis != 0 && (isLate || readBytes >= MOST_READ_BYTES)) {
      reason = End.PAGE;
    }
    long until = untilMillis == 0 ? 0 : Math.max(untilMillis, quietUntilMillis);
    return reason == null
        ? null
        : new HistoryPage("", events, fromMillis, until, mayLag, keyless, reason, index, place);
  }
}
