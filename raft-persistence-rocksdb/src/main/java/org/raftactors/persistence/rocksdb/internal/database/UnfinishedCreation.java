package org.raftactors.persistence.rocksdb.internal.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creation of a database that was cut off: RocksDB refuses what it has left. It writes the first
 * manifest, then a log, and names the next manifest when it is open. So a database that names its
 * first manifest, and has neither logs nor data files, has never taken anything: it begins again.
 */
final class UnfinishedCreation {

  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedCreation.class);

  private static final String FIRST_MANIFEST = "MANIFEST-000001";

  private UnfinishedCreation() {}

  /** Removes it, unless another process is at work there. A crash leaves less of it. */
  static void remove(StoreSettings settings) {
    Path directory = settings.directory();
    try {
      if (isThere(settings)) {
        DirectoryLock.runAlone(
            directory,
            () -> {
              if (isThere(settings)) {
                LOG.info(
                    "The creation of the store at {} was cut off, and begins again", directory);
                Files.delete(directory.resolve("CURRENT"));
                Files.delete(directory.resolve(FIRST_MANIFEST));
              }
            });
      }
    } catch (IOException e) {
      throw StoreErrors.error(
          Reason.IO,
          directory,
          "What a creation that was cut off has left in " + directory + " cannot be removed: " + e,
          e);
    }
  }

  private static boolean isThere(StoreSettings settings) throws IOException {
    Path current = settings.directory().resolve("CURRENT");
    if (!Files.exists(current)
        || !Files.readString(current, StandardCharsets.ISO_8859_1).strip().equals(FIRST_MANIFEST)
        || Files.exists(settings.markDirectory().resolve(MarkFile.FILE))) {
      return false;
    }
    return OwnFiles.DATA.in(settings.directory()).isEmpty();
  }
}
