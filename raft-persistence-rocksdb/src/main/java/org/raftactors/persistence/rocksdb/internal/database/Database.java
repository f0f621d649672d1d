package org.raftactors.persistence.rocksdb.internal.database;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.files.DamageFlag;
import org.raftactors.persistence.rocksdb.internal.files.GradualDeletion;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.OwnerOnly;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.files.StoreThreads;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.RocksRows;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreIdentity;
import org.raftactors.persistence.rocksdb.internal.segments.Events;
import org.raftactors.persistence.rocksdb.internal.segments.IndexRows;
import org.raftactors.persistence.rocksdb.internal.segments.LocalFiles;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentDirectory;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentLimits;
import org.raftactors.persistence.rocksdb.internal.segments.Segments;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB database with its column families. Calls on a closed database crash the process,
 * so every thread but the writer, which alone opens and closes, reads through {@link #read}:
 * closing waits for such reads, and reads after it fail.
 */
public final class Database implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Database.class);

  private static final List<String> COLUMN_FAMILIES = List.of("journal", "snapshots", "meta");

  /** A bounded piece of reading. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(Database database) throws RocksDBException, DamagedRecordException;
  }

  private final Path directory;
  private final DBOptions options;

  /** Null if it is only read. */
  private final @Nullable GradualDeletion gradualDeletion;

  private final ColumnFamilyOptions familyOptions;
  private final RocksDB db;
  private final List<ColumnFamilyHandle> handles;
  private final WriteOptions writeOptions;
  private final StoreIdentity identity;
  private final RocksRows stored;
  private final boolean createsSegments;

  // Set by the opening, before another thread sees the database.
  private Rows rows;
  private Events events;
  private @Nullable Segments segments;
  private @Nullable Thread keeper;
  private @Nullable Headroom headroom;

  /** Fair, so that a stream of readers cannot keep the closing thread waiting. */
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(true);

  private boolean closed;

  private Database(
      Path directory,
      @Nullable StoreSettings settings,
      DBOptions options,
      @Nullable GradualDeletion gradualDeletion,
      ColumnFamilyOptions familyOptions,
      List<ColumnFamilyHandle> handles,
      RocksDB db)
      throws RocksDBException, DamagedRecordException {
    this.directory = directory;
    this.options = options;
    this.gradualDeletion = gradualDeletion;
    this.familyOptions = familyOptions;
    this.handles = handles;
    this.db = db;
    this.writeOptions = new WriteOptions().setSync(settings != null && settings.sync());
    this.createsSegments = settings != null && settings.form() != StoreSettings.Form.ROCKSDB;
    this.stored = new RocksRows(db, handles);
    this.rows = stored;
    this.events = new Events(stored, null);
    try {
      this.identity = MetaTable.identify(this);
    } catch (RocksDBException | DamagedRecordException e) {
      close();
      throw e;
    }
  }

  /**
   * Opens or creates the database; recovers its log; checks that it is one of ours. Nothing else in
   * this process may have the directory open.
   */
  public static Database open(StoreSettings settings, StoreMemory memory) {
    StoreErrors.refuseLaterFormat(settings.directory());
    UnfinishedCreation.remove(settings);
    DirectoryCheck.refuseUnusable(settings);
    ForeignDatabaseCheck.refuseForeign(settings, COLUMN_FAMILIES);
    OwnerOnly.restrictAll(settings.markDirectory(), OwnFiles.MARKS);
    try {
      return openOnce(settings, memory);
    } catch (RocksDbStoreException e) {
      if (e.reason() == Reason.NO_SPACE && GradualDeletion.deleteAll(settings.directory())) {
        return openOnce(settings, memory);
      }
      throw e;
    } finally {
      OwnerOnly.restrictAll(settings.directory(), OwnFiles.ALL);
    }
  }

  private static Database openOnce(StoreSettings settings, StoreMemory memory) {
    DirectoryLock.checkLogs(settings);
    DBOptions options = DatabaseOptions.database(settings, memory);
    ColumnFamilyOptions familyOptions = DatabaseOptions.columnFamily(settings, memory);
    List<ColumnFamilyDescriptor> families = families(familyOptions);
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    OpeningLeftovers leftovers = OpeningLeftovers.before(settings.directory());
    GradualDeletion gradualDeletion = null;
    RocksDB db;
    try {
      gradualDeletion = GradualDeletion.of(options, settings, DatabaseOptions.fileSize(settings));
      Headroom.beforeOpening(gradualDeletion.manager(), settings);
      db = RocksDB.open(options, settings.directory().toString(), families, handles);
    } catch (RocksDBException e) {
      familyOptions.close();
      options.close();
      if (gradualDeletion != null) {
        gradualDeletion.close();
      }
      RocksDbStoreException failure = StoreErrors.opening(settings, e);
      if (failure.reason() != Reason.LOCKED) {
        leftovers.remove();
      }
      throw failure;
    }
    try {
      return new Database(
          settings.directory(), settings, options, gradualDeletion, familyOptions, handles, db);
    } catch (RocksDBException e) {
      throw StoreErrors.opening(settings, e);
    } catch (DamagedRecordException e) {
      throw StoreErrors.damaged(settings.directory(), "a store header", e);
    }
  }

  /**
   * Opens a database without writing to its directory.
   *
   * @param upToUnreadable true to leave out what the logs hold from their first unreadable place on
   */
  public static Database openReadOnly(Path directory, Path logDirectory, boolean upToUnreadable) {
    DBOptions options = DatabaseOptions.readOnly(upToUnreadable).setWalDir(logDirectory.toString());
    ColumnFamilyOptions familyOptions = new ColumnFamilyOptions();
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try {
      RocksDB db =
          RocksDB.openReadOnly(options, directory.toString(), families(familyOptions), handles);
      return new Database(directory, null, options, null, familyOptions, handles, db);
    } catch (RocksDBException e) {
      familyOptions.close();
      options.close();
      throw StoreErrors.openingToRead(directory, e);
    } catch (DamagedRecordException e) {
      throw StoreErrors.damaged(directory, "a store header", e);
    }
  }

  private static List<ColumnFamilyDescriptor> families(ColumnFamilyOptions familyOptions) {
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions));
    for (String name : COLUMN_FAMILIES) {
      families.add(
          new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.US_ASCII), familyOptions));
    }
    return families;
  }

  /** Recovers the segments, gives the store the form of the settings, and starts the keeper. */
  public void openLog(StoreSettings settings) {
    headroom = new Headroom(this, settings);
    headroom.thread.start();
    Segments opened;
    try {
      opened =
          Segments.open(
              segmentDirectory(),
              stored,
              settings.form(),
              SegmentLimits.of(settings),
              headroom,
              HighWaterMark.witness(settings, identity));
    } catch (RocksDBException e) {
      throw StoreErrors.opening(settings, e);
    } catch (DamagedRecordException e) {
      throw StoreErrors.damaged(directory, "segments", e);
    } catch (UncheckedIOException e) {
      throw StoreErrors.isNoSpace(directory, e)
          ? StoreErrors.full(directory, e)
          : StoreErrors.files(directory, "its log", e);
    }
    if (opened != null) {
      segments = opened;
      events = opened.events();
      keeper = StoreThreads.daemon("rocksdb-segments-" + directory, opened.keeper()::run);
      opened.log().wakes(keeper);
      keeper.start();
    }
  }

  /** Lets the readers of a read-only database see what its segments hold. */
  public ReadOnlySegments viewLog(boolean hasMark) throws RocksDBException, DamagedRecordException {
    ReadOnlySegments view = ReadOnlySegments.of(segmentDirectory(), stored, hasMark);
    rows = view.rows();
    events = view.events();
    return view;
  }

  private SegmentDirectory segmentDirectory() {
    return new SegmentDirectory(new LocalFiles(directory), identity.storeId());
  }

  /** Writes a batch and, as the store is set up, syncs it. */
  public void commit(Batch batch) throws RocksDBException {
    if (segments == null) {
      stored.write(writeOptions, batch.asRows());
    } else {
      segments.log().append(batch);
    }
  }

  /** Fails if the work on the segments in the background has failed. */
  public void requireHealthy() throws RocksDBException {
    if (segments != null) {
      segments.log().rethrow();
    }
  }

  /** Returns the history after the last batch. */
  public HistoryEntry history() throws RocksDBException, DamagedRecordException {
    return segments == null ? MetaRows.history(rows) : segments.log().history();
  }

  /** Returns null if the store keeps its log in RocksDB, or is only read. */
  public @Nullable Segments segments() {
    return segments;
  }

  boolean createsSegments() {
    return createsSegments;
  }

  public Rows rows() {
    return rows;
  }

  public Events events() {
    return events;
  }

  /** Visits the records of a range in ascending order. */
  public void forward(RangeReader.Range range, long readAhead, RangeReader.Visitor visitor)
      throws RocksDBException, DamagedRecordException {
    rows.scan(family(range), range.from(), range.until(), false, readAhead, visitor);
  }

  /** Visits the records of a range in descending order. */
  public void backward(RangeReader.Range range, RangeReader.Visitor visitor)
      throws RocksDBException, DamagedRecordException {
    rows.scan(family(range), range.from(), range.until(), true, 0, visitor);
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the names would call into the database.
  public Family family(RangeReader.Range range) {
    for (Family family : Family.values()) {
      if (handles.get(family.number) == range.columnFamily()) {
        return family;
      }
    }
    throw new IllegalArgumentException("The range belongs to another database.");
  }

  boolean isReadOnly() {
    return gradualDeletion == null;
  }

  public RocksDB rocks() {
    return db;
  }

  public ColumnFamilyHandle journal() {
    return handles.get(1);
  }

  public ColumnFamilyHandle snapshots() {
    return handles.get(2);
  }

  public ColumnFamilyHandle meta() {
    return handles.get(3);
  }

  public List<ColumnFamilyHandle> all() {
    return handles;
  }

  /** An estimate of what the journal and the snapshots occupy in files and write buffers. */
  public long size() throws RocksDBException {
    long size = 0;
    if (segments != null) {
      size += segments.log().usedBytes();
      size += segments.index().sealed().stream().mapToLong(IndexRows.Sealed::live).sum();
    }
    for (ColumnFamilyHandle family : List.of(journal(), snapshots())) {
      size += db.getLongProperty(family, "rocksdb.estimate-live-data-size");
      size += db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
    }
    return size;
  }

  public static boolean isJournal(LiveFileMetaData file) {
    return new String(file.columnFamilyName(), StandardCharsets.US_ASCII)
        .equals(COLUMN_FAMILIES.get(0));
  }

  /** An estimate of what a range of keys occupies in data files. */
  public long sizeInFiles(RangeReader.Range range) {
    return size(range, SizeApproximationFlag.INCLUDE_FILES);
  }

  /** An estimate of what a range of keys occupies in data files and write buffers. */
  public long size(RangeReader.Range range) {
    return size(
        range, SizeApproximationFlag.INCLUDE_FILES, SizeApproximationFlag.INCLUDE_MEMTABLES);
  }

  private long size(RangeReader.Range range, SizeApproximationFlag... parts) {
    try (Slice from = new Slice(range.from());
        Slice until = new Slice(range.until())) {
      return db.getApproximateSizes(range.columnFamily(), List.of(new Range(from, until)), parts)[
          0];
    }
  }

  public GradualDeletion gradualDeletion() {
    return Objects.requireNonNull(gradualDeletion, "the database is only read");
  }

  public Headroom headroom() {
    return Objects.requireNonNull(headroom, "the database is only read");
  }

  ColumnFamilyOptions familyOptions() {
    return familyOptions;
  }

  public StoreIdentity identity() {
    return identity;
  }

  public Path directory() {
    return directory;
  }

  /** Runs a read; keep it short, because closing waits for it. */
  public <T> T read(String what, Reader<T> reader) {
    lock.readLock().lock();
    try {
      if (closed) {
        throw StoreErrors.unavailable(
            directory,
            StoreErrors.error(Reason.CLOSED, directory, "It was closed during the read.", null));
      }
      return reader.read(this);
    } catch (RocksDBException e) {
      throw StoreErrors.reading(directory, what, e);
    } catch (DamagedRecordException e) {
      throw StoreErrors.damaged(directory, what, e);
    } catch (UncheckedIOException e) {
      throw StoreErrors.files(directory, what, e);
    } finally {
      lock.readLock().unlock();
    }
  }

  /**
   * Before a clean end: writes everything to data files, so that the next opening has no log to go
   * through. Without it nothing is lost, the log has it all.
   */
  public void flush() {
    gradualDeletion().hurry();
    try (FlushOptions options =
        new FlushOptions()
            .setWaitForFlush(true)
            .setAllowWriteStall(true)) { // nobody writes any more
      if (segments != null) {
        stopKeeper();
        await(keeper);
        segments.keeper().settle();
      }
      db.flush(options, handles);
    } catch (RocksDBException | DamagedRecordException | RuntimeException e) {
      if (StoreErrors.isCorruption(e)) {
        DamageFlag.raise(directory, String.valueOf(e.getMessage()));
      }
      LOG.warn("The RocksDB store at {} ends with its log: the next start reads it.", directory, e);
    }
  }

  private void stopKeeper() {
    if (segments != null) {
      segments.keeper().stop();
      LockSupport.unpark(keeper);
    }
  }

  /** Waits despite an interrupt, because the thread must not outlive the database. */
  private static void await(@Nullable Thread thread) {
    boolean interrupted = false;
    while (thread != null && thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Closes in the order that RocksDB demands: work, handles, database, options. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    stopKeeper();
    if (headroom != null) {
      headroom.stop();
      await(headroom.thread);
    }
    // Not waiting here: it makes a running compaction give up, and with it the read lock it holds.
    db.cancelAllBackgroundWork(false);
    await(keeper);
    lock.writeLock().lock();
    try {
      closed = true;
      handles.forEach(ColumnFamilyHandle::close);
      closeDatabase();
      writeOptions.close();
      familyOptions.close();
      options.close();
      if (gradualDeletion != null) {
        gradualDeletion.close();
        OwnerOnly.restrictAll(directory, OwnFiles.ALL);
      }
    } finally {
      lock.writeLock().unlock();
    }
  }

  private void closeDatabase() {
    try {
      if (segments != null) {
        segments.log().close();
      }
      db.closeE();
    } catch (RocksDBException e) {
      // All that was acknowledged is synced, so this loses nothing; but the disk may be failing.
      LOG.warn("Closing the RocksDB store at {} reported an error.", directory, e);
    }
  }
}
