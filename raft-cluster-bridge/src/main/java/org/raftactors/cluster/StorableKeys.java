package org.raftactors.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.raftactors.internal.support.util.Hashes;

/**
 * Makes the texts of {@link KeyedRow#storableKey}. Read models store them, so they must never
 * change. The character after U+0001 tells the kind of an escape, which keeps all texts distinct.
 */
final class StorableKeys {

  /** Leaves room for further columns in an index of PostgreSQL, which takes 2,704 bytes. */
  private static final int MAX_BYTES = 1024;

  /** The bytes of the escape that ends a shortened key. */
  private static final int HASH_BYTES = 2 + 64;

  private StorableKeys() {}

  static String of(String key) {
    StringBuilder text = new StringBuilder();
    int bytes = 0;
    int charsBeforeHash = 0;
    for (int i = 0; i < key.length(); ) {
      int point = key.codePointAt(i);
      i += Character.charCount(point);
      String piece = escape(point);
      text.append(piece);
      bytes += piece.getBytes(UTF_8).length;
      if (bytes > MAX_BYTES) {
        return text.substring(0, charsBeforeHash) + "\1\4" + hashOf(key);
      } else if (bytes <= MAX_BYTES - HASH_BYTES) {
        charsBeforeHash = text.length();
      }
    }
    return text.toString();
  }

  private static String escape(int point) {
    if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
      return "\1\3" + Integer.toHexString(point);
    }
    return point == 0 ? "\1\2" : point == 1 ? "\1\1" : Character.toString(point);
  }

  /** Hashes the chars, because a charset would replace half of a surrogate pair. */
  private static String hashOf(String key) {
    ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * key.length());
    chars.asCharBuffer().put(key);
    return HexFormat.of().formatHex(Hashes.sha256().digest(chars.array()));
  }
}
