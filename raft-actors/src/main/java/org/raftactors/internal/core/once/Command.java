package org.raftactors.internal.core.once;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Trace;

/**
 * An encoded command of the application: a slice of an array that nobody writes to any more.
 *
 * @param type name of its type, empty for none
 * @param bytes the array
 * @param offset the first byte of the slice
 * @param length the number of bytes
 * @param trace is known only to its proposer. It is not encoded or compared
 */
@SuppressWarnings("ArrayRecordComponent") // a shared slice on the hot path
public record Command(String type, byte[] bytes, int offset, int length, @Nullable Trace trace) {

  /** Greatest length of a type name in UTF-8. */
  public static final int MAX_TYPE_BYTES = 255;

  /**
   * Checks the slice and the length of the type name.
   *
   * @param type name of its type, empty for none
   * @param bytes the array
   * @param offset the first byte of the slice
   * @param length the number of bytes
   */
  public Command {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (!type.isEmpty() && type.getBytes(UTF_8).length > MAX_TYPE_BYTES) {
      throw new IllegalArgumentException(
          "the type name '" + type + "' is longer than " + MAX_TYPE_BYTES + " bytes of UTF-8");
    }
  }

  /** Makes a command without a trace. */
  public Command(String type, byte[] bytes, int offset, int length) {
    this(type, bytes, offset, length, null);
  }

  public Command traced(@Nullable Trace parent) {
    return parent == null ? this : new Command(type, bytes, offset, length, parent);
  }

  /**
   * {@return a command without a type name}
   *
   * @param bytes not to be changed afterwards
   */
  public static Command of(byte[] bytes) {
    return of("", bytes);
  }

  /**
   * {@return a command over the whole array}
   *
   * @param type name of its type, empty for none
   * @param bytes not to be changed afterwards
   */
  public static Command of(String type, byte[] bytes) {
    return new Command(type, bytes, 0, bytes.length);
  }

  /** {@return a copy of the bytes} */
  public byte[] toArray() {
    return Arrays.copyOfRange(bytes, offset, offset + length);
  }

  @Override
  public boolean equals(@Nullable Object object) {
    return object instanceof Command other
        && type.equals(other.type)
        && Arrays.equals(
            bytes, offset, offset + length, other.bytes, other.offset, other.offset + other.length);
  }

  @Override
  public int hashCode() {
    return 31 * type.hashCode() + ByteBuffer.wrap(bytes, offset, length).hashCode();
  }

  @Override
  public String toString() {
    return type + "(" + length + "B)";
  }
}
