package org.raftactors.persistence.rocksdb.internal.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other users out of the store's files, also in a directory that is open to them.
 *
 * <p>RocksDB creates its files with the mode 644 less the umask, which belongs to the application.
 * Its Java API has no other mode, so an instance follows the directory and corrects new files. One
 * thread uses an instance. A listener could create data files before RocksDB does, but then a
 * background thread would call into the JVM while the process exits and waits for that thread.
 */
public final class OwnerOnly {

  private static final Logger LOG = LoggerFactory.getLogger(OwnerOnly.class);

  /** Calls that take more than a second, within which a directory's time may not change. */
  private static final int CALLS_UNTIL_SETTLED = 11;

  private final Path directory;
  private long changedAt;
  private long callsSinceChange;

  public OwnerOnly(Path directory) {
    this.directory = directory;
  }

  /** Restricts the files if the directory has changed. Call this ten times a second. */
  public void follow() {
    long now = directory.toFile().lastModified();
    if (now != changedAt || ++callsSinceChange == CALLS_UNTIL_SETTLED) {
      callsSinceChange = now == changedAt ? callsSinceChange : 0;
      changedAt = now;
      restrictAll(directory, OwnFiles.ALL);
    }
  }

  /** Opens a file. If that creates it, only its owner may read it. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), Directories.permissions("rw-------"));
  }

  public static void restrictAll(Path directory, OwnFiles files) {
    try {
      files.in(directory).forEach(OwnerOnly::restrict);
    } catch (IOException e) {
      LOG.debug("{} cannot be listed, which the next use of the store reports.", directory, e);
    }
  }

  /**
   * Removes the rights of the group and of others, where the file system allows that. The file is
   * not opened, because closing it would release this process's locks on it.
   */
  public static void restrict(Path file) {
    try {
      var found = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      Set<PosixFilePermission> rights = found.permissions();
      if (!found.isSymbolicLink() && rights.removeIf(right -> !right.name().startsWith("OWNER"))) {
        Files.setPosixFilePermissions(file, rights);
      }
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("{} keeps its permissions: {}", file, e.toString());
    }
  }
}
