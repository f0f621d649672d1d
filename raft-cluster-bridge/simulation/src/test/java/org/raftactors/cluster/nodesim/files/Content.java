package org.raftactors.cluster.nodesim.files;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/** The bytes of a file, with a log that can undo the changes since the last sync. */
final class Content {
  private static final byte[] EMPTY = {};

  /** A write of {@code length} bytes, or a truncation if the length is 0. */
  @SuppressWarnings("ArrayRecordComponent") // private, and never compared
  private record Change(int position, int length, byte[] replaced, int sizeBefore) {}

  private final List<Change> unsynced = new ArrayList<>();
  private byte[] data = EMPTY;
  private int size;

  int size() {
    return size;
  }

  byte[] bytes() {
    return Arrays.copyOf(data, size);
  }

  int read(long position, ByteBuffer into) {
    if (!into.hasRemaining()) {
      return 0;
    }
    if (position >= size) {
      return -1;
    }
    int count = (int) Math.min(into.remaining(), size - position);
    into.put(data, (int) position, count);
    return count;
  }

  void write(int position, byte[] bytes) {
    int end = Math.addExact(position, bytes.length);
    unsynced.add(new Change(position, bytes.length, range(position, end), size));
    if (end > data.length) {
      data = Arrays.copyOf(data, Math.max(end, 2 * data.length));
    }
    if (position > size) {
      Arrays.fill(data, size, position, (byte) 0);
    }
    System.arraycopy(bytes, 0, data, position, bytes.length);
    size = Math.max(size, end);
  }

  void truncate(int newSize) {
    unsynced.add(new Change(newSize, 0, range(newSize, size), size));
    size = newSize;
  }

  void sync() {
    unsynced.clear();
  }

  /** Keeps none, all or a prefix of the unsynced changes. A prefix may end within a write. */
  void powerCut(RandomGenerator random) {
    if (unsynced.isEmpty()) {
      return;
    }
    int outcome = random.nextInt(3);
    if (outcome == 0) {
      undoDownTo(0);
    } else if (outcome == 1) {
      int whole = random.nextInt(unsynced.size());
      undoDownTo(whole + 1);
      Change torn = unsynced.get(whole);
      int kept = random.nextInt(Math.max(1, torn.length()));
      byte[] part = range(torn.position(), torn.position() + kept);
      undoDownTo(whole);
      if (kept > 0) {
        write(torn.position(), part);
      }
    }
    sync();
  }

  private void undoDownTo(int count) {
    while (unsynced.size() > count) {
      Change last = unsynced.remove(unsynced.size() - 1);
      System.arraycopy(last.replaced(), 0, data, last.position(), last.replaced().length);
      size = last.sizeBefore();
    }
  }

  private byte[] range(int from, int to) {
    return from >= size ? EMPTY : Arrays.copyOfRange(data, from, Math.min(to, size));
  }
}
