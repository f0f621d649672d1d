package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.raftactors.admin.commandline.BadArgumentException;
import org.raftactors.backup.BackupArchive;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupFile;
import org.raftactors.backup.BackupName;
import org.raftactors.backup.BackupStore;
import org.raftactors.backup.StoreProvider;
import org.raftactors.backup.StoredBackup;
import org.raftactors.cluster.Restore;

/**
 * One backup as a command line names it: a file, or an object such as {@code
 * s3://bucket/kv.backup}. Only an object needs the work directory, for a temporary copy.
 */
sealed interface BackupPlace {

  BackupContents write(InputStream stream, Path work) throws IOException;

  BackupContents verify(Path work) throws IOException;

  BackupContents restore(Path dataDir, Path work) throws IOException;

  /** Reads a URL, whose last part before any options is the name of the object. */
  static BackupPlace ofUrl(String argument, String value) {
    String url = value.strip();
    String path = url.split("\\?", 2)[0];
    int slash = path.lastIndexOf('/');
    try {
      BackupStore whole = StoreProvider.of(url);
      if (slash < path.indexOf("://") + 3 || !StoreProvider.isName(path.substring(slash + 1))) {
        throw new IllegalArgumentException(
            "must end with the name of one backup, as in s3://bucket/prefix/kv.backup. A name"
                + " consists of letters, digits, '.', '-' and '_'");
      }
      BackupStore parent =
          StoreProvider.of(path.substring(0, slash) + url.substring(path.length()));
      return new InStore(new StoredBackup(parent, path.substring(slash + 1)), whole);
    } catch (IllegalArgumentException e) {
      throw new BadArgumentException(
          argument + " is '" + StoreProvider.withoutSecrets(value) + "', but " + e.getMessage());
    }
  }

  /** A local file. */
  record InFile(Path file) implements BackupPlace {

    @Override
    public BackupContents write(InputStream stream, Path work) throws IOException {
      return BackupFile.write(stream, file);
    }

    @Override
    public BackupContents verify(Path work) throws IOException {
      return BackupFile.verify(file);
    }

    @Override
    public BackupContents restore(Path dataDir, Path work) throws IOException {
      return Restore.restore(file, dataDir);
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }

  /**
   * An object of a store.
   *
   * @param asArchive the same URL as a store, in case the user has named an archive
   */
  record InStore(StoredBackup backup, BackupStore asArchive) implements BackupPlace {

    @Override
    public BackupContents write(InputStream stream, Path work) throws IOException {
      return backup.write(stream, work);
    }

    @Override
    public BackupContents verify(Path work) throws IOException {
      Path copy = temporary(work);
      try {
        return download(copy);
      } finally {
        Files.deleteIfExists(copy);
      }
    }

    @Override
    public BackupContents restore(Path dataDir, Path work) throws IOException {
      Path copy = temporary(work);
      try {
        download(copy);
        return Restore.restore(copy, dataDir);
      } finally {
        Files.deleteIfExists(copy);
      }
    }

    private static Path temporary(Path work) throws IOException {
      Path file = Files.createTempFile(work, "backup", BackupFile.UNFINISHED);
      file.toFile().deleteOnExit(); // for Ctrl-C
      return file;
    }

    /** Never chooses from an archive, because each node might get another newest backup. */
    private BackupContents download(Path copy) throws IOException {
      try {
        return backup.copyTo(copy);
      } catch (IOException e) {
        List<BackupName> found = backup.name().endsWith(".backup") ? List.of() : archived(e);
        if (found.isEmpty()) {
          throw e;
        }
        throw new FileSystemException(
            toString(),
            null,
            "it is an archive, so name one of its backups. The newest are "
                + found.stream().limit(5).map(name -> asArchive + "/" + name).toList());
      }
    }

    private List<BackupName> archived(IOException reason) {
      try {
        return BackupArchive.list(asArchive);
      } catch (IOException e) {
        reason.addSuppressed(e);
        return List.of();
      }
    }

    @Override
    public String toString() {
      return backup.toString();
    }
  }
}
