package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.BackupName;
import org.raftactors.internal.commands.backup.BackupReader;
import org.raftactors.internal.commands.backup.StoredBackup;

/**
 * One backup as a command line names it: a file, or an object such as {@code
 * s3://bucket/kv.backup}. Only an object needs the work directory, for a temporary copy.
 */
sealed interface BackupPlace {

  /** Checks and stores a backup. Refuses what {@link BackupFile#write} does. */
  BackupContents write(InputStream stream, Path work) throws IOException;

  /** Gives the reader the backup as a local file, which may be gone afterwards. */
  BackupContents read(Path work, BackupReader reader) throws IOException;

  /**
   * Says what to do instead if the user has named an archive or a log archive in place of a backup.
   * It never chooses from an archive, because each node might get another newest backup.
   */
  static void refuseArchive(BackupStore named) throws FileSystemException {
    String advice;
    try {
      List<BackupName> found = BackupArchive.list(named);
      if (!found.isEmpty()) {
        advice =
            "it is an archive, so name one of its backups. The newest are "
                + found.stream().limit(5).map(name -> named + "/" + name).toList();
      } else if (!LogArchive.in(named, any -> true, progress -> {}).isEmpty()) {
        advice =
            "it is a log archive. Write a backup of one of its points with log-archive restore, or"
                + " try it out with log-archive check";
      } else {
        return;
      }
    } catch (IOException noArchive) {
      return; // The caller reports why the place cannot be read.
    }
    throw new FileSystemException(named.toString(), null, advice);
  }

  /** A local file. */
  record InFile(Path file) implements BackupPlace {

    @Override
    public BackupContents write(InputStream stream, Path work) throws IOException {
      return BackupFile.write(stream, file);
    }

    @Override
    public BackupContents read(Path work, BackupReader reader) throws IOException {
      if (Files.isDirectory(file)) {
        refuseArchive(BackupStore.inDirectory(file));
        throw new FileSystemException(toString(), null, "it is a directory, and not a backup file");
      }
      return reader.read(file);
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }

  /** An object of a store. */
  record InStore(StoredBackup backup) implements BackupPlace {

    static InStore at(String url) {
      return new InStore(StoredBackup.at(url));
    }

    @Override
    public BackupContents write(InputStream stream, Path work) throws IOException {
      return backup.write(stream, work);
    }

    @Override
    public BackupContents read(Path work, BackupReader reader) throws IOException {
      Path copy = Files.createTempFile(work, "backup", BackupFile.UNFINISHED);
      copy.toFile().deleteOnExit(); // for Ctrl-C
      try {
        return backup.read(copy, reader);
      } catch (IOException e) {
        if (!backup.name().endsWith(".backup")) {
          refuseArchive(backup.asArchive());
        }
        throw e;
      } finally {
        Files.deleteIfExists(copy);
      }
    }

    @Override
    public String toString() {
      return backup.toString();
    }
  }
}
