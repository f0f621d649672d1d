package org.raftactors.state.internal.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.persistence.rocksdb.RocksDbMemorySetup;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbFormat;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbVersion;
import org.rocksdb.HistogramType;
import org.rocksdb.RocksDB;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/** Keeps a RocksDB database in a folder. It touches nothing before its first opening. */
public final class RocksStorage implements Storage {

  private static final long TEMPORARY_CACHE = 64L << 20;
  private static final long TEMPORARY_BUFFER = 16L << 20;

  private final RocksSettings settings;
  private final @Nullable RocksDbMemorySetup memory;
  private final LongSupplier free;
  private final Folders folders;
  private final boolean temporary;
  private volatile @Nullable RocksDatabase database;
  private volatile long damagedBytes;
  private volatile boolean hadLogs;

  // Guarded by this, which is never held during I/O.
  private @Nullable RocksOptions options;
  private Figures latest = Figures.NONE;

  /** Makes the storage of a node, with the application's memory if it has given any. */
  public RocksStorage(RocksSettings settings, @Nullable RocksDbMemorySetup memory) {
    this(settings, memory, () -> Room.freeBytes(settings.directory()), false);
  }

  RocksStorage(
      RocksSettings settings,
      @Nullable RocksDbMemorySetup memory,
      LongSupplier free,
      boolean temporary) {
    this.settings = settings;
    this.memory = memory;
    this.free = free;
    this.folders = new Folders(settings.directory());
    this.temporary = temporary;
  }

  /** Makes an empty storage in a new folder of a directory. Closing it deletes that folder. */
  public static RocksStorage temporary(Path directory) {
    try {
      Path folder =
          Files.createTempDirectory(Files.createDirectories(directory), "state-").toAbsolutePath();
      var settings = new RocksSettings(folder, TEMPORARY_CACHE, TEMPORARY_BUFFER, 0, 0);
      return new RocksStorage(settings, null, () -> Room.freeBytes(folder), true);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "No folder for a temporary state store can be made in " + directory, e);
    }
  }

  @Override
  public String location() {
    return settings.directory().toString();
  }

  @Override
  public boolean exists() {
    return Files.isDirectory(folders.root());
  }

  @Override
  public Database open() {
    requireClosed();
    requireDataDirectory();
    loadLibrary();
    requireReadableFormat();
    try {
      folders.prepare();
      if (folders.isHeadless()) {
        throw Fault.DAMAGED.failure(
            "The state store in " + location() + " has data files, but no file CURRENT", null);
      }
      damagedBytes = Folders.bytes(folders.damaged());
      RocksOptions shared = options();
      Opening opening = Opening.of(settings, folders.current(), shared.create(), free.getAsLong());
      try {
        // Only now does RocksDB's lock show that no other process is restoring here.
        folders.emptyLoads();
      } catch (IOException e) {
        opening.close();
        throw e;
      }
      var opened = new RocksDatabase(settings, opening, folders.loads(), free);
      database = opened;
      return opened;
    } catch (IOException e) {
      throw RocksErrors.failure(settings.directory(), "be opened", e);
    } catch (IncompatibleClassChangeError e) {
      throw Fault.OTHER.failure(RocksDbVersion.running().lacks(e), e);
    }
  }

  private void requireReadableFormat() {
    Optional<String> refusal =
        RocksDbVersion.running()
            .tooOldFor(RocksDbVersion.LOWEST_FOR_STATE)
            .or(() -> RocksDbFormat.refusal(folders.current()));
    if (refusal.isPresent()) {
      throw Fault.OTHER.failure(refusal.get(), null);
    }
  }

  /**
   * Refuses to make the folder again in place of a data directory that has gone. The operator could
   * not move that directory back, and a mount over the open database would mix two sets of files.
   */
  private void requireDataDirectory() {
    // The file CURRENT proves nothing, because a closing RocksDB writes it into a mount point.
    Path logs = settings.directory().resolveSibling("IDENTITY");
    if (hadLogs && Files.notExists(logs)) {
      throw Fault.OTHER.failure(
          "The data directory that holds the state store in %s was deleted, moved or unmounted. Put it back"
              .formatted(location()),
          null);
    }
    if (!temporary && Files.exists(logs)) {
      hadLogs = true;
    }
  }

  private void loadLibrary() {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException | LinkageError e) {
      throw Fault.OTHER.failure(
          "The state store in %s cannot load RocksDB's native library (%s). The system needs libstdc++ (on Alpine: apk add libstdc++). The folder java.io.tmpdir must be writable, and not be mounted noexec"
              .formatted(location(), e),
          e);
    }
  }

  private synchronized RocksOptions options() {
    if (options == null) {
      options = new RocksOptions(settings, memory);
    }
    return options;
  }

  private void requireClosed() {
    RocksDatabase previous = database;
    if (previous != null && !previous.isFreed()) {
      throw Fault.OTHER.failure(
          "The state store in " + location() + " is still being read from its last opening", null);
    }
  }

  @Override
  public void setAside() {
    requireClosed();
    try {
      folders.setAside();
    } catch (IOException e) {
      throw RocksErrors.failure(settings.directory(), "set its damaged files aside", e);
    }
  }

  @Override
  public boolean keepsDamaged() {
    boolean keeps = Files.exists(folders.damaged());
    if (!keeps) {
      damagedBytes = 0;
    }
    return keeps;
  }

  @Override
  public void deleteDamaged() {
    try {
      folders.discard(folders.damaged());
      damagedBytes = 0;
    } catch (IOException e) {
      throw RocksErrors.failure(settings.directory(), "delete its damaged files", e);
    }
  }

  @Override
  public boolean lacksRoom() {
    RocksDatabase current = database;
    return current != null && current.lacksRoom();
  }

  @Override
  public void reclaim() {
    RocksDatabase current = database;
    if (current != null) {
      current.reclaimNow();
    }
  }

  @Override
  public Supplier<String> purge() {
    Supplier<String> rows = Objects.requireNonNull(database).purge();
    return () -> {
      String waitsFor = rows.get();
      if (waitsFor.isEmpty() && folders.keepsDiscarded()) {
        throw Fault.OTHER.failure(
            "The state store keeps a damaged database in " + folders.root(), null);
      }
      return waitsFor;
    };
  }

  @Override
  public synchronized Figures figures() {
    RocksDatabase current = database;
    if (current == null || options == null) {
      return latest;
    }
    Statistics counts = options.statistics();
    try {
      latest =
          new Figures(
              current.diskBytes() + damagedBytes,
              current.unflushedBytes(),
              current.cacheBytes(),
              counts.getTickerCount(TickerType.BLOCK_CACHE_HIT),
              counts.getTickerCount(TickerType.BLOCK_CACHE_MISS),
              counts.getHistogramData(HistogramType.FLUSH_TIME).getCount());
    } catch (StorageFailure closed) {
      // The figures of the last opening stay until the next opening.
    }
    return latest;
  }

  @Override
  public void close() {
    RocksDatabase last = database;
    synchronized (this) {
      // A database that is still in use needs its memory, which then goes with the process.
      if (options != null && (last == null || last.isFreed())) {
        options.close();
        options = null;
      }
    }
    if (temporary) {
      try {
        Folders.delete(settings.directory());
      } catch (IOException e) {
        throw RocksErrors.failure(settings.directory(), "delete its files", e);
      }
    }
  }
}
