package org.raftactors.internal.commands.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.support.util.PosixFiles;

/**
 * Objects as files that only their owner may read. If the directory is open to its group and closed
 * to others, the group may read them too. A crash during a write leaves a part of the file.
 */
public record DirectoryStore(Path directory) implements BackupStore, SizedListing {

  @Override
  public void put(String name, InputStream content, long size) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            file(name),
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            isForItsGroup() ? PosixFiles.permissions("rw-r-----") : UnfinishedBackup.ownerOnly())) {
      OutputStream out = Channels.newOutputStream(file);
      byte[] buffer = new byte[64 << 10];
      long written = 0;
      long synced = 0;
      for (int read = content.read(buffer); read >= 0; read = content.read(buffer)) {
        out.write(buffer, 0, read);
        written += read;
        if (written - synced >= UnfinishedBackup.SYNC_EVERY_BYTES) {
          file.force(true);
          synced = written;
        }
      }
      if (written != size) {
        throw new IOException("%s got %d bytes instead of %d".formatted(file(name), written, size));
      }
      file.force(true);
    }
    BackupFile.syncDirectory(directory);
  }

  private boolean isForItsGroup() throws IOException {
    try {
      return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory))
          .matches("...r.x---");
    } catch (UnsupportedOperationException withoutGroups) {
      return false;
    }
  }

  @Override
  public void forEachSize(String prefix, String after, Visitor action) throws IOException {
    forEachName(
        name -> {
          try {
            if (name.startsWith(prefix) && name.compareTo(after) > 0) {
              var file = Files.readAttributes(directory.resolve(name), BasicFileAttributes.class);
              action.accept(name, file.size(), file.lastModifiedTime().toMillis());
            }
          } catch (NoSuchFileException e) {
            // It was deleted during the listing.
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public InputStream get(String name) throws IOException {
    return Files.newInputStream(file(name));
  }

  @Override
  public List<String> list() throws IOException {
    List<String> names = new ArrayList<>();
    forEachName(names::add);
    return names;
  }

  @Override
  public void forEachName(Consumer<String> action) throws IOException {
    if (Files.notExists(directory) || Files.isRegularFile(directory)) {
      throw new FileSystemException(
          directory.toString(),
          null,
          directory.toString().contains("/s3:")
              ? "there is no such directory. A bucket is written with two slashes, as in"
                  + " s3://bucket/prefix"
              : "there is no such directory: mount it, or create it");
    }
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> action.accept(String.valueOf(file.getFileName())));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(file(name));
  }

  private Path file(String name) {
    return directory.resolve(StoreProvider.checkName(name));
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
