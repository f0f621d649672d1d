package org.raftactors.persistence.rocksdb.internal.files;

import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Frees the space of files that RocksDB is done with in small pieces, because a file system that
 * frees half a gigabyte at once keeps every sync waiting meanwhile. While the disk is short of
 * space, or much waits, as fast as it can. RocksDB renames such a file first, so what a crash
 * leaves is known for what it is, and goes after the next opening. It belongs to one database.
 *
 * <p>The renamed files end in {@code .trash}. If the store cannot open for lack of space, it
 * removes these files first.
 */
public final class GradualDeletion implements AutoCloseable {

  public static final String SUFFIX = ".trash";

  private static final long PIECE = 1L << 20;

  /** RocksDB's own bound is a share of the data files, which may be smaller than its logs. */
  private static final double NO_BOUND = 1e9;

  /**
   * Bytes that may wait, in sizes of the log, all of which may become obsolete at the same moment.
   */
  private static final int MOST_LOGS = 2;

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SstFileManager manager;
  private final Path directory;
  private final long bytesPerSecond;
  private final long mostWaiting;
  private final long leastSpare;
  private boolean gradual = true;
  private boolean hurried;
  private boolean tooMuchWaits;
  private long lookedAt = System.nanoTime();

  private GradualDeletion(SstFileManager manager, StoreSettings settings, long fileSize) {
    this.manager = manager;
    this.directory = settings.directory();
    this.bytesPerSecond = settings.deleteBytesPerSecond();
    this.mostWaiting = MOST_LOGS * settings.memory().maxWalSize();
    this.leastSpare = Math.max(mostWaiting, 16 * fileSize);
  }

  /** For the database that will be opened with these options. */
  public static GradualDeletion of(DBOptions options, StoreSettings settings, long fileSize)
      throws RocksDBException {
    SstFileManager manager =
        new SstFileManager(
            Env.getDefault(), null, settings.deleteBytesPerSecond(), NO_BOUND, PIECE);
    options.setSstFileManager(manager);
    return new GradualDeletion(manager, settings, fileSize);
  }

  public SstFileManager manager() {
    return manager;
  }

  /** Chooses the rate. Waiting files must not take the room that the next compactions need. */
  public synchronized void follow(long spareBytes) {
    long now = System.nanoTime();
    if (now - lookedAt >= INTERVAL_NANOS) {
      lookedAt = now;
      tooMuchWaits = waitingBytes() > (tooMuchWaits ? mostWaiting / 2 : mostWaiting);
    }
    become(spareBytes > leastSpare && !tooMuchWaits && !hurried);
  }

  /** Nobody waits for a sync any more. */
  public synchronized void hurry() {
    hurried = true;
    become(false);
  }

  private void become(boolean wanted) {
    if (gradual != wanted) {
      gradual = wanted;
      manager.setDeleteRateBytesPerSecond(wanted ? bytesPerSecond : 0);
    }
  }

  private long waitingBytes() {
    long bytes = 0;
    for (File file : waiting(directory)) {
      bytes += file.length(); // 0 if it has just gone
    }
    return bytes;
  }

  /**
   * Deletes what waits. RocksDB does it only after an opening that worked, which it cannot on a
   * full disk.
   *
   * @return true if there was anything to delete
   */
  public static boolean deleteAll(Path directory) {
    boolean any = false;
    for (File file : waiting(directory)) {
      any |= file.delete();
    }
    return any;
  }

  private static File[] waiting(Path directory) {
    File[] files = directory.toFile().listFiles((folder, name) -> OwnFiles.TRASH.includes(name));
    return files == null ? new File[0] : files;
  }

  /** After the database. */
  @Override
  public void close() {
    manager.close();
  }
}
