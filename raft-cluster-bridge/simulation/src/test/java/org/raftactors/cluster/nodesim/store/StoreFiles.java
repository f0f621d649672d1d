package org.raftactors.cluster.nodesim.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.StoreRules;
import org.raftactors.persistence.rocksdb.internal.StoreRules.HighMark;

/**
 * The files of a modelled store. Every write is synced at once, so it is the model, and not the
 * file system, that decides what a power cut does to the last batch.
 */
final class StoreFiles implements AutoCloseable {

  private static final int MARK_BYTES = 5 * Long.BYTES + 1;

  private final SimulatedStores stores;
  private final Path directory;

  /** A node recognizes a store by the file CURRENT. Here it holds the id of the last batch. */
  private final SlotFile current;

  private final SlotFile mark;

  StoreFiles(SimulatedStores stores, Path directory, Path markDirectory) {
    this.stores = stores;
    this.directory = directory;
    this.current = new SlotFile(directory.resolve("CURRENT"), Integer.BYTES);
    this.mark = new SlotFile(markDirectory.resolve(StoreRules.MARK_FILE), MARK_BYTES);
  }

  Path markFile() {
    return mark.path();
  }

  /** Tells whether the store is still there. A disk that cannot answer has not lost it. */
  boolean holdStore() {
    return !Files.notExists(current.path());
  }

  @Nullable Batch lastBatch() throws IOException {
    ByteBuffer bytes = current.read();
    return bytes == null ? null : stores.batch(bytes.getInt());
  }

  void writeLastBatch(Batch batch) throws IOException {
    current.write(ByteBuffer.allocate(Integer.BYTES).putInt(batch.id()));
  }

  @Nullable HighMark mark() throws IOException {
    ByteBuffer bytes = mark.read();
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
    mark.write(bytes.putLong(next.batch()).putLong(next.history()));
  }

  /** Leaves the trace of batches that follow the last batch and cannot be read. */
  void leaveUnreadable(int batchCount) throws IOException {
    SlotFile.create(batchCount == 1 ? unreadableEnd() : damagedLog()).close();
  }

  /** Returns the file that exists while the store may lack its last batch. */
  Path unreadableEnd() {
    return directory.resolve("000001.log.unreadable");
  }

  /** Returns the file that exists if more than the last batch is unreadable. */
  Path damagedLog() {
    return directory.resolve("000001.log");
  }

  @Override
  public void close() {
    current.close();
    mark.close();
  }
}
