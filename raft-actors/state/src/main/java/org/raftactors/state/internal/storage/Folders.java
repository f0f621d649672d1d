package org.raftactors.state.internal.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.persistence.rocksdb.internal.files.Directories;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.OwnerOnly;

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
      Files.createDirectories(root, Directories.permissions("rwx------"));
      sync(root.resolve(".."));
    }
    emptyTrash();
    if (!Files.isDirectory(current())) {
      Files.createDirectory(current(), Directories.permissions("rwx------"));
      sync(root);
    }
    // Another user may have made the root, which keeps its permissions.
    List.of(current(), damaged(), loads()).forEach(OwnerOnly::restrict);
  }

  /** RocksDB would take data files without the file CURRENT for leftovers, and delete them. */
  boolean isHeadless() throws IOException {
    return Files.notExists(current().resolve("CURRENT"))
        && !OwnFiles.TABLES.in(current()).isEmpty();
  }

  void emptyLoads() throws IOException {
    deleteOwn(loads());
    Files.createDirectories(loads(), Directories.permissions("rwx------"));
  }

  void setAside() throws IOException {
    if (Files.exists(damaged())) {
      discard(current());
    } else if (Files.exists(current())) {
      rename(current(), damaged());
    }
  }

  void discard(Path database) throws IOException {
    Path free = emptyTrash();
    if (Files.exists(database)) {
      rename(database, free);
      deleteOwn(free);
    }
  }

  /** Tells whether a database was set aside, and is not yet deleted. */
  boolean keepsDiscarded() {
    String[] names = trash().toFile().list((folder, name) -> OwnFiles.DATA.includes(name));
    return Files.exists(damaged()) || (names != null && names.length > 0);
  }

  /** Returns a name for the trash that is free, because foreign files keep their folder. */
  private Path emptyTrash() throws IOException {
    Path folder = trash();
    for (int i = 1; !deleteOwn(folder); i++) {
      folder = root.resolve("trash-" + i);
    }
    return folder;
  }

  /** Deletes the files of a database or of loads, and tells whether their folder is gone too. */
  private static boolean deleteOwn(Path folder) throws IOException {
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      return !Files.exists(folder, LinkOption.NOFOLLOW_LINKS);
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        if (OwnFiles.ALL.includes(name) || name.matches("[0-9]+\\.load")) {
          delete(file);
        }
      }
    }
    try {
      Files.delete(folder);
      return true;
    } catch (DirectoryNotEmptyException foreignFiles) {
      return false;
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
