package org.raftactors.cluster.internal.operations.recovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the files that root has written in a recovery to the user of the node, who could not start
 * the node otherwise. It touches no file of another program, and follows no link.
 *
 * @param store directory of the node's store
 * @param snapshots directory of its snapshots
 * @param mark directory of its high-water mark
 */
record NodeOwner(Path store, Path snapshots, Path mark) {

  private static final Logger LOG = LoggerFactory.getLogger(NodeOwner.class);

  /** Logs a failure instead of throwing it, since the recovery itself is not affected. */
  void restore() {
    // The node's user has created this file, and nothing replaces it.
    Path identity = store.resolve("IDENTITY");
    try {
      if (store.getFileSystem().supportedFileAttributeViews().contains("unix")
          && !isOfRoot(identity)) {
        PosixFileAttributes user = Files.readAttributes(identity, PosixFileAttributes.class);
        give(store, OwnFiles.ALL::includes, user);
        give(mark, OwnFiles.MARKS::includes, user);
        give(snapshots, name -> name.startsWith("c-" + Plan.PREFIX), user);
      }
    } catch (IOException e) {
      LOG.warn(
          "The new files in {} cannot be given to the owner of {} ({}). The node starts only if its"
              + " user owns them",
          store,
          identity,
          NodeDirectory.describe(e));
    }
  }

  private static void give(Path directory, Predicate<String> names, PosixFileAttributes user)
      throws IOException {
    for (String name : NodeDirectory.entries(directory)) {
      if (names.test(name)) {
        for (Path each : tree(directory.resolve(name))) {
          if (isOfRoot(each)) {
            PosixFileAttributeView view =
                Files.getFileAttributeView(
                    each, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setOwner(user.owner());
            view.setGroup(user.group());
          }
        }
      }
    }
  }

  private static List<Path> tree(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      return paths.toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static boolean isOfRoot(Path file) throws IOException {
    return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0);
  }
}
