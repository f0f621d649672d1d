package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.files.Directories;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Rewrites all of a database once, so that its tables and write-ahead logs hold no value that was
 * deleted or overwritten before. No snapshot of RocksDB from before the deletion may be open. Its
 * manifest and info logs keep a few keys, but never hold values. One thread uses this at a time.
 */
@InternalApi
public final class FullCompaction {

  private static final Pattern DATA = Pattern.compile("(\\d+)\\.(sst|log)(\\d*\\.trash)?");

  /** The files that the compaction has replaced, and a few that are being written. */
  private @Nullable List<String> suspects;

  /**
   * Compacts at the first call. Replaced files stay while readers use them, and may be deleted
   * gradually, so call it until it gives an empty text. Their deletion is durable then.
   */
  public String proceed(RocksDB rocks, List<ColumnFamilyHandle> families) throws RocksDBException {
    if (suspects == null) {
      // A compaction that began earlier may put deleted values into a new file of the last level.
      try (var flush = new FlushOptions().setWaitForFlush(true);
          var options = new CompactRangeOptions().setExclusiveManualCompaction(false)) {
        options.setBottommostLevelCompaction(BottommostLevelCompaction.kForce);
        rocks.flush(flush, families);
        for (ColumnFamilyHandle family : families) {
          rocks.compactRange(family, null, null, options);
        }
      }
    }
    // RocksDB would otherwise look for some obsolete files only after its next job.
    rocks.disableFileDeletions();
    rocks.enableFileDeletions();
    Path directory = Path.of(rocks.getName());
    long firstLog = rocks.getLongProperty("rocksdb.min-log-number-to-keep");
    try (Stream<Path> files = Files.list(directory)) {
      List<String> old = new ArrayList<>();
      for (Path file : files.toList()) {
        Matcher name = DATA.matcher(file.getFileName().toString());
        if (name.matches()
            && OwnFiles.ALL.includes(name.group())
            && (name.group(2).equals("sst") || Long.parseLong(name.group(1)) < firstLog)) {
          old.add(name.group(1) + "." + name.group(2));
        }
      }
      rocks.getLiveFilesMetaData().forEach(live -> old.remove(live.fileName().substring(1)));
      old.retainAll(suspects == null ? old : suspects);
      suspects = old;
      Directories.sync(directory);
      return old.isEmpty() ? "" : "RocksDB has not yet deleted " + directory.resolve(old.get(0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
