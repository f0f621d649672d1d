package org.raftactors.persistence.rocksdb.internal.database;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.files.OwnerOnly;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbVersion;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.files.StoreThreads;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.segments.LocalFiles;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentKeeper;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the background work of an open database within the space that writes can spare. RocksDB
 * refuses a compaction whose input is larger than that space, and tries again each second. The
 * limit follows the disk on a thread of its own, because all other threads may wait for RocksDB.
 * That thread also closes the new files of RocksDB to other users.
 */
public final class Headroom implements SegmentKeeper.Room {

  private static final Logger LOG = LoggerFactory.getLogger(Headroom.class);
  private static final long UNLIMITED = 1L << 60;

  private final Database database;
  private final RocksDB rocks;
  private final boolean canAbort =
      !RocksDbVersion.running().isBefore(RocksDbVersion.ABORTS_COMPACTIONS);
  private final StoreSettings settings;
  private final long fileSize;
  final Thread thread;
  private volatile boolean pressed;
  private volatile boolean stopped;

  /** The free bytes at which the running trial is aborted, or 0 without a trial. */
  private volatile long trialFloor;

  // Guarded by this.
  private boolean hadRoom;
  private long refusalsWhenIdle;
  private boolean wasStarved;

  Headroom(Database database, StoreSettings settings) {
    this.database = database;
    this.rocks = database.rocks();
    this.settings = settings;
    this.fileSize = DatabaseOptions.fileSize(settings);
    this.thread = StoreThreads.daemon("rocksdb-headroom-" + settings.directory(), this::run);
  }

  /**
   * Returns the bytes that work may borrow without causing the next step of pressure. A small share
   * is always allowed, because a full store could otherwise never free the space of deleted data.
   */
  public static long spare(long free, long minFreeDisk, boolean pressed) {
    long eighth = minFreeDisk / 8;
    return pressed || free < minFreeDisk
        ? Math.max(free - 5 * eighth, free / 4)
        : Math.max(free - 9 * eighth, eighth);
  }

  private static long free(StoreSettings settings) {
    return settings.minFreeDisk() == 0
        ? UNLIMITED
        : Math.min(UNLIMITED, new LocalFiles(settings.directory()).usableBytes());
  }

  /** Limits the compactions that an opening starts. */
  static void beforeOpening(SstFileManager files, StoreSettings settings) {
    files.setMaxAllowedSpaceUsage(UNLIMITED);
    allow(files, spare(free(settings), settings.minFreeDisk(), false));
  }

  /** Uses the buffer of compactions, because a lower maximum would also make flushes fail. */
  private static void allow(SstFileManager files, long bytes) {
    files.setCompactionBufferSize(Math.max(0, UNLIMITED - files.getTotalSize() - bytes));
  }

  public void follow(StorePressure pressure) {
    pressed = pressure != StorePressure.NONE;
  }

  @Override
  public long spareBytes() {
    return spare(free(settings), settings.minFreeDisk(), pressed);
  }

  @Override
  public boolean compactionsLag() throws RocksDBException {
    long due =
        rocks.getLongProperty(database.journal(), "rocksdb.estimate-pending-compaction-bytes");
    return due > 0
        && !isIdle()
        && (due > 16 * fileSize
            || rocks.getColumnFamilyMetaData(database.journal()).levels().get(0).size()
                > 2 * fileSize);
  }

  private boolean isIdle() throws RocksDBException {
    return rocks.getAggregatedLongProperty("rocksdb.compaction-pending") == 0
        && rocks.getLongProperty("rocksdb.num-running-compactions") == 0;
  }

  @Override
  public long refusals() throws RocksDBException {
    return rocks.getLongProperty("rocksdb.background-errors");
  }

  /**
   * Runs a compaction of deleted data. Its output may fit although its input does not, so after a
   * refusal it runs as a <i>trial</i>, which is aborted when it has used up the spare bytes.
   */
  public <T> T compact(Database.Reader<T> compaction)
      throws RocksDBException, DamagedRecordException {
    for (boolean isTrial = false; ; isTrial = true) {
      try {
        if (isTrial) {
          trialFloor = Math.max(1, free(settings) - spareBytes());
          LockSupport.unpark(thread);
        }
        adjust(false);
        return compaction.read(database);
      } catch (RocksDBException e) {
        // RocksDB's Java API has no code for a refusal. An aborted compaction is incomplete.
        Status.Code code = e.getStatus() == null ? null : e.getStatus().getCode();
        if (stopped || (code != Status.Code.Undefined && code != Status.Code.Incomplete)) {
          throw e;
        } else if (isTrial) {
          throw StoreErrors.noRoomTo("compact its files", settings.directory());
        }
      } finally {
        adjust(trialFloor > 0); // Other compactions may have begun without a limit.
      }
    }
  }

  private void run() {
    OwnerOnly rights = new OwnerOnly(settings.directory());
    while (!stopped) {
      rights.follow();
      try {
        database.gradualDeletion().follow(pressed ? 0 : spareBytes());
        adjust(false);
        followRefusals();
      } catch (RocksDBException e) { // The next turn tries again, and writes report a bad disk.
        LOG.debug("RocksDB could not change its options in {}.", settings.directory(), e);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(trialFloor > 0 ? 2 : 100));
      boolean unused = Thread.interrupted(); // An interrupted thread would never pause.
    }
  }

  /** Renews the limit. Compactions also give way if writes have taken the room that they had. */
  private synchronized void adjust(boolean endsTrial) {
    long free = free(settings);
    long sixteenth = settings.minFreeDisk() / 16;
    boolean nearsReserve = hadRoom && free < 9 * sixteenth;
    hadRoom = !nearsReserve && (hadRoom || free > 12 * sixteenth);
    boolean aborts = endsTrial || nearsReserve || free < trialFloor;
    if (aborts) {
      trialFloor = 0;
    }
    allow(database.gradualDeletion().manager(), trialFloor > 0 ? UNLIMITED : spareBytes());
    if (aborts && !stopped && canAbort) {
      rocks.abortAllCompactions();
      rocks.resumeAllCompactions();
    }
  }

  /** RocksDB must not hold back votes and deletions for a compaction that cannot begin. */
  private synchronized void followRefusals() throws RocksDBException {
    long refusals = refusals();
    if (refusals > refusalsWhenIdle && isIdle()) {
      refusalsWhenIdle = refusals;
    }
    boolean starved = refusals - refusalsWhenIdle > 1;
    if (starved != wasStarved) {
      var usual = database.familyOptions();
      var stalls =
          MutableColumnFamilyOptions.builder()
              .setLevel0SlowdownWritesTrigger(
                  starved ? 1 << 20 : usual.level0SlowdownWritesTrigger())
              .setLevel0StopWritesTrigger(starved ? 1 << 20 : usual.level0StopWritesTrigger());
      for (var family : database.all()) {
        try {
          rocks.setOptions(family, stalls.build());
        } catch (RocksDBException e) { // The options hold, even if their file finds no room.
          LOG.debug("RocksDB could not save its options in {}.", settings.directory(), e);
        }
      }
      wasStarved = starved;
      LOG.warn(
          "Compactions in {} {}.",
          settings.directory(),
          starved ? "wait for disk space" : "have caught up");
    }
  }

  void stop() {
    stopped = true;
    LockSupport.unpark(thread);
  }
}
