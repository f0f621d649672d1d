package org.raftactors.internal.support.util;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Operations on files that only POSIX systems have. Elsewhere they do nothing. */
public final class PosixFiles {

  private static final Logger LOG = LoggerFactory.getLogger(PosixFiles.class);

  private static final boolean POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  private PosixFiles() {}

  /** Returns the attributes that create a file with permissions such as {@code rw-------}. */
  public static FileAttribute<?>[] permissions(String permissions) {
    return POSIX
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /** Removes the rights of the group and of others, where the file system allows that. */
  public static void restrict(Path file) {
    try {
      Set<PosixFilePermission> rights = Files.getPosixFilePermissions(file);
      if (rights.removeIf(right -> !right.name().startsWith("OWNER"))
          && !Files.isSymbolicLink(file)) {
        Files.setPosixFilePermissions(file, rights);
      }
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("{} keeps its permissions: {}", file, e.toString());
    }
  }

  /** Makes the names in a directory durable. Other systems do so without a sync. */
  public static void syncDirectory(@Nullable Path directory) throws IOException {
    if (directory != null && POSIX) {
      try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }

  /**
   * Makes the name of an existing file or directory durable, since a process may have been killed
   * between creating it and syncing its parent. Call this before you rely on it. Before you create
   * directories, call this for the lowest directory that exists.
   *
   * @throws IOException if the sync fails, unless this user cannot have created the name
   */
  public static void syncNameOfExisting(Path existing) throws IOException {
    Path parent = existing.getParent();
    if (parent == null) {
      return;
    }
    try {
      syncDirectory(parent);
    } catch (IOException e) {
      if (!(e instanceof AccessDeniedException)
          && Files.isWritable(parent)
          && !isOnReadOnlyFileSystem(parent)
          && !isMountPoint(existing, parent)) {
        throw new IOException("the name of " + existing + " cannot be synced: " + e, e);
      }
      LOG.debug("The name of {} cannot be synced, but no node has created it.", existing, e);
    }
  }

  /** Tells whether a file is on a read-only file system. The result is false if that is unknown. */
  public static boolean isOnReadOnlyFileSystem(Path file) {
    try {
      return Files.getFileStore(file).isReadOnly();
    } catch (IOException unknown) {
      return false;
    }
  }

  private static boolean isMountPoint(Path file, Path parent) {
    try {
      return !Files.isSymbolicLink(file)
          && !Files.getFileStore(file).equals(Files.getFileStore(parent));
    } catch (IOException unknown) {
      return false;
    }
  }
}
