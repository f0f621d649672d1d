package org.raftactors.cluster.nodesim.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The disk of one machine as its stores experience it. Its faults and its observers outlive the
 * processes. The free space is that of the file system, less what the store holds.
 */
public final class StoreDevice {

  private final SimulatedStores stores;
  private final List<ProcessStores> processes = new ArrayList<>();
  private final List<Consumer<Batch>> observers = new ArrayList<>();
  private final List<Runnable> hanging = new ArrayList<>();
  private long minNanos = Duration.ofMillis(1).toNanos();
  private long maxNanos = Duration.ofMillis(4).toNanos();
  private boolean hangs;
  private boolean broken;
  private boolean hasFailed;
  private int failingWrites;
  private long freeBytesLimit = Long.MAX_VALUE;

  StoreDevice(SimulatedStores stores) {
    this.stores = stores;
  }

  /** Returns the stores of a process that starts on this machine, for its node environment. */
  public ProcessStores newProcess(ProcessEnvironment process) {
    synchronized (stores) {
      ProcessStores started = new ProcessStores(this, process);
      processes.add(started);
      return started;
    }
  }

  /** Sets the range from which the duration of each further sync is drawn. It is 1 to 4 ms. */
  public void syncTime(Duration min, Duration max) {
    synchronized (stores) {
      minNanos = min.toNanos();
      maxNanos = max.toNanos();
    }
  }

  /** Lets no write and no opening finish until {@link #resume}. */
  public void hang() {
    synchronized (stores) {
      hangs = true;
    }
  }

  /** Ends {@link #hang}. */
  public void resume() {
    synchronized (stores) {
      hangs = false;
      List<Runnable> waiting = List.copyOf(hanging);
      hanging.clear();
      waiting.forEach(Runnable::run);
    }
  }

  /** Fails the next writes. Each failure closes the store, and may leave its batch stored. */
  public void failNextWrites(int count) {
    synchronized (stores) {
      failingWrites = count;
    }
  }

  /** Fails all writes and openings until {@link #repair}. */
  public void fail() {
    synchronized (stores) {
      broken = true;
    }
  }

  /** Ends {@link #fail} and {@link #failNextWrites}. */
  public void repair() {
    synchronized (stores) {
      broken = false;
      hasFailed = false;
      failingWrites = 0;
    }
  }

  /** Shows the stores at most so many free bytes, whatever the file system has. */
  public void limitFreeBytes(long limit) {
    synchronized (stores) {
      freeBytesLimit = limit;
    }
  }

  /** Tells an observer of each batch as it becomes durable, which is before it is acknowledged. */
  public void onDurable(Consumer<Batch> observer) {
    synchronized (stores) {
      observers.add(observer);
    }
  }

  /** Tells whether a batch is being written, or waits for the mark before it is acknowledged. */
  public boolean isWriteInFlight() {
    synchronized (stores) {
      return processes.stream().anyMatch(ProcessStores::isWriteInFlight);
    }
  }

  /**
   * Ends all processes of this machine for their stores. This writes to files, so call it just
   * before the file system loses its power.
   *
   * @return the batches that had been durable, and are lost now
   */
  public List<Batch> powerCut(LastBatch fate) {
    synchronized (stores) {
      List<Batch> lost = new ArrayList<>();
      List.copyOf(processes).forEach(process -> lost.addAll(process.end(fate)));
      return lost;
    }
  }

  /** Deletes a persistence id from a stopped store, as a cleanup by mistake would. */
  public void forget(Path directory, String persistenceId) {
    synchronized (stores) {
      try (StoreFiles files = new StoreFiles(stores, directory, directory)) {
        Change change = new Change.Forgotten(persistenceId, Instant.EPOCH);
        Batch last = Objects.requireNonNull(files.lastBatch());
        Batch batch = stores.append(last, Objects.requireNonNull(files.mark()), List.of(change));
        files.writeLastBatch(batch);
        durable(batch);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  SimulatedStores stores() {
    return stores;
  }

  void ended(ProcessStores process) {
    processes.remove(process);
  }

  /** Tells whether a living process holds a lock on a directory that excludes a further user. */
  boolean isLocked(Path directory, boolean forWriting) {
    return processes.stream().anyMatch(process -> process.excludes(directory, forWriting));
  }

  long drawSyncNanos(RandomGenerator random) {
    return minNanos >= maxNanos ? minNanos : random.nextLong(minNanos, maxNanos + 1);
  }

  /** Keeps a task until the disk resumes, and returns false if the disk does not hang. */
  boolean holdsBack(Runnable onResume) {
    if (hangs) {
      hanging.add(onResume);
    }
    return hangs;
  }

  /** Tells whether a write has failed since {@link #fail}, so that the store knows of the fault. */
  public boolean hasFailedForGood() {
    return hasFailed;
  }

  public boolean hangs() {
    return hangs;
  }

  boolean isBroken() {
    return broken;
  }

  boolean failsThisWrite() {
    hasFailed = broken;
    if (failingWrites > 0) {
      failingWrites--;
      return true;
    }
    return broken;
  }

  long freeBytesLimit() {
    return freeBytesLimit;
  }

  void durable(Batch batch) {
    if (batch.announce()) {
      observers.forEach(observer -> observer.accept(batch));
    }
  }
}
