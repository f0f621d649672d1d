package org.raftactors.state.internal.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import org.raftactors.internal.support.util.Wtf8;

/**
 * Encodes keys and row names in UTF-8, without losing half of a surrogate pair. Java encodes such a
 * half as a question mark, so different keys would share their rows. Here it takes the three bytes
 * of its code point, as in the encoding WTF-8.
 */
public final class Text {

  private Text() {}

  /** Gives different bytes for different texts. No byte is 0xff. */
  public static byte[] encode(String text) {
    int half = nextHalf(text, 0);
    if (half < 0) {
      return text.getBytes(UTF_8);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int from = 0;
    while (half >= 0) {
      char unit = text.charAt(half);
      bytes.writeBytes(text.substring(from, half).getBytes(UTF_8));
      bytes.write(0xed);
      bytes.write(0x80 | ((unit >> 6) & 0x3f));
      bytes.write(0x80 | (unit & 0x3f));
      from = half + 1;
      half = nextHalf(text, from);
    }
    bytes.writeBytes(text.substring(from).getBytes(UTF_8));
    return bytes.toByteArray();
  }

  /** Reverses {@link #encode} for the bytes from {@code start} up to but without {@code end}. */
  public static String decode(byte[] bytes, int start, int end) {
    return Wtf8.decode(bytes, start, end);
  }

  /** Finds the next surrogate that has no partner, or gives -1. */
  private static int nextHalf(String text, int from) {
    int i = from;
    while (i < text.length()) {
      int point = text.codePointAt(i);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        return i;
      }
      i += Character.charCount(point);
    }
    return -1;
  }
}
