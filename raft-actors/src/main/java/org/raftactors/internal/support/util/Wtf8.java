package org.raftactors.internal.support.util;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads stored keys and row names, which are UTF-8 that may hold half of a surrogate pair. */
public final class Wtf8 {
  private Wtf8() {}

  public static String decode(byte[] bytes, int start, int end) {
    StringBuilder text = null;
    int from = start;
    for (int i = start; i + 2 < end; i++) {
      if (bytes[i] == (byte) 0xed
          && (bytes[i + 1] & 0xe0) == 0xa0
          && (bytes[i + 2] & 0xc0) == 0x80) {
        text = text == null ? new StringBuilder(end - start) : text;
        text.append(new String(bytes, from, i - from, UTF_8));
        text.append((char) (0xd000 | ((bytes[i + 1] & 0x3f) << 6) | (bytes[i + 2] & 0x3f)));
        from = i + 3;
      }
    }
    String rest = new String(bytes, from, end - from, UTF_8);
    return text == null ? rest : text.append(rest).toString();
  }
}
