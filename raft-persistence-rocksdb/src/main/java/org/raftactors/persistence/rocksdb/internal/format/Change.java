package org.raftactors.persistence.rocksdb.internal.format;

import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;

/**
 * One change of the store. Applying it a second time does no harm.
 *
 * @param value the new value, or the end of a range of keys
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared; a defensive copy would cost.
public record Change(Kind kind, Family family, byte[] key, byte[] value) {

  /** The kinds of changes, with their numbers in a frame. */
  public enum Kind {
    /**
     * Appends an event. It stays in its segment, and is a plain row wherever else it is written.
     */
    EVENT(0),
    PUT(1),
    DELETE(2),
    /** Deletes the rows from the key up to, but not including, the value. */
    DELETE_RANGE(3),
    /** Tells the index that the events from the key up to and including the value are deleted. */
    TRIM(4);

    public final int number;

    Kind(int number) {
      this.number = number;
    }
  }

  public static Change put(Family family, byte[] key, byte[] value) {
    return new Change(Kind.PUT, family, key, value);
  }

  public static Change delete(Family family, byte[] key) {
    return new Change(Kind.DELETE, family, key, new byte[0]);
  }

  public static Change deleteRange(Family family, byte[] from, byte[] until) {
    return new Change(Kind.DELETE_RANGE, family, from, until);
  }

  public static Change trim(long id, long from, long to) {
    return new Change(Kind.TRIM, Family.JOURNAL, StoreKeys.of(id, from), StoreKeys.of(id, to));
  }

  public static Change history(HistoryEntry history) {
    return put(Family.META, StoreKeys.HISTORY, history.encode());
  }
}
