package org.raftactors.state.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The folders of a state store. A database changes its role by one durable renaming, and is renamed
 * before it is deleted. So no crash leaves a part of a database where it would be opened.
 *
 * @param root the folder of the state store
 */
record Folders(Path root) {

  /** The database that is in use. */
  Path current() {
    return root.resolve("current");
  }

  /** The damaged database that is kept until the replicas have rebuilt their rows. */
  Path damaged() {
    return root.resolve("damaged");
  }

  /** The files of restores that the database has not yet ingested. */
  Path loads() {
    return root.resolve("loads");
  }

  Path trash() {
    return root.resolve("trash");
  }

  /** Makes the folders for an opening, and finishes a deletion that was interrupted. */
  void prepare() throws IOException {
    if (!Files.isDirectory(root)) {
      if (isPosix()) {
        Files.createDirectories(
            root,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      } else {
        Files.createDirectories(root);
      }
      sync(root.resolve(".."));
    }
    delete(trash());
    if (!Files.isDirectory(current())) {
      Files.createDirectory(current());
      sync(root);
    }
  }

  /** RocksDB would take data files without the file CURRENT for leftovers, and delete them. */
  boolean isHeadless() throws IOException {
    return Files.notExists(current().resolve("CURRENT"))
        && tree(current()).stream().anyMatch(file -> file.toString().endsWith(".sst"));
  }

  void emptyLoads() throws IOException {
    delete(loads());
    Files.createDirectory(loads());
  }

  void setAside() throws IOException {
    if (Files.exists(damaged())) {
      discard(current());
    } else if (Files.exists(current())) {
      rename(current(), damaged());
    }
  }

  void discard(Path database) throws IOException {
    delete(trash());
    if (Files.exists(database)) {
      rename(database, trash());
      delete(trash());
    }
  }

  private void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    sync(root);
  }

  private void sync(Path directory) throws IOException {
    if (isPosix()) {
      try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }

  private boolean isPosix() {
    return root.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  static long bytes(Path folder) throws IOException {
    return tree(folder).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  static void delete(Path folder) throws IOException {
    for (Path each : tree(folder)) {
      Files.deleteIfExists(each);
    }
  }

  /** Lists a folder after all that is in it, without following links. */
  private static List<Path> tree(Path folder) throws IOException {
    if (Files.notExists(folder)) {
      return List.of();
    }
    try (Stream<Path> paths = Files.walk(folder)) {
      return paths.sorted(Comparator.reverseOrder()).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
