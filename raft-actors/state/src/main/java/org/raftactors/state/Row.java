package org.raftactors.state;

import org.raftactors.Codec;
import org.raftactors.state.internal.rows.Text;

/** A row that a scan has found. It is a copy, which later writes do not change. */
public interface Row {

  /**
   * Gives the row's name as bytes.
   *
   * @return a new array
   */
  byte[] nameBytes();

  /**
   * Gives the name of a row that was written with a text as its name.
   *
   * @return the name, decoded from UTF-8
   */
  default String name() {
    byte[] bytes = nameBytes();
    return Text.decode(bytes, 0, bytes.length);
  }

  /**
   * Decodes the row's value.
   *
   * @param codec the codec that the row was written with
   * @param <T> the type of the value
   * @return the value
   */
  <T> T value(Codec<T> codec);

  /**
   * Decodes the row's value with the {@linkplain Codec#of default codec} of a class.
   *
   * @param type the class that the row was written with
   * @param <T> the type of the value
   * @return the value
   */
  default <T> T value(Class<T> type) {
    return value(Codec.of(type));
  }

  /**
   * Tells the size of the encoded value, for example to bound the size of a page.
   *
   * @return the number of bytes
   */
  int valueSize();
}
