package org.raftactors.internal.commands.backup;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import org.raftactors.backup.BackupContents;
import org.raftactors.internal.support.util.PosixFiles;

/**
 * A backup that is being written: a locked file of its own, which gets the backup's name once it is
 * whole, checked and synced.
 *
 * <p>A crash before that leaves the unfinished file, which the next attempt deletes. A crash while
 * the name is given leaves the backup under both names; deleting one of them harms nothing. One
 * channel writes, checks and holds the lock, since on some systems closing any other one of the
 * same file would release it.
 */
final class UnfinishedBackup implements Closeable {

  /** One large sync at the end would hold up the syncs of a log on the same disk. */
  static final long SYNC_EVERY_BYTES = 4 << 20;

  private static final int BUFFER_BYTES = 256 << 10;

  private final Path file;
  private final FileChannel channel;

  UnfinishedBackup(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Begins a file.
   *
   * @param file the name of the unfinished backup
   * @throws IOException if it cannot be made, or another writer has it
   */
  static UnfinishedBackup create(Path file) throws IOException {
    FileChannel found = lock(file, StandardOpenOption.CREATE);
    if (found.size() == 0) {
      return new UnfinishedBackup(file, found);
    }
    // Never written over: it may be a finished backup that has two names since a crash.
    try (found) {
      Files.delete(file);
      return new UnfinishedBackup(file, lock(file, StandardOpenOption.CREATE_NEW));
    } catch (FileAlreadyExistsException e) {
      throw taken(file);
    }
  }

  private static FileChannel lock(Path file, StandardOpenOption create) throws IOException {
    Set<OpenOption> options =
        Set.of(
            create, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    FileChannel channel = FileChannel.open(file, options, ownerOnly());
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (OverlappingFileLockException e) {
      // Held by this very process: the same as a lock that is not granted.
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw taken(file);
  }

  private static FileSystemException taken(Path file) {
    return new FileSystemException(
        file.toString(), null, "it is being written by another backup at this moment");
  }

  /** Backups hold what others must not read. */
  static FileAttribute<?>[] ownerOnly() {
    return PosixFiles.permissions("rw-------");
  }

  /**
   * Writes all of a stream and syncs it.
   *
   * @throws FileSystemException if the file fails, naming it
   * @throws IOException as the stream threw it
   */
  void fill(InputStream stream) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long unsynced = 0;
    for (int read = stream.read(buffer); read >= 0; read = stream.read(buffer)) {
      write(ByteBuffer.wrap(buffer, 0, read));
      unsynced += read;
      if (unsynced >= SYNC_EVERY_BYTES) {
        sync();
        unsynced = 0;
      }
    }
    sync();
  }

  private void sync() throws FileSystemException {
    try {
      channel.force(true);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void write(ByteBuffer bytes) throws FileSystemException {
    try {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private FileSystemException failed(IOException cause) {
    FileSystemException named =
        new FileSystemException(file.toString(), null, String.valueOf(cause.getMessage()));
    named.initCause(cause);
    return named;
  }

  /** Reads and checks what was written. */
  BackupContents verify() throws IOException {
    return BackupFile.read(BackupWalk.over(file, channel), (header, state) -> {});
  }

  /**
   * Gives the backup its name.
   *
   * @throws FileAlreadyExistsException if there is such a file, also one that has just come
   */
  void publish(Path name) throws IOException {
    try {
      Files.createLink(name, file);
    } catch (FileAlreadyExistsException e) {
      throw new FileAlreadyExistsException(name.toString(), null, BackupFile.NEVER_OVER_ANOTHER);
    } catch (UnsupportedOperationException | FileSystemException e) {
      claim(name); // a file system without links
      return;
    }
    try {
      Files.delete(file);
      BackupFile.syncDirectory(name.toAbsolutePath().getParent());
    } catch (IOException e) {
      Files.deleteIfExists(name); // there is a durable backup under that name, or none
      throw e;
    }
  }

  /** Takes the name by an empty file, which the backup then replaces. */
  private void claim(Path name) throws IOException {
    try {
      Files.createFile(name);
    } catch (FileAlreadyExistsException e) {
      throw new FileAlreadyExistsException(name.toString(), null, BackupFile.NEVER_OVER_ANOTHER);
    }
    Files.move(file, name, StandardCopyOption.ATOMIC_MOVE);
    BackupFile.syncDirectory(name.toAbsolutePath().getParent());
  }

  void discard(Exception reason) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      reason.addSuppressed(e);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
