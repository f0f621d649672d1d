package org.raftactors.cluster;

import org.raftactors.Codec;
import org.raftactors.post.RowPage;
import org.raftactors.post.Wtf8;

/**
 * A row of a {@code DiskMachine} with its key, from {@link RaftClient#rows} or {@link
 * RaftProjection#ofRows}. The value is decoded at each call. Immutable.
 */
public final class KeyedRow {
  private final RowPage.Row row;

  KeyedRow(RowPage.Row row) {
    this.row = row;
  }

  /** {@return the key that the row belongs to} */
  public String key() {
    return row.key();
  }

  /** {@return the whole name of the row, including the prefix} */
  public String name() {
    byte[] name = row.name();
    return Wtf8.decode(name, 0, name.length);
  }

  /** {@return the same name as a new array, which for a text has its bytes in UTF-8} */
  public byte[] nameBytes() {
    return row.name();
  }

  /**
   * Decodes a row that was written by its class.
   *
   * @param type the class that {@code Rows.get} takes for this row
   * @param <V> the type of the value
   * @return the value
   */
  public <V> V value(Class<V> type) {
    return value(Codec.of(type));
  }

  /**
   * Decodes a row that was written with a codec.
   *
   * @param codec that codec
   * @param <V> the type of the value
   * @return the value
   */
  public <V> V value(Codec<V> codec) {
    return codec.decode(row.value(), 0, row.value().length);
  }
}
