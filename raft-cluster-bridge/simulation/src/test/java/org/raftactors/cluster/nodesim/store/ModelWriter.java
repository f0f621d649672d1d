package org.raftactors.cluster.nodesim.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.raftactors.persistence.rocksdb.internal.StoreRules;

/**
 * The model of the writer thread of a store, as a chain of tasks of its process. It gathers the
 * queue into a batch, syncs the batch, writes the mark if that is due, and only then answers. A
 * failure closes the store, which opens again after a pause.
 */
final class ModelWriter {

  /** An opening writes a few files, and needs this much room. */
  private static final long OPENING_BYTES = 64 << 10;

  private static final String NO_SPACE = "No space left on device";

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  private final StoreDevice device;
  private final Object lock;
  private final ProcessEnvironment process;
  private final StoreRules rules;
  private final Path directory;
  private final StoreFiles files;
  private final ModelCounters counters;
  private final Queue<Operation<?>> queue = new ArrayDeque<>();
  private final List<Operation<?>> batch = new ArrayList<>();
  private final List<CompletableFuture<Done>> openRequests = new ArrayList<>();

  private @Nullable OpenLog log;
  private Session session;
  private @Nullable RocksDbStoreException whyNotOpen;
  private @Nullable Batch lastKnown;
  private boolean created;
  private boolean lacksEnd;

  /** What the disk is doing or is about to do; null while the writer is idle. */
  private @Nullable Step current;

  private List<Change> unsynced = List.of();
  private long unmarkedSince;
  private Duration backOff = Duration.ZERO;
  private boolean closing;
  private boolean ended;

  ModelWriter(
      StoreDevice device,
      ProcessEnvironment process,
      StoreRules rules,
      Path directory,
      StoreFiles files) {
    this.device = device;
    this.lock = device.stores();
    this.process = process;
    this.rules = rules;
    this.directory = directory;
    this.files = files;
    this.counters = new ModelCounters(rules, process);
    this.session = newSession();
  }

  void start() {
    afterSync(this::open);
    after(StoreRules.MEASURING_INTERVAL.toNanos(), this::watchDisk);
  }

  /** Completes when the store is open, and makes a new attempt if the last attempt has failed. */
  CompletableFuture<Done> whenOpen() {
    synchronized (lock) {
      if (ended || log != null) {
        return submit(Operation.read(contents -> Done.getInstance()));
      }
      CompletableFuture<Done> request = new CompletableFuture<>();
      openRequests.add(request);
      reopen();
      return request;
    }
  }

  <T> CompletableFuture<T> submit(Operation<T> operation) {
    synchronized (lock) {
      if (whyNotOpen != null) {
        operation.fail(whyNotOpen);
      } else if (operation.bytes() > rules.maxWriteBytes()) {
        counters.refusedWrites++;
        operation.fail(rules.tooLarge(operation.bytes()));
      } else {
        queue.add(operation);
        wake();
      }
      return operation.answer();
    }
  }

  /** Finishes the queue without taking time, unless the disk hangs, and closes the store. */
  void close() {
    synchronized (lock) {
      closing = true;
      while (!ended && !device.hangs() && current != null) {
        finish(current);
      }
      if (!ended && current == null) {
        afterSync(this::stop);
        close();
      }
    }
  }

  /** Ends the store with its process, and returns the synced batch that was lost, if any. */
  Optional<Batch> crash(LastBatch fate) {
    ended = true;
    try (OpenLog open = log) {
      log = null;
      return open == null ? Optional.empty() : open.crash(fate, unsynced);
    } catch (IOException e) {
      return Optional.empty(); // A disk that takes no writes leaves the batch absent.
    }
  }

  boolean isOpen() {
    return log != null;
  }

  boolean isWriteInFlight() {
    return log != null && !session.changes().isEmpty();
  }

  /** Returns the last synced batch that this store has seen; null before the first opening. */
  @Nullable Batch lastKnown() {
    return lastKnown;
  }

  boolean created() {
    return created;
  }

  @Nullable RocksDbStoreException whyNotOpen() {
    return whyNotOpen;
  }

  boolean lacksEnd() {
    return lacksEnd;
  }

  void trustEnd() throws IOException {
    Files.deleteIfExists(files.unreadableEnd());
    lacksEnd = false;
  }

  void replayed(int records) {
    counters.replayedRecords += records;
  }

  RocksDbCounters counters() {
    return counters.snapshot(queue.size(), queue.stream().mapToLong(Operation::bytes).sum());
  }

  private void wake() {
    if (current == null && log != null && (!queue.isEmpty() || isMarkDue())) {
      begin(0, this::gather);
    }
  }

  private void gather() throws IOException {
    long bytes = 0;
    while (!queue.isEmpty() && bytes < rules.maxBatchBytes()) {
      Operation<?> operation = queue.remove();
      try {
        operation.stage(session);
        batch.add(operation);
        bytes += operation.bytes();
      } catch (RocksDbStoreException e) {
        counters.refusedWrites++;
        operation.fail(e);
      }
    }
    unsynced = session.changes();
    if (unsynced.isEmpty()) {
      markIfDue();
    } else {
      long batchBytes = bytes;
      counters.syncStarts();
      afterSync(() -> commit(batchBytes));
    }
  }

  private void commit(long bytes) throws IOException {
    OpenLog open = Objects.requireNonNull(log);
    counters.syncEnds();
    if (freeBytes() <= bytes) {
      throw new IOException(NO_SPACE);
    }
    if (device.failsThisWrite()) {
      if (process.random().nextBoolean()) {
        open.append(unsynced); // The write has reached the disk, and only its sync has failed.
      }
      throw new IOException("Input/output error");
    }
    boolean wasMarked = open.isMarked();
    open.append(unsynced);
    counters.committed(unsynced, bytes);
    unsynced = List.of();
    lastKnown = open.last();
    if (wasMarked) {
      unmarkedSince = process.nanoTime();
      awaitMark(unmarkedSince);
    }
    markIfDue();
  }

  /** Wakes the writer when the mark is due. The clock of a process may run slower than timers. */
  private void awaitMark(long since) {
    long left = rules.markInterval().toNanos() - (process.nanoTime() - since);
    if (left <= 0) {
      if (batch.isEmpty()) {
        wake();
      }
    } else if (since == unmarkedSince) {
      after(left, () -> awaitMark(since));
    }
  }

  private boolean isMarkDue() {
    return log != null
        && !log.isMarked()
        && (session.isMarkRequested()
            || process.nanoTime() - unmarkedSince >= rules.markInterval().toNanos());
  }

  private void markIfDue() {
    if (!isMarkDue()) {
      answer();
      return;
    }
    counters.syncStarts();
    afterSync(
        () -> {
          counters.syncEnds();
          if (device.isBroken()) {
            throw new IOException("Input/output error");
          }
          Objects.requireNonNull(log).writeMark(false);
          answer();
        });
  }

  private void answer() {
    List<Operation<?>> done = List.copyOf(batch);
    batch.clear();
    session.nextBatch();
    done.forEach(operation -> operation.succeed(contents()));
    wake();
  }

  private void watchDisk() {
    after(StoreRules.MEASURING_INTERVAL.toNanos(), this::watchDisk);
    if (log != null && !device.hangs()) {
      if (files.holdStore()) {
        measure();
      } else {
        fail(new IOException("The files of the store were deleted while it was open."));
      }
    }
  }

  private void measure() {
    try {
      long free = freeBytes();
      rules.measured(free);
      counters.measured(free, Files.getFileStore(directory).getTotalSpace());
    } catch (IOException e) {
      // As in the real store, the last measurement stays, and the next write tells the cause.
    }
  }

  private long freeBytes() throws IOException {
    long held = log == null ? 0 : log.last().contents().bytes();
    long free = Files.getFileStore(directory).getUsableSpace() - held;
    return Math.max(0, Math.min(free, device.freeBytesLimit()));
  }

  private void fail(IOException cause) {
    RocksDbStoreException failure = rules.writeFailed(cause);
    counters.syncEnds();
    counters.failedBatches++;
    List<Operation<?>> underWay = List.copyOf(batch);
    backOff = Duration.ZERO;
    unavailable(isNoSpace(cause) ? rules.full(cause) : rules.unavailable(failure));
    underWay.forEach(operation -> operation.fail(failure));
  }

  private void reopen() {
    if (log == null && current == null) {
      afterSync(this::open);
    }
  }

  private void open() {
    try {
      log = openLog();
    } catch (RocksDbStoreException e) {
      notOpened(e);
      return;
    } catch (IOException e) {
      String message = "The store at %s cannot be opened (%s).".formatted(directory, e);
      notOpened(isNoSpace(e) ? rules.full(e) : rules.error(Reason.IO, message));
      return;
    }
    if (lastKnown == null) {
      created = log.created();
    } else {
      counters.reopens++;
    }
    lastKnown = log.last();
    lacksEnd = Files.exists(files.unreadableEnd());
    whyNotOpen = null;
    measure();
    List<CompletableFuture<Done>> requests = List.copyOf(openRequests);
    openRequests.clear();
    requests.forEach(request -> request.complete(Done.getInstance()));
    wake();
  }

  private void notOpened(RocksDbStoreException failure) {
    if (failure.reason() != Reason.NO_SPACE && rules.pressure() != StorePressure.NONE) {
      measure();
    }
    unavailable(failure);
  }

  private OpenLog openLog() throws IOException {
    if (lastKnown != null && !files.holdStore()) {
      throw rules.error(
          Reason.DIRECTORY,
          "The files in %s were deleted or moved while the store was open.".formatted(directory));
    }
    SlotFile.createDirectory(directory);
    if (device.isLocked(directory, true)) {
      throw rules.locked();
    }
    if (device.isBroken()) {
      throw new IOException("Input/output error");
    }
    if (freeBytes() < OPENING_BYTES) {
      throw new IOException(NO_SPACE);
    }
    OpenLog opened = new OpenLog(device, rules, files, process::randomUuid);
    if (lastKnown != null && !lastKnown.storeId().equals(opened.last().storeId())) {
      throw rules.refused(
          new StoreVerdict(StoreVerdict.Kind.OTHER_STORE, "the directory now holds another store"));
    }
    return opened;
  }

  private void stop() throws IOException {
    if (log != null && !device.isBroken()) {
      log.writeMark(true);
    }
    ended = true;
    unavailable(rules.closed());
  }

  /** Closes the log, fails everything that waits, and plans the next opening. */
  private void unavailable(RocksDbStoreException failure) {
    files.close();
    log = null;
    current = null;
    whyNotOpen = failure;
    session = newSession();
    unsynced = List.of();
    batch.clear();
    if (failure.reason() == Reason.NO_SPACE) {
      rules.exhausted();
    }
    if (failure.reason() == Reason.CORRUPTED) {
      rules.tellWatchers(ModelStore.verdictOf(failure).detail());
    } else if (!closing) {
      backOff = rules.backOffAfter(backOff);
      after(backOff.toNanos(), () -> reopenAfter(failure));
    }
    while (!queue.isEmpty()) {
      queue.remove().fail(failure);
    }
    List<CompletableFuture<Done>> requests = List.copyOf(openRequests);
    openRequests.clear();
    requests.forEach(request -> request.completeExceptionally(failure));
  }

  private void reopenAfter(RocksDbStoreException failure) {
    if (failure.equals(whyNotOpen)) { // Otherwise a later attempt has taken over.
      reopen();
    }
  }

  private Session newSession() {
    return new Session(rules, this::contents);
  }

  private StoreContents contents() {
    return Objects.requireNonNull(lastKnown).contents();
  }

  private static boolean isNoSpace(IOException failure) {
    return String.valueOf(failure.getMessage()).contains(NO_SPACE);
  }

  private void afterSync(Step step) {
    begin(Math.max(1, device.drawSyncNanos(process.random())), step);
  }

  /** Makes a step the current step. A step that takes time uses the disk, and so it can hang. */
  private void begin(long nanos, Step step) {
    current = step;
    after(
        nanos,
        () -> {
          boolean due = step.equals(current);
          if (due && (nanos == 0 || !device.holdsBack(() -> resume(step)))) {
            finish(step);
            if (closing) {
              close();
            }
          }
        });
  }

  private void resume(Step step) {
    if (!ended && step.equals(current)) {
      begin(1, step);
    }
  }

  private void finish(Step step) {
    current = null;
    try {
      step.run();
    } catch (IOException e) {
      fail(e);
    }
  }

  private void after(long nanos, Runnable task) {
    Executor executor = nanos == 0 ? process.executor() : process.delayed(Duration.ofNanos(nanos));
    executor.execute(
        () -> {
          synchronized (lock) {
            if (!ended) {
              task.run();
            }
          }
        });
  }
}
