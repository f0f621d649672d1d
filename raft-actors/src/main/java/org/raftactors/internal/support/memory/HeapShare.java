package org.raftactors.internal.support.memory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Counts the bytes of one {@link HeapUse}, whose owner enforces the limit. Thread-safe. */
public final class HeapShare {

  private final long size;
  private final long sizeWithLoan;
  private final LongSupplier lendable;
  private final AtomicLong used = new AtomicLong();

  HeapShare(long size, long sizeWithLoan, LongSupplier lendable) {
    this.size = size;
    this.sizeWithLoan = sizeWithLoan;
    this.lendable = lendable;
  }

  /** Makes a share that belongs to no plan. */
  public static HeapShare of(long size) {
    return new HeapShare(size, size, () -> 0);
  }

  /** Returns the bytes that this share has even if all other shares are full. */
  public long size() {
    return size;
  }

  /** Returns the size together with what this share may borrow now. */
  public long limit() {
    return sizeWithLoan == size
        ? size
        : Math.min(sizeWithLoan, size + Math.max(0, lendable.getAsLong() + excess()));
  }

  public long used() {
    return used.get();
  }

  /** Counts more bytes, or fewer if the number is negative, and returns the new sum. */
  public long add(long bytes) {
    return used.addAndGet(bytes);
  }

  long excess() {
    return Math.max(0, used() - size);
  }

  public Holding hold() {
    return new Holding();
  }

  /** The bytes of one user of the share. One thread uses it at a time. */
  public final class Holding implements AutoCloseable {
    private long held;

    public void set(long bytes) {
      if (bytes != held) {
        add(bytes - held);
        held = bytes;
      }
    }

    /** Returns what the other users leave for this user, which may be negative. */
    public long room() {
      return limit() - used() + held;
    }

    @Override
    public void close() {
      set(0);
    }
  }
}
