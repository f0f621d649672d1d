package org.raftactors.persistence.rocksdb.internal.database;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB's own lock of a data directory, held for a moment before RocksDB takes it, so that its
 * logs are looked at while no other process writes them. This process must not have the directory
 * open: the system would drop RocksDB's lock together with this one.
 */
public final class DirectoryLock {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryLock.class);

  public static final String FILE = "LOCK";

  private DirectoryLock() {}

  /** Something to be done while no other process uses the directory. */
  @FunctionalInterface
  interface Action {
    void run() throws IOException;
  }

  /** Checks the logs, unless another process has the directory: RocksDB then says so. */
  static void checkLogs(StoreSettings settings) {
    if (!Files.exists(settings.directory().resolve("CURRENT"))) {
      return; // There is no database yet.
    }
    try {
      runAlone(settings.directory(), () -> LogCheck.prepare(settings));
    } catch (IOException e) {
      if (StoreErrors.isNoSpace(settings.directory(), e)) {
        throw StoreErrors.full(settings.directory(), e);
      }
      throw StoreErrors.error(
          Reason.IO,
          settings.directory(),
          "The logs in " + settings.directory() + " cannot be read or mended (" + e + ").",
          e);
    }
  }

  /** Does something under the lock, and nothing if somebody else holds it. */
  static void runAlone(Path directory, Action action) throws IOException {
    Path file = directory.resolve(FILE);
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock != null) {
        action.run();
      }
    } catch (OverlappingFileLockException e) {
      LOG.debug("{} is locked by another user in this process.", file, e);
    }
  }
}
