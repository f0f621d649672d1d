package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbVersion;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB's native library, which is unpacked into a folder at each start of a process. On Linux
 * the file is removed once it is loaded: a killed process leaves none behind.
 */
final class NativeLibrary {

  private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

  private static final String FOLDER = "ROCKSDB_SHAREDLIB_DIR";

  /** Files that are mapped into this process; only Linux has it. */
  static final Path MAPPED = Path.of("/proc/self/maps");

  /** A random name from RocksDB, not that of an installed library. */
  private static final Pattern UNPACKED = Pattern.compile(".*/(librocksdbjni[0-9]+\\.so)");

  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private NativeLibrary() {}

  /**
   * Loads it before anything else of RocksDB is touched: a class that fails to initialize for want
   * of it would say nothing of the folder. Refuses a version that is too old.
   */
  static void load() {
    try {
      RocksDB.loadLibrary();
      removeUnpacked();
    } catch (RuntimeException | LinkageError e) {
      String folder = System.getenv(FOLDER);
      throw StoreErrors.error(
          Reason.CONFIGURATION,
          null,
          failure(
              folder == null || folder.isEmpty()
                  ? "java.io.tmpdir = " + System.getProperty("java.io.tmpdir")
                  : FOLDER + " = " + folder,
              e),
          e);
    }
    checkVersion(RocksDbVersion.running());
  }

  private static void checkVersion(RocksDbVersion running) {
    Optional<String> refusal = running.tooOldFor(RocksDbVersion.LOWEST_FOR_LOGS);
    if (refusal.isPresent()) {
      throw StoreErrors.otherRocksDb(null, refusal.get(), null);
    }
    RocksDbVersion built = RocksDbVersion.BUILT_WITH;
    if (running.major() != built.major() && !HAS_WARNED.getAndSet(true)) {
      LOG.warn(
          "This application has RocksDB {}, and Raft Actors is built with RocksDB {}. {}. {}.",
          running,
          built,
          running.isBefore(RocksDbVersion.ABORTS_COMPACTIONS)
              ? "That works, but on a nearly full disk a running compaction can use up"
                  + " min-free-disk"
              : "That should work, but it is not tested",
          built.remedy());
    }
  }

  /** Gives the name of the file back; the process keeps the content that it has mapped. */
  private static void removeUnpacked() {
    if (!Files.isReadable(MAPPED)) {
      return; // there, the JVM removes the file at an orderly end
    }
    try {
      Path folder = Path.of(System.getProperty("java.io.tmpdir"));
      List<String> mapped = Files.readAllLines(MAPPED, StandardCharsets.ISO_8859_1);
      for (String line : mapped) {
        Matcher unpacked = UNPACKED.matcher(line);
        if (unpacked.matches()) {
          Files.deleteIfExists(folder.resolve(unpacked.group(1)));
        }
      }
    } catch (IOException e) {
      LOG.debug("RocksDB's unpacked library stays until the process ends", e);
    }
  }

  static String failure(String folder, Throwable cause) {
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    if (root.toString().contains("libstdc++") || root.toString().contains("libgcc_s")) {
      return "RocksDB's native library needs the system's C++ library (%s). Install it, on Alpine with: apk add libstdc++"
          .formatted(root);
    }
    return "RocksDB's native library cannot be unpacked into and loaded from the folder for"
        + " temporary files, %s (%s). It must exist, be writable, have 20 MB of room and not be mounted noexec; set -Djava.io.tmpdir or the environment variable %s to one that is."
            .formatted(folder, root, FOLDER);
  }
}
