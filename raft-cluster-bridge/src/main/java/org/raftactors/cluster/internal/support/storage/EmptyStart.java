package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.internal.support.settings.ExpectedCluster;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

/**
 * Tells whether a node may begin in a directory without a store. Decided before the store is
 * opened, so that a refused node leaves the directory as it is: it may be where a volume is to be
 * mounted.
 */
public final class EmptyStart {

  private EmptyStart() {}

  /**
   * Refuses a node that finds no store where a cluster must have been, or is said to have been.
   * Also refuses an initial node whose restore has failed, or whose backup was restored one
   * directory too high or too low.
   *
   * @param settings of the node
   * @param store its directory
   * @throws NodeStartException with the likely causes and what to do
   */
  public static void check(NodeSettings settings, Path store) {
    try {
      if (!FileLookup.exists(store.resolve("CURRENT"))) {
        checkWithoutStore(settings, store);
      }
    } catch (IOException e) {
      throw new NodeStartException(
          "node %s cannot tell whether %s holds data: %s. Give the directory and all files in it to the user of the node"
              .formatted(settings.self(), store.toAbsolutePath(), NodeDirectory.describe(e)),
          e);
    }
  }

  private static void checkWithoutStore(NodeSettings settings, Path store) throws IOException {
    String self = settings.self().value();
    NodeDirectory node = new NodeDirectory(store);
    if (!settings.join().wanted()) {
      refuseMisplacedBackup(self, node);
      refuseFailedRestore(self, node);
    }
    if (!settings.expected().allowsEmpty() && !settings.join().wanted()) {
      throw new NodeStartException(refusal(settings.expected(), self, store, node));
    }
    for (Path snapshots : List.of(node.snapshots(), node.earlierSnapshots())) {
      refuseSnapshots(self, store, snapshots);
    }
  }

  private static String refusal(
      ExpectedCluster expected, String self, Path store, NodeDirectory node) throws IOException {
    String place = store.toAbsolutePath().toString();
    for (RestoreArea area : List.of(node.restored(), node.earlierRestored())) {
      if (area.isFilled()) {
        return expected.refusalOfBackup(self, place, area.file().toString());
      }
    }
    return expected.refusalOfEmpty(self, place);
  }

  private static void refuseMisplacedBackup(String self, NodeDirectory node) throws IOException {
    for (Path other : parentAndChildren(node.store())) {
      Path backup = new NodeDirectory(other).restored().file();
      // The other directory may belong to another user, so a failure to look there is no refusal.
      if (Files.isRegularFile(backup)
          && !node.restored().isFilled()
          && !node.earlierRestored().isFilled()) {
        throw new NodeStartException(
            "node %1$s finds no data and no restored backup in %2$s, but a backup was restored into %3$s. The node would begin without that backup, so it does not start. On every initial node, delete %4$s, and restore the backup again with --data-dir %2$s, which is the value of raft-actors.persistence.rocksdb.store.directory. If that backup is not meant for this node, move %4$s away"
                .formatted(self, node.store(), other, backup.getParent()));
      }
    }
  }

  private static void refuseFailedRestore(String self, NodeDirectory node) throws IOException {
    if (RestoreMark.isLeftIn(node)) {
      throw new NodeStartException(
          "node %1$s does not start, because a restore into %2$s has failed or was interrupted, and the node would begin without any data. Run the restore again until it succeeds, or delete %3$s if the node is to begin without a backup"
              .formatted(self, node.store(), node.restored().directory()));
    }
  }

  private static List<Path> parentAndChildren(Path store) {
    Stream<Path> children;
    try {
      children = NodeDirectory.entries(store).stream().map(store::resolve);
    } catch (IOException e) {
      children = Stream.empty(); // The opening of the store reports an unreadable directory.
    }
    return Stream.concat(Stream.ofNullable(store.getParent()), children).toList();
  }

  private static void refuseSnapshots(String self, Path store, Path snapshots) throws IOException {
    List<String> clusters = NodeDirectory.clusters(snapshots);
    if (!clusters.isEmpty()) {
      throw new NodeStartException(
          "node %s finds no store in %s, but %s holds what it had in a cluster before (%s). Its data was lost, or the directory is not the right one, for instance because its volume is not mounted: correct that, or restore the directory as it was last. Only if that cluster is given up and a new one is to be created, remove %s, too"
              .formatted(self, store.toAbsolutePath(), snapshots, clusters, snapshots));
    }
  }
}
