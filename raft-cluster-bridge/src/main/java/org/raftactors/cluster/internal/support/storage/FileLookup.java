package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * Tells whether a file exists, and fails if that cannot be determined. {@link Files#exists} and
 * {@link Files#isDirectory} answer false in that case, so data that this user may not read would
 * look like no data.
 */
final class FileLookup {

  private FileLookup() {}

  /** Returns true if there is a file, directory or link of this name. */
  static boolean exists(Path path) throws IOException {
    return attributes(path, LinkOption.NOFOLLOW_LINKS).isPresent();
  }

  /** Returns true if the path leads to a directory. */
  static boolean isDirectory(Path path) throws IOException {
    return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  private static Optional<BasicFileAttributes> attributes(Path path, LinkOption... options)
      throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, options));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (FileSystemException e) {
      // Nothing exists below a regular file, but the JDK has no exception type for that case.
      for (Path above = path.getParent(); above != null; above = above.getParent()) {
        if (Files.isRegularFile(above)) {
          return Optional.empty();
        }
      }
      throw e;
    }
  }
}
