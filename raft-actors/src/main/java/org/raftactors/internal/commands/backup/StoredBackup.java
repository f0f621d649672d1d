package org.raftactors.internal.commands.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * One backup in a store, under a name that the user has chosen. It passes through a local file,
 * because a backup is read more than once.
 *
 * <p>A backup is not written over an existing object, but another upload to the same name at the
 * same time goes unnoticed. If the user names an archive instead of a backup, the failure lists its
 * newest backups, because every node must get the same backup.
 *
 * @param asArchive the backup's own URL as a store, in case the user has named an archive
 */
public record StoredBackup(BackupStore store, String name, BackupStore asArchive) {

  /**
   * Reads a URL, whose last part before any options is the name of the object.
   *
   * @throws IllegalArgumentException as {@link StoreProvider#open} does
   */
  public static StoredBackup at(String url) {
    BackupStore whole = StoreProvider.of(url);
    String path = url.split("\\?", 2)[0];
    int slash = path.lastIndexOf('/');
    String name = path.substring(slash + 1);
    if (slash < path.indexOf("://") + 3 || !StoreProvider.isName(name)) {
      throw new IllegalArgumentException(
          "must end with the name of one backup, as in s3://bucket/prefix/kv.backup. A name"
              + " consists of letters, digits, '.', '-' and '_'");
    }
    String parent = path.substring(0, slash) + url.substring(path.length());
    return new StoredBackup(StoreProvider.of(parent), name, whole);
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

  /** Downloads the backup into an empty file, and gives that file to the reader. */
  public BackupContents read(Path file, BackupReader reader) throws IOException {
    try {
      download(file);
      return reader.read(file);
    } catch (UnusableBackupException e) {
      String message = String.valueOf(e.getMessage()).replace(file.toString(), toString());
      throw new UnusableBackupException(message, e);
    }
  }

  private void download(Path file) throws IOException {
    try (InputStream stream = store.get(name);
        FileChannel copy = FileChannel.open(file, StandardOpenOption.WRITE)) {
      new UnfinishedBackup(file, copy).fill(stream);
    }
  }

  @Override
  public String toString() {
    return store + "/" + name;
  }
}
