package org.raftactors.internal.support.codec.bounded;

/**
 * The byte before a {@code String} row, from format level 9 on. Neither UTF-8 nor CBOR can begin
 * with it. Without it, a short text can be valid CBOR, so that the text "5" is read as the number
 * -22 after a change of the row's type.
 */
public final class TextMark {

  private static final byte MARK = (byte) 0xfc;

  private TextMark() {}

  /** Returns the text with the mark before it. */
  static byte[] addTo(byte[] text) {
    byte[] marked = new byte[1 + text.length];
    marked[0] = MARK;
    System.arraycopy(text, 0, marked, 1, text.length);
    return marked;
  }

  /** Returns 1 if the value begins with the mark, and else 0. */
  public static int lengthIn(byte[] bytes, int offset, int length) {
    return length > 0 && bytes[offset] == MARK ? 1 : 0;
  }
}
