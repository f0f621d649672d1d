package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.raftactors.internal.commands.backup.BackupFile;

/**
 * Keeps a node from beginning an empty cluster after the restore of its backup has failed.
 *
 * <p>The mark is durable before the restore looks at the backup, and is removed when the restore
 * has succeeded. So a failure and a crash both leave it. It has no effect beside a whole backup or
 * a store, or on a node that joins a cluster.
 */
public final class RestoreMark {

  /** The work of restoring a backup. */
  public interface Restoring<T> {
    T run() throws IOException;
  }

  private RestoreMark() {}

  /** Restores under a mark. A directory that has data or a backup is not marked. */
  public static <T> T around(Path store, Restoring<T> restoring) throws IOException {
    return around(store, text -> {}, restoring);
  }

  /**
   * Does the same for a command, which may fail at its download before it calls the library.
   *
   * @param complain is told if the mark stays
   */
  public static <T> T around(Path store, Consumer<String> complain, Restoring<T> restoring)
      throws IOException {
    NodeDirectory node = new NodeDirectory(store);
    RestoreArea area = node.restored();
    try {
      if (wouldBeginEmpty(node)) {
        set(node, area);
      }
      T result = restoring.run();
      Files.deleteIfExists(area.mark());
      return result;
    } finally {
      if (Files.exists(area.mark()) && !Files.exists(area.file())) {
        complain.accept(
            "the restore has failed, so no node begins a cluster in %s until a restore succeeds, or until you delete %s"
                .formatted(node.store(), area.directory()));
      }
    }
  }

  private static boolean wouldBeginEmpty(NodeDirectory node) throws IOException {
    return (Files.isDirectory(node.store())
            || !Files.exists(node.store(), LinkOption.NOFOLLOW_LINKS))
        && node.data().isEmpty()
        && lacksBackup(node);
  }

  private static boolean lacksBackup(NodeDirectory node) throws IOException {
    return !node.restored().isFilled() && !node.earlierRestored().isFilled();
  }

  private static void set(NodeDirectory node, RestoreArea area) throws IOException {
    NodeDirectory.create(area.directory());
    if (!Files.exists(area.mark(), LinkOption.NOFOLLOW_LINKS)) {
      Files.createFile(area.mark());
    }
    BackupFile.syncDirectory(area.directory());
    try {
      area.giveToOwnerOf(node.store(), area.mark());
    } catch (IOException onlyRootMay) {
      // The mark works all the same, because a node also refuses a place that it cannot read.
    }
  }

  /** Tells whether a restore into a directory has failed, and none has succeeded since. */
  static boolean isLeftIn(NodeDirectory node) throws IOException {
    // The search for a backup reports a place that cannot be read.
    return Files.exists(node.restored().mark()) && lacksBackup(node);
  }
}
