package org.raftactors.cluster;

import java.util.List;
import org.raftactors.Codec;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.util.Wtf8;

/**
 * A row of a {@code DiskMachine} with its key, from {@link RaftClient#rows} or {@link
 * RaftProjection#ofRows}. The value is decoded at each call. Immutable.
 */
public final class KeyedRow {
  private final RowPage.Row row;

  KeyedRow(RowPage.Row row) {
    this.row = row;
  }

  static List<KeyedRow> allOf(RowPage page) {
    return page.rows().stream().map(KeyedRow::new).toList();
  }

  /**
   * Turns any key into a text that an SQL database can store and index. Different keys give
   * different texts, and the result for a key never changes. Use it for every key that a read model
   * writes, deletes or looks up, and for any other indexed text that callers choose.
   *
   * <p>An ordinary key is returned unchanged. U+0000, U+0001 and half of a surrogate pair are
   * replaced by escapes that begin with U+0001. If the text would exceed 1,024 bytes of UTF-8, its
   * end is replaced by an escape with the SHA-256 of the whole key.
   *
   * @param key any text
   * @return at most 1,024 bytes of UTF-8, without U+0000
   */
  public static String storableKey(String key) {
    return StorableKeys.of(key);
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
    return CodecCalls.decode(codec, row.value());
  }
}
