package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.internal.segments.LocalFiles;
import org.raftactors.persistence.rocksdb.internal.segments.Run;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentDirectory;
import org.raftactors.persistence.rocksdb.internal.segments.Stamp;
import org.rocksdb.RocksDBException;

/** Faults of the disk below a running RocksDB store, for the comparison with its model. */
public final class RealStoreFaults {

  private RealStoreFaults() {}

  /** Makes the store measure so many free bytes. */
  public static void freeBytes(RocksDbStore store, long bytes) {
    ((StoreEngine) store).freeSpace().disk(directory -> bytes);
  }

  /** Returns the newest segment of a stopped store that has a frame. */
  public static Path lastSegment(Path directory) throws IOException {
    SegmentDirectory segments = new SegmentDirectory(new LocalFiles(directory), new UUID(0, 0));
    for (long generation : segments.generations().descendingSet()) {
      if (ByteBuffer.wrap(Files.readAllBytes(segments.path(generation))).getLong() == generation) {
        return segments.path(generation);
      }
    }
    throw new AssertionError("no segment in " + directory + " has a frame");
  }

  /** Changes the end of the last block that a stopped store has written. */
  public static void tearLastBlock(Path directory) throws IOException {
    changeLastBlock(directory, (block, number) -> block.putLong(Stamp.BLOCK - Long.BYTES, -1));
  }

  /** Makes the last block of a stopped store look as if it had never been written. */
  public static void undoLastBlock(Path directory) throws IOException {
    try (ReadOnlyStore store = ReadOnlyStore.open(directory, directory)) {
      Stamp blank = new Stamp(0, 0, 0, 0, 1, 0);
      changeLastBlock(directory, (block, number) -> blank.write(block, store.storeId(), number));
    }
  }

  private static void changeLastBlock(Path directory, BiConsumer<ByteBuffer, Integer> change)
      throws IOException {
    Path file = lastSegment(directory);
    ByteBuffer blocks = ByteBuffer.wrap(Files.readAllBytes(file));
    int last = blocks.capacity() / Stamp.BLOCK - 1;
    while (blocks.getLong(last * Stamp.BLOCK) != blocks.getLong(0)) {
      last--;
    }
    change.accept(blocks.slice(last * Stamp.BLOCK, Stamp.BLOCK), last);
    Files.write(file, blocks.array());
  }

  /** Returns the file position of each byte of each event that a row of the index names. */
  public static Map<Long, long[]> places(byte[] key, byte[] row) throws RocksDBException {
    Run run = Run.decode(key, row);
    Map<Long, long[]> places = new TreeMap<>();
    for (long event = run.first; event <= run.last(); event++) {
      long length =
          run.after(event - 1).bytes() - (event == run.last() ? 0 : run.after(event).bytes());
      places.put(
          event,
          LongStream.range(run.offset(event), run.offset(event) + length)
              .map(at -> at + (at / Stamp.BODY + 1) * Stamp.LENGTH)
              .toArray());
    }
    return places;
  }

  /** Returns the name of the segment that a row of the index names. */
  public static String segment(byte[] key, byte[] row) throws RocksDBException {
    return SegmentDirectory.name(Run.decode(key, row).generation);
  }

  /** Fails the next batch with an error of RocksDB. */
  public static void failNextWrite(RocksDbStore store, String message) {
    AtomicBoolean failed = new AtomicBoolean();
    ((StoreEngine) store)
        .committer(
            (database, batch) -> {
              if (!failed.getAndSet(true)) {
                throw new RocksDBException(message);
              }
              BatchCommitter.writeAndSync(database, batch);
            });
  }
}
