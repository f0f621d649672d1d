package org.raftactors.persistence.rocksdb.internal.database;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.files.LogScan;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;

/**
 * Keeps RocksDB from a kind of damage on which it never returns: a fragment with a type of recycled
 * logs, in a log or manifest that is not recycled. One flipped bit makes such a type. This store
 * writes none.
 */
public final class RecycledFragments {

  private static final Set<Integer> TYPES = Set.of(5, 6, 7, 8, 11, 131);

  private RecycledFragments() {}

  /**
   * Refuses a store whose current manifest has one. RocksDB itself tells of one that is missing.
   */
  public static void refuseInManifest(Path directory) {
    try {
      Optional<Path> manifest = DirectoryCheck.manifest(directory).filter(Files::exists);
      if (manifest.isPresent() && areIn(manifest.get())) {
        throw StoreErrors.verdict(
            directory,
            new StoreVerdict(
                StoreVerdict.Kind.DAMAGED_FILES,
                "the header of a record in " + manifest.get().getFileName() + " is damaged"));
      }
    } catch (IOException e) {
      throw StoreErrors.error(
          Reason.IO,
          directory,
          "The manifest in %s cannot be read (%s).".formatted(directory, e),
          e);
    }
  }

  /** Goes from header to header in every block, as RocksDB does. */
  private static boolean areIn(Path file) throws IOException {
    byte[] bytes = new byte[LogScan.BLOCK];
    ByteBuffer block = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    try (InputStream in = Files.newInputStream(file)) {
      for (int size = in.readNBytes(bytes, 0, bytes.length);
          size > 0;
          size = in.readNBytes(bytes, 0, bytes.length)) {
        int at = 0;
        while (at + LogScan.HEADER <= size) {
          int type = Byte.toUnsignedInt(bytes[at + LogScan.TYPE_AT]);
          if (TYPES.contains(type)) {
            return true;
          }
          // Zeros end a block.
          at =
              type == 0
                  ? size
                  : at
                      + LogScan.HEADER
                      + Short.toUnsignedInt(block.getShort(at + LogScan.LENGTH_AT));
        }
      }
    }
    return false;
  }

  /**
   * Has a database opened for reading with logs that are free of them: its own, or else temporary
   * copies that are cut where they become unreadable.
   *
   * @param open gets the directory of the logs, and has read them when it returns
   */
  public static Database withSafeLogs(Path directory, Function<Path, Database> open)
      throws IOException {
    for (Path log : LogCheck.logs(directory)) {
      if (areIn(log)) {
        return withCopies(directory, open);
      }
    }
    return open.apply(directory);
  }

  private static Database withCopies(Path directory, Function<Path, Database> open)
      throws IOException {
    Path copies = Files.createTempDirectory("rocksdb-logs");
    try {
      for (Path log : LogCheck.logs(directory)) {
        long unreadable = LogScan.of(log).unreadableFrom();
        try (FileChannel copy =
            FileChannel.open(
                copies.resolve(log.getFileName()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE)) {
          long size = Files.copy(log, Channels.newOutputStream(copy));
          copy.truncate(unreadable < 0 ? size : unreadable);
        }
      }
      return open.apply(copies);
    } finally {
      for (Path copy : LogCheck.logs(copies)) {
        Files.delete(copy);
      }
      Files.delete(copies);
    }
  }
}
