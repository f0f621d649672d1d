package org.raftactors.persistence.rocksdb.internal.format;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/** The sorted rows of a database, as far as the segments and the readers of events need them. */
public interface Rows {

  /** The column families. The index of the segments is in RocksDB's default column family. */
  enum Family {
    INDEX(0),
    JOURNAL(1),
    SNAPSHOTS(2),
    META(3);

    /** The position among the handles of the database, and the number in a frame. */
    public final int number;

    Family(int number) {
      this.number = number;
    }
  }

  byte @Nullable [] get(Family family, byte[] key) throws RocksDBException;

  /** Visits the rows from a key up to, but not including, another key. */
  void scan(
      Family family,
      byte[] from,
      byte[] until,
      boolean descending,
      long readAhead,
      RangeReader.Visitor visitor)
      throws RocksDBException, DamagedRecordException;

  /**
   * Makes all changes at once, without a log. A crash keeps the writes up to some moment, in all
   * families alike, and that moment is not before the last {@link #flush}.
   */
  void write(List<Change> changes) throws RocksDBException;

  /** Makes all earlier writes durable. */
  void flush() throws RocksDBException;
}
