package org.raftactors.persistence.rocksdb.internal.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.raftactors.persistence.rocksdb.internal.files.DamageFlag;
import org.raftactors.persistence.rocksdb.internal.files.Directories;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentDirectory;

/** Looks at the data directory before RocksDB does, for clearer errors and one safer refusal. */
public final class DirectoryCheck {

  private DirectoryCheck() {}

  /** Has the directory exist. */
  public static void create(StoreSettings settings) {
    Path directory = settings.directory();
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw failure(settings, "is not a directory", null);
    }
    if (!isSpelledAlike(directory.toString(), Directories.nameCharset())) {
      throw failure(
          settings,
          "has a name that Java and RocksDB spell differently on this system, so they would use two"
              + " directories; letters of plain ASCII are safe",
          null);
    }
    try {
      Directories.create(directory);
    } catch (IOException e) {
      throw failure(settings, "cannot be created", e);
    }
    if (!Files.isReadable(directory)
        || !Files.isWritable(directory)
        || !Files.isExecutable(directory)) {
      throw failure(settings, "cannot be read and written by this user", null);
    }
    Path mark = settings.markDirectory().resolve(MarkFile.FILE);
    if (Directories.isHidden(mark)) {
      throw StoreErrors.error(
          Reason.DIRECTORY,
          directory,
          "This user cannot tell whether the high-water mark %s exists. Give the user access to that directory, or correct %s.mark-directory."
              .formatted(mark, settings.configPath()),
          null);
    }
  }

  /**
   * Compares the names that Java and RocksDB give to a file. RocksDB gets its names in UTF-8, but
   * with characters beyond U+FFFF in two halves.
   */
  public static boolean isSpelledAlike(String path, Charset nameCharset) {
    return path.chars().noneMatch(each -> Character.isSurrogate((char) each))
        && Arrays.equals(path.getBytes(nameCharset), path.getBytes(UTF_8));
  }

  /**
   * Fails if the files of a store that has been open are gone. Writes to open files succeed after
   * those files were deleted, but the next start does not find them. CURRENT alone proves nothing,
   * because RocksDB writes it into an empty mount point when it closes.
   */
  public static void requireStillThere(StoreSettings settings) {
    Path directory = settings.directory();
    if (Files.notExists(directory.resolve("CURRENT"))
        || Files.notExists(directory.resolve("IDENTITY"))) {
      throw StoreErrors.error(
          Reason.DIRECTORY,
          directory,
          "The files in the data directory %s were deleted, moved or unmounted while the store was open. Put them back. If they are lost, so is the data of this store."
              .formatted(directory),
          null);
    }
  }

  /** Refuses a directory that must not be opened for what is in it. */
  static void refuseUnusable(StoreSettings settings) {
    try {
      refuseEmptyMountPoint(settings.directory(), settings.markDirectory());
    } catch (IOException e) {
      throw failure(settings, "cannot be listed", e);
    }
    DamageFlag.refuseIfRaised(settings.directory());
    refuseHeadless(settings);
    RecycledFragments.refuseInManifest(settings.directory());
  }

  /**
   * Refuses the few files that RocksDB writes into the mount point after its volume has gone. They
   * are no damaged store, and they show that a new store must not begin here.
   */
  public static void refuseEmptyMountPoint(Path directory, Path markDirectory) throws IOException {
    if (!Files.exists(directory.resolve("CURRENT"))
        || Files.exists(directory.resolve("IDENTITY"))) {
      return;
    }
    List<String> names;
    try (Stream<Path> files = Files.list(directory)) {
      names = files.map(file -> String.valueOf(file.getFileName())).toList();
    }
    // A copy of a store may lack IDENTITY, which RocksDB then writes again.
    boolean isStore =
        names.stream().anyMatch(name -> name.startsWith("OPTIONS-") || name.equals(MarkFile.FILE))
            || (names.stream().anyMatch(DirectoryCheck::isData)
                && Files.exists(markDirectory.resolve(MarkFile.FILE)));
    if (!isStore) {
      throw StoreErrors.error(
          Reason.DIRECTORY,
          directory,
          "The data directory %s holds no store, but only files that RocksDB writes when its directory disappears while it is open. Probably the volume is not mounted. Mount it, or put the original directory in place of this directory, and start again. Only if the data is lost for good, empty this directory; a node must then be replaced by a node with a new id."
              .formatted(directory),
          null);
    }
  }

  /**
   * RocksDB takes a directory without a CURRENT file for a new one and would start empty beside
   * data files, whose content would be lost without a word.
   */
  private static void refuseHeadless(StoreSettings settings) {
    Path directory = settings.directory();
    if (Files.exists(directory.resolve("CURRENT"))) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      Path mark = settings.markDirectory().resolve(MarkFile.FILE);
      if (Files.exists(mark) || files.anyMatch(file -> isData(file.getFileName().toString()))) {
        throw StoreErrors.verdict(
            directory,
            new StoreVerdict(
                Kind.OTHER_STORE,
                "it has no file CURRENT, but there are data files or "
                    + mark
                    + ", so it is not a new store; its database is lost"));
      }
    } catch (IOException e) {
      throw failure(settings, "cannot be listed", e);
    }
  }

  /** The manifest that the file CURRENT names; empty if it is missing or names none. */
  public static Optional<Path> manifest(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    String name = Files.isRegularFile(current) ? Files.readString(current, ISO_8859_1).strip() : "";
    return name.matches("MANIFEST-[0-9]+")
        ? Optional.of(directory.resolve(name))
        : Optional.empty();
  }

  static boolean isData(String name) {
    return name.endsWith(".sst") || name.endsWith(".log") || name.endsWith(SegmentDirectory.SUFFIX);
  }

  private static RocksDbStoreException failure(
      StoreSettings settings, String what, @Nullable IOException cause) {
    return StoreErrors.error(
        Reason.DIRECTORY,
        settings.directory(),
        "The data directory "
            + settings.directory()
            + " "
            + what
            + (cause == null ? "" : " (" + cause + ")")
            + ". Correct it, or set "
            + settings.configPath()
            + ".directory to another one.",
        cause);
  }
}
