package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.util.FullDisk;
import org.raftactors.internal.support.util.PosixFiles;

/** The machine's file system, for one directory. */
public final class RealFiles implements FileOperations {

  /** Looked up once, since that reads the table of mounts; asking it is a single system call. */
  private volatile @Nullable FileStore fileStore;

  @Override
  public void createDirectories(Path directory) throws IOException {
    Deque<Path> missing = new ArrayDeque<>();
    Path existing = directory.toAbsolutePath().normalize();
    while (existing != null && !Files.isDirectory(existing)) {
      missing.push(existing);
      existing = existing.getParent();
    }
    // If the directory has content, an earlier process has got past the sync of its name.
    if (existing != null && (!missing.isEmpty() || list(existing).isEmpty())) {
      PosixFiles.syncNameOfExisting(existing);
    }
    for (Path each : missing) {
      // Several replicas of a node may do this at once.
      write(
          each,
          () -> {
            Files.createDirectories(each, PosixFiles.permissions("rwx------"));
            PosixFiles.syncDirectory(each.getParent());
          });
    }
    PosixFiles.restrict(directory); // A copy may have opened it to others.
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
          .map(file -> String.valueOf(file.getFileName()))
          .sorted()
          .toList();
    }
  }

  @Override
  public Handle openOrCreate(Path file) throws IOException {
    FileChannel channel = create(file);
    try {
      if (channel.tryLock() != null) {
        return new SteadilySynced(new Channel(file, channel));
      }
    } catch (OverlappingFileLockException e) {
      // By this very process; falls through.
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw new IOException(file + " is in use");
  }

  private static FileChannel create(Path file) throws IOException {
    try {
      return FileChannel.open(
          file,
          Set.of(
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.CREATE,
              LinkOption.NOFOLLOW_LINKS),
          PosixFiles.permissions("rw-------"));
    } catch (IOException e) {
      throw FullDisk.named(e, file);
    }
  }

  @Override
  public Handle open(Path file) throws IOException {
    return new Channel(
        file, FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    write(
        to,
        () ->
            Files.move(
                from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
  }

  @Override
  public void delete(Path file) throws IOException {
    Files.deleteIfExists(file);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    FileStore known = fileStore;
    if (known == null) {
      known = Files.getFileStore(directory);
      fileStore = known;
    }
    return known.getUsableSpace();
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    write(directory, () -> PosixFiles.syncDirectory(directory));
  }

  @FunctionalInterface
  private interface Change {
    void run() throws IOException;
  }

  private static void write(Path file, Change change) throws IOException {
    try {
      change.run();
    } catch (IOException e) {
      throw FullDisk.named(e, file);
    }
  }

  private record Channel(Path file, FileChannel channel) implements Handle {
    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      return channel.read(into, position);
    }

    @Override
    public void write(long position, ByteBuffer bytes) throws IOException {
      RealFiles.write(
          file,
          () -> {
            long at = position;
            while (bytes.hasRemaining()) {
              at += channel.write(bytes, at);
            }
          });
    }

    @Override
    public void truncate(long size) throws IOException {
      RealFiles.write(file, () -> channel.truncate(size));
    }

    @Override
    public void sync() throws IOException {
      RealFiles.write(file, () -> channel.force(true));
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
