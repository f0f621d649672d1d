package org.raftactors.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.process.ProcessEnvironment;

/**
 * One backup in a store, under a name that the user has chosen. It passes through a local file,
 * because a backup is read more than once.
 */
@InternalApi
public record StoredBackup(BackupStore store, String name) {

  public StoredBackup {
    StoreProvider.checkName(name);
  }

  /** Checks a backup, uploads it and reads it back. Refuses what {@link BackupFile#write} does. */
  public BackupContents write(InputStream stream, Path workDirectory) throws IOException {
    refuseExisting();
    Path file =
        ProcessEnvironment.ofCaller()
            .createTempFile(workDirectory, "backup", BackupFile.UNFINISHED);
    try (FileChannel copy = BackupArchive.openUntilClosed(file)) {
      UnfinishedBackup backup = new UnfinishedBackup(file, copy);
      backup.fill(stream);
      BackupContents contents = backup.verify();
      refuseExisting(); // Taking the backup may have lasted for hours.
      BackupArchive.upload(store, name, copy);
      return contents;
    }
  }

  private void refuseExisting() throws IOException {
    try {
      store.get(name).close();
    } catch (NoSuchFileException e) {
      return;
    }
    throw new FileAlreadyExistsException(toString(), null, BackupFile.NEVER_OVER_ANOTHER);
  }

  /** Downloads the backup into an empty file, and checks it there. */
  public BackupContents copyTo(Path file) throws IOException {
    try (InputStream stream = store.get(name);
        FileChannel copy =
            FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      UnfinishedBackup backup = new UnfinishedBackup(file, copy);
      backup.fill(stream);
      return backup.verify();
    } catch (UnusableBackupException e) {
      throw new UnusableBackupException(
          String.valueOf(e.getMessage()).replace(file.toString(), toString()), e);
    }
  }

  @Override
  public String toString() {
    return store + "/" + name;
  }
}
