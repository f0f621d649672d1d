package org.raftactors.persistence.rocksdb.internal.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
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
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;

/** Looks at the data directory before RocksDB does, for clearer errors and one safer refusal. */
public final class DirectoryCheck {

  /**
   * The names that RocksDB deletes if the database does not need the file. It gives any other name
   * that begins with LOG the type of an unrelated file, so it deletes these only sometimes.
   */
  private static final String OF_ROCKSDB =
      "[0-9]+\\.(log|sst|ldb|blob|dbtmp)|(MANIFEST|OPTIONS)-[0-9]+|LOG.+|.*\\.trash";

  private static final long MOST_UNUSED_NUMBERS = 10_000;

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
      refuseMistakable(settings.directory());
    } catch (IOException e) {
      throw failure(settings, "cannot be listed", e);
    }
    DamageFlag.refuseIfRaised(settings.directory());
    refuseHeadless(settings);
    RecycledFragments.refuseInManifest(settings.directory());
  }

  /**
   * Refuses a foreign file that RocksDB would take for its own and delete, which no option
   * prevents. A log that is named after a date has a number far beyond those of the database's
   * other files.
   */
  private static void refuseMistakable(Path directory) throws IOException {
    List<String> names;
    try (Stream<Path> files = Files.list(directory)) {
      names = files.map(file -> String.valueOf(file.getFileName())).toList();
    }
    long newest =
        names.stream()
            .filter(name -> name.matches("MANIFEST-[0-9]{1,18}") || OwnFiles.TABLES.includes(name))
            .mapToLong(DirectoryCheck::number)
            .max()
            .orElse(0);
    for (String name : names) {
      Path file = directory.resolve(name);
      if (OwnFiles.LOGS.includes(name)
          ? number(name) > newest + MOST_UNUSED_NUMBERS && isText(file)
          : name.matches(OF_ROCKSDB) && !OwnFiles.ALL.includes(name) && !Files.isDirectory(file)) {
        throw StoreErrors.error(
            Reason.DIRECTORY,
            directory,
            "The file %s does not belong to the store, but RocksDB would delete it because of its name. Rename it, or move it out of the data directory."
                .formatted(file),
            null);
      }
    }
  }

  private static long number(String name) {
    return Long.parseLong(name.replaceAll("[^0-9]", ""));
  }

  /** The first record of RocksDB's log has a zero within its first bytes. */
  private static boolean isText(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(64), ISO_8859_1);
      return !start.isEmpty() && start.indexOf(0) < 0;
    }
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
    // A copy of a store may lack IDENTITY, which RocksDB then writes again.
    boolean isStore =
        !OwnFiles.OPTIONS.in(directory).isEmpty()
            || Files.exists(directory.resolve(MarkFile.FILE))
            || (!OwnFiles.DATA.in(directory).isEmpty()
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
    try {
      Path mark = settings.markDirectory().resolve(MarkFile.FILE);
      List<Path> found = Files.exists(mark) ? List.of(mark) : OwnFiles.DATA.in(directory);
      if (!found.isEmpty()) {
        throw StoreErrors.verdict(
            directory,
            new StoreVerdict(
                Kind.OTHER_STORE,
                "it has no file CURRENT, but there is "
                    + found.get(0)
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
