package org.raftactors.persistence.rocksdb.internal.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Directories whose names outlive a power failure. */
public final class Directories {

  private static final Logger LOG = LoggerFactory.getLogger(Directories.class);

  private static final boolean POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  private Directories() {}

  /** Creates a directory, for its owner only, and those above it that are missing; durably. */
  public static void create(Path directory) throws IOException {
    Path path = directory.toAbsolutePath();
    if (Files.isDirectory(path)) {
      syncNameOfExisting(path);
      return;
    }
    Path parent = path.getParent();
    if (parent != null) {
      create(parent);
    }
    Files.createDirectories(path, permissions("rwx------"));
    sync(parent);
  }

  /** A process may have been killed between the creation of a directory and the sync. */
  private static void syncNameOfExisting(Path directory) throws IOException {
    Path parent = directory.getParent();
    try {
      sync(parent);
    } catch (IOException e) {
      if (parent != null && mayHaveBeenCreatedIn(parent, directory)) {
        throw e;
      }
      LOG.debug("The name of {} cannot be synced, but no store has created it.", directory, e);
    }
  }

  /** A store creates neither a mount point, nor anything in a read-only directory. */
  private static boolean mayHaveBeenCreatedIn(Path parent, Path directory) throws IOException {
    return Files.isWritable(parent)
        && Files.getFileStore(parent).equals(Files.getFileStore(directory));
  }

  /**
   * Returns true if this user cannot tell whether a file exists. {@link Files#exists} is false
   * then, too, although the file may be there.
   */
  public static boolean isHidden(Path file) {
    return !Files.exists(file)
        && !Files.notExists(file)
        && !Files.isRegularFile(file.resolveSibling(""));
  }

  /** Character set in which Java spells the names of files for the system. */
  public static Charset nameCharset() {
    String name = System.getProperty("sun.jnu.encoding");
    return POSIX && name != null && Charset.isSupported(name) ? Charset.forName(name) : UTF_8;
  }

  /** Makes the names in a directory durable. Where a directory cannot be synced, they are. */
  public static void sync(@Nullable Path directory) throws IOException {
    if (directory != null && POSIX) {
      try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
        names.force(true);
      } catch (AccessDeniedException e) {
        LOG.debug("{} may not be read, so new names in it cannot be synced.", directory, e);
      }
    }
  }

  /** Returns the attributes that create a file with permissions such as {@code rw-------}. */
  public static FileAttribute<?>[] permissions(String permissions) {
    return POSIX
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
