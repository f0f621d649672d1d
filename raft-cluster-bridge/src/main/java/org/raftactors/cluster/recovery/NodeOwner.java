package org.raftactors.cluster.recovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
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

  /** The files that a store creates or replaces while it is open. */
  private static final Pattern OF_THE_STORE =
      Pattern.compile(
          "CURRENT|LOG.*|(MANIFEST|OPTIONS)-\\d+|\\d+\\.(log|sst|blob).*|.*\\.segment.*");

  private static final Pattern OF_THE_MARK = Pattern.compile("HIGH-WATER-MARK.*");
  private static final Pattern OF_A_RECOVERY = Pattern.compile("c-" + Plan.PREFIX + ".*");

  /** Logs a failure instead of throwing it, since the recovery itself is not affected. */
  void restore() {
    // The node's user has created this file, and nothing replaces it.
    Path identity = store.resolve("IDENTITY");
    try {
      if (store.getFileSystem().supportedFileAttributeViews().contains("unix")
          && !isOfRoot(identity)) {
        PosixFileAttributes user = Files.readAttributes(identity, PosixFileAttributes.class);
        give(store, OF_THE_STORE, user);
        give(mark, OF_THE_MARK, user);
        give(snapshots, OF_A_RECOVERY, user);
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

  private static void give(Path directory, Pattern names, PosixFileAttributes user)
      throws IOException {
    for (String name : NodeDirectory.entries(directory)) {
      if (names.matcher(name).matches()) {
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
