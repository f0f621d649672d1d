package org.raftactors.state.internal.rows;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.raftactors.StorageFailure;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Fault;

/**
 * The rows of a snapshot, in the database. No record names them yet.
 *
 * @param spaces the place of the rows
 * @param clock the partition's clock
 * @param floor the partition's floor
 * @param mayHaveTraces is false if the version of the snapshot rules traced letters out
 * @param copiedBytes the size of the rows, or 0 if they were taken over from the parent of a split
 */
record Restore(Spaces spaces, long clock, Floor floor, boolean mayHaveTraces, long copiedBytes) {

  private static final StepBound BATCH_BYTES =
      new StepBound("bytes in a batch of a restore", 1 << 20, 1);

  private static final int LEAST_FLUSHED_BYTES = 1 << 20;

  /**
   * Tells whether repeating this restore after a crash would cost more than a flush. Each flush
   * makes a file, so thousands of small partitions leave their rows to the next regular flush.
   */
  boolean isWorthAFlush() {
    return copiedBytes >= LEAST_FLUSHED_BYTES;
  }

  /**
   * Takes over or copies the rows of a snapshot. If the snapshot is bad or does not fit, no rows
   * are left. A snapshot that does not fit is no failure of the database, which would restart all
   * replicas of the node at each attempt.
   */
  static Restore read(Access access, KeySpace keySpace, InputStream state) throws IOException {
    Catalog catalog = access.catalog();
    SnapshotParser parser = new SnapshotParser(state);
    SnapshotParser.Header header = parser.header();
    boolean ordered = header.keySpace() == keySpace.partitions();
    UUID seed = header.seed();
    Spaces detached = seed != null && ordered ? catalog.takeOver(seed) : null;
    if (detached != null) {
      return new Restore(detached, header.clock(), header.floor(), header.allowsTraces(), 0);
    }
    long space = catalog.newSpace();
    OwnExtents own = OwnExtents.of(Spaces.of(space));
    AtomicLong copied = new AtomicLong();
    try (Database.Load load = ordered ? catalog.database().load() : new Unordered(catalog)) {
      parser.rows(
          keySpace,
          space,
          ordered,
          (address, value) -> {
            copied.addAndGet((long) address.length + value.length);
            own.checkRow(address);
            load.add(address, value);
          });
      load.finish();
    } catch (StorageFailure e) {
      if (Fault.of(e) != Fault.FULL) {
        throw access.failed(e); // the next opening deletes the rows
      }
      access.run(() -> catalog.drop(Spaces.of(space).extents()));
      throw e;
    } catch (IOException | RuntimeException e) {
      access.run(() -> catalog.drop(Spaces.of(space).extents()));
      throw e;
    }
    return new Restore(
        Spaces.of(space), header.clock(), header.floor(), header.allowsTraces(), copied.get());
  }

  /** Takes rows in any order, as they come from a snapshot of another key space. */
  private static final class Unordered implements Database.Load {

    private final Catalog catalog;
    private final List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
    private long bytes;

    Unordered(Catalog catalog) {
      this.catalog = catalog;
    }

    @Override
    public void add(byte[] address, byte[] value) {
      rows.add(Map.entry(address, value));
      bytes += address.length + value.length;
      if (bytes >= BATCH_BYTES.get()) {
        finish();
      }
    }

    @Override
    public void finish() {
      catalog.write(write -> rows.forEach(row -> write.put(row.getKey(), row.getValue())));
      close();
    }

    @Override
    public void close() {
      rows.clear();
      bytes = 0;
    }
  }
}
