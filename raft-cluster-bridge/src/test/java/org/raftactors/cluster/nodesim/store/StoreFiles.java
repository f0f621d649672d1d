package org.raftactors.cluster.nodesim.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.StoreRules;
import org.raftactors.persistence.rocksdb.internal.StoreRules.HighMark;

/**
 * The files of a modelled store. Every write is synced at once, so a power cut of the file system
 * does not tear them; the model decides what a power cut does to the last batch.
 */
final class StoreFiles implements AutoCloseable {

  /** A node recognizes a store by this name. Here the file holds the id of the last batch. */
  private static final String CURRENT = "CURRENT";

  private static final String UNREADABLE_END = "000001.log.unreadable";
  private static final String DAMAGED_LOG = "000001.log";
  private static final int MARK_BYTES = 5 * Long.BYTES + 1;

  private final SimulatedStores stores;
  private final Path directory;
  private final Path markFile;
  private @Nullable FileChannel current;
  private @Nullable FileChannel mark;

  StoreFiles(SimulatedStores stores, Path directory, Path markDirectory) {
    this.stores = stores;
    this.directory = directory;
    this.markFile = markDirectory.resolve(StoreRules.MARK_FILE);
  }

  Path markFile() {
    return markFile;
  }

  boolean holdStore() {
    return Files.exists(directory.resolve(CURRENT));
  }

  @Nullable Batch lastBatch() throws IOException {
    ByteBuffer bytes = read(directory.resolve(CURRENT));
    return bytes == null ? null : stores.batch(bytes.getInt());
  }

  void writeLastBatch(Batch batch) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES).putInt(batch.id());
    current = write(current, directory.resolve(CURRENT), bytes);
  }

  @Nullable HighMark mark() throws IOException {
    ByteBuffer bytes = read(markFile);
    return bytes == null
        ? null
        : new HighMark(
            bytes.getLong(),
            bytes.get() != 0,
            new UUID(bytes.getLong(), bytes.getLong()),
            bytes.getLong(),
            bytes.getLong());
  }

  void writeMark(HighMark next) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(MARK_BYTES);
    bytes.putLong(next.count()).put((byte) (next.clean() ? 1 : 0));
    bytes.putLong(next.storeId().getMostSignificantBits());
    bytes.putLong(next.storeId().getLeastSignificantBits());
    mark = write(mark, markFile, bytes.putLong(next.batch()).putLong(next.history()));
  }

  /** Leaves the trace of batches that follow the last batch and cannot be read. */
  void leaveUnreadable(int batchCount) throws IOException {
    Path file = batchCount == 1 ? unreadableEnd() : damagedLog();
    write(null, file, ByteBuffer.allocate(0)).close();
  }

  /** Returns the file that exists while the store may lack its last batch. */
  Path unreadableEnd() {
    return directory.resolve(UNREADABLE_END);
  }

  /** Returns the file that exists if more than the last batch is unreadable. */
  Path damagedLog() {
    return directory.resolve(DAMAGED_LOG);
  }

  @Override
  public void close() {
    FileChannel first = current;
    FileChannel second = mark;
    try (first;
        second) {
      current = null;
      mark = null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** An empty file is a creation that failed, and counts as no file. */
  private static @Nullable ByteBuffer read(Path file) throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    return bytes.length == 0 ? null : ByteBuffer.wrap(bytes);
  }

  private static FileChannel write(@Nullable FileChannel open, Path file, ByteBuffer bytes)
      throws IOException {
    FileChannel channel = open;
    if (channel == null) {
      Path parent = Objects.requireNonNull(file.getParent());
      createDirectory(parent);
      channel = FileChannel.open(file, CREATE, WRITE);
      sync(parent);
    }
    channel.write(bytes.flip(), 0);
    channel.force(false);
    return channel;
  }

  static void createDirectory(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectory(parent);
      Files.createDirectory(directory);
      sync(parent);
    }
  }

  private static void sync(Path directory) throws IOException {
    FileChannel channel;
    try {
      channel = FileChannel.open(directory, READ);
    } catch (IOException e) {
      return; // Some file systems can neither open nor sync a directory.
    }
    try (channel) {
      channel.force(true);
    }
  }
}
