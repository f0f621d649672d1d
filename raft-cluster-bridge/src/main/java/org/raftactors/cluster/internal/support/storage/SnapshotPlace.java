package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.internal.commands.backup.BackupFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of the snapshots of a node's replicas. Settled at each start while the store is
 * open, so that one process at a time does it, and before any replica runs.
 *
 * <p>Version 0.1 kept them beside the directory of the store. They move into it by renaming: one
 * rename for all, or one for each that is not in the new place yet. Each is atomic, so a crash
 * leaves every snapshot in one of the two places, and the next start goes on. Snapshots that cannot
 * be renamed, for instance since they are on another file system, stay where they are and are used
 * there.
 */
final class SnapshotPlace {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotPlace.class);

  private static final String SNAPSHOT = ".snapshot";
  private static final String DRAFT = ".draft";

  /** The name of a cluster's directory begins so. */
  private static final String CLUSTER = "c-";

  private static final String DEVICE = "unix:dev";
  private static final String SETTING = "raft-actors.partition.snapshot-directory";

  private final NodeDirectory directory;
  private final String replica;

  /**
   * For one node.
   *
   * @param directory of the node
   * @param replica the id of its replicas
   */
  SnapshotPlace(NodeDirectory directory, long replica) {
    this.directory = directory;
    this.replica = Long.toString(replica);
  }

  /**
   * Moves earlier snapshots into the directory of the node, if there are any. Blocks.
   *
   * @return the directory of the snapshots
   * @throws NodeStartException naming the directory and what to do, if there is no such place
   */
  Path settle() {
    Path inside = directory.snapshots();
    Path earlier = directory.earlierSnapshots();
    try {
      if (FileLookup.isDirectory(earlier)) {
        String obstacle = obstacle(earlier);
        if (obstacle.isEmpty()) {
          obstacle = move(earlier, inside);
        }
        if (obstacle.isEmpty()) {
          LOG.info("The snapshots in {} have moved to {}", earlier, inside);
        } else if (hasSnapshots(earlier) || mayBeInUse(earlier, inside)) {
          return checkedEarlier(earlier, inside, obstacle);
        }
      }
      return checkedInside(inside);
    } catch (IOException e) {
      throw unusable(inside, NodeDirectory.describe(e), e);
    }
  }

  /**
   * Makes sure that the replicas can read and write their snapshots. Blocks.
   *
   * @throws NodeStartException naming the first directory or file that they cannot
   */
  void check(Path place) {
    try {
      NodeDirectory.create(place);
      requireAccess(place);
      for (Path mine : replicas(place)) {
        for (Path each = mine; each != null && !each.equals(place); each = each.getParent()) {
          requireAccess(each);
        }
        for (String file : NodeDirectory.entries(mine)) {
          if (isOwn(file) && !Files.isReadable(mine.resolve(file))) {
            throw unusable(mine.resolve(file), "the user of this process may not read it", null);
          }
        }
      }
    } catch (IOException e) {
      throw unusable(place, NodeDirectory.describe(e), e);
    }
  }

  private static boolean isOwn(String file) {
    return file.endsWith(SNAPSHOT) || file.endsWith(DRAFT);
  }

  private static void requireAccess(Path place) {
    if (!Files.isDirectory(place)) {
      throw unusable(place, "it is not a directory", null);
    }
    if (!Files.isReadable(place) || !Files.isWritable(place) || !Files.isExecutable(place)) {
      throw unusable(place, "the user of this process may not read and write it", null);
    }
  }

  private Path checkedInside(Path inside) throws IOException {
    check(inside);
    if (!isOnOneFileSystem(directory.store(), inside)) {
      throw new NodeStartException(
          "%s is on another file system than %s: a log without its snapshots is worth nothing, so both must be kept and copied together. If that is taken care of, set %s = \"%s\""
              .formatted(inside, directory.store(), SETTING, inside));
    }
    return inside;
  }

  private Path checkedEarlier(Path earlier, Path inside, String obstacle) throws IOException {
    if (hasSnapshots(inside)) {
      throw new NodeStartException(
          "there are snapshots in %s and in %s, and the first cannot be moved into the second (%s): copy its directories */*/%s there, without replacing files, and remove them where they were"
              .formatted(earlier, inside, obstacle, replica));
    }
    LOG.warn(
        "The snapshots of this node are in {}, outside of its data directory {}, and cannot be"
            + " moved into it ({}). Whoever keeps or copies only {} loses data. Stop the node and"
            + " move them to {}, or set {} = \"{}\" if they are to stay",
        earlier,
        directory.store(),
        obstacle,
        directory.store(),
        inside,
        SETTING,
        earlier);
    check(earlier);
    return earlier;
  }

  /** A reason to leave the earlier place as it is: somebody wants it so, or others use it, too. */
  private String obstacle(Path earlier) throws IOException {
    if (Files.isSymbolicLink(earlier)) {
      return "it is a link";
    }
    if (NodeDirectory.isVolume(earlier)) {
      return "it is a file system of its own";
    }
    for (String cluster : NodeDirectory.entries(earlier)) {
      if (!cluster.startsWith(CLUSTER)) {
        return "it holds " + cluster + ", which is no snapshot";
      }
      for (String partition : NodeDirectory.entries(earlier.resolve(cluster))) {
        List<String> ids = NodeDirectory.entries(earlier.resolve(cluster).resolve(partition));
        if (!ids.isEmpty() && !ids.equals(List.of(replica))) {
          return "it holds snapshots of other nodes, too";
        }
      }
    }
    return "";
  }

  private static String move(Path from, Path to) {
    try {
      merge(from, to);
      return "";
    } catch (IOException e) {
      return NodeDirectory.describe(e);
    }
  }

  /** Moves everything; the old place is gone then. May be repeated after it was cut short. */
  private static void merge(Path from, Path to) throws IOException {
    if (!Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
      BackupFile.syncDirectory(to.getParent());
      BackupFile.syncDirectory(from.getParent());
    } else if (Files.isDirectory(from)) {
      for (String name : NodeDirectory.entries(from)) {
        merge(from.resolve(name), to.resolve(name));
      }
      Files.delete(from);
    } else if (from.toString().endsWith(DRAFT) || Files.mismatch(from, to) < 0) {
      Files.delete(from); // the same, or a part of a transfer that will be repeated
    } else {
      Path aside = to.getFileSystem().getPath(to + ".other");
      LOG.warn("{} and {} differ: the first is now {}, and is not used", from, to, aside);
      merge(from, aside);
    }
  }

  /**
   * Tells whether the earlier place may hold snapshots of this node's later replicas, whose ids are
   * not known yet. A node that has ever kept its snapshots inside has that directory.
   */
  private static boolean mayBeInUse(Path earlier, Path inside) throws IOException {
    return !Files.exists(inside)
        && NodeDirectory.entries(earlier).stream().anyMatch(name -> name.startsWith(CLUSTER));
  }

  private boolean hasSnapshots(Path place) throws IOException {
    for (Path mine : replicas(place)) {
      if (NodeDirectory.entries(mine).stream().anyMatch(file -> file.endsWith(SNAPSHOT))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isOnOneFileSystem(Path one, Path other) throws IOException {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
        ? Files.getAttribute(one, DEVICE).equals(Files.getAttribute(other, DEVICE))
        : Files.getFileStore(one).equals(Files.getFileStore(other));
  }

  private static NodeStartException unusable(Path path, String problem, @Nullable Exception cause) {
    String message =
        "the snapshots of this node cannot be kept at %s: %s. Correct that, and make sure that the node's user owns all of its files (chown -R). If you set %s to another directory instead, move the existing snapshots there"
            .formatted(path, problem, SETTING);
    return cause == null ? new NodeStartException(message) : new NodeStartException(message, cause);
  }

  /** The directories of this node's replicas, one for each cluster and partition. */
  private List<Path> replicas(Path place) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String cluster : NodeDirectory.entries(place)) {
      if (!cluster.startsWith(CLUSTER)) {
        continue; // Others may have things here that this user may not read.
      }
      for (String partition : NodeDirectory.entries(place.resolve(cluster))) {
        Path mine = place.resolve(cluster).resolve(partition).resolve(replica);
        if (FileLookup.isDirectory(mine)) {
          found.add(mine);
        }
      }
    }
    return found;
  }
}
