package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.database.DirectoryLock;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shared lock on RocksDB's lock file: keeps writers out, and needs no right to write. The
 * directory is taken within this process first, since closing the file would drop the lock of a
 * store that runs here.
 */
final class ReadLock implements OpenDirectories.Holder, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ReadLock.class);

  /** Longest wait for a store of this process whose actor system is terminating. */
  private static final Duration CLOSING = Duration.ofMinutes(1);

  private @Nullable FileChannel channel;

  private ReadLock() {}

  static ReadLock take(Path directory) throws IOException {
    ReadLock lock = new ReadLock();
    try {
      lock.acquire(directory);
      return lock;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private void acquire(Path directory) throws IOException {
    try {
      if (!OpenDirectories.take(directory, this, CLOSING)) {
        throw inUse(directory, "this process");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.unavailable(directory, e);
    }
    Path file = directory.resolve(DirectoryLock.FILE);
    if (Files.exists(file)) { // A copy may lack it; a store that runs never does.
      channel = FileChannel.open(file, StandardOpenOption.READ);
      if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw inUse(directory, "another process");
      }
    }
  }

  private static RocksDbStoreException inUse(Path directory, String user) {
    return StoreErrors.error(
        Reason.LOCKED,
        directory,
        "The RocksDB store at %s is in use by %s. Stop it first, or read a snapshot of its volume."
            .formatted(directory, user),
        null);
  }

  @Override
  public boolean isEnding() {
    return false;
  }

  @Override
  public void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      LOG.warn("Closing the lock file of a store reported an error.", e);
    } finally {
      OpenDirectories.release(this);
    }
  }
}
