package org.raftactors.state.internal.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;

/**
 * The simulated disk of a {@link MemoryDatabase}. It outlives the openings, and has the faults of a
 * real disk. The seed and the order of the calls decide everything that it does.
 *
 * <p>A crash or a close keeps the flushed batches and any number of the batches that follow them,
 * since RocksDB also flushes when it is not asked to.
 */
public final class MemoryDisk {

  private final SplittableRandom random;
  private final NavigableMap<byte[], byte[]> durable = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Change> unflushed = new ArrayList<>();
  private final Map<Fault, Long> failures = new EnumMap<>(Fault.class);
  private @Nullable MemoryDatabase opening;
  private Supplier<Space> space = () -> Space.ENOUGH;
  private LongConsumer batchWatcher = bytes -> {};
  private boolean damaged;
  private boolean keepsDamaged;
  private int readsUntilFailure = -1;
  private int writesUntilFailure = -1;
  private long forgottenBatches;

  /** The room on the disk. */
  public enum Space {
    ENOUGH,
    /** The reserve is reached, so flushes and loads are refused. Batches still fit into memory. */
    SHORT,
    /** Openings, flushes, loads and some batches fail. */
    NONE
  }

  /** A batch, or a part of a load, which may become durable before the batches that precede it. */
  record Change(Consumer<NavigableMap<byte[], byte[]>> effect, boolean loaded) {}

  /** Makes an empty disk. */
  public MemoryDisk(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Opens the database. The previous opening must have been closed, or have crashed. */
  public synchronized MemoryDatabase open() {
    if (opening != null) {
      throw new IllegalStateException("The database is open already");
    }
    if (space.get() == Space.NONE) {
      throw failure(Fault.FULL, "the disk is full");
    }
    opening = new MemoryDatabase(this, new TreeMap<>(durable));
    return opening;
  }

  /** Ends the process that has the database open. Every later use of that opening fails. */
  public synchronized void crash() {
    crash(random.nextBoolean() ? 0 : random.nextInt(unflushed.size() + 1));
  }

  /** Crashes, and keeps the given number of the unflushed batches and parts of loads. */
  public synchronized void crash(int kept) {
    for (int i = 0; i < unflushed.size(); i++) {
      Change change = unflushed.get(i);
      if (i < kept || (change.loaded() && random.nextInt(4) > 0)) {
        change.effect().accept(durable);
      } else if (!change.loaded()) {
        forgottenBatches++;
      }
    }
    unflushed.clear();
    opening = null;
  }

  /** Crashes, and leaves an empty disk without damage. */
  public synchronized void wipe() {
    unflushed.clear();
    durable.clear();
    opening = null;
    damaged = false;
    keepsDamaged = false;
  }

  /** Replaces the closed database by an empty database, and notes that the old files are kept. */
  public synchronized void setAside() {
    if (opening != null) {
      throw new IllegalStateException("An open database cannot be set aside");
    }
    wipe();
    keepsDamaged = true;
  }

  /** Tells whether files that were set aside are still kept. */
  public synchronized boolean keepsDamaged() {
    return keepsDamaged;
  }

  synchronized void deleteDamaged() {
    keepsDamaged = false;
  }

  /** Gives a disk with what has been flushed to this disk, and with its damage. */
  public synchronized MemoryDisk copy() {
    MemoryDisk copy = new MemoryDisk(random.nextLong());
    copy.durable.putAll(durable);
    copy.damaged = damaged;
    copy.keepsDamaged = keepsDamaged;
    return copy;
  }

  /** Fills the disk, or makes room. A full disk fails openings, flushes, loads and some writes. */
  public synchronized void full(boolean isFull) {
    follow(() -> isFull ? Space.NONE : Space.ENOUGH);
  }

  /** From now on, asks for the room whenever it matters. */
  public synchronized void follow(Supplier<Space> room) {
    space = room;
  }

  /** From now on, tells a watcher the size of each batch just before the batch is written. */
  public synchronized void watchBatches(LongConsumer watcher) {
    batchWatcher = watcher;
  }

  /** Tells whether the disk has less than enough room. */
  public synchronized boolean lacksRoom() {
    return space.get() != Space.ENOUGH;
  }

  /** Damages the files, so that all reads fail until they are wiped or set aside. */
  public synchronized void damage() {
    damaged = true;
  }

  /** Tells whether the files are damaged. */
  public synchronized boolean isDamaged() {
    return damaged;
  }

  /** Fails a single read or step of a cursor after the given number of them; -1 fails none. */
  public synchronized void failReadAfter(int reads) {
    readsUntilFailure = reads;
  }

  /**
   * Fails a write, flush or load after the given number of them; -1 fails none. As in RocksDB, that
   * opening then accepts no more writes.
   */
  public synchronized void failWriteAfter(int writes) {
    writesUntilFailure = writes;
  }

  /** Gives the entries that the opening shows, or that the next opening will show. */
  public synchronized NavigableMap<byte[], byte[]> entries() {
    NavigableMap<byte[], byte[]> entries = new TreeMap<>(durable);
    unflushed.forEach(change -> change.effect().accept(entries));
    return entries;
  }

  /** Counts the batches and parts of loads that a crash could lose now. */
  public synchronized int unflushed() {
    return unflushed.size();
  }

  /** Counts the batches that crashes and closes have lost. */
  public synchronized long forgottenBatches() {
    return forgottenBatches;
  }

  /** Counts the calls that have failed because of a kind of fault. */
  public synchronized long failures(Fault fault) {
    return failures.getOrDefault(fault, 0L);
  }

  // The opening calls the following methods, and holds this object's lock.

  @SuppressWarnings("ReferenceEquality")
  boolean isOpenedBy(MemoryDatabase database) {
    return opening == database;
  }

  void beforeRead() {
    if (damaged) {
      throw failure(Fault.DAMAGED, "a file is damaged");
    }
    if (readsUntilFailure >= 0 && readsUntilFailure-- == 0) {
      throw failure(Fault.OTHER, "a read has failed");
    }
  }

  /** A refusal leaves the opening as it is, unlike a failed write. */
  void admitFile() {
    if (space.get() == Space.SHORT) {
      throw failure(Fault.FULL, "the disk is short of room");
    }
  }

  /** A batch goes to memory, so it notices a full disk only if it makes RocksDB flush. */
  void beforeWrite(boolean writesFile) {
    if (space.get() == Space.NONE && (writesFile || oneIn(4))) {
      throw failure(Fault.FULL, "the disk is full");
    }
    if (writesUntilFailure >= 0 && writesUntilFailure-- == 0) {
      throw failure(Fault.OTHER, "a write has failed");
    }
  }

  void beforeBatch(long bytes) {
    batchWatcher.accept(bytes);
  }

  void add(Change change) {
    unflushed.add(change);
  }

  /** Makes all writes durable, which frees the memory of their batches. */
  public synchronized void flush() {
    unflushed.forEach(change -> change.effect().accept(durable));
    unflushed.clear();
  }

  boolean oneIn(int chances) {
    return random.nextInt(chances) == 0;
  }

  private StorageFailure failure(Fault fault, String what) {
    failures.merge(fault, 1L, Long::sum);
    return fault.failure("The simulated state store has failed: " + what, null);
  }
}
