package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Reader;

/** Fills one {@link RowPage}. It bounds the rows that it looks at, whether they match or not. */
final class RowScan {
  private static final StepBound MOST_ROWS = new StepBound("rows that a page scans", 1_000, 4);
  private static final int MOST_BYTES = 128 << 10;

  /** The offset of the place in a row's address. */
  private static final int PLACE = Layout.PORTABLE - Long.BYTES;

  /** After a key with many rows, so many seeks begin early, because keys tend to be alike. */
  private static final int EARLY_SEEKS = 16;

  private final Call call;
  private final RowPage.Query query;
  private final List<RowPage.Row> rows = new ArrayList<>();
  private int scanned;
  private long bytes;
  private int earlySeeks;

  RowScan(Call call, RowPage.Query query) {
    this.call = call;
    this.query = query;
  }

  RowPage read() {
    byte[] next = query.cursor().length == 0 ? query.cursor() : scanExtents();
    return new RowPage(call.post.records(), next, rows);
  }

  private boolean isFull() {
    return scanned >= MOST_ROWS.get() || bytes >= MOST_BYTES;
  }

  /** Returns the cursor after the page. */
  private byte[] scanExtents() {
    for (Extent extent : call.spaces.within(RowPage.positionOf(query.cursor()), query.last())) {
      byte[] cursor = Layout.join(Arrays.copyOf(extent.start(), PLACE), query.cursor());
      byte[] from = Layout.isBefore(cursor, extent.start()) ? extent.start() : cursor;
      for (; from != null; from = scan(from, extent.end())) {
        if (isFull()) {
          return placeOf(from);
        }
      }
    }
    return query.last() == -1 ? new byte[0] : RowPage.cursorAt(query.last() + 1);
  }

  /** Returns the address at which to go on, or null at the end of the extent. */
  private byte @Nullable [] scan(byte[] from, byte[] end) {
    byte[] prefix = query.prefix();
    byte[] before = from;
    int misses = 0;
    try (Reader.Cursor found = call.reader.cursor(from, end, false)) {
      while (found.next()) {
        byte[] address = found.key();
        if (isFull()) { // Offsets store the cursor, so it is as short as it can be.
          return Arrays.copyOf(
              address, Math.max(Layout.PORTABLE, Arrays.mismatch(before, address) + 1));
        }
        scanned++;
        bytes += address.length;
        int name = Layout.nameOffset(address);
        // A seek skips only rows of one key, so small keys are faster without any.
        misses = Arrays.mismatch(before, address) < name ? 0 : misses;
        before = address;
        int cut = Math.min(address.length, name + prefix.length);
        int order = Arrays.compareUnsigned(address, name, cut, prefix, 0, prefix.length);
        if (order == 0) {
          byte[] value = found.value().clone(); // A local reader gets this very array.
          rows.add(new RowPage.Row(placeOf(address), value));
          bytes += value.length;
          misses = 0;
        } else if (++misses >= (earlySeeks > 0 ? 2 : Call.ROWS_BEFORE_SEEK.get()) && !isFull()) {
          earlySeeks = earlySeeks > 0 ? earlySeeks - 1 : EARLY_SEEKS;
          return order > 0
              ? Layout.afterKey(address)
              : Layout.join(Arrays.copyOf(address, name), prefix);
        }
      }
    }
    return null;
  }

  private static byte[] placeOf(byte[] address) {
    return Arrays.copyOfRange(address, PLACE, address.length);
  }
}
