package org.raftactors.internal.support.codec.bounded;

import org.raftactors.codec.CodecException;

/** An encoding exceeds its limit. The caller turns that into the outcome that the limit has. */
public final class ValueTooLargeException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  private final long bytes;
  private final boolean isExact;

  /**
   * Describes the value without quoting it.
   *
   * @param isExact false if the encoding has stopped early, so that the value may have more bytes
   */
  ValueTooLargeException(Object value, long bytes, boolean isExact, long maxBytes) {
    this(
        "a value of "
            + value.getClass().getName()
            + " has "
            + size(bytes, isExact)
            + ": it must have at most "
            + maxBytes,
        bytes,
        isExact);
  }

  private ValueTooLargeException(String text, long bytes, boolean isExact) {
    super(text, new CodecException(text));
    this.bytes = bytes;
    this.isExact = isExact;
  }

  long bytes() {
    return bytes;
  }

  /** Returns a text such as "2000000 bytes" or "at least 2000000 bytes". */
  public String size() {
    return sizeAfter(0);
  }

  /** The same for the value together with other bytes. */
  public String sizeAfter(long otherBytes) {
    return size(otherBytes + bytes, isExact);
  }

  private static String size(long bytes, boolean isExact) {
    return (isExact ? "" : "at least ") + bytes + " bytes";
  }
}
