package org.raftactors.persistence.rocksdb.internal.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files that an opening leaves behind which fails: RocksDB writes full write buffers to data files
 * while it reads its logs, and forgets them when it gives up. Attempts without end would fill the
 * disk.
 *
 * <p>RocksDB knows its data files by its manifest alone. If that is the same as before the attempt,
 * a data file that was not there before belongs to nothing.
 */
final class OpeningLeftovers {

  private static final Logger LOG = LoggerFactory.getLogger(OpeningLeftovers.class);

  private final Path directory;
  private final String manifest;
  private final Set<Path> before;

  private OpeningLeftovers(Path directory, String manifest, Set<Path> before) {
    this.directory = directory;
    this.manifest = manifest;
    this.before = before;
  }

  /** Remembers what there is. */
  static OpeningLeftovers before(Path directory) {
    try {
      return new OpeningLeftovers(
          directory, manifest(directory), new HashSet<>(OwnFiles.TABLES.in(directory)));
    } catch (IOException e) {
      LOG.debug("Nothing of {} will be removed.", directory, e);
      return new OpeningLeftovers(directory, "", Set.of());
    }
  }

  /** Removes what the attempt has made since, unless another process has the directory now. */
  void remove() {
    try {
      DirectoryLock.runAlone(directory, this::removeAlone);
    } catch (IOException e) {
      LOG.warn("What a failed opening left in {} cannot be removed.", directory, e);
    }
  }

  private void removeAlone() throws IOException {
    if (!manifest.isEmpty() && manifest.equals(manifest(directory))) {
      for (Path file : OwnFiles.TABLES.in(directory)) {
        if (!before.contains(file)) {
          Files.delete(file);
        }
      }
    }
    List<Path> infoLogs = OwnFiles.OLD_INFO_LOGS.in(directory); // by time
    for (Path file :
        infoLogs.subList(0, Math.max(0, infoLogs.size() - DatabaseOptions.INFO_LOG_FILES))) {
      Files.delete(file);
    }
  }

  /** The manifest's name and length, which grows with each change; empty if there is none. */
  private static String manifest(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    if (!Files.exists(current)) {
      return "";
    }
    String name = Files.readString(current, StandardCharsets.UTF_8).strip();
    return name + " " + Files.size(directory.resolve(name));
  }
}
