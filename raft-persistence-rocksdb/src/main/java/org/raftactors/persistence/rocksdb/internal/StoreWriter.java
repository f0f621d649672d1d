package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.database.DirectoryCheck;
import org.raftactors.persistence.rocksdb.internal.files.DamageFlag;
import org.raftactors.persistence.rocksdb.internal.files.FreeSpace;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.files.TornEnds;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.raftactors.persistence.rocksdb.internal.segments.Segments;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers what is queued into one batch and one sync, and answers after it. The <i>writer
 * thread</i> is the thread that holds this writer's lock. That is the store's own thread, or for
 * one round an event loop that {@link LoopWrites} has chosen. Only the store's own thread waits for
 * tasks and opens the database.
 *
 * <p>A failed write or sync fails everything in the batch and in the queue. The database is then
 * closed and opened again, because after a failed sync only its recovery tells what is on disk;
 * until that has worked, nothing is written and everything is failed at once.
 */
final class StoreWriter implements Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(StoreWriter.class);

  /** One lets a single thread go first; more than a few gain nothing. */
  private static final int YIELDS = 4;

  private final StoreEngine engine;
  private final StoreSettings settings;
  private final StoreQueue queue;
  private final StoreCounters counters;
  private final LoopWrites loops;

  /** Guards all fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  private final List<StoreTask<?>> batch = new ArrayList<>();

  /** Those who wait for the next opening; it is then not put off. */
  private final List<StoreTask<?>> openRequests = new ArrayList<>();

  private @Nullable WriterSession session;

  /** Set when the files turned out to be damaged: opening them again would make it worse. */
  private @Nullable RocksDbStoreException closedForGood;

  private String lastLogged = "";
  private long backoffNanos;

  /** False once an opening met what does not pass by itself. */
  private boolean triesAgain = true;

  private boolean stopping;

  /** True after the first opening. From then on, a missing database is lost instead of new. */
  private boolean hasBeenOpen;

  private long directoryCheckedAt = System.nanoTime();

  StoreWriter(StoreEngine engine) {
    this.engine = engine;
    this.settings = engine.settings();
    this.queue = engine.queue();
    this.counters = engine.storeCounters();
    this.loops = new LoopWrites(queue, this::tryRound);
  }

  LoopWrites loops() {
    return loops;
  }

  @Override
  public void run() {
    lock.lock();
    try {
      work();
    } finally {
      lock.unlock();
    }
  }

  private void work() {
    try {
      tryOpen();
      while (!stopping) {
        counters.watchDisk(settings.directory());
        if (session == null) {
          waitAndReopen();
        } else {
          writeNextBatch(session);
        }
      }
      if (session != null) {
        session.database().flush();
      }
    } catch (InterruptedException e) {
      LOG.error("The writer of the RocksDB store at {} was interrupted.", settings.directory(), e);
    } finally {
      closeSession();
      engine.closed();
      failAll(StoreErrors.closed(settings.directory()));
    }
  }

  private void writeNextBatch(WriterSession current) throws InterruptedException {
    long due = Math.min(current.nanosUntilMark(), engine.freeSpace().nanosUntilDue());
    boolean severalAreBusy = batch.size() > 1;
    lock.unlock();
    try {
      queue.await(Math.min(due, StoreCounters.DISK_INTERVAL_NANOS));
      if (severalAreBusy && !loops.isInUse()) {
        letOthersAdd();
      }
    } finally {
      lock.lock();
    }
    if (session != null && !stopping) { // A loop's round may have changed both.
      round(session);
    }
  }

  /** Runs a round on the caller's thread. Returns false if the store's thread has work left. */
  private boolean tryRound() {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      WriterSession current = session;
      if (current == null || stopping) {
        return false;
      }
      long untilMark = current.nanosUntilMark();
      round(current);
      return session != null
          && !stopping
          && queue.isEmpty()
          && (untilMark != Long.MAX_VALUE || current.nanosUntilMark() == Long.MAX_VALUE);
    } catch (RuntimeException | Error e) { // The loop would go on, and leave the batch unanswered.
      failAndClose(e);
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** Takes a batch from the queue, writes, syncs and indexes it, and answers its tasks. */
  private void round(WriterSession current) {
    long began = System.nanoTime();
    batch.clear();
    FreeSpace freeSpace = engine.freeSpace();
    freeSpace.check();
    current.database().headroom().follow(freeSpace.pressure());
    long bytes = 0;
    try {
      StoreTask<?> task = queue.poll();
      while (task != null) {
        if (task instanceof StopRequest) {
          stopping = true;
          break;
        }
        stage(current, task);
        bytes += task.bytes();
        task = bytes < settings.maxBatchBytes() ? queue.poll() : null;
      }
      commit(current);
      watchDirectory(current.database());
      if (current.nanosUntilMark() == 0 || stopping) {
        counters.commitStarts();
        // A stop is not clean while the store has not been read since the last one that was not.
        current.writeMark(stopping && !engine.scrubPending());
        counters.marked();
      }
    } catch (RocksDBException | IOException | RuntimeException | Error e) {
      // An Error, too: a writer that died silently would leave every persistent actor waiting.
      failAndClose(e);
      return;
    }
    if (bytes > 0) {
      loops.took(System.nanoTime() - began);
    }
    freeSpace.written(bytes);
    current.count(counters);
    engine.deleted(current);
    batch.forEach(StoreTask::succeed);
    current.reset();
  }

  private void watchDirectory(Database database) throws IOException {
    long now = System.nanoTime();
    if (now - directoryCheckedAt >= StoreCounters.DISK_INTERVAL_NANOS) {
      directoryCheckedAt = now;
      DirectoryCheck.requireStillThere(settings);
      Segments segments = database.segments();
      if (segments != null) {
        segments.log().requireActiveFile();
      }
    }
  }

  /**
   * On busy processors other actors run first, and their writes share this batch's sync. On idle
   * ones nobody waits for a processor, and this returns at once.
   */
  @SuppressWarnings("ThreadPriorityCheck") // no correctness depends on it
  private static void letOthersAdd() {
    for (int i = 0; i < YIELDS; i++) {
      Thread.yield();
    }
  }

  private void stage(WriterSession current, StoreTask<?> task) throws RocksDBException {
    try {
      task.stage(current);
      batch.add(task);
    } catch (RocksDbStoreException e) {
      // By contract it has changed nothing: the others in the batch are not concerned.
      counters.writeRefused();
      if (e.reason() != Reason.NO_SPACE) { // Which is logged once, and may concern very many.
        LOG.warn("Refused: {}", e.getMessage());
      }
      e.damage().ifPresent(engine::damageFound);
      task.fail(e);
    } catch (RocksDBException | RuntimeException | Error e) {
      batch.add(task);
      throw e;
    }
  }

  private void commit(WriterSession current) throws RocksDBException {
    current.database().requireHealthy();
    if (current.isEmpty()) {
      return;
    }
    Batch complete = current.complete();
    counters.commitStarts();
    engine.committer().commit(current.database(), complete);
    counters.committed(settings.sync());
    current.committed();
    engine.synced(current.durableBatch());
  }

  private void failAndClose(Throwable cause) {
    RocksDbStoreException failure = failureOf(cause);
    counters.commitFailed();
    LOG.error("{} ({} operations failed)", failure.getMessage(), batch.size(), cause);
    RocksDbStoreException unavailable = unavailableAfter(failure, cause);
    // First of all, so that those who try again at once are failed at once.
    engine.unavailable(unavailable);
    batch.forEach(task -> failUnlessOpening(task, failure));
    batch.clear();
    for (StoreTask<?> task = queue.poll(); task != null; task = queue.poll()) {
      failUnlessOpening(task, unavailable);
    }
    closeSession();
    backoffNanos = settings.reopenBackoffMin().toNanos();
  }

  /** The error for operations that were under way: these may be stored or not. */
  private RocksDbStoreException failureOf(Throwable cause) {
    if (StoreErrors.isCorruption(cause)) {
      RocksDbStoreException damaged = StoreErrors.writeMetDamage(settings.directory(), cause);
      DamageFlag.raise(settings.directory(), String.valueOf(cause.getMessage()));
      closedForGood = damaged;
      return damaged;
    }
    return StoreErrors.writeFailed(settings.directory(), cause);
  }

  /** The error for operations that were not begun. */
  private RocksDbStoreException unavailableAfter(RocksDbStoreException failure, Throwable cause) {
    if (failure.reason() == Reason.CORRUPTED) {
      return failure;
    }
    return StoreErrors.isNoSpace(settings.directory(), cause)
        ? StoreErrors.full(settings.directory(), cause)
        : StoreErrors.unavailable(settings.directory(), failure);
  }

  private void failUnlessOpening(StoreTask<?> task, RocksDbStoreException cause) {
    if (task instanceof StopRequest) {
      stopping = true;
    } else if (task instanceof OpenRequest) {
      openRequests.add(task);
    } else {
      task.fail(cause);
    }
  }

  private void waitAndReopen() throws InterruptedException {
    long start = System.nanoTime();
    while (openRequests.isEmpty() && !stopping) {
      long left = triesAgain ? backoffNanos - (System.nanoTime() - start) : Long.MAX_VALUE;
      if (left <= 0) {
        break;
      }
      queue.await(left);
      StoreTask<?> task = queue.poll();
      if (task != null) {
        failUnlessOpening(task, engine.whyNotOpen());
      }
    }
    if (!stopping) {
      tryOpen();
    }
  }

  private void tryOpen() {
    try {
      if (closedForGood != null) {
        throw closedForGood;
      }
      if (hasBeenOpen) {
        DirectoryCheck.requireStillThere(settings);
      }
      takeDirectory();
      Database database = Database.open(settings, engine.memory());
      session = openSession(database);
      engine.endMayBeMissed(TornEnds.settle(settings.directory()));
      engine.freeSpace().measure();
      engine.opened(database, session);
      hasBeenOpen = true;
      lastLogged = "";
      openRequests.forEach(StoreTask::succeed);
      openRequests.clear();
    } catch (RuntimeException | Error e) {
      RocksDbStoreException failure = StoreErrors.notOpened(settings.directory(), e);
      String message = String.valueOf(failure.getMessage());
      triesAgain = failure.reason() != Reason.CORRUPTED && failure.reason() != Reason.FORMAT;
      if (!message.equals(lastLogged)) { // Not at each attempt.
        LOG.error("{} {}", message, nextAttempt(), failure);
        lastLogged = message;
      }
      engine.unavailable(failure);
      if (failure.reason() != Reason.NO_SPACE) {
        engine.freeSpace().measureIfShort();
      }
      failAll(failure);
      closeSession();
      backoffNanos =
          Math.min(
              Math.max(settings.reopenBackoffMin().toNanos(), 2 * backoffNanos),
              settings.reopenBackoffMax().toNanos());
    }
  }

  private void takeDirectory() {
    DirectoryCheck.create(settings);
    try {
      if (!OpenDirectories.take(settings.directory(), engine, settings.closeTimeout())) {
        throw StoreErrors.locked(settings, "this process has it open", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.unavailable(settings.directory(), e);
    }
  }

  private String nextAttempt() {
    return triesAgain
        ? "Next attempts from every %s to every %s."
            .formatted(settings.reopenBackoffMin(), settings.reopenBackoffMax())
        : "It is not tried again until RocksDbStores.open asks for it, or the next start.";
  }

  private WriterSession openSession(Database database) {
    try {
      engine.checkIdentity(database.identity());
      database.openLog(settings);
      return database.read(
          "its header",
          db -> {
            engine.knownDamage().load(db);
            return new WriterSession(db, settings, engine.freeSpace());
          });
    } catch (RuntimeException | Error e) {
      database.close();
      throw e;
    }
  }

  private void failAll(RocksDbStoreException cause) {
    for (StoreTask<?> task = queue.poll(); task != null; task = queue.poll()) {
      failUnlessOpening(task, cause);
    }
    openRequests.forEach(request -> request.fail(cause));
    openRequests.clear();
  }

  private void closeSession() {
    if (session != null) {
      session.close();
      session.database().close();
      session = null;
    }
    OpenDirectories.release(engine);
  }
}
