package org.raftactors.state.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds sorted entries. The first few megabytes go through the write buffer, so that thousands of
 * small partitions do not make a file each. The rest is written to data files, which RocksDB
 * ingests without rewriting them.
 */
final class RocksLoad implements Database.Load {

  static final long BUFFERED_BYTES = 4L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(RocksLoad.class);
  private static final String ACTION = "restore a snapshot";
  private static final long BATCH_BYTES = 256 << 10;

  private final Opening opening;
  private final Room room;
  private final Supplier<Database.Batch> batches;
  private final Path file;
  private final EnvOptions environment;
  private Database.@Nullable Batch batch;
  private @Nullable SstFileWriter writer;
  private long total;
  private long admitted;
  private long inBatch;
  private boolean closed;

  RocksLoad(Opening opening, Room room, Supplier<Database.Batch> batches, Path file) {
    opening.enter();
    this.opening = opening;
    this.room = room;
    this.batches = batches;
    this.file = file;
    this.environment = new EnvOptions().setBytesPerSync(Room.STEP).setAllowFallocate(false);
  }

  @Override
  public void add(byte[] key, byte[] value) {
    requireOpen();
    long bytes = (long) key.length + value.length;
    total += bytes;
    try {
      if (total > admitted) {
        room.admitLoad(bytes, total - bytes);
        admitted = total + Room.STEP;
        if (writer != null && writer.fileSize() >= RocksOptions.FILE_SIZE) {
          ingest();
        }
      }
      if (total <= BUFFERED_BYTES) {
        buffer(key, value, bytes);
      } else {
        writer().put(key, value);
      }
    } catch (RocksDBException e) {
      throw opening.failure(ACTION, e);
    }
  }

  private void buffer(byte[] key, byte[] value, long bytes) {
    if (batch == null) {
      batch = batches.get();
    }
    batch.put(key, value);
    inBatch += bytes;
    if (inBatch >= BATCH_BYTES) {
      writeBatch();
    }
  }

  private void writeBatch() {
    try (Database.Batch full = batch) {
      batch = null;
      inBatch = 0;
      if (full != null) {
        full.write();
      }
    }
  }

  private SstFileWriter writer() throws RocksDBException {
    if (writer == null) {
      writer = new SstFileWriter(environment, opening.options());
      writer.open(file.toString());
    }
    return writer;
  }

  private void ingest() throws RocksDBException {
    try (SstFileWriter full = writer;
        IngestExternalFileOptions options = new IngestExternalFileOptions()) {
      writer = null;
      if (full != null) {
        full.finish();
        options.setMoveFiles(true);
        opening.run(ACTION, rocks -> rocks.ingestExternalFile(List.of(file.toString()), options));
        // The database has a link to the file, so the next file must not overwrite it.
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw RocksErrors.failure(file, ACTION, e);
    }
  }

  @Override
  public void finish() {
    requireOpen();
    writeBatch();
    try {
      ingest();
    } catch (RocksDBException e) {
      throw opening.failure(ACTION, e);
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("The load is closed");
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (batch != null) {
      batch.close();
    }
    if (writer != null) {
      writer.close();
    }
    environment.close();
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.debug("{} stays until the state store is opened again", file, e);
    }
    opening.leave();
  }
}
