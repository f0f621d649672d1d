package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupFile;
import org.raftactors.backup.BackupReader;
import org.raftactors.backup.StoredBackup;

/**
 * One backup as a command line names it: a file, or an object such as {@code
 * s3://bucket/kv.backup}. Only an object needs the work directory, for a temporary copy.
 */
sealed interface BackupPlace {

  /** Checks and stores a backup. Refuses what {@link BackupFile#write} does. */
  BackupContents write(InputStream stream, Path work) throws IOException;

  /** Gives the reader the backup as a local file, which may be gone afterwards. */
  BackupContents read(Path work, BackupReader reader) throws IOException;

  /** A local file. */
  record InFile(Path file) implements BackupPlace {

    @Override
    public BackupContents write(InputStream stream, Path work) throws IOException {
      return BackupFile.write(stream, file);
    }

    @Override
    public BackupContents read(Path work, BackupReader reader) throws IOException {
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
