package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one or more batches, which wait on the heap until they are written. A changed row
 * hides the deleted ranges, and a deleted range hides the database. The changes of the current
 * entry can be undone.
 */
final class Overlay {

  /**
   * The newest change of a row.
   *
   * @param value null if the row is deleted
   * @param command the number of the command that made the change, within this overlay
   * @param hash of the change
   * @param isNew true if the database is known not to have the row, so that a deletion need not be
   *     written
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  record Change(byte @Nullable [] value, int command, long hash, boolean isNew) {
    Change asNotNew() {
      return new Change(value, command, hash, false);
    }
  }

  /** What a change takes on the heap in addition to its address and value. */
  private static final int OVERHEAD = 144;

  private ChangedRows rows = new ChangedRows();

  /** The end of each deleted range by its start. The ranges neither overlap nor touch. */
  private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Layout::compare);

  private List<Runnable> undo = new ArrayList<>();
  private @Nullable EmptyRanges emptied;
  private @Nullable LongConsumer watcher;
  private int command;
  private long hash;
  private long bytes;

  /** Sets who gets the position of each change to a row of the application; null for nobody. */
  void reportTo(@Nullable LongConsumer positions) {
    watcher = positions;
  }

  private void report(byte[] address) {
    if (watcher != null && Section.numberOf(Layout.spaceOf(address)) == 0) {
      watcher.accept(Layout.positionOf(address));
    }
  }

  /** Begins a command. The first command of an entry makes all earlier changes final. */
  void begin(boolean beginsEntry) {
    if (beginsEntry) {
      undo.clear();
    }
    command++;
    hash = 0;
  }

  /**
   * Hashes the current command's deleted ranges, and its last change of each row. So the order in
   * which a command writes different rows does not matter.
   */
  long hash() {
    return hash;
  }

  /** Estimates the memory of all changes. Replaced changes count, since undoing may need them. */
  long bytes() {
    return bytes;
  }

  /**
   * Gives the ranges in which scans have found only rows that this overlay has deleted. Without
   * them, emptying a queue would take quadratic time.
   */
  EmptyRanges emptied() {
    if (emptied == null) {
      emptied = new EmptyRanges();
    }
    return emptied;
  }

  /** Makes all changes final, and lets go of what undoing the last entry would need. */
  void settle() {
    undo = new ArrayList<>(0);
  }

  void undoEntry() {
    while (!undo.isEmpty()) {
      emptied = null;
      undo.remove(undo.size() - 1).run();
    }
  }

  void put(byte[] address, byte[] value) {
    put(address, value, false);
  }

  /** Puts a row that does not exist. If it is deleted while it is here, it is never written. */
  void insert(byte[] address, byte[] value) {
    put(address, value, true);
  }

  private void put(byte[] address, byte[] value, boolean isNew) {
    bytes += (long) OVERHEAD + address.length + value.length;
    Change change = new Change(value, command, WriteHash.ofPut(address, value), isNew);
    Change earlier = change(address, change);
    if (isNew && earlier != null && !earlier.isNew()) {
      rows.set(address, change.asNotNew()); // The earlier deletion may hide a stored row.
    }
    if (emptied != null) {
      emptied.written(List.of(address));
    }
  }

  void delete(byte[] address) {
    bytes += (long) OVERHEAD + address.length;
    long ofDeletion = WriteHash.ofDeletion(address);
    Change earlier = change(address, new Change(null, command, ofDeletion, false));
    if (earlier != null && earlier.isNew()) {
      rows.set(address, new Change(null, command, ofDeletion, true));
    }
  }

  /** Deletes a range that is not empty. */
  void deleteRange(byte[] start, byte[] end) {
    // The write of the batch may turn the range into single deletions.
    bytes += OVERHEAD + (long) Write.MOST_SINGLE_DELETIONS.get() * start.length;
    hash += WriteHash.ofRange(start, end);
    report(start);
    for (byte[] address : rows.within(start, end)) {
      change(address, null);
    }
    Map.Entry<byte[], byte[]> lower = ranges.floorEntry(start);
    byte[] from =
        lower == null || Layout.isBefore(lower.getValue(), start) ? start : lower.getKey();
    byte[] to = end;
    for (byte[] joined : List.copyOf(ranges.subMap(from, true, end, true).keySet())) {
      byte[] joinedEnd = replaceRange(joined, null);
      if (joinedEnd != null && Layout.isBefore(to, joinedEnd)) {
        to = joinedEnd;
      }
    }
    replaceRange(from, to);
  }

  /** Deletes all rows of a section. Its extents differ between replicas, and are not hashed. */
  void deleteSection(Section section, Spaces spaces) {
    long before = hash;
    spaces.extents().stream()
        .map(section::of)
        .forEach(each -> deleteRange(each.start(), each.end()));
    hash = before + WriteHash.ofSection(section);
  }

  /** Returns the change that was replaced. */
  private @Nullable Change change(byte[] address, @Nullable Change change) {
    report(address);
    Change earlier = rows.set(address, change);
    undo.add(() -> rows.set(address, earlier));
    if (earlier != null && earlier.command() == command) {
      hash -= earlier.hash();
    }
    if (change != null) {
      hash += change.hash();
    }
    return earlier;
  }

  private byte @Nullable [] replaceRange(byte[] start, byte @Nullable [] end) {
    byte[] earlier = setRange(start, end);
    undo.add(() -> setRange(start, earlier));
    return earlier;
  }

  private byte @Nullable [] setRange(byte[] start, byte @Nullable [] end) {
    return end == null ? ranges.remove(start) : ranges.put(start, end);
  }

  @Nullable Change changeOf(byte[] address) {
    return rows.get(address);
  }

  /** Tells whether a row has been changed or deleted, also as part of a range. */
  boolean hides(byte[] address) {
    return changeOf(address) != null || deletedAround(address) != null;
  }

  /**
   * Finds the nearest changed row that lies beyond an address, or at it if that is included. Beyond
   * the limit, the row need not be the nearest.
   */
  Map.@Nullable Entry<byte[], Change> next(
      byte[] address, boolean included, byte[] limit, boolean descending) {
    return rows.isEmpty() ? null : rows.next(address, included, limit, descending);
  }

  /** Finds the start and the end of the deleted range that contains an address. */
  Map.@Nullable Entry<byte[], byte[]> deletedAround(byte[] address) {
    Map.Entry<byte[], byte[]> range = ranges.floorEntry(address);
    return range != null && Layout.isBefore(address, range.getValue()) ? range : null;
  }

  boolean isEmpty() {
    return rows.isEmpty() && ranges.isEmpty();
  }

  /**
   * Gives the changes so far, for reading on another thread, or for writing after some of them have
   * been written. So no row of the copy is new.
   */
  Overlay copy() {
    Overlay copy = new Overlay();
    rows.forEach((row, change) -> copy.rows.set(row, change.isNew() ? change.asNotNew() : change));
    copy.ranges.putAll(ranges);
    return copy;
  }

  /** Visits the start and the exclusive end of each changed row and of each deleted range. */
  void forEachSpan(BiConsumer<byte[], byte[]> visitor) {
    ranges.forEach(visitor);
    rows.forEach((row, _) -> visitor.accept(row, Layout.after(row)));
  }

  /** Forgets all changes, which the database has taken over. Call it between two commands. */
  void clear() {
    rows = new ChangedRows();
    ranges.clear();
    undo.clear();
    emptied = null;
    bytes = 0;
  }

  void writeTo(Write write, OwnExtents own) {
    ranges.forEach(own::checkRange);
    ranges.forEach(write::deleteRange);
    rows.forEach(
        (address, change) -> {
          own.checkRow(address);
          byte[] value = change.value();
          if (value != null) {
            write.put(address, value);
          } else if (change.isNew()) {
            write.omitDeletion(address);
          } else {
            write.delete(address);
          }
        });
  }
}
