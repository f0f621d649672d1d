package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import org.raftactors.internal.commands.backup.BackupFile;

/**
 * The place where a backup waits for the first start of a node: a directory with its file. The file
 * has its name only once it is whole and durable; before, another one.
 *
 * @param directory of that file
 */
public record RestoreArea(Path directory) {

  private static final String NAME = "backup";

  /** The restored backup. */
  public Path file() {
    return directory.resolve(NAME);
  }

  /** The backup while it is being restored, and after that was interrupted. */
  public Path unfinished() {
    return directory.resolve(NAME + BackupFile.UNFINISHED);
  }

  /** An empty file that says that a command has begun to restore, and has not succeeded. */
  public Path mark() {
    return directory.resolve("pending");
  }

  /** Tells whether a backup was restored here. */
  public boolean isFilled() throws IOException {
    return FileLookup.exists(file());
  }

  /** Tells whether the restoring of a backup was interrupted here. */
  public boolean isUnfinished() throws IOException {
    return !isFilled() && FileLookup.exists(unfinished());
  }

  /**
   * Gives the backup to the owner of the node's directory, since only the owner of a backup may
   * read it. This matters when root restores a backup for the user of a service.
   */
  public void giveToOwnerOf(Path store) throws IOException {
    giveToOwnerOf(store, file());
  }

  void giveToOwnerOf(Path store, Path file) throws IOException {
    UserPrincipal owner = Files.getOwner(store);
    for (Path each : List.of(file, directory)) {
      if (!Files.getOwner(each, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
        Files.getFileAttributeView(each, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(owner);
      }
    }
  }

  /**
   * Removes the backup. Does nothing if there is none. An interrupted restore may have left the
   * backup under both names. The unfinished name goes first, since a node refuses to start if it
   * finds that name alone.
   */
  public void remove() throws IOException {
    if (Files.deleteIfExists(unfinished())) {
      BackupFile.syncDirectory(directory);
    }
    if (FileLookup.exists(mark())) {
      Files.delete(mark());
    }
    Files.deleteIfExists(file());
    try {
      Files.deleteIfExists(directory);
    } catch (DirectoryNotEmptyException e) {
      // It holds files that are not the node's.
    }
  }
}
