package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Reader;

/** Collects one atomic write of the database, and chooses how its ranges are deleted. */
final class Write implements AutoCloseable {

  /**
   * A range with at most this many rows is deleted row by row. Every read of RocksDB has to look at
   * the range tombstones in memory, which are sorted anew after each addition. So a state machine
   * that deletes a small range with each command would otherwise slow down the whole node.
   */
  static final StepBound MOST_SINGLE_DELETIONS =
      new StepBound("rows that are deleted singly", 256, 1);

  /** The number of rows that a range tombstone is taken to hide. */
  private static final int ROWS_OF_A_TOMBSTONE = 4 * MOST_SINGLE_DELETIONS.usual();

  private final Database database;
  private final Database.Batch batch;
  private final List<Extent> freed = new ArrayList<>(0);
  private final EmptyRanges empty;
  private final AbsentRows absent;
  private final List<byte[]> written = new ArrayList<>();

  /** No scan would note these ranges: RocksDB does not count the rows under a range tombstone. */
  private final List<EmptyRanges.Range> hidden = new ArrayList<>(0);

  Write(Database database, EmptyRanges empty, AbsentRows absent) {
    this.absent = absent;
    this.empty = empty;
    this.database = database;
    this.batch = database.batch();
  }

  void put(byte[] address, byte[] value) {
    batch.put(address, value);
    written.add(address);
  }

  void delete(byte[] address) {
    batch.delete(address);
  }

  /** Notes the deletion of a row that the database does not have, which a simulation verifies. */
  void omitDeletion(byte[] address) {
    database.verify(address, null);
  }

  /** Deletes the rows that the database has in a range, which nobody else may write meanwhile. */
  void deleteRange(byte[] start, byte[] end) {
    if (deleteRows(start, end) > MOST_SINGLE_DELETIONS.get()) {
      hidden.add(new EmptyRanges.Range(start, end, ROWS_OF_A_TOMBSTONE));
    }
  }

  /** Deletes the results that a replica has kept for retries. */
  void deleteResults(String replica) {
    byte[] prefix = Layout.results(replica);
    deleteRows(prefix, Layout.afterResults(prefix));
  }

  /** Returns the number of rows, which are counted only until they need a range tombstone. */
  private int deleteRows(byte[] start, byte[] end) {
    List<byte[]> found = new ArrayList<>();
    try (Reader.Cursor rows = new SkippingReader(database, empty).cursor(start, end, false)) {
      while (found.size() <= MOST_SINGLE_DELETIONS.get() && rows.next()) {
        found.add(rows.key());
      }
    }
    if (found.size() > MOST_SINGLE_DELETIONS.get()) {
      // Beginning at the first row keeps the tombstones of a queue from overlapping each other.
      batch.deleteRange(found.get(0), end);
    } else {
      found.forEach(batch::delete);
    }
    return found.size();
  }

  /** Deletes extents for good, and has their disk space given back after the write. */
  void drop(List<Extent> extents) {
    for (Extent extent : Section.ofAll(extents)) {
      if (deleteRows(extent.start(), extent.end()) > 0) {
        freed.add(extent);
      }
      empty.forget(extent);
    }
  }

  void commit() {
    batch.write();
    absent.written(written);
    hidden.forEach(range -> empty.add(range.start(), range.end(), range.deletions()));
    empty.written(written);
    for (Extent extent : freed) {
      database.reclaim(extent.start(), extent.end());
    }
  }

  @Override
  public void close() {
    batch.close();
  }
}
